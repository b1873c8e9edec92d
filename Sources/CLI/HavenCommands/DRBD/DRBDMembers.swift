import AdminAPI
import Primitives

/// The hosts of a DRBD resource, as DRBD names them in a handler's environment.
struct DRBDMembers {
    /// DRBD 9's largest node ID.
    private static let lastID: Int = 31

    /// DRBD 9's host names by node ID.
    private let hosts: [Int: String]
    /// The hosts that will miss writes; a name is empty if DRBD does not give it.
    let stale: [String]
    /// Whether DRBD counts this host's replica as up to date.
    let isUpToDate: Bool

    /// DRBD 9 sets a mask of node IDs, and DRBD 8.4 names its only peer.
    init(_ environment: [String: String]) {
        let hosts: [Int: String] = (0...Self.lastID).reduce(into: [:]) { $0[$1] = environment["DRBD_NODE_ID_\($1)"] }
        self.hosts = hosts
        let mask: UInt64? = environment["UP_TO_DATE_NODES"].flatMap { UInt64($0.trimmingPrefix("0x"), radix: 16) }
        guard let mask, let own: Int = environment["DRBD_MY_NODE_ID"].flatMap({ Int($0) }), hosts[own] != nil else {
            let peer: String? = environment["DRBD_PEER_NODE_ID"].flatMap { Int($0) }.flatMap { hosts[$0] }
            (stale, isUpToDate) = ([environment["DRBD_PEER"] ?? peer ?? ""], true)
            return
        }
        stale = hosts.filter { mask >> $0.key & 1 == 0 }.values.sorted()
        isUpToDate = mask >> own & 1 == 1
    }

    /// The nodes to bar; nil if a stale host could be one of several nodes.
    ///
    /// Witnesses and hosts outside the cluster are never promoted, and so need no bar.
    func staleNodes(in facts: ClusterFacts, witnesses: [NodeName]) -> [ClusterFacts.Node]? {
        var nodes: [ClusterFacts.Node] = stale.compactMap { Self.node($0, in: facts) }
        let isPromotable: (ClusterFacts.Node) -> Bool = { $0.name != facts.node && !witnesses.contains($0.name) }
        if nodes.count < stale.count || nodes.contains(where: { $0.name == facts.node }) {
            let named: [NodeID] = hosts.values.compactMap { Self.node($0, in: facts)?.id }
            let unnamed: [ClusterFacts.Node] = facts.nodes.filter { isPromotable($0) && !named.contains($0.id) }
            guard unnamed.count <= 1 else { return nil }
            nodes += unnamed
        }
        return nodes.filter(isPromotable)
    }

    /// DRBD names hosts as `uname -n` does, with or without their domain.
    static func node(_ host: String, in facts: ClusterFacts) -> ClusterFacts.Node? {
        func label(_ name: String) -> String { name.prefix { $0 != "." }.lowercased() }
        let similar: [ClusterFacts.Node] = facts.nodes.filter { label($0.name) == label(host) }
        return similar.count == 1 ? similar.first : similar.first { $0.name == host }
    }
}
