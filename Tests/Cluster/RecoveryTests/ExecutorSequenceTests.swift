import ClusterModel
import Recovery
import ReplicatedState
import Testing

/// How a node keeps orders between what it runs itself.
@Suite
struct ExecutorSequenceTests {
    private static let plain = Clusters.three().with(
        Clusters.process("app"),
        Clusters.process("db"),
        Clusters.process("web")
    )

    private static func script(_ configuration: ClusterConfiguration) -> ExecutorScript {
        var script = ExecutorScript(configuration)
        script.lease(for: 1_000_000)
        script.order(["app": 1, "db": 2], 1)
        return script
    }

    @Test
    func `It is not looked for a resource on a node that must not be asked, but what runs there already is stopped`() {
        var configuration = Clusters.three().with(Clusters.process("app"), Clusters.process("db"))
            .located("db", on: "n1", .minusInfinity)
        configuration.locations[0].discovery = .never
        var executor = ExecutorScript(Clusters.three())
        executor.give(.configuration(configuration, version: 2))
        #expect(executor.pending == ["probe app"])
        executor.end("probe app", .notRunning)
        #expect(executor.report?.probed == true && executor.report?.version == 2)
        configuration.locations[0].discovery = nil
        executor.give(.configuration(configuration, version: 3))
        #expect(executor.pending == ["probe db"])
        executor.end("probe db", .notRunning)
        executor.lease(for: 1_000_000)
        executor.order(["db": 1], 1, version: 3)
        executor.end("start db")
        configuration.locations[0].discovery = .never
        executor.give(.configuration(configuration, version: 4))
        #expect(executor.states == ["db@1 running"])
        executor.order([:], 2, version: 4)
        #expect(executor.pending == ["stop db"])
    }

    @Test
    func `The second starts when the first runs, and stops before it`() {
        var script = Self.script(Self.plain.ordered("db", then: "app"))
        #expect(script.pending == ["start db"])
        script.end("start db")
        #expect(script.pending == ["start app"])
        script.end("start app")
        script.order([:], 2)
        #expect(script.pending == ["stop app"])
        script.end("stop app")
        #expect(script.pending == ["stop db"])
    }

    @Test
    func `A first that failed keeps a mandatory second from starting, and not an optional one`() {
        for (kind, next) in [(OrderKind.mandatory, [String]()), (.optional, ["start app"])] {
            var script = Self.script(Self.plain.ordered("db", then: "app", kind))
            #expect(script.pending == ["start db"])
            script.end("start db", .failed("no"))
            script.end("stop db")
            #expect(script.pending == next)
        }
    }

    @Test
    func `What is not to run here is not waited for here`() {
        let script = Self.script(Self.plain.ordered("web", then: "app"))
        #expect(script.pending == ["start app", "start db"])
    }

    @Test
    func `What is serialized takes turns, unless the lease is over`() {
        let two = Clusters.three(fencing: false).with(Clusters.process("app"), Clusters.process("db"))
        var script = Self.script(two.ordered("db", then: "app", .serialize))
        #expect(script.pending == ["start app"])
        script.end("start app")
        #expect(script.pending == ["start db"])
        script.end("start db")
        var leased = script
        script.order([:], 2)
        #expect(script.pending == ["stop app"])
        script.end("stop app")
        #expect(script.pending == ["stop db"])
        leased.give(.lease(until: nil, term: 1))
        #expect(leased.pending == ["stop app", "stop db"])
    }
}
