import AdminAPI
import CLinux
import ClusterModel
import LinuxIO
import LoadBalancerModel
import Primitives
import TestSupport
import Testing

@testable import HavenCommands

@Suite
struct FailoverTestTests {
    private func harness(victim: String, hasDevice: Bool = true) -> CommandLineHarness {
        let harness = CommandLineHarness()
        if hasDevice { harness.run("stonith create ipmi fence_ipmilan ip=192.0.2.1 pcmk_host_list=\(victim)") }
        harness.requests = []
        harness.answer = { request in
            guard case .failoverCheck = request else { return nil }
            return .failover(FailoverView(node: victim, moves: [], objections: []))
        }
        return harness
    }

    @Test(arguments: [
        ("controller2", true, "", 2, "to confirm: haven failover test controller2 --fault fence --yes"),
        ("controller1", true, "--yes", 1, "on another node, run: haven failover test controller1 --fault fence --yes"),
        ("controller2", false, "--yes", 1, "controller2 has no fence device"),
        ("controller2", true, "--yes --timeout soon", 2, "--timeout cannot be \"soon\""),
    ])
    func `A fence test that is refused changes nothing`(
        victim: String,
        hasDevice: Bool,
        options: String,
        code: Int,
        message: String
    ) {
        let harness = harness(victim: victim, hasDevice: hasDevice)
        for fault in ["fence", "power"] {
            let result = harness.run("failover test --fault \(fault) \(options)")
            let expected = message.replacing("--fault fence", with: "--fault \(fault)")
            #expect(Int(result.code) == code && result.errors.contains(expected), "\(result)")
        }
        #expect(harness.requests.allSatisfy { !$0.declaration.isChange })
    }

    @Test
    func `Every listener is a target, with the request that its clients' port understands`() throws {
        let harness = CommandLineHarness()
        for line in [
            "resource create VIP IPaddr2 ip=192.0.2.30 cidr_netmask=24",
            "lb listener create api bind=0.0.0.0:5000 mode=http httpchk='GET /healthcheck' crt=/etc/a.pem",
            "lb server add api a 192.0.2.1:5000 check",
            "lb listener create galera bind=192.0.2.30:3306 mode=tcp httpchk='GET /'",
            "lb server add galera a 192.0.2.1:3306 check port 9200",
        ] { try #require(harness.run(line).code == 0, "\(line)") }
        let moving = ["192.0.2.30", "192.0.2.31"].compactMap { IPAddress($0) }
        let targets = ProbeTarget.all(in: harness.configuration, moving: moving)
        #expect(targets.map { "\($0.socket)" } == ["192.0.2.30:5000", "192.0.2.30:3306", "192.0.2.31:1"])
        let check = try #require(harness.configuration.listeners[0].httpCheck)
        #expect(targets.map(\.request) == [.http(check), .greeting, .address])
        #expect(targets.map(\.usesTLS) == [true, false, false])
    }

    @Test
    func `A bind that speaks only HTTP2 gets an HTTP2 request, which its SETTINGS frame does not answer`() throws {
        let harness = CommandLineHarness()
        try #require(harness.run("lb listener create etcd bind='192.0.2.30:2379 proto h2' mode=http").code == 0)
        let target = try #require(ProbeTarget.all(in: harness.configuration, moving: []).first)
        for (status, failure) in [("404", nil), ("503", "status 503")] as [(String, String?)] {
            var exchange = ProbeExchange(target.request)
            guard case .send(let request) = exchange.connected() else { throw CancellationError() }
            #expect(request.starts(with: "PRI * HTTP/2.0".utf8))
            let acknowledgement: [UInt8] = [0, 0, 0, 4, 1, 0, 0, 0, 0]
            #expect(exchange.received([0, 0, 0, 4, 0, 0, 0, 0, 0]) == .send(acknowledgement))
            // HEADERS that end stream 1, with a literal `:status`.
            let response: [UInt8] = [0, 0, 5, 1, 5, 0, 0, 0, 1, 8, 3] + Array(status.utf8)
            guard case .end(let found, _) = exchange.received(response[...]) else { throw CancellationError() }
            #expect(found == failure)
        }
    }

    @Test
    func `HTTP2 servers get a gRPC call, because some reset any other request`() throws {
        let harness = CommandLineHarness()
        try #require(harness.run("lb listener create etcd bind=192.0.2.30:2379 mode=http").code == 0)
        try #require(harness.run("lb server add etcd a 192.0.2.11:2379 proto h2").code == 0)
        var exchange = ProbeExchange(try #require(ProbeTarget.all(in: harness.configuration, moving: []).first).request)
        guard case .send(let bytes) = exchange.connected() else { throw CancellationError() }
        let request = String(decoding: bytes, as: UTF8.self)
        #expect(request.hasPrefix("POST /grpc.health.v1.Health/Check ") && request.hasSuffix("\r\n\r\n\0\0\0\0\0"))
        #expect(request.contains("Content-Type: application/grpc"))
    }

    @Test
    func `The test puts less load on a slow cluster`() {
        let pauses = [1, 300, 9000].map { FailoverTest.pollInterval(afterQuery: .milliseconds($0)).milliseconds }
        #expect(pauses == [100, 1200, 2000])
        let target = ProbeTarget(socket: .local("/a"), request: .greeting)
        let intervals = [1, 500].map { OutageProbe(Array(repeating: target, count: $0), interval: .milliseconds(500)) }
        #expect(intervals.map(\.interval.milliseconds) == [500, 1000])
    }

    @Test
    func `The probe has closed its connections when it ends`() throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory)/probe.sock"
        let listening = try StreamSocket.listenUnix(path: path, mode: 0o600)
        let probe = OutageProbe([ProbeTarget(socket: .local(path), request: .http(HTTPCheck()))], interval: .seconds(1))
        probe.begin()
        let isConnected = haven_poll_one(listening.number, Int16(POLLIN), 60_000) > 0
        probe.end()
        let (accepted, _) = try #require(isConnected ? try StreamSocket.accept(from: listening.number) : nil)
        defer { _ = haven_close(accepted) }
        var bytes = [UInt8](repeating: 0, count: 4096)
        while haven_recv(accepted, &bytes, 4096, 0) > 0 {}
        #expect(haven_recv(accepted, &bytes, 4096, 0) == 0)
    }

    @Test
    func `An accepted connection is no answer, and neither is the proxy's 503`() {
        var tcp = ProbeExchange(.greeting)
        #expect(tcp.connected() == .wait)
        #expect(tcp.closed() == .end(failure: "closed without an answer"))
        var http = ProbeExchange(.http(HTTPCheck()))
        _ = http.connected()
        let answer = Array("HTTP/1.1 503 Service Unavailable\r\n\r\n".utf8)
        #expect(http.received(answer[...]) == .end(failure: "status 503"))
    }

    @Test
    func `MySQL gets a whole login, and its refusal is an answer`() {
        func packet(_ number: UInt8, _ payload: [UInt8]) -> ArraySlice<UInt8> {
            [UInt8(payload.count), 0, 0, number] + payload[...]
        }
        var exchange = ProbeExchange(.greeting)
        let greeting = packet(0, [10] + Array("10.11".utf8) + [UInt8](repeating: 0, count: 24))
        guard case .send(let login) = exchange.received(greeting) else {
            Issue.record("no login")
            return
        }
        #expect(login.contains(Array(ProbeExchange.mysqlUser.utf8)))
        #expect(exchange.received(packet(2, [0xFF, 0x15, 0x04])) == .end(failure: nil))
        var full = ProbeExchange(.greeting)
        let refusal = packet(0, [0xFF, 0x10, 0x04] + Array("Too many connections".utf8))
        #expect(full.received(refusal) == .end(failure: "1040 Too many connections"))
    }

    @Test
    func `The gap lies between two answers, whatever fails in between`() {
        func at(_ milliseconds: Int) -> Instant { Instant.zero + .milliseconds(milliseconds) }
        var tally = RequestTally(start: at(0))
        tally.noteAnswer(took: .milliseconds(2), now: at(50))
        for time in [100, 3000] { tally.noteFailure("status 503", now: at(time)) }
        #expect(tally.gap(now: at(3050)) == .seconds(3))
        tally.noteAnswer(took: .seconds(1), now: at(3150))
        #expect(tally.gap(now: at(3200)) == .milliseconds(3100) && tally.slowest == .seconds(1))
        #expect(tally.requests == 4 && tally.failures == ["status 503": 2])
        #expect(!tally.isSteady(since: at(2900)) && tally.isSteady(since: at(3100)))
        tally.oldestInFlight = at(2000)
        #expect(!tally.isSteady(since: at(3100)))
    }

    @Test
    func `The way out lasts until the node's clone instances have stopped`() {
        func status(address: String, instance: ResourceView.State) -> StatusView {
            var view = exampleStatus()
            view.resources = [
                ResourceView(name: "VIP", agentName: "", enabled: true, state: .started, node: address),
                ResourceView(name: "db:a", agentName: "", enabled: true, state: instance, node: "a"),
            ]
            view.resources[1].copy = .init(clone: "db-clone", resource: "db", home: "a")
            return view
        }
        let before = status(address: "a", instance: .started)
        let progress = FailoverProgress(node: "a", moves: [.init(resource: "VIP", to: "b")], before: before)
        #expect(progress.pendingAway(status(address: "b", instance: .stopping)) == ["db:a"])
        #expect(progress.pendingAway(status(address: "b", instance: .stopped)) == [])
        #expect(progress.pendingReturn(status(address: "b", instance: .starting)) == ["db:a"])
        #expect(progress.displaced(status(address: "b", instance: .started)) == ["VIP"])
    }

    @Test(arguments: [0, 1, 41])
    func `The summary of 41 listeners is short and names the worst first`(failing: Int) throws {
        var report = FailoverReport(node: "a", fault: .standby, moves: [], stops: [])
        report.away = try (1...41).map { number in
            let endpoint = try #require(Endpoint("192.0.2.1:\(number)"))
            let end = Instant.zero + .milliseconds(number)
            var tally = RequestTally(start: .zero)
            if number <= failing { tally.noteFailure("status 503", now: .zero) }
            tally.noteAnswer(took: .zero, now: end)
            return .init(
                ProbeTarget(listener: "l\(number)", socket: .network(endpoint), request: .greeting),
                tally,
                now: end
            )
        }
        report.back = report.away
        let lines = report.summary
        #expect(lines.count <= 15 && lines[1].hasSuffix("longest gap 41 ms (l41), median 21 ms; slowest request 0 ms"))
        #expect(lines[0].hasSuffix(failing == 0 ? "no errors on 41 addresses" : "errors on \(failing) of 41 addresses"))
        #expect(
            failing == 0
                || lines[2] == "    l\(failing) at 192.0.2.1:\(failing): 1 error (status 503), gap \(failing) ms"
        )
    }
}
