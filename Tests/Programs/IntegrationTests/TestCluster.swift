import AdminAPI
import AdminIO
import Foundation
import Lab
import LinuxIO
import Primitives
import Processes
import ReplicatedState
import TestSupport
import Testing

/// The cluster on a lab's hosts, as an operator and a client see it.
struct TestCluster: Sendable {
    let lab: Lab

    @TaskLocal static var inScope: TestCluster?

    /// The cluster of the running suite.
    static func current() throws -> TestCluster { try #require(inScope, "the suite has no lab") }

    /// Far longer than anything here takes; reached only by a failing test.
    static let patience = WaitLimit.lab
    /// The time between two looks at what somebody else does.
    static let lookInterval = Duration.milliseconds(50)

    static let virtualAddress = "10.99.0.30"

    /// Makes the hosts a cluster, unless they are one already.
    func setUp() throws {
        if status("ctl1") != nil { return }
        try haven("ctl1", "cluster", "setup", "--start", "--name", "openstack", "ctl1", "ctl2", "ctl3")
        try waitUntil("all nodes are online", on: "ctl1") { $0.online == ["ctl1", "ctl2", "ctl3"] }
        // Tests power nodes off more often than anybody should who is not in trouble.
        try haven("ctl1", "property", "set", "stonith-loop-limit=100")
    }

    /// Runs a program on a host, to be looked at.
    func run(_ host: String, _ words: [String], timeout: Duration = .seconds(90)) throws -> RunResult {
        try lab.host(host).run(words, timeout: timeout)
    }

    /// Says that a lost node is off, as soon as the heartbeats of the others have said that they miss it too.
    func confirmOff(_ node: String, on host: String) throws {
        try wait("nobody hears \(node)") {
            let result = try run(host, ["haven", "stonith", "confirm", node, "--yes"])
            let (isDone, errors) = (result.isSuccess, result.errors.text)
            try #require(isDone || errors.contains("another node can reach"), "\(errors)")
            return isDone
        }
    }

    /// Runs a command of the operator on a host; it must succeed.
    @discardableResult
    func haven(_ host: String, _ words: String...) throws -> String {
        let result = try run(host, ["haven"] + words)
        let isDone = result.isSuccess
        let output = result.errors.text + result.output.text
        try #require(isDone, "\(host): haven \(words.joined(separator: " ")): \(result.exit) \(output)\(logs())")
        return result.output.text
    }

    /// Runs a command of the operator that must fail with this exit code; returns what it says.
    @discardableResult
    func refused(_ code: Int32, _ host: String, _ words: String...) throws -> String {
        let result = try run(host, ["haven"] + words)
        let exit = result.exit
        #expect(exit == .exited(code: code), "\(words): \(result.output.text) \(result.errors.text)")
        return result.errors.text
    }

    /// Runs a shell script on a host; it must succeed.
    @discardableResult
    func shell(_ host: String, _ script: String, input: String = "") throws -> String {
        try Self.shell(lab.host(host), script, input: input)
    }

    @discardableResult
    static func shell(_ host: LabHost, _ script: String, input: String = "") throws -> String {
        let result = try host.run(["sh", "-euc", script], input: Array(input.utf8), timeout: patience)
        let isDone = result.isSuccess
        try #require(isDone, "\(host.name): \(script): \(result.exit) \(result.errors.text)")
        return result.output.text
    }

    /// The status that a node gives; nil when it gives none now.
    func status(_ host: String) -> StatusView? {
        guard let result = try? lab.host(host).run(["haven", "status", "--json"]), result.isSuccess else { return nil }
        return try? JSONDecoder().decode(StatusView.self, from: Data(result.output.bytes))
    }

    /// Waits until the status of a node satisfies a condition; returns it.
    @discardableResult
    func waitUntil(
        _ what: String,
        on host: String,
        within limit: Duration = patience,
        file: String = #fileID,
        line: Int = #line,
        _ condition: (StatusView) -> Bool
    ) throws -> StatusView {
        var last: StatusView?
        try wait("\(what)\n\(text(last))", within: limit, file: file, line: line) {
            last = status(host) ?? last
            return last.map(condition) == true
        }
        return try #require(last)
    }

    /// Waits until a condition holds; a failure shows the agents' logs.
    func wait(
        _ what: @autoclosure () -> String,
        within limit: Duration = patience,
        file: String = #fileID,
        line: Int = #line,
        _ condition: () throws -> Bool
    ) throws {
        do {
            try TestSupport.waitUntil(
                report(what()),
                within: limit,
                every: Self.lookInterval,
                file: file,
                line: line,
                condition
            )
        } catch let error as LabError {
            throw LabError.failed("\(file):\(line): \(error), during the wait for: \(report(what()))")
        }
    }

    func waitForAgentExit(on host: String) throws {
        try wait("the agent of \(host) ends") { try !run(host, ["pgrep", "-x", "havend"]).isSuccess }
    }

    /// A virtual IP of the service network, as a resource of that name.
    func createAddress(_ address: String, named name: String = "VirtualIP") throws {
        try haven("ctl1", "resource", "create", name, "IPaddr2", "ip=\(address)", "cidr_netmask=24")
    }

    static func controllerAddress(_ node: String) -> String { "10.99.2.20\(node.suffix(1))" }

    /// One fence device for each of the first three hosts.
    func createIPMIDevices(
        agent: String = "fence_haven_ipmi",
        passwordOf file: (String) -> String = { $0 },
        addressOf controller: (String) -> String = controllerAddress,
        on host: String = "ctl1"
    ) throws {
        for node in ["ctl1", "ctl2", "ctl3"] {
            let access = "ip=\(controller(node)) username=haven password=@/etc/haven-lab/\(file(node)).password"
            try shell(
                host,
                "haven stonith create ipmi-\(node) \(agent) \(access) lanplus=1 cipher=3 pcmk_host_list=\(node)"
            )
        }
    }

    /// What a client gets from a URL; nil when nothing answers.
    func fetch(_ url: String, _ options: [String] = []) throws -> String? {
        let result = try lab.client.run(["curl", "--silent", "--max-time", "1"] + options + [url])
        return result.isSuccess ? result.output.text : nil
    }

    /// The hosts that have an address, looked up inside of each.
    func owners(of address: String) throws -> [String] {
        try lab.hosts.filter { host in
            guard host.isOn else { return false }
            return try host.run(["ip", "-o", "address", "show", "to", address]).output.text.contains(address)
        }.map(\.name)
    }

    /// The newest log lines of every host, for a failure's message.
    func logs() -> String {
        lab.hosts.filter(\.isOn).map { host in
            let lines = (try? host.run(["tail", "-n", "25", "/var/log/haven/havend.log"]))?.output.text ?? ""
            return "\n--- \(host.name)\n\(lines)"
        }.joined()
    }

    /// The last stalls, elections and fences follow the first line, because the suite's summary cuts a long message.
    private func report(_ failure: String) -> String {
        let search = ["grep", "-E", "this node (stalled|is .*the leader)|: fencing ", "/var/log/haven/havend.log"]
        let events = lab.hosts.flatMap { host in
            ((try? host.run(search))?.output.text ?? "").split(separator: "\n").map { "\($0) [\(host.name)]" }
        }
        let lines = failure.components(separatedBy: "\n")
        return (lines.prefix(1) + events.sorted().suffix(5) + lines.dropFirst()).joined(separator: "\n") + logs()
    }

    private func text(_ view: StatusView?) -> String {
        guard let view else { return "no status" }
        return (try? AdminCodec.text(view)) ?? ""
    }
}

extension StatusView {
    /// The names of the nodes that are part of the cluster now.
    var online: [String] { nodes.filter { $0.state == .online }.map(\.name) }

    func state(of node: String) -> NodeView.State? { nodes.first { $0.name == node }?.state }

    func resource(_ name: String) -> ResourceView? { resources.first { $0.name == name } }

    /// The node that a resource runs on; nil while it does not.
    func place(of name: String) -> String? {
        resource(name).flatMap { $0.state == .started ? $0.node : nil }
    }

    /// The newest fence of a node.
    func fence(of node: String) -> FenceRecord? { fences.first { $0.node == node }?.record }
}
