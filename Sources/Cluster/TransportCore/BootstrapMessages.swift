internal import Bytes
public import Primitives

/// What a node without an identity asks each other node of its list.
public struct BootstrapQuery: Hashable, Sendable {
    /// The cluster's name.
    public var cluster: String
    /// The node that asks.
    public var node: NodeName
    /// Names the empty state directory of that node.
    public var volume: Random128
    /// A checksum of the nodes and settings that a new cluster would begin with.
    public var plan: UInt32

    /// In a `JoinHeader`, this stands in place of a token's name; an agent that does not know it drops the datagram.
    public static let token: Random128 = Random128(high: 0, low: 1)

    /// The `volume` of a node that has an identity, and asks only whether it is still configured.
    public static let volumeOfMember: Random128 = Random128(high: 0, low: 0)

    /// Creates a query.
    public init(cluster: String, node: NodeName, volume: Random128, plan: UInt32) {
        (self.cluster, self.node, self.volume, self.plan) = (cluster, node, volume, plan)
    }

    /// Whether the header of a datagram announces a query.
    public static func isCarried(by datagram: [UInt8], count: Int) -> Bool {
        let header: JoinHeader? = try? unsafe JoinHeader(parsing: datagram.span.bytes.extracting(first: count))
        return header?.kind == .joinRequest && header?.token == token
    }

    /// The payload of a join request.
    public var encoded: [UInt8] {
        var writer: ByteWriter = ByteWriter()
        writer.writeCounted(Array(cluster.utf8))
        writer.writeCounted(Array(node.utf8))
        writer.write(volume)
        writer.write(plan)
        return writer.bytes
    }

    /// Reads a payload, and ignores what a later version has appended.
    public init?(parsing bytes: [UInt8]) {
        var reader: ByteReader = unsafe ByteReader(bytes.span.bytes)
        do throws(WireError) {
            (cluster, node) = (try reader.readText(), try reader.readText())
            (volume, plan) = (try reader.readRandom128(), try reader.readUInt32())
        } catch { return nil }
    }
}

/// The answer to a `BootstrapQuery`.
public enum BootstrapAnswer: Hashable, Sendable {
    /// The responder has no identity either, and would found the same cluster.
    case empty(NodeName, volume: Random128)
    /// The responder is a member, and admits the node with this join token.
    case token(String)
    /// The responder is a member, and cannot admit the node yet.
    case wait(String)
    /// The answer of a member with quorum to another member.
    case isConfigured(Bool)
    /// An operator must correct something.
    case refused(String)
    /// The responder cannot read the query; only this answer is not authenticated.
    case otherSecret(isMember: Bool)

    /// The document of a join response.
    public var encoded: [UInt8] {
        let (kind, text): (UInt8, String) =
            switch self {
            case .empty(let node, _): (0, node)
            case .token(let text): (1, text)
            case .wait(let text): (2, text)
            case .refused(let text): (3, text)
            case .otherSecret(let isMember): (isMember ? 4 : 5, "")
            case .isConfigured(let isConfigured): (isConfigured ? 6 : 7, "")
            }
        var writer: ByteWriter = ByteWriter()
        writer.write(kind)
        writer.writeCounted(Array(text.utf8.prefix(JoinLimit.request)))
        if case .empty(_, let volume) = self { writer.write(volume) }
        return writer.bytes
    }

    /// Reads a document.
    public init?(parsing bytes: [UInt8]) {
        var reader: ByteReader = unsafe ByteReader(bytes.span.bytes)
        do throws(WireError) {
            let (kind, text): (UInt8, String) = (try reader.readUInt8(), try reader.readText())
            switch kind {
            case 0: self = .empty(text, volume: try reader.readRandom128())
            case 1: self = .token(text)
            case 2: self = .wait(text)
            case 3: self = .refused(text)
            case 4, 5: self = .otherSecret(isMember: kind == 4)
            case 6, 7: self = .isConfigured(kind == 6)
            default: return nil
            }
        } catch { return nil }
    }
}

extension ByteReader {
    fileprivate mutating func readText() throws(WireError) -> String {
        String(decoding: try readCounted(limit: JoinLimit.request), as: UTF8.self)
    }
}
