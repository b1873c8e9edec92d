import ClusterModel
import NodeCore
import Primitives

extension Trial {
    /// Seeds below it give operators' changes directly to the leader's core, and have no `on-fail=block`.
    public static let firstRequestSeed: UInt64 = 6_000_000_000
}

extension ClusterOptions {
    /// Chooses whether operators send requests, and in one run of three a process with `on-fail=block`.
    mutating func drawRequests(seed: UInt64, isMixed: Bool) {
        sendsRequests = seed >= Trial.firstRequestSeed || faults.forgetKnownAnswers
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0xB10C_0000)
        guard seed >= Trial.firstRequestSeed, !isMixed, Int.random(in: 0..<3, using: &random) == 0 else { return }
        let name: ResourceName = Bool.random(using: &random) ? "app" : "solo"
        for index in configuration.resources.indices where configuration.resources[index].name == name {
            configuration.resources[index].operations.onFail = .block
        }
    }
}
