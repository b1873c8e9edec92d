import NodeCore
import Recovery

/// Mistakes that only a site's events show.
extension PlantedBug {
    static let sites: [PlantedBug] = [
        PlantedBug(
            name: "4.2-f: a majority keeps its stale attributes",
            seeds: 60,
            mistake: .recovery { $0.keepStaleAttributes = true },
            world: .site(
                SiteSetup(fencing: .devices, nodes: 3),
                [.shutdown(.active), .crash(.active), .shutdowns(boots: [0, 1])]
            ),
            expected: ["G2"]
        ),
        PlantedBug(
            name: "4.2-f: one of a pair leads after a boot",
            seeds: 10,
            mistake: .recovery { $0.leadAfterBoot = true },
            world: .site(SiteSetup(fencing: .devices, nodes: 2), [.snapshot(isCold: true), .revert(.active)]),
            expected: ["G1", "G2"]
        ),
        PlantedBug(
            name: "a replica that was in standby is promoted",
            seeds: 30,
            mistake: .recovery { $0.recovery.promoteAnyReplica = true },
            world: .site(
                SiteSetup(fencing: .devices, nodes: 2, offersAnyReplica: true),
                [.standby(.idle), .shutdown(.active), .unstandby]
            ),
            expected: ["G2"]
        ),
        PlantedBug(
            name: "4.3-a: the turn of a fence counts from the loss",
            seeds: 30,
            mistake: .recovery { $0.countTurnFromLoss = true },
            world: .site(SiteSetup(fencing: .devices, nodes: 2), [.switchRestart([.bmc, .service, .heartbeat])]),
            expected: ["G4"]
        ),
    ]
}
