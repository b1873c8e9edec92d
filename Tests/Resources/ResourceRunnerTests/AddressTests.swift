import CLinux
import ClusterModel
import LinuxIO
import Primitives
import Recovery
import Supervision
import TestSupport
import Testing

@testable import ResourceRunner

private func address(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

private func addressResource(
    _ name: String,
    _ text: String,
    prefix: Int = 24,
    on interface: String? = nil,
    burst: Int? = nil
) throws -> Resource {
    var address = VirtualIP(address: try address(text), prefixLength: prefix, interface: interface)
    if let burst {
        // Without periodic announcements, every packet belongs to a burst.
        var options = VirtualIPOptions()
        (options.arpCount, options.arpRefreshCount) = (burst, 0)
        address.options = options
    }
    return Resource(name: name, kind: .virtualIP(address))
}

@Suite(.enabled(if: PrivateNetwork.isPossible, "needs root for a network namespace"), .timeLimit(.minutes(1)))
struct AddressTests {
    private let scratch: TemporaryDirectory
    private let network: PrivateNetwork
    private let stand: Stand

    init() async throws {
        let scratch = try TemporaryDirectory()
        self.scratch = scratch
        network = try await PrivateNetwork()
        stand = try await network.run { try Stand(scratch) }
    }

    private func isHere(_ text: String) async throws -> Bool { try await network.ip("addr show").contains(" \(text)/") }

    @Test(arguments: [("10.9.9.100", 24, 2), ("2001:db8::100", 64, 1)])
    func `An address comes, is announced, seen, and goes`(text: String, prefix: Int, frames: Int) async throws {
        let vip = try addressResource("vip", text, prefix: prefix, burst: 5)
        let ear = try await network.listen()
        #expect(try await stand.run(.probe, vip) == .notRunning)
        #expect(try await stand.run(.start, vip) == .succeeded)
        #expect(try await stand.run(.start, vip) == .succeeded)
        #expect(try await stand.run(.monitor, vip) == .succeeded)
        #expect(try await stand.run(.probe, vip) == .succeeded)
        #expect(try await isHere(text))
        #expect(try await !network.ip("-o addr show to \(text)").contains("tentative"))
        // The second start's whole burst, and the first packet of the first one.
        let wanted = frames * 5 + 1
        #expect(try ear.announcements(of: try address(text), wanted: wanted, within: .seconds(10)) >= wanted)
        #expect(try await stand.run(.stop, vip) == .succeeded)
        #expect(try await !isHere(text))
        #expect(try await stand.run(.monitor, vip) == .notRunning)
        #expect(try await stand.run(.stop, vip) == .succeeded)
    }

    @Test
    func `Each of many addresses is announced before its start ends`() async throws {
        for host in 100..<120 {
            let ear = try await network.listen()
            let vip = try addressResource("vip\(host)", "10.9.9.\(host)")
            #expect(try await stand.run(.start, vip) == .succeeded)
            #expect(try await stand.run(.stop, vip) == .succeeded)
            #expect(try ear.announcements(of: try address("10.9.9.\(host)"), wanted: 1, within: .seconds(10)) >= 1)
        }
    }

    @Test
    func `After a partition healed the neighbours are told again`() async throws {
        let ear = try await network.listen()
        #expect(try await stand.run(.start, try addressResource("vip", "10.9.9.100", burst: 3)) == .succeeded)
        let burst = 6
        #expect(try ear.announcements(of: try address("10.9.9.100"), wanted: burst, within: .seconds(10)) == burst)
        stand.runner.announceAgain()
        #expect(try ear.announcements(of: try address("10.9.9.100"), wanted: burst, within: .seconds(10)) >= burst)
    }

    @Test
    func `While somebody else may answer announcements are repeated`() async throws {
        let vip = try addressResource("vip", "10.9.9.100", on: "v0", burst: 1)
        #expect(try await stand.run(.start, vip) == .succeeded)
        let text = try address("10.9.9.100")
        let ear = try await network.listen()
        let burst = 2 * AddressOperations.announcements.count
        stand.runner.keepAnnouncing(true)
        #expect(try ear.announcements(of: text, wanted: 3 * burst, within: .seconds(20)) >= 3 * burst)
        stand.runner.keepAnnouncing(false)
        #expect(try await stand.run(.monitor, vip) == .succeeded)
        // One burst more, for whoever believed the other one last; frames that wait in the ear are from before.
        _ = try ear.announcements(of: text, wanted: 1000, within: .milliseconds(1500))
        #expect(try ear.announcements(of: text, wanted: 1, within: .milliseconds(500)) == 0)
    }

    @Test
    func `All addresses can be dropped at once from another thread, and are not announced any more`() async throws {
        let addresses = ["10.9.9.100", "10.9.9.101", "2001:db8::100"]
        for text in addresses {
            let vip = try addressResource(
                "vip-\(addresses.firstIndex(of: text) ?? 0)",
                text,
                prefix: text.contains(":") ? 64 : 24
            )
            #expect(try await stand.run(.start, vip) == .succeeded)
        }
        let runner = stand.runner
        let failures = try await network.run {
            let expired = Set((addresses + ["10.1.1.1"]).compactMap { IPAddress($0) })
            runner.gate.bar(expired)
            var dropper = try AddressDropper()
            return dropper.remove(expired)
        }
        #expect(failures == [])
        let ear = try await network.listen()
        for text in addresses { #expect(try await !isHere(text)) }
        #expect(try await isHere("10.9.9.1"))
        #expect(try ear.announcements(of: try address("10.9.9.100"), wanted: 1, within: .milliseconds(1200)) == 0)
        #expect(try await stand.run(.monitor, try addressResource("vip-0", "10.9.9.100")) == .notRunning)
        // What is ordered after the drop counts again.
        runner.gate.bar([])
        #expect(try await stand.run(.start, try addressResource("vip-0", "10.9.9.100")) == .succeeded)
    }

    @Test
    func `A start that was ordered before a drop leaves no address behind`() async throws {
        let vip = try addressResource("vip", "10.9.9.100")
        let outcome = try await network.run {
            let gate = AddressGate()
            let operations = AddressOperations(
                loop: try EventLoop(),
                network: AddressNetwork(),
                gate: gate,
                keeper: nil
            )
            guard case .virtualIP(let address) = vip.kind else { throw CancellationError() }
            gate.bar([address.address])
            let operation = Operation(id: 1, kind: .start, resource: vip, timeout: .seconds(1))
            var outcome: OperationOutcome?
            _ = operations.run(operation, address) { outcome = $0 }
            return outcome
        }
        #expect(outcome == .cancelled)
        #expect(try await !isHere("10.9.9.100"))
    }

    @Test
    func `Local clients can connect to an IPv6 address as soon as its start has ended`() async throws {
        let vips = try (100..<110).map { try addressResource("vip\($0)", "2001:db8::\($0)", prefix: 64) }
        try await network.run {
            // The start then outruns the kernel thread that adds the route.
            try? Scheduling.becomeRealtime(priority: 1)
            for vip in vips {
                guard case .virtualIP(let virtual) = vip.kind else { throw CancellationError() }
                let loop = try EventLoop()
                let gate = AddressGate()
                let operations = AddressOperations(loop: loop, network: AddressNetwork(), gate: gate, keeper: nil)
                let start = Operation(id: 1, kind: .start, resource: vip, timeout: .seconds(30))
                var client: Result<Int32, any Error>?
                loop.schedule(at: .zero) {
                    _ = operations.run(start, virtual) { outcome in
                        let target = Endpoint(address: virtual.address, port: 9)
                        if outcome == .succeeded { client = Result { try StreamSocket.connect(to: target).release() } }
                        loop.stop()
                    }
                }
                try loop.run()
                let socket = Descriptor(owning: try #require(client).get())
                let number = socket.number
                try #require(haven_wait_readable(number, 30_000) == 1)
                // Nothing listens. Without the local route the error is EHOSTUNREACH.
                let error = StreamSocket.error(of: socket.number)
                try #require(error == ECONNREFUSED)
            }
        }
    }

    @Test
    func `A link without carrier, an interface or subnet that is not here are told by name`() async throws {
        let vip = try addressResource("vip", "10.9.9.100")
        #expect(try await stand.run(.start, vip) == .succeeded)
        try await network.ip("link set v1 down")
        #expect(try await stand.run(.monitor, vip) == .obstructed("the interface v0 has no carrier"))
        let named = try addressResource("other", "10.9.9.101", on: "v0")
        #expect(try await stand.run(.start, named) == .obstructed("the interface v0 has no carrier"))
        try await network.ip("link set v0 down")
        #expect(try await stand.run(.monitor, vip) == .obstructed("the interface v0 is down"))
        let missing = try addressResource("other", "10.9.9.101", on: "eth7")
        #expect(
            try await stand.run(.start, missing) == .obstructed("there is no network interface \"eth7\" on this node")
        )
        guard case .obstructed(let reason) = try await stand.run(.start, try addressResource("other", "192.0.2.1"))
        else {
            throw CancellationError()
        }
        #expect(reason.contains("192.0.2.1"))
    }

    @Test
    func `An address with another length or on another interface is replaced`() async throws {
        try await network.ip("addr add 10.9.9.100/32 dev v1")
        let vip = try addressResource("vip", "10.9.9.100", on: "v0")
        #expect(try await stand.run(.probe, vip) == .succeeded)
        #expect(try await stand.run(.start, vip) == .succeeded)
        #expect(try await !network.ip("addr show dev v1").contains("10.9.9.100"))
        #expect(try await network.ip("addr show dev v0").contains("10.9.9.100/24"))
    }

    @Test
    func `An address stays when the one before it in its subnet is removed`() async throws {
        let first = try addressResource("first", "10.8.8.1", on: "v0")
        let second = try addressResource("second", "10.8.8.2", on: "v0")
        #expect(try await stand.run(.start, first) == .succeeded)
        #expect(try await stand.run(.start, second) == .succeeded)
        #expect(try await stand.run(.stop, first) == .succeeded)
        #expect(try await stand.run(.monitor, second) == .succeeded)
    }

    private static let hasNginx =
        access("/usr/lib/ocf/resource.d/heartbeat/nginx", X_OK) == 0 && access("/usr/sbin/nginx", X_OK) == 0

    @Test(.enabled(if: hasNginx, "nginx or its agent is not installed"))
    func `ocf:heartbeat:nginx serves in a network of its own`() async throws {
        let configuration = """
            pid \(scratch.path)/nginx.pid;
            error_log \(scratch.path)/error.log;
            events {}
            http { access_log off; server { listen 10.9.9.1:80; location / { return 200 "hello"; } } }

            """
        try scratch.write("nginx.conf", configuration)
        let name = scratch.resource("web")
        let web = ocf(name, "heartbeat", "nginx", ["configfile": "\(scratch.path)/nginx.conf"])
        #expect(try await stand.run(.probe, web) == .notRunning)
        #expect(try await stand.run(.start, web) == .succeeded)
        #expect(try await network.output(of: "/usr/bin/curl", ["-s", "http://10.9.9.1/"]) == "hello")
        #expect(try await stand.run(.monitor, web) == .succeeded)
        #expect(try await stand.run(.stop, web) == .succeeded)
        #expect(try await stand.run(.monitor, web) == .notRunning)
    }
}
