import ClusterModel
import XML

/// What becomes of Pacemaker's `no-quorum-policy=ignore`.
struct IgnoredQuorum {
    let reason: String
    /// Whether the site could do something that it no longer can.
    let isLoss: Bool

    /// Sets `last-node-serves` for a site without fencing.
    init(_ configuration: XMLElement, _ properties: inout ClusterProperties) {
        let isPair: Bool = configuration.child("nodes")?.children.count ?? 0 <= 2
        isLoss = !isPair
        guard !properties.stonithEnabled else {
            reason =
                isPair
                ? "half of the nodes continue only after the others are proven off"
                : "a minority of the nodes never continues on its own"
            return
        }
        properties.lastNodeServes = true
        reason =
            isPair
            ? "with last-node-serves=true either node continues alone, but not after a boot if a clone is promotable"
            : "with last-node-serves=true a minority of the nodes serves virtual IPs, but no other resources"
    }
}
