import ClusterModel
import Recovery
import Testing

/// New parameters for agents whose resources run.
@Suite
struct ReloadTests {
    private static func configuration(_ level: String, promoted: Int? = nil) -> ClusterConfiguration {
        let agent = OCFSpecification(provider: "heartbeat", type: "redis", parameters: ["level": level])
        var result = Clusters.three().with(Resource(name: "db", kind: .ocf(agent)))
        if let promoted { result.clones = [ResourceClone(of: "db", promoted: promoted)] }
        return result
    }

    private static func running() -> ExecutorScript {
        var script = ExecutorScript(configuration("1"))
        script.lease(for: 100_000)
        script.order(["db": 1], 1)
        script.end("start db")
        return script
    }

    @Test
    func `An agent that takes new parameters over is not restarted, and stopped with them`() {
        var script = Self.running()
        script.give(.configuration(Self.configuration("2"), version: 2))
        #expect(script.pending == ["reload db"] && script.open["reload db"]?.changed == ["level"])
        script.end("reload db")
        #expect(script.pending.isEmpty && script.states == ["db@1 running"])
        script.order([:], 2, version: 2)
        #expect(script.open["stop db"]?.resource.kind == Self.configuration("2").resources[0].kind)
    }

    @Test
    func `One that does not is asked once, and restarted`() {
        var script = Self.running()
        script.give(.configuration(Self.configuration("2"), version: 2))
        script.end("reload db", .failed("only at a start"))
        #expect(script.pending == ["stop db"])
        #expect(script.open["stop db"]?.resource.kind == Self.configuration("1").resources[0].kind)
        script.end("stop db")
        #expect(script.pending == ["start db"])
        script.end("start db")
        #expect(script.pending.isEmpty && script.states == ["db@1 running"])
    }

    @Test(arguments: [true, false])
    func `A promoted role goes on if its copy takes them over, and is restarted with it otherwise`(canReload: Bool) {
        var script = ExecutorScript(Self.configuration("1", promoted: 1))
        script.end("probe db:n1", .notRunning)
        script.end("probe db:promoted", .notRunning)
        script.lease(for: 100_000)
        script.order(["db:n1": 1, "db:promoted": 2], 1)
        script.end("start db:n1")
        script.end("start db:promoted")
        script.give(.configuration(Self.configuration("2", promoted: 1), version: 2))
        #expect(script.pending == ["reload db:n1"])
        script.end("reload db:n1", canReload ? .succeeded : .failed("no"))
        #expect(script.pending == (canReload ? [] : ["stop db:promoted"]))
        if canReload { return }
        script.end("stop db:promoted")
        script.end("stop db:n1")
        script.end("start db:n1")
        script.end("start db:promoted")
        #expect(script.pending.isEmpty && script.states == ["db:n1@1 running", "db:promoted@2 running"])
    }
}
