import Primitives

/// Since when the fence devices of some nodes have answered without a failure.
///
/// A half counts its turn in a fence race from then: while the devices were silent, the other half could not use its own.
struct DeviceContact: Sendable {
    private var since: [NodeID: Instant] = [:]
    /// The nodes whose power has been read since; some devices pass a check and cannot be read.
    private var read: Set<NodeID> = []
    /// The nodes for which a reading has failed; only the first failure counts, or a flaky BMC would prevent the fence.
    private var interrupted: Set<NodeID> = []

    subscript(node: NodeID) -> Instant? { since[node] }

    mutating func powerRead(of node: NodeID, succeeded: Bool, now: Instant) {
        if succeeded {
            read.insert(node)
            answered(node, now: now)
        } else if read.contains(node), interrupted.insert(node).inserted {
            since[node] = nil
        }
    }

    mutating func answered(_ node: NodeID, now: Instant) { since[node] = since[node] ?? now }

    mutating func reset(_ node: NodeID) {
        since[node] = nil
        read.remove(node)
        interrupted.remove(node)
    }
}
