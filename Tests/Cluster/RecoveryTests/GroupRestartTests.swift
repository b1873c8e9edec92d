import ClusterModel
import Recovery
import ReplicatedState
import Testing

@Suite
struct GroupRestartTests {
    /// The executor visits resources by name, so the result must not depend on how the members sort.
    @Test(arguments: [["a", "b", "c"], ["c", "b", "a"], ["b", "c", "a"]])
    func `A failed first member is restarted after all later ones have stopped`(members: [String]) {
        var configuration = Clusters.three().with(Clusters.process("a"), Clusters.process("b"), Clusters.process("c"))
        configuration.groups = [ResourceGroup(name: "g", resources: members)]
        var script = ExecutorScript(configuration)
        script.lease(for: 1_000_000)
        script.order(["a": 1, "b": 2, "c": 3], 1)
        for member in members { script.end("start \(member)") }
        script.give(.check(members[0]))
        script.end("monitor \(members[0])", .notRunning)
        for step in members.reversed().map({ "stop \($0)" }) + members.map({ "start \($0)" }) {
            #expect(script.pending == [step])
            script.end(step)
        }
    }

    @Test(arguments: [["a", "b", "c"], ["c", "b", "a"], ["b", "c", "a"]], [0, 1, 2])
    func `A member that is put into a group starts after the later ones have stopped`(members: [String], index: Int) {
        var configuration = Clusters.three().with(Clusters.process("a"), Clusters.process("b"), Clusters.process("c"))
        let running = members.filter { $0 != members[index] }
        configuration.groups = [ResourceGroup(name: "g", resources: running)]
        var script = ExecutorScript(configuration)
        script.lease(for: 1_000_000)
        script.order([running[0]: 1, running[1]: 2], 1)
        for member in running { script.end("start \(member)") }
        configuration.groups?[0].resources = members
        script.give(.configuration(configuration, version: 2))
        script.order([running[0]: 1, running[1]: 2, members[index]: 3], 2, version: 2)
        for step in members[(index + 1)...].reversed().map({ "stop \($0)" }) + members[index...].map({ "start \($0)" })
        {
            #expect(script.pending == [step])
            script.end(step)
        }
        #expect(script.pending.isEmpty)
    }
}
