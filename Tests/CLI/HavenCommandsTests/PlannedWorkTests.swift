import AdminAPI
import AdminIO
import ClusterModel
import LoadBalancerModel
import Primitives
import Testing

@testable import HavenCommands

/// `--now`, `resource restart` and the settings that go with draining.
@Suite
struct PlannedWorkTests {
    @Test(
        arguments: [
            ("node standby controller2", .nodes(["controller2"])), ("resource move App", .resources(["App"])),
            ("resource ban App --promoted", .resources(["App"])), ("resource disable App", .resources(["App"])),
            ("resource restart App --wait 0", .resources(["App"])),
        ] as [(String, DrainScope)]
    )
    func `With --now the drain is skipped just before the request`(line: String, scope: DrainScope) {
        let cluster = CommandLineHarness()
        cluster.run("resource create App process command=/bin/a")
        #expect(cluster.run(line).code == 0 && !cluster.requests.contains(.skipDrain(scope)))
        let main = cluster.requests.last
        #expect(cluster.run("\(line) --now").code == 0)
        #expect(Array(cluster.requests.suffix(2)) == [.skipDrain(scope), main])
    }

    @Test(arguments: [false, true])
    func `A restart waits until the resource runs again, or fails with it`(fails: Bool) {
        let cluster = CommandLineHarness()
        var running = exampleStatus()
        running.answeredBy = "controller2"
        var (marked, starting, failed) = (running, running, running)
        marked.resources[0].restarting = true
        starting.resources[0].state = .starting
        failed.resources[0].failures = [.init(node: "controller1", count: 1, reason: "exit code 1")]
        var statuses = [running, marked, starting, fails ? failed : running]
        cluster.answer = { $0 == .status && !statuses.isEmpty ? .status(statuses.removeFirst()) : nil }
        let result = cluster.run("resource restart VirtualIP controller1 --wait=30 --now")
        #expect(cluster.requests.count { $0 == .skipDrain(.resources(["VirtualIP"])) } == 2)
        #expect(statuses.isEmpty && cluster.requests.contains(.restart(resource: "VirtualIP", node: "controller1")))
        #expect(result.code == (fails ? 1 : 0) && result.errors.contains("on controller1: exit code 1") == fails)
    }

    /// The group G of A and B, C ordered after it, and the unrelated D; all of them run.
    private func chain() -> (ClusterConfiguration, StatusView) {
        let cluster = CommandLineHarness()
        var status = exampleStatus()
        (status.answeredBy, status.resources) = ("controller2", [])
        for name in ["A", "B", "C", "D"] {
            cluster.run("resource create \(name) process command=/bin/\(name)")
            status.resources.append(ResourceView(name: name, agentName: "process", enabled: true, state: .started))
        }
        cluster.run("resource group add G A B")
        cluster.run("constraint order G then C")
        return (cluster.configuration, status)
    }

    @Test(arguments: 0...3)
    func `A restart waits for later members and for what is ordered after them`(slow: Int) throws {
        let (configuration, running) = chain()
        var progress = RestartProgress(of: "A", on: nil, in: configuration, before: running)
        var starting = running
        starting.resources[slow].state = .starting
        let results = try [progress.isComplete(starting), progress.isComplete(running)]
        #expect(results == [slow == 3, true])
    }

    @Test
    func `An unordered group restarts without its disabled first member`() throws {
        var (configuration, status) = chain()
        configuration.groups?[0].ordered = false
        configuration.resources[0].enabled = false
        (status.resources[0].enabled, status.resources[0].state) = (false, .stopped)
        var progress = RestartProgress(of: "G", on: nil, in: configuration, before: status)
        let isComplete: Bool = try progress.isComplete(status)
        #expect(isComplete)
    }

    @Test(arguments: ["A", "G"])
    func `An unmanaged member fails only the restart of its group`(name: String) {
        let (configuration, running) = chain()
        var status = running
        status.resources[1].managed = false
        var progress = RestartProgress(of: name, on: nil, in: configuration, before: status)
        let isComplete: Bool = (try? progress.isComplete(status)) ?? false
        #expect(isComplete == (name == "A"))
    }

    @Test
    func `A server names its node, and is drained by that name`() {
        let cluster = CommandLineHarness()
        cluster.run("lb listener create web bind=192.168.0.30:80 mode=http cookie='SRV insert'")
        #expect(cluster.run("lb server add web s1 10.0.0.1:80 cookie node node controller1").errors == "")
        #expect(cluster.run("lb server add web s2 10.0.0.2:80 node other").errors.contains("no node \"other\""))
        #expect(cluster.run("lb server add web s2 /run/s node controller1").errors.contains("runs on every node"))
        #expect(cluster.run("lb listener config web").output.contains("cookie node node controller1"))
        #expect(cluster.run("lb drain controller1").code == 0)
        #expect(cluster.configuration.listeners[0].servers.map(\.state) == [.drain])
        #expect(cluster.run("lb server set web s1 --unset node").code == 0)
        #expect(cluster.configuration.listeners[0].servers.map(\.node) == [nil])
    }

    @Test
    func `The drain timeout is a bounded property`() {
        let cluster = CommandLineHarness()
        #expect(cluster.run("property show drain-timeout").output == "drain-timeout=30s (default)")
        #expect(cluster.run("property set drain-timeout=0").code == 0)
        #expect(cluster.run("property set drain-timeout=5m").code == 1)
        #expect(cluster.configuration.properties.drainTimeout == 0)
    }

    @Test
    func `A standby warns of an emptied pool before it changes anything`() {
        let cluster = CommandLineHarness()
        var forecast = Forecast(moves: [])
        forecast.effects = ForecastEffects()
        forecast.effects?.pools = [.init(.emptied, listener: "images", servers: ["a"], reason: "App is stopped")]
        var session = cluster.session
        var warnings: [String] = []
        session.sendWithin = { _, _ throws(AdminClientError) in .forecast(forecast) }
        session.printError = { if !cluster.configuration.nodes[0].standby { warnings.append($0) } }
        #expect(Haven.run(["node", "standby", "controller1"], session) == 0 && cluster.configuration.nodes[0].standby)
        #expect(warnings == ["warning: pool images would lose its last healthy server (a): App is stopped"])
    }

    @Test
    func `A node that stopped early names the node that the cluster waits for`() {
        let voters = ["a", "b", "c"].map {
            QuorumView.Voter(node: $0, incarnation: 1, isHeard: $0 != "c", lastHeard: nil)
        }
        var view = QuorumView(isQuorate: false, leader: nil, term: 1, needed: 2, voters: voters)
        view.newerLogOn = "b"
        let text = QuorumText.text(view)
        #expect(
            !text.contains("Enough voters") && text.contains("Start: c")
                && text.hasSuffix("on b: haven quorum unblock c")
        )
    }
}
