import Simulation

/// The trials that once violated an invariant, and a sample of the settings that only lower seeds have.
///
/// Nothing shows that a seed still reaches its situation, so a new regression test is a scenario instead.
enum RegressionSeeds {
    static var trials: [Trial] {
        var result: [Trial] = drawn.map { Trial(seed: $0) }
        result += oneVersion.map { Trial(seed: $0, isMixed: false) }
        result += pairs.map { Trial(seed: $0, nodes: 2, isMixed: false) }
        result += (1...15).flatMap { [Trial(seed: $0, seconds: 15), Trial(seed: $0, seconds: 15, isMixed: true)] }
        result += (0..<12).map { Trial(seed: Trial.firstRequestSeed + $0, seconds: 20) }
        for first in [Trial.firstLateStopSeed, Trial.firstExitCodeSeed] {
            result += (0..<200).map { Trial(seed: first + $0, seconds: 15) }
        }
        return result
    }

    private static let oneVersion: [UInt64] = [
        // Applying an entry committed later ones, which were then applied before it.
        2985,
        // A node that returned between the proposal and the commit of a release started what another node was assigned.
        52412,
        // A node that knew none of the later nodes did not understand the leader, which was one of them.
        80, 1203,
        // A leader that could commit nothing without a node of another history waited for that before it would meet it.
        145,
        // A fence of a node that was taken out of the cluster stayed under way for ever.
        267,
        // A learner was fenced in the moment in which it was listed.
        296,
        // Two satellites handed the leadership to each other, again and again.
        882,
        // A node that had lost its disk restarted under a number that was on record as dead.
        1079,
        // A node whose log ended with its snapshot could not go on alone.
        201_017,
        // A leader in a history of its own, and one that led among those who came later, never met.
        201_112, 211_523,
        // Of two decisions about leases the older one was carried out last, so a node got none for ever.
        212_298,
        // A learner that had heard more than the last voter kept that one from going on by an operator's word.
        213_589,
        // The sheet of another history's leader, of a later term, barred those of a node's own leader for ever.
        315_954,
        // A leader let a voter go that had left, although none of the others could be powered off if it was lost too.
        401_952,
        // A node gave its log up for a history of which only learners were left, who held nothing of it.
        604_818,
        // A leader took voters out who shall vote no more, and had no quorum with those who were left.
        625_605,
        // Of two nodes that half of the voters shot one could not be: its next attempt fell due while the other's was
        // under way, and the agent woke for it without an end.
        831_536,
        // Two of three lost their disks while the third, the last one with a log, was being taken out of the cluster.
        910_578,
        // The death of a node was known to the leader a moment earlier than to others, and it handed over to one of them.
        323_958,
        // A node was powered off in the moment in which it was heard again, before it counted as alive.
        2_207_282,
        // One that had said once that it heard no peer, and was silent then, counted as deaf for all that time.
        2_208_716,
        // A node got work before it was on record that its watchdog was armed, the only proof of its end, and died.
        2_218_259, 2_223_954,
    ]

    private static let drawn: [UInt64] = [
        // A learner led alone under the former voter set.
        1_010_322,
        // The leader handed over to a node that had not noticed yet that it reached no more nodes.
        1_020_286, 1_040_815,
        // Half of the voters powered a node off that an operator had confirmed to be off a moment before.
        1_100_665,
        // A voter needed the vote of one that was none any more, until it knew that this was committed.
        1_104_778,
        // A machine joined again with a number that one node had heard and the one that gave the token had not.
        1_118_992,
        // An operator was told by a follower that there is a quorum, while its leader had none.
        1_412_812,
        // What others had acknowledged before they went over to another history still counts for who woke up late.
        1_701_961,
        // A leader that had a quorum again powered a node off before it knew that an operator had said it was off.
        2_203_537,
        // What was left of a lease of a history that was given up counted in the other one.
        2_224_023,
        // So did that of an agent that was killed, for one that does not hear the leader and can be told nothing.
        2_801_243,
        // A node without fence device was reset by its watchdog and started again before that counted as its end.
        2_812_444,
        // The only voter that was left had less in its log than one that votes no more, and did not know that of it.
        2_809_246,
        // An instance on a node that takes none any more waited for its promoted role, which had not been probed.
        2_919_381,
        // Three resources were drawn to one node by where they had been, and parted as soon as they were there.
        2_919_200,
        // A resource was cloned and taken back at once: a copy that it never became was looked for, found and stopped.
        3_110_987,
        // Promoted, alone and cloned within seconds, while its node had not looked yet: two former names waited for each other.
        3_117_533,
        // A node lost its vote by an entry that was on one disk when faults ended.
        3_117_152,
        // What an earlier start of a lost node had left running was ended by the watchdog of a later one.
        3_127_881,
        // A resource was cloned no more, and the watchdog of a lost node that had a copy proved nothing about that.
        3_408_419,
        // A probe failed in maintenance on a node whose disk then filled up.
        4_000_001_385,
        // A restart in place did not wait for the stop that follows a failed probe on another node.
        4_000_004_206,
        // The last report of a removed node blocked a resource.
        5_000_001_674,
        // A watchdog proved nothing, fencing was disabled, and the operator was not asked to power the node off.
        4_003_455, 4_004_863,
        // An agent that had been killed found a resource, which had been cloned since, as its copy: others started beside it.
        4_016_122,
        // An agent that knew of a clone which was none any more waited for names of copies that it had given up by then.
        5_001_117,
        // A copy that had failed was started again after its resource had been taken out of a cloned group.
        7_006_678,
        // A node without a vote went on following a leader that had left, and never learned of the new one.
        7_009_078,
        // What was left to the operator was monitored under the name that it had before it was cloned.
        8_013_727,
        // A new leader took for running what it had just given to a node that had not reported yet, itself.
        8_016_287,
        // An operator had told a node to go on alone, and it did when others were to do without it.
        8_015_481,
        // A node was powered off for the silence of its heartbeats when it had just reported what it runs.
        10_001_561,
        // An operator's word that a node is off was decided in the moment in which the leader was about to power it off.
        12_007_838,
        // One that had left counted as powered off, for a fence of it had been ordered before.
        13_000_429,
        // One whose leader had told it to stand renewed its own lease at once, and that leader took it for ended.
        11_016_611,
        // One that should vote no more went on alone, and asked no arbiter.
        11_007_592,
        // A new leader wrote from an old report that a node had no watchdog, and that one died.
        14_000_449,
        // A machine that had been taken out had a vote in the history that won.
        14_003_137,
        // The last voter had listed a node that could not be fenced, which died at once.
        11_008_853,
        // There was no leader, and the node with the longest log needed the vote of one that did not know it.
        17_003_550,
        // One node was left for two promoted copies, and had the role of the second.
        20_013_501,
        // An operator did not say of a machine that it was off because its agent had left before.
        18_001_976,
        // A deaf node could not be fenced, and its watchdog proved nothing while a peer heard it.
        11_009_495,
        // A leader that had been away took its first lease by a profile that the rest of its log had ended.
        50_008_499,
        // A heartbeat that later ones had overtaken was taken for a sign of life.
        50_000_544,
        // Without stickiness a resource was moved for balance, and what restarted after it undid that, for ever.
        50_024_261,
        // A node that was added right behind the entry that raised the level was taken for one that had been there.
        60_008_074,
        // Two copies were to be promoted where one node runs resources.
        3_120_061,
        // Two of four voters lost their disks, and what operators may do about that was looked up for another set.
        2_809_844,
        // A node that had not reported, and that nothing could prove off, was given a promoted role for an old copy.
        70_026_253,
        // A rebooted node did not know the leader, and what others heard of it was taken for its old incarnation.
        905_000_683,
        // A node with a full disk never learned that a maintenance had ended, and kept what was withdrawn from it.
        1_000_000_072, 1_000_001_333,
        // A dependent started after a resource that a restarted agent had not probed yet, or that was suspended.
        1_000_001_125, 1_000_001_269,
        // A node lost its power after an adoption, before the watchdog of the new agent was on record.
        1_000_011_142,
        // A watchdog reset a node that was writing its departure to a slow disk.
        8_000_002_321,
        // In an ordered cloned group, a member that had kept its assignment started out of turn.
        3_000_000_282,
        // An assignment that waited for a slow disk counted as lost, and another instance started beside it.
        3_000_011_291,
        // The instance on a node that had become a witness stopped out of turn.
        3_000_020_453,
        // The first resource of an asymmetrical order was withdrawn before its start, and the second one started.
        3_000_041_254,
        // The same, while an order of stops kept the second one in the node's instructions.
        8_000_001_695,
        // After a failed fence, a node returned and was lost again before the record was closed, and got no grace.
        3_000_061_575,
        // A role of an ordered clone that was promoted twice was demoted out of turn.
        7_000_000_501, 7_000_000_741,
        // With promoted-max=2, one instance counted under both roles, and its recovery never ended.
        7_000_000_125,
        // In an ordered cloned group, members that waited for a released one kept it from starting on other nodes.
        7_100_001_974,
        // A transfer of leadership to a node with a slow disk lost its election, and was repeated without end.
        8_000_005_113,
        // A new leader tried a transfer before the earlier leases had ended, and then paused.
        8_000_005_262, 8_000_007_073,
        // An instance of an ordered clone whose node had no lease to start it kept the other instances from stopping.
        12_345_670_661,
        // A partition dropped a leadership transfer, and L4 did not wait for its retry.
        13_000_001_098,
        // Consensus refused a transfer of leadership, and the leader paused as after a lost one.
        14_000_000_451, 14_000_002_122,
        // After a failed fence that was no longer needed, followers still denied its node their pledges.
        15_000_002_887,
    ]

    private static let pairs: [UInt64] = [
        // A leader of one that listed a learner had no quorum until that one had said that it counts.
        77,
        // A node whose start of something had failed could not give its history up.
        212_942,
    ]
}
