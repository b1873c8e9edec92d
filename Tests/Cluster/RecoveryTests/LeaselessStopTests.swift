import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// The order of stops that no leader sequences.
@Suite
struct LeaselessStopTests {
    private static let relations = ["group", "order", "colocation", "stop order"]

    /// `db` must stop before `disk`.
    private func configuration(_ relation: String, fencing: Bool = true) -> ClusterConfiguration {
        let base = Clusters.three(fencing: fencing).with(Clusters.process("disk"), Clusters.process("db")).changed {
            for index in $0.resources.indices { $0.resources[index].operations.monitorInterval = 0 }
        }
        return switch relation {
        case "group": base.changed { $0.groups = [ResourceGroup(name: "shop", resources: ["disk", "db"])] }
        case "order": base.ordered("disk", then: "db")
        case "colocation": base.colocated("db", with: "disk", .infinity)
        default:
            base.ordered("db", then: "disk", symmetrical: false).changed {
                $0.orders?[0].firstAction = .stop
                $0.orders?[0].thenAction = .stop
            }
        }
    }

    private func leaseless(_ configuration: ClusterConfiguration, stall: Int64 = 0) -> ExecutorScript {
        var script = ExecutorScript(configuration)
        let times = GraceTimes(fence: .seconds(5), isFencing: configuration.properties.stonithEnabled)
        script.executor.prepare(times, retainsAddresses: true, now: .zero)
        script.lease()
        script.order(["disk": 1, "db": 2], 1)
        script.end("start disk")
        script.end("start db")
        script.wait(480 + stall)
        #expect(script.pending == (stall == 0 ? [] : ["monitor db", "monitor disk"]))
        return script
    }

    @Test(arguments: relations, [false, true])
    func `Dependents stop first without quorum`(relation: String, leaves: Bool) {
        var script = leaseless(configuration(relation))
        if leaves { script.give(.leave) } else { script.wait(15_000) }
        #expect(script.pending == ["stop db"])
        script.end("stop db")
        #expect(script.pending == ["stop disk"])
    }

    @Test(arguments: relations)
    func `So do those that a restarted agent finds`(relation: String) {
        var script = ExecutorScript(configuration(relation))
        script.executor.prepare(.immediate, retainsAddresses: true, now: .zero)
        for name in ["db", "disk"] {
            script.give(.touched(name))
            script.end("probe \(name)")
        }
        script.wait(15_000)
        #expect(script.pending == ["stop db"])
        script.end("stop db")
        #expect(script.pending == ["stop disk"])
    }

    @Test
    func `A process that ends while it waits for its stop has not failed`() throws {
        var script = leaseless(configuration("group"))
        script.wait(15_000)
        script.give(.processExited("disk", startedBy: try #require(script.starts["disk"]), reason: "signal 9"))
        script.end("stop db")
        script.end("stop disk")
        #expect(script.pending.isEmpty && script.report?.resources.map(\.failures) == [0, 0])
    }

    @Test
    func `A restart replaces the monitor that a long stall has made due`() {
        var script = leaseless(configuration("group"), stall: 20_000)
        script.lease()
        script.order(["disk": 1, "db": 2], 2)
        script.end("monitor disk", .notRunning)
        script.end("monitor db", .cancelled)
        for operation in ["stop db", "stop disk", "start disk", "start db"] { script.end(operation) }
        #expect(script.pending.isEmpty && script.report?.resources.map(\.failures) == [0, 0])
    }

    @Test
    func `A failed disk makes the monitors due`() {
        var script = leaseless(configuration("group").changed { $0.resources[1].operations.monitorInterval = 60_000 })
        var circumstances = NodeCircumstances()
        circumstances.storageFault = "read-only"
        script.lease()
        script.order(["disk": 1, "db": 2], 2)
        #expect(script.pending.isEmpty)
        script.give(.circumstances(circumstances))
        #expect(script.pending == ["monitor db"])
    }

    @Test
    func `Without fencing the order holds until the guard kills`() {
        var script = leaseless(configuration("group", fencing: false))
        script.wait(5000)
        #expect(script.pending == ["stop db"])
        script.wait(2000)
        #expect(script.pending == ["stop db", "stop disk"])
    }
}
