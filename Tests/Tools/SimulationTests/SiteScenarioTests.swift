import Testing

@testable import Simulation

/// A sample of `simulate sites`, and the sequences that have broken a guarantee.
@Suite
struct SiteScenarioTests {
    @Test(arguments: SiteSetup.all)
    func `A sample of the pairs of steps keeps the guarantees`(setup: SiteSetup) throws {
        let pairs = SiteScenario.pairs(from: 1).filter { $0.setup == setup }
        #expect(pairs.count == SiteStep.all(nodes: setup.nodes).count * SiteStep.all(nodes: setup.nodes).count)
        for place in stride(from: 17, to: pairs.count, by: RunLength.isLong ? 53 : 701) { try pairs[place].run() }
    }

    @Test(arguments: UInt64(1)...(RunLength.isLong ? 100 : 4))
    func `A seeded sequence keeps the guarantees`(seed: UInt64) throws { try SiteScenario(sequence: seed).run() }

    @Test(
        arguments: [
            (5300, "no-devices-3 power-cut:0+2 snapshot:cold"),
            (8300, "devices-2+last-node-serves power-cut:0 blocked-heartbeats"),
            (5100, "no-devices-3 power-cut:0 crash:active"),
            (1374, "unfenced-2 switch:bmc+service+heartbeat shutdown:idle add-node power-cut:1"),
            (1100, "devices-3 dead-ports:idle revert:idle power-cut:1+2 power-cut:0+1+2 reboot:active"),
            (4419, "no-devices-2+last-node-serves shutdowns:0 write switch:bmc+service+heartbeat"),
            (
                1733,
                "no-devices-3+last-node-serves switch:bmc+service+heartbeat crash:active replace:idle blocked-heartbeats "
                    + "shutdowns:2 edit"
            ),
            (5, "devices-2 replace:idle power-cut:0"),
            (97_000_000_668, "devices-2+last-node-serves boot snapshot:cold revert:active write crash:active"),
            (97_000_001_804, "devices-3 shutdowns:0+2 power-cut:1+2"),
            (97_000_022_843, "devices-3+any-replica shutdowns:0+1 lost-disk:active"),
            (97_000_024_832, "devices-3+any-replica add-node shutdowns:0"),
            (97_000_005_722, "no-devices-2 maintenance shutdowns:0"),
            (97_000_009_819, "unfenced-2 maintenance reboot:active"),
            (97_000_019_102, "unfenced-2+last-node-serves dead-ports:idle pause:idle"),
            (97_000_024_345, "devices-3+any-replica power-cut:0+2 dead-ports:idle"),
            (97_000_016_104, "unfenced-2+last-node-serves blocked-heartbeats shutdown:active"),
            (97_000_008_062, "unfenced-2 add-node dead-ports:active"),
            (97_000_022_373, "devices-2+any-replica standby:idle crash:active"),
            (97_000_014_568, "no-devices-2+last-node-serves standby:idle dead-ports:active"),
            (12_289_836_532, "unfenced-2 blocked-heartbeats reboot:active"),
            (12_289_837_719, "devices-2+last-node-serves standby:active crash:active"),
            (12_289_842_571, "no-devices-2+last-node-serves maintenance power-cut:1"),
            (26_692_285_377, "devices-2 blocked-heartbeats mains-loss:idle"),
            (26_692_294_515, "devices-2+last-node-serves dead-ports:active mains-loss:active"),
            (26_692_284_233, "no-devices-3 shutdowns:1 shutdowns:0+2 power-cut:0+1 power-cut:0+2 replace:active"),
            (26_692_293_255, "unfenced-2 dead-ports:idle reboot:idle"),
            (26_692_293_532, "unfenced-2 blocked-heartbeats reboot:active"),
            (
                97_000_000_167,
                "unfenced-2 blocked-heartbeats edit shutdowns:0 shutdowns:0 switch:heartbeat+service+bmc power-cut:0"
            ),
        ] as [(UInt64, String)]
    )
    func `A sequence that has broken a guarantee keeps it`(seed: UInt64, names: String) throws {
        try #require(SiteScenario(parsing: names.split(separator: " ").map(String.init), seed: seed)).run()
    }

    @Test(arguments: PlantedBug.sites.map(\.name))
    func `The guarantees catch a planted bug`(name: String) throws {
        let bug = try #require(PlantedBug.all.first { $0.name == name })
        guard case .caught(let seed, _) = bug.search() else {
            Issue.record("it was not caught by its guarantee")
            return
        }
        #expect(bug.run(seed, isPlanted: false) == nil)
    }
}
