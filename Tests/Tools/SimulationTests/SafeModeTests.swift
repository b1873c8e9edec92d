import ClusterModel
import NodeCore
import Primitives
import Testing

@testable import Simulation

/// A trap in planning crashes each leader in turn, until one is in safe mode and plans nothing.
@Suite
struct SafeModeTests {
    @Test(arguments: 0..<(RunLength.isLong ? 1000 : 30) as Range<UInt64>)
    func `An address outlasts the crashes that lead to safe mode`(seed: UInt64) throws {
        var site = try Site(onLeader: seed % 3 != 0, seed: seed) {
            ($0.configuration.fenceDevices, $0.configuration.colocations) = ([], [])
            $0.configuration.properties.stonithEnabled = false
        }
        func run(for time: Duration, until condition: (borrowing ClusterSimulator) -> Bool) throws {
            try site.cluster.run(for: time) { cluster in
                for agent in cluster.hosts.compactMap(\.agent) where !agent.core.isInSafeMode {
                    agent.core.isInSafeMode = true
                }
                return condition(cluster)
            }
        }
        for _ in 0..<5 {
            try run(for: .seconds(20)) { $0.leader != nil }
            let lifetime = Int.random(in: 0...400, using: &site.cluster.random)
            try run(for: .milliseconds(lifetime)) { _ in false }
            guard let leader = site.cluster.leader else { continue }
            var kill = Fault(.killAgent, at: 0, node: leader, other: leader, length: 0, amount: 0)
            kill.length = .random(in: 100...2000, using: &site.cluster.random)
            let isKilled = site.cluster.inject(kill)
            #expect(isKilled)
        }
        try run(for: .seconds(30)) { _ in false }
        #expect(site.cluster.answering(for: "vip") == [site.holder])
    }
}
