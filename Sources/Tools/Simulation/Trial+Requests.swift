import ClusterModel
import Primitives

extension ClusterOptions {
    /// Lets operators send requests, and in one run of three chooses a process with `on-fail=block`.
    mutating func drawRequests(seed: UInt64, isMixed: Bool) {
        sendsRequests = true
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0xB10C_0000)
        guard !isMixed, Int.random(in: 0..<3, using: &random) == 0 else { return }
        let name: ResourceName = Bool.random(using: &random) ? "app" : "solo"
        for index in configuration.resources.indices where configuration.resources[index].name == name {
            configuration.resources[index].operations.onFail = .block
        }
    }
}
