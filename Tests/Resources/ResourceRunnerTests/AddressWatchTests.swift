import CLinux
import ClusterModel
import LinuxIO
import Primitives
import Recovery
import TestSupport
import Testing

@testable import ResourceRunner

/// Virtual IPs while their network changes, and their optional parameters.
@Suite(.enabled(if: PrivateNetwork.isPossible, "needs root for a network namespace"), .timeLimit(.minutes(1)))
struct AddressWatchTests {
    private let scratch: TemporaryDirectory
    private let network: PrivateNetwork
    private let stand: Stand

    init() async throws {
        let scratch = try TemporaryDirectory()
        self.scratch = scratch
        network = try await PrivateNetwork()
        stand = try await network.run { try Stand(scratch) }
    }

    private func ip(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

    /// Makes `vip` the cluster's only virtual IP.
    private func configure(
        _ text: String,
        prefix: Int? = nil,
        on interface: String? = nil,
        _ change: (inout VirtualIPOptions) -> Void = { _ in }
    ) throws -> Resource {
        var virtual = VirtualIP(address: try ip(text), prefixLength: try prefix ?? ip(text).bits, interface: interface)
        var options = VirtualIPOptions()
        options.detectsPrefix = prefix == nil
        change(&options)
        virtual.options = options
        #expect(stand.runner.follow(["vip": virtual], floating: []))
        return Resource(name: "vip", kind: .virtualIP(virtual))
    }

    @Test(arguments: [false, true])
    func `A missing carrier is an obstacle while it lasts`(isHeld: Bool) async throws {
        let vip = try configure("10.9.9.100")
        if isHeld { #expect(try await stand.run(.start, vip) == .succeeded) }
        try await network.ip("link set v1 down")
        #expect(try await stand.sees(.obstacles(["vip": "the interface v0 has no carrier"])))
        try await network.ip("link set v1 up")
        #expect(try await stand.sees(.obstacles([:])))
        #expect(try await stand.run(.monitor, vip) == (isHeld ? .succeeded : .notRunning))
    }

    @Test
    func `An obstacle that a monitor meets is reported too`() async throws {
        let vip = try configure("10.9.9.100")
        #expect(try await stand.run(.start, vip) == .succeeded)
        try await network.ip("link set v1 down")
        #expect(try await stand.run(.monitor, vip) == .obstructed("the interface v0 has no carrier"))
        #expect(try await stand.sees(.obstacles(["vip": "the interface v0 has no carrier"])))
    }

    @Test(arguments: ["10.9.9.100", "2001:db8::100"])
    func `An address that went with its interface is added again by the monitor`(text: String) async throws {
        let vip = try configure(text, on: "v0")
        #expect(try await stand.run(.start, vip) == .succeeded)
        try await network.ip("link del v0")
        #expect(try await stand.sees(.obstacles(["vip": "there is no network interface \"v0\" on this node"])))
        for words in ["link add v0 type veth peer name v1", "link set v0 up", "link set v1 up"] {
            try await network.ip(words)
        }
        #expect(try await stand.sees(.check("vip")))
        #expect(try await stand.run(.monitor, vip) == .succeeded)
        #expect(try await network.ip("addr show dev v0").contains(" \(text)/"))
    }

    @Test
    func `An address that is deleted from a working interface is restored, unless that keeps happening`() async throws {
        let vip = try configure("10.9.9.100")
        #expect(try await stand.run(.start, vip) == .succeeded)
        try await network.ip("addr del 10.9.9.100/24 dev v0")
        #expect(try await stand.sees(.check("vip")))
        for _ in 0..<HeldAddress.mostRemovals {
            #expect(try await stand.run(.monitor, vip) == .succeeded)
            #expect(try await network.ip("-o addr show dev v0").contains("10.9.9.100/24"))
            try await network.ip("addr del 10.9.9.100/24 dev v0")
        }
        #expect(try await stand.run(.monitor, vip) == .failed("another program keeps removing 10.9.9.100 from v0"))
    }

    @Test
    func `An address is announced again after its burst, without a monitor`() async throws {
        let vip = try configure("10.9.9.100") { $0.arpCount = 1 }
        #expect(try await stand.run(.start, vip) == .succeeded)
        let ear = try await network.listen()
        #expect(try ear.announcements(of: try ip("10.9.9.100"), wanted: 4, within: .seconds(40)) >= 4)
    }

    @Test
    func `A new hardware address is announced`() async throws {
        let vip = try configure("10.9.9.100") { $0.arpCount = 1 }
        #expect(try await stand.run(.start, vip) == .succeeded)
        let ear = try await network.listen()
        try await network.ip("link set v0 address 02:00:00:00:00:42")
        #expect(try ear.announcements(of: try ip("10.9.9.100"), wanted: 2, within: .seconds(10)) >= 2)
    }

    @Test
    func `The node's own addresses exclude virtual, link-local and loopback ones`() async throws {
        #expect(try await stand.run(.start, try configure("10.9.9.100")) == .succeeded)
        try await network.ip("addr add 10.1.1.1/32 dev lo")
        try await network.ip("addr add 10.2.2.2/24 dev v1")
        #expect(try await stand.sees(.ownAddresses(try ["10.2.2.2", "10.9.9.1", "2001:db8::1"].map(ip))))
    }

    @Test(arguments: [
        ("10.9.9.100", 24, "10.9.9.101", "10.9.9.1"), ("10.9.9.100", 28, "10.9.9.101", "10.9.9.1"),
        ("2001:db8::100", 64, "2001:db8::101", "2001:db8::1"),
    ])
    func `A virtual IP is no source address`(text: String, prefix: Int, target: String, own: String) async throws {
        #expect(try await stand.run(.start, try configure(text, prefix: prefix)) == .succeeded)
        #expect(try await network.ip("route get \(target)").contains("src \(own) "))
    }

    @Test
    func `The node's own address becomes primary again when it returns`() async throws {
        let vip = try configure("10.9.9.100")
        #expect(try await stand.run(.start, vip) == .succeeded)
        try await network.ip("addr del 10.9.9.1/24 dev v0")
        #expect(try await stand.run(.monitor, vip) == .succeeded)
        try await network.ip("addr add 10.9.9.1/24 dev v0")
        try #require(try await eventually { try await network.ip("route show dev v0").contains("src 10.9.9.1 ") })
        #expect(try await stand.run(.monitor, vip) == .succeeded)
    }

    @Test(arguments: [28, 32])
    func `The node's own address becomes the first again beside a longer prefix`(prefix: Int) async throws {
        let vip = try configure("10.9.9.100", prefix: prefix)
        #expect(try await stand.run(.start, vip) == .succeeded)
        try await network.ip("addr del 10.9.9.1/24 dev v0")
        try await network.ip("addr add 10.9.9.1/24 dev v0")
        try await network.ip("route add 10.7.7.0/24 dev v0")
        try #require(try await eventually { try await network.ip("route get 10.7.7.1").contains("src 10.9.9.1 ") })
        #expect(try await stand.run(.monitor, vip) == .succeeded)
    }

    @Test
    func `Label, broadcast address, prefix route and lifetime are set as asked`() async throws {
        let labelled = try configure("10.9.9.100") {
            ($0.label, $0.broadcast, $0.noPrefixRoute) = ("web", .lowest, true)
        }
        #expect(try await stand.run(.start, labelled) == .succeeded)
        let line = try await network.ip("-o addr show to 10.9.9.100")
        #expect(line.contains("10.9.9.100/24 brd 10.9.9.0 scope global secondary noprefixroute v0:web"), "\(line)")
        #expect(try await stand.run(.stop, labelled) == .succeeded)
        #expect(try await network.ip("-o addr show to 10.9.9.100").isEmpty)
        let tooLong = try configure("10.9.9.100") { $0.label = "thirteen-long" }
        let reason = "the label v0:thirteen-long is longer than 15 bytes: shorten iflabel"
        #expect(try await stand.run(.start, tooLong) == .failed(reason))
        let preferred = try configure("2001:db8::100") { $0.preferredLifetime = VirtualIPOptions.forever }
        #expect(try await stand.run(.start, preferred) == .succeeded)
        #expect(try await network.ip("-o addr show to 2001:db8::100").contains("preferred_lft forever"))
    }

    @Test
    func `A start in the foreground ends when its announcements are due, and a monitor refreshes them`() async throws {
        let vip = try configure("10.9.9.100") {
            ($0.arpCount, $0.arpInterval, $0.arpBackground, $0.arpRefreshCount) = (7, 10, false, 3)
        }
        let ear = try await network.listen()
        #expect(try await stand.run(.start, vip) == .succeeded)
        let early = try ear.announcements(of: try ip("10.9.9.100"), wanted: 1, within: .seconds(10))
        let late = try ear.announcements(of: try ip("10.9.9.100"), wanted: 14 - early, within: .seconds(20))
        #expect(early >= 2 && early + late >= 14)
        #expect(try await stand.run(.monitor, vip) == .succeeded)
        #expect(try ear.announcements(of: try ip("10.9.9.100"), wanted: 6, within: .seconds(10)) >= 6)
    }

    @Test
    func `With duplicate address detection a start waits for it, and fails on a duplicate`() async throws {
        let vip = try configure("2001:db8::100") { $0.noDAD = false }
        #expect(try await stand.run(.start, vip) == .succeeded)
        let line = try await network.ip("-o addr show to 2001:db8::100")
        #expect(line.contains("/64") && !line.contains("tentative") && !line.contains("nodad"), "\(line)")
        #expect(try await stand.run(.stop, vip) == .succeeded)
        let other = try await otherHost(with: "2001:db8::100/64 nodad")
        let reason = "duplicate address detection found another host with 2001:db8::100"
        #expect(try await stand.run(.start, vip) == .failed(reason))
        #expect(try await network.ip("-o addr show to 2001:db8::100").isEmpty)
        withExtendedLifetime(other) {}
    }

    @Test(arguments: [("10.9.9.100", "/24"), ("2001:db8::100", "/64 nodad")])
    func `Another host with the address is found before and after a start`(text: String, rest: String) async throws {
        let other = try await otherHost(with: text + rest)
        let conflict = AddressConflict(address: try ip(text), hardwareAddress: [2, 0, 0, 0, 0, 9])
        let virtual = VirtualIP(address: try ip(text), prefixLength: 24)
        try #require(
            try await eventually {
                await withCheckedContinuation { continuation in
                    stand.runner.findConflicts(with: virtual) { continuation.resume(returning: $0) }
                } == [conflict]
            }
        )
        #expect(try await stand.run(.start, try configure(text)) == .succeeded)
        #expect(try await stand.sees(.conflict(conflict)))
        withExtendedLifetime(other) {}
    }

    @Test(arguments: [
        ("10.9.9.100", "arp saddr ip 0.0.0.0 drop; ip protocol icmp drop"),
        ("10.9.9.100", "arp saddr ip 10.9.9.1 drop; ip protocol icmp drop"),
        ("2001:db8::100", "icmpv6 type echo-request drop"),
    ])
    func `Each kind of request finds another owner by itself`(text: String, rules: String) async throws {
        let other = try await secondOwner(of: text)
        try await filter(rules, on: other)
        let vip = try configure(text)
        #expect(try await stand.run(.start, vip) == .succeeded)
        #expect(try await probes(vip, show: true))
        try await other.ip("addr flush dev v1 scope global")
        #expect(try await probes(vip, show: false))
    }

    @Test(
        arguments: [
            ("10.9.9.100", "arp operation request drop"), ("2001:db8::100", "icmpv6 type nd-neighbor-solicit drop"),
        ],
        [true, false]
    )
    func `Echo alone shows an owner, unless the host has always hidden the address`(
        port: (address: String, rules: String),
        isHidden: Bool
    ) async throws {
        let other = try await secondOwner(of: port.address)
        if isHidden { try await filter(port.rules, on: other) }
        let vip = try configure(port.address)
        #expect(try await stand.run(.start, vip) == .succeeded)
        if !isHidden {
            try #require(try await probes(vip, show: true))
            try await filter(port.rules, on: other)
        }
        #expect(try await probes(vip, show: !isHidden, times: 10))
        try await other.ip("addr flush dev v1 scope global")
        #expect(try await probes(vip, show: false))
    }

    private func secondOwner(of text: String) async throws -> PrivateNetwork {
        let other = try await otherHost(with: text + (text.contains(":") ? "/64 nodad" : "/24"))
        // This kernel ignores ARP requests from an address that it has too, and its own requests may be filtered.
        try await network.ip("link set v0 address 02:00:00:00:00:01")
        try await other.ip("neigh replace 10.9.9.1 lladdr 02:00:00:00:00:01 dev v1")
        return other
    }

    private func filter(_ rules: String, on host: PrivateNetwork) async throws {
        let table = "table netdev port { chain in { type filter hook ingress device v1 priority 0; \(rules); }; }"
        _ = try await host.output(of: "/usr/sbin/nft", [table])
    }

    /// Whether so many further rounds show that another host serves the address, or that none does.
    private func probes(_ vip: Resource, show isServed: Bool, times: Int = 1) async throws -> Bool {
        let earlier = stand.history.count
        return try await eventually {
            stand.runner.probeOwners(of: [vip])
            return times
                <= stand.history.dropFirst(earlier).count {
                    if case .network(.probed(let round)) = $0 { round.answers == ["vip": isServed] } else { false }
                }
        }
    }

    @Test(arguments: [("10.9.9.100", "0.0.0.0"), ("10.9.9.100", "::"), ("2001:db8::100", "::")])
    func `A connection is listed for the peers, and a stop resets both ends`(text: String, bind: String) async throws {
        let vip = try configure(text)
        #expect(try await stand.run(.start, vip) == .succeeded)
        let target = Endpoint(address: try ip(text), port: 7000)
        let (client, server) = try await connect(to: target, listening: try ip(bind))
        let (bystander, itsServer) = try await connect(
            to: Endpoint(address: try ip("10.9.9.1"), port: 7001),
            listening: .unspecified
        )
        defer { for number in [client, server, bystander, itsServer] { close(number) } }
        let isListed = try await stand.sees { event in
            guard case .connections(let buckets) = event else { return false }
            return buckets.contains { $0.connections.contains { $0.server == target } }
        }
        #expect(isListed)
        #expect(try await stand.run(.stop, vip) == .succeeded)
        #expect([ECONNRESET, ECONNABORTED].contains(StreamSocket.error(of: client)))
        #expect([ECONNRESET, ECONNABORTED].contains(StreamSocket.error(of: server)))
        #expect(StreamSocket.error(of: bystander) == 0)
    }

    private func connect(to target: Endpoint, listening bind: IPAddress) async throws -> (Int32, Int32) {
        try await network.run {
            let listener = socket(bind.family == .v4 ? AF_INET : AF_INET6, Int32(SOCK_STREAM.rawValue), 0)
            defer { close(listener) }
            try #require(SocketAddress(bind, port: target.port).withRaw { haven_bind(listener, $0, $1) } == 0)
            try #require(listen(listener, 1) == 0)
            let client = try StreamSocket.connect(to: target).release()
            try #require(haven_wait_readable(listener, 10_000) == 1)
            return (client, try #require(try StreamSocket.accept(from: listener)).socket)
        }
    }

    /// Moves the far end of the cable into another namespace and gives it an address.
    private func otherHost(with address: String) async throws -> PrivateNetwork {
        let other = try await PrivateNetwork()
        try await other.ip("link del v0")
        // The link reads PID/task/TID.
        let thread = try await other.run {
            var buffer = [UInt8](repeating: 0, count: 64)
            let count = readlink("/proc/thread-self", &buffer, buffer.count)
            return String(decoding: buffer.prefix(max(0, count)), as: UTF8.self)
        }
        try await network.ip("link set v1 netns /proc/\(thread)/ns/net")
        try await other.ip("link set v1 address 02:00:00:00:00:09 up")
        try await other.ip("addr add dev v1 \(address)")
        try #require(try await eventually { try await other.ip("link show v1").contains("state UP") })
        try #require(try await eventually { try await network.ip("link show v0").contains("state UP") })
        return other
    }
}
