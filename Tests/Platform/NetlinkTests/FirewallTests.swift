import CLinux
import Foundation
import LinuxIO
import Primitives
import TestSupport
import Testing

@testable import Netlink

/// The kernel's lease beside an operator who saves, loads, flushes and filters.
@Suite(.enabled(if: PrivateNetwork.available, "needs root for a network namespace of its own"), .timeLimit(.minutes(2)))
struct FirewallTests {
    /// Runs `nft` and requires that it prints nothing.
    private static func nft(_ words: String) throws {
        let output = try LeaseTests.nft(words)
        try #require(output.isEmpty, "nft \(words): \(output)")
    }

    private static func load(_ rules: String, options: String = "") throws {
        let directory = try TemporaryDirectory()
        try directory.write("rules.nft", rules)
        try nft("\(options) -f \(directory)/rules.nft")
    }

    private static func generation() throws -> UInt64 {
        var socket = try FilterSocket()
        return try #require(try socket.read(.generation).first?[1]?.number)
    }

    /// Renews until the kernel confirms it; on a busy host every attempt of one call can be late.
    private static func hold(_ addresses: Set<IPAddress>, _ lease: inout AddressLease) throws {
        for _ in 0..<100 where try lease.write(virtual: addresses, held: addresses, until: LeaseTests.inTenSeconds()) {
            return
        }
        Issue.record("the lease is not renewed")
    }

    /// A listing that shows both timers running in both tables.
    private static func save(_ addresses: Set<IPAddress>, _ lease: inout AddressLease) throws -> String {
        while true {
            try hold(addresses, &lease)
            let saved = try LeaseTests.nft("list ruleset")
            if saved.components(separatedBy: "0x00000000 timeout 2s240ms expires").count == 5 { return saved }
        }
    }

    /// Makes a saved lease last an hour, so that silence after loading it cannot be due to its expiry.
    private static func prolonged(_ saved: String) -> String {
        saved.replacing(/0x00000000 timeout 2s240ms expires \w+/, with: "0x00000000 timeout 1h expires 1h")
    }

    @Test
    func `Renewals do not change the ruleset`() async throws {
        try await LeaseTests.run { addresses, neighbour in
            var lease = try AddressLease()
            try Self.hold(addresses, &lease)
            let before = try Self.generation()
            // Longer than any one renewal lasts.
            let end = Clock.monotonic() + .seconds(3)
            while Clock.monotonic() < end {
                try Self.hold(addresses, &lease)
                try LeaseTests.expect(true, addresses, by: neighbour, "while renewed")
            }
            #expect(try Self.generation() == before)
            try Self.nft("add table ip mine")
            try Self.hold(addresses, &lease)
            #expect(try Self.generation() == before + 1)
            #expect(lease.rebuilds == 0)
        }
    }

    @Test(arguments: ["", "flush ruleset\n", "flush table inet haven\nflush table arp haven\n"])
    func `A ruleset saved under a lease loads, grants nothing, and is replaced`(prefix: String) async throws {
        try await LeaseTests.run { addresses, neighbour in
            var lease = try AddressLease()
            let saved = try Self.save(addresses, &lease)
            try Self.load(prefix + Self.prolonged(saved))
            try LeaseTests.expect(false, addresses, by: neighbour, "while the agent is frozen")
            try Self.hold(addresses, &lease)
            #expect(lease.rebuilds == 1)
            try LeaseTests.expect(true, addresses, by: neighbour, "after the repair")
            // Now it is the copy of an earlier installation.
            try lease.write(virtual: addresses, held: [], until: nil)
            try Self.load(prefix + Self.prolonged(saved))
            try LeaseTests.expect(false, addresses, by: neighbour, "after the lease")
        }
    }

    @Test(arguments: ["", "-s", "-n", "-j"])
    func `A saved ruleset loads at boot, and an agent that starts later works`(options: String) async throws {
        try await LeaseTests.run { addresses, neighbour in
            var former = try AddressLease()
            // The element is created by a short renewal and extended by a long one.
            try former.write(virtual: addresses, held: addresses, until: Clock.monotonic() + .milliseconds(480))
            try Self.hold(addresses, &former)
            let saved = try LeaseTests.nft("\(options) list ruleset")
            try former.remove()
            try Self.load(saved, options: options == "-j" ? options : "")
            try LeaseTests.expect(false, addresses, by: neighbour, "without an agent")
            var lease = try AddressLease()
            try LeaseTests.expect(false, addresses, by: neighbour, "before the first lease")
            try Self.hold(addresses, &lease)
            try LeaseTests.expect(true, addresses, by: neighbour, "with a lease")
        }
    }

    @Test(arguments: [
        "delete table arp haven", "flush table inet haven", "flush chain arp haven leaving",
        "flush set inet haven virtual6", "add element inet haven held4 { 10.9.0.100 }",
        "add element arp haven lease { 0 }", "add table inet haven { flags dormant; }",
        "insert rule inet haven arriving accept",
    ])
    func `Changed tables are repaired on a standby node`(damage: String) async throws {
        try await LeaseTests.run { addresses, neighbour in
            var lease = try AddressLease()
            try lease.write(virtual: addresses, held: [], until: nil)
            try Self.nft("'\(damage)'")
            try lease.write(virtual: addresses, held: [], until: nil)
            #expect(lease.rebuilds == 1)
            try LeaseTests.expect(false, addresses, by: neighbour, "after the repair")
            let repaired = try Self.generation()
            try lease.write(virtual: addresses, held: [], until: nil)
            #expect(try Self.generation() == repaired)
        }
    }

    @Test
    func `A firewall that drops everything on loopback does not stop renewals`() async throws {
        try await LeaseTests.run { addresses, neighbour in
            try "1".write(toFile: "/proc/sys/net/ipv4/conf/lo/rp_filter", atomically: false, encoding: .utf8)
            try Self.load(
                """
                table inet mine {
                    chain raw { type filter hook prerouting priority -450; iif lo drop; }
                    chain in { type filter hook input priority 0; policy drop; ct state invalid drop; iif one accept; }
                    chain out { type filter hook output priority 0; policy drop; oif one accept; }
                }
                table arp mine {
                    chain in { type filter hook input priority 0; policy drop; iif one accept; }
                }

                """
            )
            var lease = try AddressLease()
            try Self.hold(addresses, &lease)
            try LeaseTests.expect(true, addresses, by: neighbour, "behind the firewall")
        }
    }

    @Test
    func `Renewals that are blocked are reported, and the addresses stay silent`() async throws {
        try await LeaseTests.run { addresses, neighbour in
            var lease = try AddressLease()
            try Self.load("table netdev mine { chain c { type filter hook ingress device lo priority 0; drop; }; }\n")
            let error = #expect(throws: SystemError.self) {
                try lease.write(virtual: addresses, held: addresses, until: Clock.monotonic() + .seconds(100))
            }
            #expect(error?.description.contains("interface lo") == true)
            try LeaseTests.expect(false, addresses, by: neighbour, "while blocked")
            try Self.nft("delete table netdev mine")
            try Self.hold(addresses, &lease)
            try LeaseTests.expect(true, addresses, by: neighbour, "when no longer blocked")
        }
    }

    @Test
    func `Only a packet on loopback with a valid ticket renews`() async throws {
        try await LeaseTests.run { addresses, neighbour in
            var tables = try InstalledTables()
            try tables.update(to: InstalledTables.Contents(virtual: addresses, held: addresses))
            let (valid, unknown) = (RenewalPacket.address(1), RenewalPacket.address(2))
            let socket = try RenewalSocket()
            try socket.send(RenewalPacket(token: tables.token, ticket: valid, kind: .ticketRequest(.short)))
            for family in ["inet", "arp"] {
                try Self.nft("'add element \(family) haven tickets { 127.0.0.1 timeout 1h }'")
            }
            let longest = try #require(LeaseRules.durations.last)
            let renewal = RenewalPacket(token: tables.token, ticket: valid, kind: .renewal(longest))
            neighbour.send(type: [8, 0], renewal.encoded(for: .inet))
            neighbour.send(type: [8, 6], renewal.encoded(for: .arp))
            try LeaseTests.expect(false, addresses, by: neighbour, "after a renewal from the network")
            try socket.send(RenewalPacket(token: tables.token, ticket: unknown, kind: .renewal(longest)))
            try LeaseTests.expect(false, addresses, by: neighbour, "after a renewal without a ticket")
            try socket.send(renewal)
            try LeaseTests.expect(true, addresses, by: neighbour, "after the same renewal on loopback")
        }
    }

    @Test(arguments: TicketLifetime.allCases)
    func `The kernel keeps a ticket no longer than its lifetime`(lifetime: TicketLifetime) async throws {
        try await LeaseTests.run { addresses, _ in
            var tables = try InstalledTables()
            try tables.update(to: InstalledTables.Contents(virtual: addresses))
            let socket = try RenewalSocket()
            var number: UInt32 = 0
            for family in FilterBatch.Family.allCases {
                var remaining: [Duration] = []
                while remaining.isEmpty {
                    number += 1
                    let ticket = RenewalPacket.address(number)
                    try socket.send(RenewalPacket(token: tables.token, ticket: ticket, kind: .ticketRequest(lifetime)))
                    remaining = try tables.elements(of: LeaseTables.tickets(family)).compactMap(\.remaining)
                }
                #expect(remaining.allSatisfy { $0 <= lifetime.duration }, "\(family): \(remaining)")
            }
        }
    }

    @Test
    func `A shortened lease ends at its new end`() async throws {
        try await LeaseTests.run { addresses, neighbour in
            var lease = try AddressLease()
            for rest in [Duration.milliseconds(15), .milliseconds(150)] {
                try Self.hold(addresses, &lease)
                let end = Clock.monotonic() + rest
                try lease.write(virtual: addresses, held: addresses, until: end)
                letTimePass(end - Clock.monotonic())
                try LeaseTests.expect(false, addresses, by: neighbour, "after the new end")
            }
        }
    }

    @Test
    func `The check for copies leaves the mark of a packet as it is`() async throws {
        try await LeaseTests.run { addresses, neighbour in
            try Self.load(
                """
                table inet mine {
                    chain early { type filter hook prerouting priority -350; meta mark set 7; }
                    chain in { type filter hook input priority 0; meta mark != 7 drop; }
                }

                """
            )
            var lease = try AddressLease()
            try Self.hold(addresses, &lease)
            try LeaseTests.expect(true, addresses, by: neighbour, "with the operator's mark")
        }
    }

    @Test
    func `The tables of the first release are taken over, and what they held is silent`() async throws {
        try await LeaseTests.run { addresses, neighbour in
            try Self.load(
                """
                table arp haven {
                    set virtual { type ipv4_addr; elements = { 10.9.0.100 }; }
                    set held { type ipv4_addr; flags timeout; elements = { 10.9.0.100 timeout 1h }; }
                }
                table inet haven {
                    set virtual4 { type ipv4_addr; elements = { 10.9.0.100 }; }
                    set virtual6 { type ipv6_addr; elements = { 2001:db8:9::100 }; }
                    set held4 { type ipv4_addr; flags timeout; elements = { 10.9.0.100 timeout 1h }; }
                    set pulse { type ipv4_addr; flags timeout; }
                    chain arriving { type filter hook prerouting priority -310;
                        ip daddr @virtual4 ip daddr != @held4 fib daddr type local drop; }
                }

                """
            )
            var lease = try AddressLease()
            try LeaseTests.expect(false, addresses, by: neighbour, "after the upgrade")
            #expect(try !LeaseTests.nft("list ruleset").contains("pulse"))
            try Self.hold(addresses, &lease)
            try LeaseTests.expect(true, addresses, by: neighbour, "with a lease")
        }
    }

    @Test
    func `The largest number of addresses is installed and checked`() async throws {
        try await LeaseTests.run { addresses, neighbour in
            let more = try (2..<LeaseTables.mostAddresses).map { try LeaseTests.address("2001:db8:7::\($0)") }
            var lease = try AddressLease()
            try Self.nft("flush ruleset")
            try Self.hold(addresses.union(more), &lease)
            try Self.nft("add table ip mine")
            try Self.hold(addresses.union(more), &lease)
            #expect(lease.rebuilds == 1)
            try LeaseTests.expect(true, addresses, by: neighbour, "among many")
        }
    }
}

struct RenewalDurationTests {
    @Test(arguments: [(39, nil), (40, 20), (112, 80), (459, 400), (480, 440), (2400, 2240), (60_000, 2240)])
    func `A renewal is the longest that leaves the margin before the end`(rest: Int, expected: Int?) {
        let now = Instant(nanoseconds: 1_000_000_000)
        let duration = AddressLease.duration(from: now, until: now + .milliseconds(rest), ticket: .short)
        #expect(duration == expected.map { .milliseconds($0) })
    }

    @Test(arguments: [(TicketLifetime.medium, 480, 360), (.medium, 2400, 2240), (.long, 2400, 1600)])
    func `A longer ticket shortens the renewal`(ticket: TicketLifetime, rest: Int, expected: Int) {
        let now = Instant(nanoseconds: 1_000_000_000)
        let duration = AddressLease.duration(from: now, until: now + .milliseconds(rest), ticket: ticket)
        #expect(duration == .milliseconds(expected))
    }

    @Test(arguments: [
        (0, 2400, TicketLifetime.short), (19, 2400, .short), (20, 2400, .medium), (120, 2400, .long),
        (5000, 2400, .long), (120, 1199, .medium), (120, 480, .medium), (120, 239, .short), (120, 112, .short),
    ])
    func `A slow renewal gets a longer ticket if the lease allows`(elapsed: Int, rest: Int, expected: TicketLifetime) {
        #expect(TicketLifetime.next(after: .milliseconds(elapsed), within: .milliseconds(rest)) == expected)
    }
}
