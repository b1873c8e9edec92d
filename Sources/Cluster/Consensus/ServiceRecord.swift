import Bytes
import Primitives

/// How one of two nodes has served clients, which decides between their branches (RULE 4.2-e).
struct ServiceStanding: Hashable, Sendable {
    /// The lowest protocol level of a session whose heartbeats carry it.
    static let protocolLevel: UInt8 = 6
    private static let changesFirstLevel: UInt8 = 7
    static let idle: ServiceStanding = ServiceStanding(isSurvivor: false, seconds: 0)

    /// Whether it serves, and its agent has run since the two last had a quorum together.
    let isSurvivor: Bool
    /// For how long it has served without a break, rounded up.
    let seconds: UInt32
    /// Whether changes outrank `isSurvivor`; not in a session below protocol level 7, where the peer decides otherwise.
    var yieldsToChanges: Bool = true
    /// Not carried below protocol level 7.
    var primary: PrimaryStanding = .none
}

/// A node's part in the promotable clones of its branch.
public enum PrimaryStanding: UInt8, Sendable {
    /// It was not the last primary of any.
    case none
    /// It was, and runs none now.
    case stopped
    /// It runs a primary.
    case running
}

extension ServiceStanding {
    init(parsing reader: inout ByteReader, level: UInt8) throws(WireError) {
        yieldsToChanges = level >= Self.changesFirstLevel
        isSurvivor = try reader.readFlag("survivor flag")
        seconds = try reader.readUInt32()
        guard yieldsToChanges else { return }
        guard let known: PrimaryStanding = PrimaryStanding(rawValue: try reader.readUInt8()) else {
            throw .invalid("primary standing")
        }
        primary = known
    }

    func encode(into writer: inout ByteWriter, level: UInt8) {
        writer.write(isSurvivor)
        writer.write(seconds)
        if level >= Self.changesFirstLevel { writer.write(primary.rawValue) }
    }
}

/// Tracks this node's `ServiceStanding`.
struct ServiceRecord: Sendable {
    /// Nil unless the cluster is a pair that continues alone.
    private(set) var standing: ServiceStanding?
    private var servesSince: Instant?
    private var wasTogether: Bool = false
    private var frozenUntil: Instant?

    /// Keeps `standing` as the other branch has heard it, so that both compare the same values.
    mutating func freeze(until end: Instant) { frozenUntil = end }

    /// `couldLead` is whether this node would have a quorum once its peer has yielded.
    mutating func update(serves: Bool?, primary: PrimaryStanding, isTogether: Bool, couldLead: Bool, now: Instant) {
        wasTogether = wasTogether || isTogether
        servesSince = serves == true ? servesSince ?? now : nil
        guard now >= frozenUntil ?? now else { return }
        if let servesSince, couldLead {
            let seconds: UInt32 = UInt32(clamping: (now - servesSince).components.seconds + 1)
            standing = ServiceStanding(isSurvivor: wasTogether, seconds: seconds)
        } else {
            standing = serves == nil ? nil : .idle
        }
        standing?.primary = primary
    }
}
