import Bytes
import Primitives

/// A voter's answer to a node whose lease no leader renews (RULE 4.3-e).
///
/// The voter reports it to every leader, so that no quorum with this voter takes that lease for ended.
public struct Pledge: Hashable, Sendable {
    /// The lowest protocol level with pledges.
    public static let protocolLevel: UInt8 = 5

    /// `sentAt` of the heartbeat that is answered.
    var echo: ClockEcho
    /// How long it lasts from then; nil for the standing pledge of a voter that has left.
    var length: Duration?
    /// The voter's newest voter set, which the receiver must know.
    var votersIndex: LogIndex
    var voters: NodeSet

    init(echo: ClockEcho, length: Duration?, voters: ListedVoters) {
        (self.echo, self.length, votersIndex, self.voters) = (echo, length, voters.index, voters.set.nodes)
    }

    init(parsing reader: inout ByteReader) throws(WireError) {
        echo = try reader.readUInt64()
        let milliseconds: UInt16 = try reader.readUInt16()
        length = milliseconds == 0 ? nil : .milliseconds(Int64(milliseconds))
        votersIndex = try reader.readOrdinal("voters index")
        voters = try NodeSet(parsing: &reader)
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(echo)
        writer.write(UInt16(clamping: length?.milliseconds ?? 0))
        writer.write(votersIndex)
        voters.encode(into: &writer)
    }

    /// False if the voter may have helped to commit a voter set that this history lacks.
    func counts(in history: VoterHistory) -> Bool {
        votersIndex <= history.committedIndex
            || votersIndex == history.newest.index && voters == history.newest.set.nodes
    }
}

/// The pledges of a voter, as part of its acknowledgement of a leader's heartbeat.
struct PledgeReport: Hashable, Sendable {
    /// The nodes whose lease a pledge may have extended while this report counts.
    var recent: [NodeID] = []
    /// The nodes that may still count the pledge with which this voter left.
    var standing: [NodeID] = []
    /// The voter's uptime in milliseconds, up to the type's limit; it has forgotten the timed pledges before that.
    var uptime: UInt16 = .max

    init() {}

    init(parsing reader: inout ByteReader) throws(WireError) {
        for _ in 0..<(try reader.readUInt8()) { recent.append(NodeID(try reader.readUInt8())) }
        for _ in 0..<(try reader.readUInt8()) { standing.append(NodeID(try reader.readUInt8())) }
        uptime = try reader.readUInt16()
    }

    func encode(into writer: inout ByteWriter) {
        for nodes in [recent, standing] {
            writer.write(UInt8(nodes.count))
            for node in nodes { writer.write(node.rawValue) }
        }
        writer.write(uptime)
    }

    /// Whether the voter has certainly not supported a node for `time`.
    func excludes(_ node: NodeID, for time: Duration) -> Bool {
        Int64(uptime) > time.milliseconds && !recent.contains(node) && !standing.contains(node)
    }
}
