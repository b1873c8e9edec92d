import Balancing
import Dispatch
import Foundation
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Synchronization
import TestSupport
import Testing

@testable import ClusterAgent

/// Servers that have the name of their machine.
@Suite
struct HostNamesTests {
    private func addresses(_ texts: String...) -> HostLookup.Answer { .addresses(texts.compactMap { IPAddress($0) }) }

    private func planned(_ hosts: [String]) -> PlannedListener {
        var listener = Listener(name: "web", binds: [], mode: .http)
        listener.servers = hosts.map { Server(name: "on-\($0)", host: $0, port: 80) }
        return PlannedListener(listener)
    }

    @Test
    func `An address stays while the name has it, and the last one while nobody answers`() {
        var table = NameTable()
        var isNews = table.receive(addresses("2001:db8::1", "10.0.0.9", "10.0.0.3"), for: "a")
        #expect(isNews && table.addresses["a"] == IPAddress("10.0.0.3"))
        isNews = table.receive(addresses("10.0.0.1", "10.0.0.3"), for: "a")
        #expect(!isNews)
        isNews = table.receive(.fault("nobody answers"), for: "a")
        #expect(!isNews && table.addresses["a"] == IPAddress("10.0.0.3") && table.faults["a"] == "nobody answers")
        isNews = table.receive(addresses("10.0.0.2", "10.0.0.1"), for: "a")
        #expect(isNews && table.addresses["a"] == IPAddress("10.0.0.1") && table.faults["a"] == nil)
        #expect(NameTable(table.text + "nonsense\n") == table)
    }

    @Test
    func `A name that is this machine on every node means nothing, but for localhost`() {
        var table = NameTable()
        var isNews = table.receive(addresses("127.0.1.1"), for: "a")
        #expect(
            !isNews && table.addresses.isEmpty && table.faults["a"]?.hasPrefix("it resolves to 127.0.1.1 here") == true
        )
        isNews = table.receive(addresses("127.0.1.1", "10.0.0.1"), for: "a")
        #expect(isNews && table.addresses["a"] == IPAddress("10.0.0.1"))
        isNews = table.receive(addresses("::1", "127.0.0.1"), for: "localhost")
        #expect(isNews)
    }

    @Test
    func `Servers get their addresses, and one without is asked by nobody`() {
        var table = NameTable()
        _ = table.receive(addresses("10.0.0.1"), for: "a")
        let completed = table.complete(planned(["a", "b"]))
        #expect(completed.listener.servers.map(\.endpoint.description) == ["10.0.0.1:80", "255.255.255.255:80"])
        #expect(completed.listener.servers.allSatisfy { $0.host == nil } && completed.nodes == ["on-b": .lost])
        #expect(completed.node(of: "on-b") == .unresolved)
    }

    @Test
    func `Names are asked for in the background, and an agent that starts anew knows the last answers`() throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory)/names"
        let news = DispatchSemaphore(value: 0)
        let answer = addresses("10.0.0.7")
        let names = try HostNames(
            path: path,
            ask: { $0 == "a" ? answer : .fault("unknown") },
            changed: { news.signal() }
        )
        #expect(names.complete([planned(["a", "b"])])[0].nodes.count == 2)
        #expect(news.wait(timeout: .now() + 20) == .success)
        #expect(names.version == 1 && names.complete([planned(["a", "b"])])[0].nodes == ["on-b": .lost])
        #expect(names.faults.map(\.name) == ["b"])
        names.shutDown()
        let next = try HostNames(path: path, ask: { _ in .fault("nobody answers") }, changed: {})
        #expect(next.complete([planned(["a"])])[0].listener.servers[0].endpoint.description == "10.0.0.7:80")
        next.shutDown()
    }

    @Test(arguments: ["interval", "check", "connection"])
    func `A new address is found at the server's interval, or when the server fails`(cause: String) throws {
        let directory = try TemporaryDirectory()
        let answers = Mutex([addresses("10.0.0.8"), addresses("10.0.0.7")])
        let names = try HostNames(
            path: "\(directory)/names",
            ask: { _ in answers.withLock { $0.popLast() } ?? .fault("unknown") },
            changed: {}
        )
        defer { names.shutDown() }
        var listener = planned(["a"])
        listener.listener.servers[0].resolveInterval = cause == "interval" ? 100 : .longest
        _ = names.complete([listener])
        try waitUntil("the first answer") { names.version > 0 }
        var report = ListenerStatus(name: "web")
        let check = cause == "check" ? CheckReport(result: .refused, milliseconds: 0) : nil
        report.servers = [ServerReport(name: "on-a", status: .up, node: .available, since: 0, lastCheck: check)]
        report.servers[0].connectFailures = cause == "connection" ? 1 : 0
        names.follow([report])
        try waitUntil("the second answer") { names.address(of: "a") == IPAddress("10.0.0.8") }
    }

    @Test
    func `Slots share out the addresses of a name, and keep theirs`() {
        var (table, listener) = (NameTable(), planned(["a", "a", "a"]))
        for index in 0..<3 { listener.listener.servers[index].addressSlot = index + 1 }
        func receive(_ answer: HostLookup.Answer) -> [String] {
            _ = table.receive(answer, for: "a", keys: ["a#1", "a#2", "a#3"])
            return table.complete(listener).listener.servers.map { $0.state == .maint ? "-" : "\($0.endpoint.address)" }
        }
        #expect(receive(addresses("10.0.0.9", "10.0.0.3")) == ["10.0.0.3", "10.0.0.9", "-"])
        #expect(receive(addresses("10.0.0.9")) == ["-", "10.0.0.9", "-"])
        #expect(receive(addresses("10.0.0.9", "10.0.0.2", "10.0.0.1")) == ["10.0.0.1", "10.0.0.9", "10.0.0.2"])
    }

    @Test
    func `The preferred family is chosen if the name has it`() {
        var (table, listener) = (NameTable(), planned(["a"]))
        listener.listener.servers[0].preferredFamily = .ipv6
        for (answer, chosen) in [
            (addresses("10.0.0.1", "2001:db8::1"), "2001:db8::1"), (addresses("10.0.0.1"), "10.0.0.1"),
        ] {
            _ = table.receive(answer, for: "a/ipv6")
            #expect(table.complete(listener).listener.servers[0].endpoint.address == IPAddress(chosen))
        }
    }
}
