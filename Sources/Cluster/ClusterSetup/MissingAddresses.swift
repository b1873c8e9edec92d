public import ClusterModel
import Primitives

/// The heartbeat addresses of a node that its host does not have.
///
/// This is a warning only: an agent starts without its addresses, and a script may add them later.
public struct MissingAddresses: Sendable {
    private let node: Node
    private let missing: [IPAddress]
    private let candidates: [IPAddress]

    /// Returns nil if no address is missing, or if `present` is empty because the host could not list them.
    init?(of node: Node, present: [IPAddress]) {
        let missing: [IPAddress] = node.addresses.filter { !present.contains($0) }
        if missing.isEmpty || present.isEmpty { return nil }
        self.node = node
        self.missing = missing
        candidates = Set(present).filter { !PlannedNode.isLoopback($0) && !Self.needsZone($0) }.sorted()
    }

    /// Checks the node that this host is.
    public static func onThisHost(_ node: Node) -> MissingAddresses? {
        MissingAddresses(of: node, present: AddressListing.local())
    }

    /// Checks a node over the remote shell.
    public static func on(_ node: Node, over shell: RemoteShell) -> MissingAddresses? {
        MissingAddresses(of: node, present: AddressListing.remote(node, over: shell))
    }

    /// The warning for a new cluster, which may have no quorum to change an address with.
    var setupWarning: String {
        warning("run haven cluster destroy --all and repeat the setup with \(correction)")
    }

    /// The warning for a node that has joined a running cluster, and may not receive a change from it.
    public var joinWarning: String {
        warning(
            "run haven node address \(correction) on another node, and again with --local on \(node.name) while its "
                + "agent is stopped"
        )
    }

    private var correction: String {
        let addresses: [String] = node.addresses.map { missing.contains($0) ? "ADDRESS" : $0.description }
        return "\(node.name)=\(addresses.joined(separator: ","))"
    }

    private func warning(_ remedy: String) -> String {
        let (noun, pronoun): (String, String) = missing.count == 1 ? ("address", "it") : ("addresses", "them")
        return "warning: \(node.name) does not have the \(noun) \(Self.list(missing)) "
            + "(it has \(Self.list(candidates))); add \(pronoun) there, or \(remedy)"
    }

    private static func list(_ addresses: [IPAddress]) -> String {
        addresses.isEmpty ? "none" : addresses.map(\.description).joined(separator: ", ")
    }

    /// Whether it is in fe80::/10.
    private static func needsZone(_ address: IPAddress) -> Bool {
        address.family == .v6 && address.bytes[0] == 0xFE && address.bytes[1] & 0xC0 == 0x80
    }
}
