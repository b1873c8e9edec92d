import AdminAPI
import Balancing
import CLinux
import ClusterModel
import Foundation
import LinuxIO
import LoadBalancerModel
import Logging
import Primitives
import Processes
import ProxyControl
import Readiness
import Synchronization
import TestSupport
import Testing

@testable import ClusterAgent

enum BuiltProxy {
    /// The `haven-proxy` that was built beside these tests.
    static let program: String? = BuiltPrograms.find("haven-proxy")
}

/// The agent's watch over a real data plane.
@Suite(.serialized, .enabled(if: BuiltProxy.program != nil, "needs haven-proxy beside the tests"))
struct ProxySupervisorTests {
    /// A supervisor with a proxy under it, and one listener whose port a client can ask.
    private final class Rig {
        /// One for each rig: a supervisor ends whoever is at its path when its thread ends, which may be late.
        let directory: TemporaryDirectory
        let controlPath: String
        let supervisor: ProxySupervisor
        let endpoint: Endpoint
        let sticks = StickDesk()
        private let lease: LeaseWord

        init(in shared: TemporaryDirectory? = nil, program: String? = BuiltProxy.program) throws {
            directory = try shared ?? TemporaryDirectory()
            controlPath = "\(directory)/control"
            let leasePath = "\(directory)/lease"
            lease = try LeaseWord.create(path: leasePath)
            lease.end = Clock.monotonic() + .seconds(3600)
            let address = try #require(IPAddress(bytes: [127, 99, UInt8(getpid() / 250 % 250), UInt8(getpid() % 250)]))
            endpoint = Endpoint(address: address, port: 8080)
            var log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
            log.logLevel = .critical
            supervisor = try ProxySupervisor(
                program: program,
                controlPath: controlPath,
                leasePath: leasePath,
                sticks: sticks,
                log: log
            )
            let listener = Listener(name: "web", binds: [endpoint], mode: .http)
            supervisor.update(ProxyView(listeners: [PlannedListener(listener)]))
        }

        deinit {
            let peer = try? ProxyPeer(path: controlPath)
            supervisor.shutDown()
            if let peer, !peer.waitForEnd(deadline: Clock.monotonic() + .seconds(8)) { peer.signal(SIGKILL) }
        }

        /// Whether somebody answers on the port; nothing is there to serve, so the answer is 503.
        func answers() -> Bool {
            guard let socket = try? StreamSocket.connect(to: endpoint) else { return false }
            _ = haven_poll_one(socket.number, Int16(POLLOUT), 1000)
            let request = Array("GET / HTTP/1.1\r\nHost: a\r\n\r\n".utf8)
            guard haven_send(socket.number, request, request.count, 0) == request.count else { return false }
            guard haven_poll_one(socket.number, Int16(POLLIN), 1000) > 0 else { return false }
            var answer = [UInt8](repeating: 0, count: 64)
            let count = haven_recv(socket.number, &answer, answer.count, 0)
            return String(decoding: answer.prefix(max(0, count)), as: UTF8.self).hasPrefix("HTTP/1.1 503")
        }
    }

    @Test
    func `A proxy that hangs is killed and started again, and the operator is told`() throws {
        let rig = try Rig()
        #expect(eventually { rig.answers() })
        #expect(rig.supervisor.warnings.isEmpty)
        let hung = try ProxyPeer(path: rig.controlPath)
        hung.signal(SIGSTOP)
        #expect(eventually { !ProcessActivity.isBusy(hung.process) })
        // A process that asks is busy itself.
        #expect(ProcessActivity.isBusy(getpid()))
        #expect(hung.waitForEnd(deadline: Clock.monotonic() + .seconds(20)))
        #expect(eventually { rig.answers() && rig.supervisor.isRunning })
        #expect(
            rig.supervisor.warnings
                == ["haven-proxy was restarted once within 10 minutes: it did not respond"]
        )
    }

    @Test(.enabled(if: geteuid() == 0, "needs root, to leave the idle scheduling class"))
    func `A proxy that starves is reported, and waited for instead of killed`() throws {
        let directory = try TemporaryDirectory()
        let (program, real) = ("\(directory)/haven-proxy", try #require(BuiltProxy.program))
        // Spins in the idle class, on one processor with a competitor, until a link to the real program replaces it.
        let script = """
            #!/bin/sh
            taskset -pc "$(taskset -pc $$ | sed 's/.*[ ,-]//')" $$ >/dev/null
            (while [ -e "$0" ] && [ ! -L "$0" ]; do :; done; chrt --other -p 0 $$; : >"$0.go") &
            chrt --idle -p 0 $$
            while [ -e "$0" ] && [ ! -e "$0.go" ]; do :; done
            exec "$0" "$@"

            """
        try script.write(toFile: "\(program).text", atomically: false, encoding: .utf8)
        // Copied by another process: a child that inherited a descriptor for writing would cause ETXTBSY.
        let install = Invocation("/usr/bin/install", ["\(program).text", program])
        try #require(try ChildProcess.run(install, timeout: WaitLimit.standard).isSuccess)
        let rig = try Rig(in: directory, program: program)
        #expect(eventually { rig.supervisor.warnings == ["haven-proxy is starved of CPU time"] })
        #expect(rig.supervisor.condition(now: Clock.monotonic()) == .down("haven-proxy is starved of CPU time"))
        try #require(symlink(real, "\(program).link") == 0 && rename("\(program).link", program) == 0)
        #expect(eventually { rig.answers() })
        #expect(rig.supervisor.warnings.isEmpty)
    }

    @Test
    func `A proxy that stalls for two seconds keeps running`() throws {
        let rig = try Rig()
        #expect(eventually { rig.answers() && rig.supervisor.isRunning })
        let stalled = try ProxyPeer(path: rig.controlPath)
        let began = Clock.monotonic()
        stalled.signal(SIGSTOP)
        #expect(!stalled.waitForEnd(deadline: began + .seconds(2)) || Clock.monotonic() > began + .seconds(2))
        stalled.signal(SIGCONT)
        // On a loaded host, this thread may have prolonged the stall.
        let wasLonger = Clock.monotonic() > began + .milliseconds(2200)
        #expect(eventually { rig.answers() })
        #expect(rig.supervisor.warnings.isEmpty || wasLonger)
    }

    @Test
    func `A proxy that dies is started again at once`() throws {
        let rig = try Rig()
        #expect(eventually { rig.answers() })
        let dying = try ProxyPeer(path: rig.controlPath)
        dying.signal(SIGKILL)
        #expect(eventually { (try? ProxyPeer(path: rig.controlPath).process) != dying.process && rig.answers() })
        #expect(rig.supervisor.warnings.count == 1)
    }

    /// Answers that came, in their order; nil for none given.
    private final class Reports: Sendable {
        let list = Mutex<[[String]?]>([])

        var question: ExchangeQuestion {
            ExchangeQuestion(query: ExchangeQuery(listener: nil, last: 5)) { [self] report in
                list.withLock { $0.append(report?.exchanges.map { $0.answer.map { "\($0.name)" } ?? "" }) }
            }
        }
    }

    @Test
    func `What the proxy did is asked through its supervisor, and a proxy that does not run is not waited for`() throws
    {
        let rig = try Rig()
        #expect(eventually { rig.answers() })
        let reports = Reports()
        #expect(eventually { rig.supervisor.ask(reports.question) })
        #expect(eventually { reports.list.withLock { !$0.isEmpty } })
        let answers = try #require(reports.list.withLock { $0.first } ?? nil)
        #expect(!answers.isEmpty && answers.allSatisfy { $0 == "no-server" })
        var log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        log.logLevel = .critical
        let none = try ProxySupervisor(program: nil, controlPath: "/x", leasePath: "/x", log: log)
        #expect(!none.ask(reports.question))
    }

    @Test
    func `A log file is opened for the proxy, and again after it was renamed`() throws {
        let rig = try Rig()
        let path = "\(rig.directory)/access.log"
        var listener = Listener(name: "web", binds: [rig.endpoint], mode: .http)
        listener.accessLog = AccessLogSettings()
        listener.accessLog?.targets = [LogTarget(.file(path: path))]
        rig.supervisor.update(ProxyView(listeners: [PlannedListener(listener)]))
        func isLogged() -> Bool {
            rig.answers() && (try? String(contentsOfFile: path, encoding: .utf8))?.contains(" web web/<NOSRV> ") == true
        }
        #expect(eventually { isLogged() })
        #expect(rename(path, path + ".1") == 0)
        #expect(eventually { isLogged() })
    }

    @Test
    func `A question to a proxy that hangs is answered with nothing`() throws {
        let rig = try Rig()
        #expect(eventually { rig.answers() && rig.supervisor.isRunning })
        let hung = try ProxyPeer(path: rig.controlPath)
        hung.signal(SIGSTOP)
        let reports = Reports()
        #expect(rig.supervisor.ask(reports.question))
        #expect(eventually { reports.list.withLock { $0.contains(nil) } })
    }

    @Test
    func `A proxy that was killed is followed by one that knows which servers are down`() throws {
        let rig = try Rig()
        let place = Endpoint(address: rig.endpoint.address, port: 8081)
        var listener = Listener(name: "web", binds: [rig.endpoint], mode: .http)
        var server = Server(name: "s1", endpoint: place)
        server.check = ServerCheck()
        // Only the first check of each process counts.
        server.check?.inter = 3_600_000
        listener.servers = [server]
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        configuration.listeners = [listener]
        func view() -> (health: String, reason: String) {
            let server = rig.supervisor.listenerViews(configuration)[0].servers[0]
            return (server.health.rawValue, server.reason)
        }
        rig.supervisor.update(ProxyView(listeners: [PlannedListener(listener)]))
        #expect(eventually { view() == ("down", "L4CON Connection refused") })
        let back = try StreamSocket.listen(on: place, StreamSocket.ListenOptions())
        let dying = try ProxyPeer(path: rig.controlPath)
        dying.signal(SIGKILL)
        // It passed one check of the two that it needs; a process without memory would take it for up.
        #expect(eventually { view() == ("down", "L4OK") })
        #expect(try ProxyPeer(path: rig.controlPath).process != dying.process)
        #expect(back.number >= 0)
    }

    @Test
    func `A proxy that was killed is followed by one that knows where clients went`() throws {
        let rig = try Rig()
        var listener = Listener(name: "raw", binds: [rig.endpoint], mode: .tcp)
        (listener.balance, listener.stick) = (.first, Stickiness(.source))
        let places = [8081, 8082].map { Endpoint(address: rig.endpoint.address, port: $0) }
        let first = try StreamSocket.listen(on: places[0], StreamSocket.ListenOptions())
        let second = try StreamSocket.listen(on: places[1], StreamSocket.ListenOptions())
        listener.servers = zip(["s1", "s2"], places).map { Server(name: $0, endpoint: $1) }
        /// The server that a new connection comes to; 0 for none.
        func picked() throws -> Int {
            guard let client = try? StreamSocket.connect(to: rig.endpoint) else { return 0 }
            for _ in 0..<50 {
                if haven_poll_one(first.number, Int16(POLLIN), 10) > 0 {
                    if let taken = try StreamSocket.accept(from: first.number) { _ = haven_close(taken.socket) }
                    return 1
                }
                if haven_poll_one(second.number, Int16(POLLIN), 10) > 0 {
                    if let taken = try StreamSocket.accept(from: second.number) { _ = haven_close(taken.socket) }
                    return 2
                }
            }
            return client.number >= 0 ? 0 : -1
        }
        var planned = PlannedListener(listener)
        planned.nodes = ["s1": .lost]
        rig.sticks.follow([planned])
        rig.supervisor.update(ProxyView(listeners: [planned]))
        #expect(eventually { (try? picked()) == 2 })
        #expect(eventually { !rig.sticks.entries(of: "raw").isEmpty })
        let dying = try ProxyPeer(path: rig.controlPath)
        planned.nodes = [:]
        rig.supervisor.update(ProxyView(listeners: [planned]))
        dying.signal(SIGKILL)
        #expect(dying.waitForEnd(deadline: Clock.monotonic() + .seconds(8)))
        // By its method alone it would be the first one.
        var next = 0
        #expect(
            eventually {
                next = (try? picked()) ?? 0
                return next > 0
            }
        )
        #expect(next == 2)
    }

    @Test
    func `A new proxy is taught who is there, however many have come and gone before`() throws {
        let rig = try Rig()
        #expect(eventually { rig.answers() })
        var listener = Listener(
            name: "taught",
            binds: [Endpoint(address: rig.endpoint.address, port: 8081)],
            mode: .tcp
        )
        listener.stick = Stickiness(.source, expire: 60_000)
        let desk = StickDesk()
        desk.follow([PlannedListener(listener)])
        let records = (0...10_000 as ClosedRange<UInt32>).map { number in
            let version = StickVersion(epoch: 1, count: UInt64(number))
            return StickRecord(
                key: StickKey(v4: number),
                server: 7,
                version: version,
                age: number < 10_000 ? 90_000 : 0
            )
        }
        #expect(desk.take(StickBatch(listener: "taught", upTo: 1, records: records), now: Clock.monotonic()))
        let soon = Clock.monotonic() + .seconds(20)
        let client = try ProxyClient(path: rig.controlPath, deadline: soon)
        try desk.teach(client, patience: .seconds(20))
        _ = try client.apply(ProxyPlan(generation: 9, listeners: [PlannedListener(listener)]), deadline: soon)
        let news = try client.exchangeSticks(StickUpdate(batches: [], wantsAll: true), deadline: soon)
        #expect(try news.batches.flatMap { try StickBatch(text: $0).records.map(\.key) } == [StickKey(v4: 10_000)])
    }

    @Test
    func `A port that somebody else had is listened on once it is free`() throws {
        let rig = try HandoverRig()
        let other = try StreamSocket.listen(on: rig.endpoint, StreamSocket.ListenOptions()).release()
        try rig.start()
        #expect(eventually { rig.warnings.contains { $0.contains("cannot listen on") } })
        _ = haven_close(other)
        #expect(eventually { rig.warnings.isEmpty })
        #expect(rig.connect()?.isWhole == true)
    }

    @Test
    func `An agent that finds a hung proxy of its predecessor replaces it`() throws {
        let program = try #require(BuiltProxy.program)
        let directory = try TemporaryDirectory()
        let controlPath = "\(directory)/control"
        let hung = try ChildProcess(Invocation(program, ["--control", controlPath, "--threads", "1"]))
        #expect(eventually { (try? ProxyPeer(path: controlPath)) != nil })
        hung.signalGroup(SIGSTOP)
        let rig = try Rig(in: directory)
        #expect(eventually { rig.answers() })
        #expect(try hung.wait(until: Clock.monotonic() + .seconds(20)) { $0.exit != nil })
        #expect(hung.exit == .killed(signal: SIGKILL))
    }
}
