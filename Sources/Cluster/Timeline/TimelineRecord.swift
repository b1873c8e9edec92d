/// An event with what nodes need to merge their copies of it.
///
/// Records are stored and sent as JSON.
public struct TimelineRecord: Hashable, Codable, Sendable {
    /// The event.
    public private(set) var event: TimelineEvent
    /// Whether the node that recorded it saw it happen; such a version replaces those taken from the log.
    public private(set) var isFirsthand: Bool
    /// The hybrid logical time at which any node first recorded it, which orders causes before their effects.
    public private(set) var firstRecorded: Int64
    /// The latest such time, which decides when it is dropped.
    ///
    /// It only rises, so a dropped event cannot come back in another version forever.
    public private(set) var lastRecorded: Int64

    init(_ event: TimelineEvent, isFirsthand: Bool, recordedAt time: Int64) {
        self.event = event
        self.event.message = Self.oneLine(event.message)
        self.event.reason = event.reason.map(Self.oneLine)
        self.event.problem?.remedy = event.problem?.remedy.map(Self.oneLine)
        self.isFirsthand = isFirsthand
        firstRecorded = time
        lastRecorded = time
    }

    /// A hash of the fields in which versions of one event differ.
    ///
    /// It is the same in every process and release.
    var fingerprint: UInt64 {
        Self.hash("\(event.id)\n\(event.time)\n\(event.origin)\n\(event.message)\n\(event.reason ?? "")")
    }

    /// Whether its times are small enough for arithmetic; others come from a damaged peer.
    var isPlausible: Bool {
        let range: ClosedRange<Int64> = 0...(1 << 50)
        return [event.time, event.beganAt ?? 0, firstRecorded, lastRecorded].allSatisfy(range.contains)
    }

    /// An estimate of its size as JSON.
    var size: Int {
        let names: Int = (event.affected ?? []).reduce(0) { $0 + $1.utf8.count + 3 }
        let problem: Int = event.problem.map { 100 + ($0.remedy?.utf8.count ?? 0) } ?? 0
        return 280 + problem + event.id.utf8.count + event.message.utf8.count + (event.reason?.utf8.count ?? 0) + names
    }

    /// Combines two versions of one event.
    ///
    /// The result does not depend on the order of merges.
    func merged(with other: TimelineRecord) -> TimelineRecord {
        var result: TimelineRecord = other.precedence < precedence ? other : self
        result.firstRecorded = min(firstRecorded, other.firstRecorded)
        result.lastRecorded = max(lastRecorded, other.lastRecorded)
        return result
    }

    private var precedence: (Int, Int64, UInt64) { (isFirsthand ? 0 : 1, event.time, fingerprint) }

    /// FNV-1a with a final mix, so that the low bits depend on all input.
    static func hash(_ text: String) -> UInt64 {
        var value: UInt64 = 0xCBF2_9CE4_8422_2325
        for byte in text.utf8 { value = (value ^ UInt64(byte)) &* 0x100_0000_01B3 }
        value = (value ^ value >> 32) &* 0x9E37_79B9_7F4A_7C15
        return value ^ value >> 29
    }

    /// Replaces control characters, so that an agent's output cannot forge a line or steer a terminal.
    private static func oneLine(_ text: String) -> String {
        var line: String = ""
        for scalar in text.unicodeScalars.prefix(TimelineLimits.longestText) {
            line.unicodeScalars.append(scalar.properties.generalCategory == .control ? " " : scalar)
        }
        return line
    }
}
