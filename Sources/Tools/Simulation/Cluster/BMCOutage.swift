import ClusterModel
public import Primitives
import ReplicatedState

/// A node without a route to the BMCs, which must delegate its fences while it leads.
public struct BMCOutage: Sendable {
    let node: NodeID
    let isDetected: Bool

    /// `isDetected` tells whether the node's device checks have failed, or still pass from before the outage.
    public init(on node: NodeID, isDetected: Bool = true) { (self.node, self.isDetected) = (node, isDetected) }
}

extension ClusterOptions {
    /// Adds an outage to two runs of three in which the voter set stays odd, because fences for quorum are not delegated.
    mutating func drawBMCOutage(seed: UInt64) {
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0xDE1E_6A7E)
        guard spares == 0, levels.isEmpty, !checksDevices,
            [3, 5].contains(configuration.nodes.count), Int.random(in: 0..<3, using: &random) > 0,
            let node: Node = configuration.nodes.randomElement(using: &random)
        else { return }
        bmcOutage = BMCOutage(on: node.id)
    }

    func reachesBMCs(_ node: NodeID) -> Bool { bmcOutage?.node != node }

    /// What a node reports about the fence devices; nil if it has not checked them.
    func deviceChecks(on node: NodeID) -> DeviceChecks? {
        let all: [NodeID] = (1...configuration.nodes.count + spares).map { NodeID(UInt8($0)) }
        guard let outage: BMCOutage = bmcOutage else { return checksDevices ? DeviceChecks(fenceable: all) : nil }
        let fails: Bool = outage.node == node && outage.isDetected
        let checks: [DeviceCheck] = configuration.fenceDevices.map {
            DeviceCheck(device: $0.name, checkedAt: 0, failure: fails ? "no route to the BMC" : nil)
        }
        if fails { return DeviceChecks(checks: checks) }
        // Passed checks would let the voter set shrink to an even one, so random runs do without them.
        return outage.isDetected ? nil : DeviceChecks(fenceable: all.filter { $0 != outage.node }, checks: checks)
    }
}
