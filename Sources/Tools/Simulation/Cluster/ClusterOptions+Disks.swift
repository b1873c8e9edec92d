import ClusterModel
import Consensus
import Primitives
import Timing

extension ClusterOptions {
    /// How long the slowest disk takes for the 20 writes in a row that work under way may still need.
    var settlingTime: Duration { (syncTimes.values.max() ?? .zero) * 20 }

    /// In one trial of six, slows the disks of all nodes alike, or each by its own amount.
    mutating func drawSyncTimes(seed: UInt64) {
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0x510D_15C0)
        guard Int.random(in: 0..<6, using: &random) == 0 else { return }
        let times: [Duration] = [.zero, .milliseconds(150), .milliseconds(600), CoreTimes.slowestSync]
        let shared: Duration? = Bool.random(using: &random) ? times.dropFirst().randomElement(using: &random) : nil
        for node in configuration.nodes { syncTimes[node.id] = shared ?? times.randomElement(using: &random) }
    }
}
