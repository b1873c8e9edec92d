import ClusterModel
import Primitives

extension ClusterOptions {
    /// Chooses `fence-grace`, which operators then change, and the delay of a fence device.
    mutating func drawGrace(seed: UInt64, isMixed: Bool) {
        changesGrace = true
        guard !isMixed else { return }
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0x62AC_E000)
        let graces: [Milliseconds?] = [nil, nil, 1000, 0]
        configuration.properties.fenceGrace = graces[Int.random(in: graces.indices, using: &random)]
        if !configuration.fenceDevices.isEmpty, Int.random(in: 0..<4, using: &random) == 0 {
            configuration.fenceDevices[0].longestDelay = 10_000
        }
    }
}
