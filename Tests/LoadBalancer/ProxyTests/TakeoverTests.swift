import Balancing
import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import Synchronization
import Testing

/// One process takes over the listening sockets of another while clients are served.
@Suite
struct TakeoverTests {
    private let origins: [Origin]
    private let endpoint: Endpoint
    private let planned: PlannedListener

    init() throws {
        origins = [try Origin("s1"), try Origin("s2")]
        endpoint = try TestNet.freeEndpoint()
        planned = PlannedListener(.test(endpoint, origins))
    }

    @Test
    func `No request fails while processes follow each other`() throws {
        var serving = try TestProxy(programWith: 4096)
        try serving.apply([planned])
        let load = FollowingLoad()
        let threads = [1, 1, 4, 1000].map { requests in
            TestThread { [endpoint] in load.run(endpoint, requestsPerConnection: requests) }
        }
        for _ in 0..<4 {
            let before = load.successes
            #expect(try serving.eventually { _ in load.successes > before + 50 || !load.failures.isEmpty })
            let next = try TestProxy(programWith: 4096)
            try next.takeOver(from: serving, [planned])
            let program = try #require(serving.program)
            #expect(try program.wait(until: TestProxy.soon) { $0.exit != nil })
            #expect(program.exit?.isSuccess == true)
            serving = next
        }
        let before = load.successes
        #expect(try serving.eventually { _ in load.successes > before + 50 || !load.failures.isEmpty })
        load.stop()
        for thread in threads { thread.join() }
        #expect(load.failures.isEmpty, "\(load.failures.prefix(5)), \(load.successes) went well")
        // Its count goes on, but for what the old ones did after they were asked.
        #expect(try serving.listener().requests > UInt64(load.successes) / 2)
    }

    @Test
    func `What is under way goes on to its end in the old process`() throws {
        let old = try TestProxy(programWith: 1024)
        let program = try #require(old.program)
        try old.apply([planned])
        let (download, kept) = (try TestClient(endpoint), try TestClient(endpoint))
        #expect(try kept.get("/")["connection"] != "close")
        let size = 30_000_000
        try download.send("GET /big?\(size) HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try old.eventually { $0.listeners[0].requests == 2 })
        let new = try TestProxy(programWith: 1024)
        try new.takeOver(from: old, [planned])
        #expect(try TestClient(endpoint).get("/").status == 200)
        #expect(try new.listener().accepted == 3)
        #expect(try old.status().connections == 2)
        // A kept connection is good for one more request, and its client is told to come anew.
        #expect(try kept.get("/")["connection"] == "close")
        #expect(kept.isClosed())
        #expect(try download.response().body == Origin.pattern(size))
        program.progress()
        #expect(program.exit == nil)
        #expect(try download.get("/")["connection"] == "close")
        #expect(try program.wait(until: TestProxy.soon) { $0.exit != nil })
        #expect(program.exit?.isSuccess == true)
    }

    @Test
    func `What does not end in time is reset`() throws {
        let old = try TestProxy(programWith: 1024)
        let program = try #require(old.program)
        try old.apply([planned])
        let client = try TestClient(endpoint)
        try client.send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try old.eventually { _ in origins.contains { $0.desk.present == 1 } })
        let new = try TestProxy(programWith: 1024)
        try new.takeOver(from: old, [planned], within: .milliseconds(200))
        let failure = #expect(throws: TestClient.Failure.self) { try client.response() }
        if case .reset = failure {} else { Issue.record("\(String(describing: failure))") }
        #expect(try program.wait(until: TestProxy.soon) { $0.exit != nil })
        #expect(try TestClient(endpoint).get("/").status == 200)
    }

    @Test
    func `The new process knows from its first moment who is down, and the old one follows it`() throws {
        let listener = Listener.test(endpoint, origins, mode: .tcp) {
            for index in $0.servers.indices {
                $0.servers[index].check = ServerCheck()
                // Only the first check of each process counts.
                $0.servers[index].check?.inter = 3_600_000
                $0.servers[index].onMarkedDown = .shutdownSessions
            }
        }
        origins[1].stop()
        let planned = PlannedListener(listener)
        let old = try TestProxy(threads: 1)
        try old.apply([planned])
        #expect(try old.eventually { $0.listeners[0].servers.map(\.status) == [.up, .down] })
        let client = try TestClient(endpoint)
        #expect(try client.get("/")["x-server"] == "s1")
        let new = try TestProxy(threads: 1)
        try new.client.takeSockets(of: old.client, deadline: TestProxy.soon)
        let plan = try new.plan([planned]).following(old.status())
        #expect(plan.listeners[0].memories?["s2"]?.isUp == false)
        _ = try new.client.apply(plan, deadline: TestProxy.soon)
        #expect(try new.listener("raw").servers[1].status == .down)
        try old.client.leave(within: .seconds(60), deadline: TestProxy.soon)
        #expect(try client.get("/")["x-server"] == "s1")
        // The new one finds the server down: a client of the old one must not stay there.
        var later = planned
        var memory = try #require(plan.listeners[0].memories?["s1"])
        memory.isUp = false
        later.memories = ["s1": memory]
        _ = try old.client.apply(old.plan([later]), deadline: TestProxy.soon)
        #expect(client.isClosed())
    }

    @Test(arguments: [true, false])
    func `Clients of a virtual address end in the old process with the lease, and when another node has it`(
        byLease: Bool
    ) throws {
        let server = try ScriptedServer { _ = $0.hearAll() }
        let old = try TestProxy(threads: 1, withLease: true)
        var listener = Listener(name: "web", binds: [endpoint], mode: .tcp)
        listener.servers = [Server(name: "s1", endpoint: server.endpoint)]
        var planned = PlannedListener(listener, virtualBinds: [endpoint])
        try old.apply([planned])
        let client = try TestClient(endpoint)
        #expect(try old.eventually { $0.listeners[0].servers[0].connections == 1 })
        let new = try TestProxy(threads: 1)
        try new.takeOver(from: old, [planned])
        #expect(try old.status().connections == 1)
        if byLease {
            old.lease?.end = nil
        } else {
            planned.awayBinds = [endpoint]
            _ = try old.client.apply(old.plan([planned]), deadline: TestProxy.soon)
        }
        #expect(client.isClosed())
    }

    @Test(arguments: [1, 16])
    func `A process with another number of threads serves all new clients`(threads: Int) throws {
        let (old, new) = (try TestProxy(threads: 2), try TestProxy(threads: threads))
        try old.apply([planned])
        try new.client.takeSockets(of: old.client, for: [planned.listener], deadline: TestProxy.soon)
        try new.apply([planned])
        try old.client.leave(within: .seconds(60), deadline: TestProxy.soon)
        for _ in 0..<64 { #expect(try TestClient(endpoint).get("/").status == 200) }
        #expect(try new.listener().requests == 64)
    }
}

extension TestProxy {
    /// Takes over from another proxy as an agent lets it.
    func takeOver(
        from former: TestProxy,
        _ listeners: [PlannedListener],
        within time: Duration = .seconds(60)
    ) throws {
        try client.takeSockets(of: former.client, deadline: Self.soon)
        let result = try client.apply(plan(listeners).following(former.status()), deadline: Self.soon)
        #expect(result.refusal == nil && result.failedBinds.isEmpty, "\(result)")
        try complete(from: former, listeners, within: time)
    }

    /// The second half of it: the other one leaves, and this one hears where its last clients went.
    func complete(from former: TestProxy, _ listeners: [PlannedListener], within time: Duration) throws {
        try former.client.leave(within: time, deadline: Self.soon)
        while true {
            let nothing = StickUpdate(batches: [], wantsAll: false)
            let last = try former.client.exchangeSticks(nothing, deadline: Self.soon).batches
            if last.isEmpty { break }
            _ = try client.exchangeSticks(StickUpdate(batches: last, wantsAll: false), deadline: Self.soon)
        }
        let plan = plan(listeners)
        if plan.sticksTogether { _ = try client.apply(plan, deadline: Self.soon) }
    }
}

/// Clients that connect anew after so many requests, or when they are told to.
private final class FollowingLoad: Sendable {
    private let stopped = Atomic<Bool>(false)
    private let counts = Mutex<(successes: Int, failures: [String])>((0, []))

    var successes: Int { counts.withLock { $0.successes } }
    var failures: [String] { counts.withLock { $0.failures } }

    func stop() { stopped.store(true, ordering: .relaxed) }

    func run(_ endpoint: Endpoint, requestsPerConnection: Int) {
        while !stopped.load(ordering: .relaxed) {
            do {
                let client = try TestClient(endpoint)
                for _ in 0..<requestsPerConnection where !stopped.load(ordering: .relaxed) {
                    let response = try client.get("/big?3000")
                    let isRight = response.status == 200 && response.body == Origin.pattern(3000)
                    counts.withLock {
                        if isRight { $0.successes += 1 } else { $0.failures.append("status \(response.status)") }
                    }
                    if response["connection"] == "close" { break }
                }
            } catch {
                counts.withLock { $0.failures.append("\(error)") }
            }
        }
    }
}
