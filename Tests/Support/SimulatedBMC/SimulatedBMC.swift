public import Primitives

/// A management controller that speaks IPMI 2.0 with cipher suites 3 and 17, and has faults to choose.
///
/// It is written from the other end's view and shares no code with the client, so that a mistake does not cancel itself
/// out. It has no socket and no clock; `SimulatedBMCServer` gives it both.
public struct SimulatedBMC: Sendable {
    /// Passwords by user name.
    public var users: [String: String] = ["fence": "s3cret"]
    /// The highest privilege of every user.
    public var privilege: UInt8 = 4
    /// Kg; nil for none.
    public var controllerKey: [UInt8]?
    /// 16 bytes.
    public var guid = (0..<16).map { UInt8($0 * 17) }
    /// The answer to Get System GUID; nil if the command is not supported.
    public var systemGUID: [UInt8]?
    /// The numbers of its cipher suites.
    public var suites: Set<UInt8> = [3, 17]
    /// The status with which it refuses any other suite.
    public var suiteRefusal: UInt8 = 0x11
    /// What is wrong with it.
    public var faults: Set<Fault>
    /// Every datagram that came.
    public private(set) var heard: [[UInt8]] = []
    /// Every command of a session that was carried out: its number, then its data.
    public internal(set) var carriedOut: [[UInt8]] = []
    /// How many sessions are open or being opened.
    public var sessionCount: Int { sessions.count }

    /// How many sessions there were at a time.
    public private(set) var mostSessions = 0

    var sessions: [UInt32: SimulatedSession] = [:] {
        didSet { mostSessions = max(mostSessions, sessions.count) }
    }
    /// Until when it starts.
    var silentUntil = Instant.zero
    var lastAnswer: [UInt8]?
    private var random: SeededGenerator
    private var used: [Fault: Int] = [:]
    private var changes: [Change] = [Change(at: .zero, isOn: true)]

    /// When the power changes, and to what.
    private struct Change: Sendable {
        let at: Instant
        let isOn: Bool
    }

    /// A machine that is on.
    public init(faults: Set<Fault> = [], seed: UInt64 = 1) {
        self.faults = faults
        random = SeededGenerator(seed: seed)
    }

    /// Whether the machine is on at that moment.
    public func isOn(now: Instant) -> Bool { changes.last { $0.at <= now }?.isOn ?? true }

    /// Changes the power now or later.
    public mutating func setPower(_ isOn: Bool, at moment: Instant) {
        changes.removeAll { $0.at >= moment }
        changes.append(Change(at: moment, isOn: isOn))
    }

    /// Takes a datagram; the answers, in order.
    public mutating func receive(_ bytes: [UInt8], now: Instant) -> [[UInt8]] {
        heard.append(bytes)
        if faults.contains(.silent) || now < silentUntil { return [] }
        guard bytes.count > 16, Array(bytes[..<4]) == [6, 0, 0xFF, 7] else { return [] }
        if bytes[4] == 0 { return discover(Array(bytes[14...])) }
        let payload = Array(bytes[16...])
        switch bytes[5] {
        case 0x10 where payload.count == 32 && !drops(.open): return login(.open, 0x11, open(payload))
        case 0x12 where payload.count >= 28 && !drops(.rakp1): return login(.rakp1, 0x13, name(payload))
        case 0x14 where payload.count >= 8 && !drops(.rakp3): return login(.rakp3, 0x15, prove(payload))
        case 0xC0: return carryOut(bytes, now: now)
        default: return []
        }
    }

    /// Whether a fault that happens a number of times happens now.
    mutating func happens(_ fault: Fault, times: Int) -> Bool {
        guard used[fault, default: 0] < times else { return false }
        used[fault, default: 0] += 1
        return true
    }

    mutating func drops(_ traffic: Fault.Traffic) -> Bool {
        for case .drops(traffic, let times) in faults { return happens(.drops(traffic, times), times: times) }
        return false
    }

    mutating func losesAnswer(_ traffic: Fault.Traffic) -> Bool {
        for case .losesAnswers(traffic, let times) in faults {
            return happens(.losesAnswers(traffic, times), times: times)
        }
        return false
    }

    mutating func randomBytes(_ count: Int) -> [UInt8] {
        (0..<count).map { _ in UInt8.random(in: 0...255, using: &random) }
    }

    func sent(_ bytes: [UInt8]) -> [[UInt8]] { faults.contains(.doubles) ? [bytes, bytes] : [bytes] }

    private mutating func discover(_ message: [UInt8]) -> [[UInt8]] {
        guard message.count >= 7, message[5] == 0x38, !drops(.capabilities) else { return [] }
        let isOld = faults.contains(.onlyIPMI15)
        let data: [UInt8] = [1, isOld ? 0x04 : 0x84, controllerKey == nil ? 4 : 0x24, isOld ? 1 : 2, 0, 0, 0, 0]
        let answer = answer(to: message, code: 0, data)
        if losesAnswer(.capabilities) { return [] }
        return sent([6, 0, 0xFF, 7] + [UInt8](repeating: 0, count: 9) + [UInt8(answer.count)] + answer)
    }

    private mutating func login(_ traffic: Fault.Traffic, _ type: UInt8, _ payload: [UInt8]?) -> [[UInt8]] {
        guard var payload, !losesAnswer(traffic) else { return [] }
        if faults.contains(.blankRefusals), payload[1] != 0 { payload = [0, payload[1]] + Self.zeros(38) }
        if faults.contains(.zeroTag) { payload[0] = 0 }
        if faults.contains(.wrongTag) { payload[0] ^= 0x80 }
        if faults.contains(.wrongSession), payload.count >= 8 { payload[5] ^= 0x10 }
        return sent([6, 0, 0xFF, 7, 6, type] + Self.zeros(8) + [UInt8(payload.count), 0] + payload)
    }

    static func zeros(_ count: Int) -> [UInt8] { [UInt8](repeating: 0, count: count) }

    /// Swaps the ends of a request and adds an answer.
    func answer(to request: [UInt8], code: UInt8, _ data: [UInt8]) -> [UInt8] {
        func checksum(_ bytes: [UInt8]) -> UInt8 { ~bytes.reduce(0, &+) &+ 1 }
        let head = [request[3], request[1] + 4]
        let body = [request[0], request[4], request[5], code] + data
        let last = checksum(body) ^ (faults.contains(.wrongChecksum) ? 0x55 : 0)
        return head + [checksum(head)] + body + [last]
    }
}
