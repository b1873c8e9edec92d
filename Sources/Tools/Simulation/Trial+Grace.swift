import ClusterModel
import NodeCore
import Primitives

extension Trial {
    /// Seeds below it fence without a grace, unless they mix versions.
    public static let firstGraceSeed: UInt64 = 3_000_000_000
}

extension ClusterOptions {
    /// Chooses `fence-grace`, the delay of a fence device, and whether operators change the grace.
    mutating func drawGrace(seed: UInt64, isMixed: Bool) {
        // It is the only setting above protocol level 3.
        changesGrace = seed >= Trial.firstGraceSeed || faults.ignoreClusterLevel
        guard !isMixed else { return }
        guard seed >= Trial.firstGraceSeed else {
            configuration.properties.fenceGrace = 0
            return
        }
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0x62AC_E000)
        let graces: [Milliseconds?] = [nil, nil, 1000, 0]
        configuration.properties.fenceGrace = graces[Int.random(in: graces.indices, using: &random)]
        if !configuration.fenceDevices.isEmpty, Int.random(in: 0..<4, using: &random) == 0 {
            configuration.fenceDevices[0].longestDelay = 10_000
        }
    }
}
