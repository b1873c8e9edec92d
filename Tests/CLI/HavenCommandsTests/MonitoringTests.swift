import AdminAPI
import AdminIO
import HavenCommands
import Primitives
import ReplicatedState
import Testing

@Suite
struct MonitoringTests {
    private let cluster = CommandLineHarness()

    /// Attaches standard output, which goes away after `readings`; returns what was written to it.
    private func run(
        _ line: String,
        isTerminal: Bool,
        environment: [String: String] = [:],
        readings: Int = 1,
        size: (Int, Int)? = nil
    ) -> [String] {
        var (written, left) = ([String](), readings)
        cluster.terminal = Terminal(
            isTerminal: isTerminal,
            environment: environment,
            write: { written.append($0) },
            size: { size },
            wait: { _ in
                left -= 1
                return left > 0
            }
        )
        let printed = cluster.run(line).output
        return printed.isEmpty ? written : [printed]
    }

    @Test
    func `A check prints one line and exits with its level, while plain status exits with 0`() {
        let result = cluster.run("status --check")
        #expect(result.code == 2 && result.errors.isEmpty && !result.output.contains("\n"))
        #expect(result.output.hasPrefix("HAVEN CRITICAL - resource App is running nowhere; node controller3 is being"))
        #expect(
            result.output.contains(" | quorum=1;;;0;1 nodes_online=2;;;0;3 resources_started=1;;;0;3 failures=2;;;0 ")
        )
        let json = cluster.run("status --check --json")
        #expect(json.code == 2 && json.output.contains("\"level\" : \"critical\""))
        #expect(cluster.run("status").code == 0)
    }

    @Test
    func `A check that gets no answer or is misused is unknown`() {
        for line in ["status --check --timeout soon", "status --check --watch", "status --check --verbose"] {
            let result = cluster.run(line)
            #expect(result.code == 3 && result.output.hasPrefix("HAVEN UNKNOWN - "), "\(line)")
        }
        cluster.answer = { _ throws(AdminClientError) in throw .timeout(seconds: 8) }
        let result = cluster.run("status --check")
        #expect(result.code == 3 && result.output == "HAVEN UNKNOWN - the agent did not respond within 8 seconds")
    }

    @Test
    func `Colour is only for terminals that want it`() {
        #expect(run("status", isTerminal: true)[0].contains("\u{1b}[1;31mDOWN\u{1b}[0m"))
        #expect(run("status", isTerminal: true, environment: ["NO_COLOR": ""])[0].contains("\u{1b}"))
        #expect(!run("status", isTerminal: true, environment: ["NO_COLOR": "1"])[0].contains("\u{1b}"))
        #expect(!run("status", isTerminal: true, environment: ["TERM": "dumb"])[0].contains("\u{1b}"))
        #expect(!run("status", isTerminal: false)[0].contains("\u{1b}"))
        #expect(!run("status --json", isTerminal: true)[0].contains("\u{1b}"))
    }

    @Test
    func `Remote text can neither control the terminal nor forge a line or performance data`() {
        var view = exampleStatus()
        view.resources = [view.resources[0]]
        view.resources[0].reason = "\u{1b}[2J\u{9b}\nOnline: [ x ]"
        view.faults = ["a|b=1\n"]
        cluster.answer = { $0 == .status ? .status(view) : nil }
        #expect(cluster.run("status").output.contains(#" - \u001b[2J\u009b\u000aOnline: [ x ]"#))
        #expect(cluster.run("status --check").output.contains(#"a/b=1\u000a | quorum"#))
    }

    @Test
    func `A watch writes each change to a pipe, and outlives the agent`() {
        var reading = 0
        cluster.answer = { request throws(AdminClientError) in
            guard request == .status else { return nil }
            reading += 1
            if (3...4).contains(reading) { throw .agentDown(path: "/s") }
            var view = exampleStatus()
            view.nodes[0].leaseRemaining = Milliseconds(Int64(reading))
            return .status(view)
        }
        let frames = run("status --watch", isTerminal: false, readings: 6)
        #expect(frames.map { $0.contains("UNKNOWN - the agent on this node is not running") } == [false, true, false])
        #expect(!frames.joined().contains("\u{1b}"))
        let records = run("status --watch --json", isTerminal: true, readings: 2)
        #expect(records.count == 1 && records[0].hasPrefix("{\"health\":") && records[0].count { $0 == "\n" } == 1)
    }

    @Test
    func `A watch redraws a terminal within its size`() {
        let frames = run("status --watch", isTerminal: true, readings: 2, size: (10, 40))
        #expect(frames.count == 2 && frames[1].hasPrefix("\u{1b}[H") && frames[1].contains(" more lines)"))
        #expect(frames[1].count { $0 == "\n" } == 9)
    }

    @Test
    func `The status of resources and of fence devices can be shown alone`() {
        #expect(
            cluster.run("resource status Job").output.hasSuffix(":\n  Job (ocf::heartbeat:Dummy): Stopped (disabled)")
        )
        #expect(cluster.run("resource status Nothing").code == 1)
        #expect(cluster.run("stonith status").output.hasPrefix("Fence devices:\n  ipmi1 "))
    }

    @Test
    func `The status ends with the worst problems, and the brief one fits a screen`() {
        var view = exampleStatus()
        view.resources += (1...100).map {
            ResourceView(name: "r\($0)", agentName: "x", enabled: true, state: .started, node: "a")
        }
        view.add((1...100).map { Finding(.init(rawValue: "c\($0 % 20)"), "fault \($0)") })
        view.add([Finding(.addressUnassigned, .critical, "the outage")])
        cluster.answer = { $0 == .status ? .status(view) : nil }
        let brief = cluster.run("status --brief").output
        #expect(
            brief.count(where: \.isNewline) < 40 && brief.contains("Health: CRITICAL") && brief.contains("the outage")
        )
        #expect(cluster.run("status").output.split(separator: "\n").suffix(24).contains { $0.contains("the outage") })
    }
}
