import Primitives

/// The peers by their numbers.
///
/// Every datagram reads and writes a dozen fields of one. Here that is done where the state stands; a dictionary would hash the
/// number, and move all of the state out and in again, for each.
struct PeerTable: Sendable {
    /// In ascending order.
    let nodes: [NodeID]
    private var states = [PeerState?](repeating: nil, count: Int(UInt8.max) + 1)

    init(_ peers: [NodeID: PeerState] = [:]) {
        nodes = peers.keys.sorted()
        for (node, state) in peers { self[node] = state }
    }

    /// The state of one of `nodes`; nil for any other.
    subscript(node: NodeID) -> PeerState? {
        @inline(__always) _read { yield states[Int(node.rawValue)] }
        @inline(__always) _modify { yield &states[Int(node.rawValue)] }
    }
}
