public import Primitives

/// Evidence of why two nodes do not exchange heartbeats, the most specific first.
///
/// Only `sendBlocked` and `noRoute` come from the local kernel. Most others can be forged, so they explain a problem
/// but never raise one.
public enum PeerFault: String, Codable, Sendable, CaseIterable {
    /// The local firewall refuses the datagrams.
    case sendBlocked
    /// The kernel has no route to the peer.
    case noRoute
    /// The peer uses a newer generation of the cluster key than this node has.
    case ownKeyOutdated
    /// The peer keeps using an older generation.
    case peerKeyOutdated
    /// Its datagrams fail authentication, or are of another cluster.
    case notAuthentic
    /// ICMP reports "administratively prohibited".
    case rejected
    /// A third node receives its heartbeats.
    case heardByOthers
    /// ICMP reports "port unreachable".
    case portClosed

    /// The UDP port of heartbeats.
    public static let port: UInt16 = 5480

    /// What to check if there is no evidence.
    public static func checklist(for peers: String) -> String {
        "check power, network and havend on \(peers), and that firewalls allow UDP port \(port)"
    }

    /// What `node` observes of `peer`.
    public func cause(on node: NodeName, peer: NodeName) -> String {
        switch self {
        case .sendBlocked: "the firewall on \(node) blocks heartbeats to \(peer) (Operation not permitted)"
        case .noRoute: "\(node) has no route to \(peer)"
        case .ownKeyOutdated: "\(node) lacks the newer cluster key that \(peer) uses"
        case .peerKeyOutdated: "the agent of \(peer) runs, but uses an outdated cluster key"
        case .notAuthentic: "datagrams from \(peer) fail authentication: their sender has another cluster key"
        case .rejected: "a firewall rejects heartbeats from \(node) to \(peer)"
        case .heardByOthers: "another node hears \(peer), but \(node) does not"
        case .portClosed: "\(peer) answers that UDP port \(Self.port) is closed"
        }
    }

    /// What an operator can do about it.
    public func remedy(on node: NodeName, peer: NodeName) -> String {
        switch self {
        case .sendBlocked: "allow UDP port \(Self.port) in both directions in the firewall on \(node)"
        case .noRoute: "check the heartbeat interface, address and routes on \(node)"
        case .ownKeyOutdated: "if haven key status on both confirms it, \(Self.rejoin(node, through: peer))"
        case .peerKeyOutdated: "if haven key status on both confirms it, \(Self.rejoin(peer, through: node))"
        case .notAuthentic:
            "compare haven status and haven key status on both, and check that no other host has the address of \(peer)"
        case .rejected: "allow UDP port \(Self.port) in the firewall on \(peer), and in any between the nodes"
        case .heardByOthers: "check the network and firewalls (UDP port \(Self.port)) between \(node) and \(peer)"
        case .portClosed:
            "run haven cluster start \(peer), or start its container; if it runs, allow UDP port \(Self.port) in its "
                + "firewall"
        }
    }

    private static func rejoin(_ node: NodeName, through member: NodeName) -> String {
        "run haven cluster stop and haven cluster destroy on \(node), then pipe haven cluster token \(node) on "
            + "\(member) into haven cluster join --start on \(node); for a container, replace its volume instead"
    }
}

extension QuorumView {
    /// Why one of two unfenced nodes waits; see `isPeerServing`.
    public static let peerServingText: String =
        "the other node still answers for a virtual IP, so this one does not continue alone"

    /// One peer for each kind of fault, the most specific first.
    public var distinctFaults: [(peer: NodeName, fault: PeerFault)] {
        let known: [NodeName: PeerFault] = peerFaults ?? [:]
        return PeerFault.allCases.compactMap { (fault: PeerFault) -> (peer: NodeName, fault: PeerFault)? in
            guard let peer: NodeName = known.filter({ $0.value == fault }).keys.min() else { return nil }
            return (peer, fault)
        }
    }
}
