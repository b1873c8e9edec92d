import CLinux
import ClusterModel
import LinuxIO
import Netlink
import Primitives
import Recovery
import Synchronization
import TestSupport
import Testing

@testable import ResourceRunner

/// The runner with the kernel holding the lease; what the kernel does with it is looked up by its own tool.
@Suite(.enabled(if: PrivateNetwork.isPossible, "needs root for a network namespace"), .timeLimit(.minutes(1)))
struct KeeperTests {
    private let scratch: TemporaryDirectory
    private let network: PrivateNetwork
    private let keeper: AddressKeeper
    private let stand: Stand
    private let remarks = Remarks()
    private let vip: Resource
    private let address: IPAddress

    private final class Remarks: Sendable {
        let texts = Mutex<[String]>([])
    }

    init() async throws {
        let scratch = try TemporaryDirectory()
        self.scratch = scratch
        let network = try await PrivateNetwork()
        self.network = network
        let remarks = remarks
        let keeper = try await network.run {
            try AddressKeeper(realtimePriority: nil) { text in remarks.texts.withLock { $0.append(text) } }
        }
        self.keeper = keeper
        stand = try await network.run { try Stand(scratch, keeper: keeper) }
        address = try #require(IPAddress("10.9.9.100"))
        vip = Resource(
            name: "vip",
            kind: .virtualIP(VirtualIP(address: address, prefixLength: 24, interface: nil))
        )
        try apply(.absent, until: nil)
    }

    /// Applies a table as the agent does; a nil state leaves the address out.
    private func apply(_ state: AddressState? = .answering(.instruction), until end: Instant?) throws {
        var table = AddressTable()
        (table.states[address], table.timerEnd) = (state, end)
        stand.runner.gate.bar(table.addresses { !$0.permitsStart })
        try keeper.apply(table)
    }

    private func set(_ name: String) async throws -> String {
        let words = ["list", "set", "inet", "haven", name]
        return try await network.output(of: "/usr/sbin/nft", words)
    }

    private func isHeld() async throws -> Bool { try await set("held4").contains("10.9.9.100") }

    private func isHere() async throws -> Bool { try await network.ip("addr show").contains(" 10.9.9.100/") }

    private static func inTenSeconds() -> Instant { Clock.monotonic() + .seconds(10) }

    @Test
    func `No address starts on a node without a lease`() async throws {
        try apply(until: nil)
        guard case .failed(let reason) = try await stand.run(.start, vip) else {
            Issue.record("the start did not fail")
            return
        }
        #expect(reason.contains("lease"), "\(reason)")
        #expect(try await !isHere())
        #expect(try await !isHeld())
        try apply(until: Clock.monotonic() - .seconds(1))
        #expect(try await stand.run(.start, vip) != .succeeded)
        #expect(try await !isHere())
    }

    @Test
    func `An address is held from its start to its stop`() async throws {
        try apply(.absent, until: Self.inTenSeconds())
        try #require(try await eventually { try await set("virtual4").contains("10.9.9.100") })
        #expect(try await !isHeld())
        try apply(until: Self.inTenSeconds())
        #expect(try await stand.run(.start, vip) == .succeeded)
        #expect(try await isHeld())
        #expect(try await stand.run(.stop, vip) == .succeeded)
        try apply(.absent, until: Self.inTenSeconds())
        try #require(try await eventually { try await !isHeld() })
        #expect(try await set("virtual4").contains("10.9.9.100"))
        try apply(nil, until: Self.inTenSeconds())
        try #require(try await eventually { try await !set("virtual4").contains("10.9.9.100") })
    }

    @Test
    func `It is renewed with the lease, and ends with it`() async throws {
        try apply(until: Clock.monotonic() + .seconds(2))
        #expect(try await stand.run(.start, vip) == .succeeded)
        try apply(until: Clock.monotonic() + .seconds(100))
        // Only the longest renewal leaves more than two seconds.
        try #require(try await eventually { try await set("lease").contains("expires 2s") })
        try apply(until: nil)
        try #require(try await eventually { try await !isHeld() })
        #expect(try await !set("lease").contains("expires"))
    }

    @Test(arguments: ["flush ruleset", "flush table inet haven", "flush set inet haven virtual4"])
    func `A standby node repairs its tables without being prompted`(damage: String) async throws {
        try #require(try await eventually { try await set("virtual4").contains("10.9.9.100") })
        _ = try await network.output(of: "/usr/sbin/nft", [damage])
        try #require(try await eventually { remarks.texts.withLock { $0 }.contains { $0.contains("restored") } })
        #expect(try await set("virtual4").contains("10.9.9.100"))
        #expect(try await network.output(of: "/usr/sbin/nft", ["list ruleset"]).contains("ip daddr @virtual4"))
    }

    @Test
    func `All are released at once, and stay silent while they are on an interface`() async throws {
        try apply(until: Self.inTenSeconds())
        #expect(try await stand.run(.start, vip) == .succeeded)
        try apply(.silent, until: Self.inTenSeconds())
        try #require(try await eventually { try await !isHeld() })
        #expect(try await set("virtual4").contains("10.9.9.100"))
        #expect(try await isHere())
        let ear = try await network.listen()
        stand.runner.announceAgain()
        #expect(try await stand.run(.monitor, vip) == .succeeded)
        #expect(try ear.announcements(of: address, wanted: 1, within: .milliseconds(300)) == 0)
    }

    @Test
    func `A suspended address stays configured and is resumed, even without carrier`() async throws {
        try apply(until: Self.inTenSeconds())
        #expect(try await stand.run(.start, vip) == .succeeded)
        try apply(until: nil)
        #expect(try await stand.resume(vip) == .cancelled)
        #expect(try await isHere())
        #expect(try await !isHeld())
        try await network.ip("link set v1 down")
        try apply(until: Self.inTenSeconds())
        #expect(try await stand.resume(vip) == .succeeded)
        #expect(try await isHeld())
    }

    @Test(arguments: [AddressState.silent, .answering(.overtime(until: nil))])
    func `A start that the end of its lease has overtaken is cancelled`(state: AddressState) async throws {
        try apply(state, until: Self.inTenSeconds())
        #expect(try await stand.run(.start, vip) == .cancelled)
        #expect(try await !isHere())
    }

    @Test
    func `The addresses of an earlier agent stay silent until a table leaves them out`() async throws {
        // An agent that died leaves its tables, and nothing repairs them.
        try keeper.end()
        try await network.run { [address] in
            var lease = try AddressLease()
            try lease.write(virtual: [address], held: [], until: nil)
        }
        let successor = try await network.run { try AddressKeeper(realtimePriority: nil) }
        #expect(successor.formerAddresses == [address])
        _ = try await network.output(of: "/usr/sbin/nft", ["flush", "ruleset"])
        try #require(
            try await eventually {
                try await network.output(of: "/usr/sbin/nft", ["list", "ruleset"]).contains("10.9.9.100")
            }
        )
        var table = AddressTable()
        (table.states[try #require(IPAddress("10.9.9.101"))], table.timerEnd) = (.absent, Self.inTenSeconds())
        table.states[address] = .silent
        try successor.apply(table)
        try #require(try await eventually { try await set("virtual4").contains("10.9.9.101") })
        #expect(try await set("virtual4").contains("10.9.9.100"))
        table.states[address] = nil
        try successor.apply(table)
        try #require(try await eventually { try await !set("virtual4").contains("10.9.9.100") })
        try successor.end()
    }

    @Test
    func `Tables that somebody flushed are back at the next renewal, and it is told`() async throws {
        try apply(until: Self.inTenSeconds())
        #expect(try await stand.run(.start, vip) == .succeeded)
        _ = try await network.output(of: "/usr/sbin/nft", ["flush", "ruleset"])
        try apply(until: Self.inTenSeconds())
        try #require(
            try await eventually {
                try await network.output(of: "/usr/sbin/nft", ["list", "ruleset"]).contains("10.9.9.100 ")
            }
        )
        try #require(try await eventually { remarks.texts.withLock { $0 }.contains { $0.contains("nftables") } })
        #expect(keeper.trouble == nil)
        try keeper.end()
        #expect(try await network.output(of: "/usr/sbin/nft", ["list", "ruleset"]).isEmpty)
    }
}
