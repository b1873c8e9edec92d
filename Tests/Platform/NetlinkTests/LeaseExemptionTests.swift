import LinuxIO
import Primitives
import TestSupport
import Testing

@testable import Netlink

@Suite(.enabled(if: PrivateNetwork.available, "needs root for a network namespace of its own"), .timeLimit(.minutes(2)))
struct LeaseExemptionTests {
    @Test(arguments: [true, false])
    func `An exempt address outlasts the lease and the process, but not its exemption`(isUntimed: Bool) async throws {
        try await LeaseTests.run { addresses, neighbour in
            let exempt = isUntimed ? LeaseExemptions(untimed: addresses) : LeaseExemptions(extended: addresses)
            var lease = try AddressLease(overtime: .seconds(120))
            lease.exempt = exempt
            try lease.write(virtual: addresses, held: [], until: nil)
            try LeaseTests.expect(false, addresses, by: neighbour, "while not held")
            try lease.write(virtual: addresses, held: addresses, until: LeaseTests.inTenSeconds())
            try waitUntil("the lease has ended") {
                try !LeaseTests.nft("list set inet haven lease").contains("elements")
            }
            try lease.write(virtual: addresses, held: addresses, until: nil)
            try LeaseTests.expect(true, addresses, by: neighbour, "after the lease")
            var next = try AddressLease(overtime: .seconds(120))
            let inherited = next.exempt
            #expect(inherited == exempt)
            try LeaseTests.expect(true, addresses, by: neighbour, "after a restart")
            next.exempt = LeaseExemptions()
            try next.write(virtual: addresses, held: addresses, until: nil)
            try LeaseTests.expect(false, addresses, by: neighbour, "without the exemption")
        }
    }

    @Test
    func `The kernel ends the overtime, and no later process revives the address`() async throws {
        try await LeaseTests.run { addresses, neighbour in
            var lease = try AddressLease(overtime: .milliseconds(100))
            lease.exempt.extended = addresses
            #expect(try lease.write(virtual: addresses, held: addresses, until: LeaseTests.inTenSeconds()))
            try waitUntil("the overtime has ended") { try !LeaseTests.nft("list ruleset").contains("expires") }
            try LeaseTests.expect(false, addresses, by: neighbour, "after the overtime")
            var timer = try OvertimeTimer()
            try timer.prolong()
            try LeaseTests.expect(false, addresses, by: neighbour, "after a late renewal by the guard")
            let (isRunning, inherited) = (try timer.isRunning(), try AddressLease().exempt)
            #expect(!isRunning && inherited == LeaseExemptions())
        }
    }

    @Test
    func `The guard prolongs the overtime, but not the lease`() async throws {
        try await LeaseTests.run { addresses, _ in
            var lease = try AddressLease(overtime: .seconds(50))
            lease.exempt.extended = addresses
            try lease.write(virtual: addresses, held: addresses, until: LeaseTests.inTenSeconds())
            func isFresh() throws -> Bool {
                try ["inet", "arp"].allSatisfy {
                    try LeaseTests.nft("list set \($0) haven overtime").contains(/expires (49|50)s/)
                }
            }
            try waitUntil("the lease has ended") {
                try !LeaseTests.nft("list set inet haven lease").contains("elements")
            }
            #expect(try !isFresh())
            var timer = try OvertimeTimer()
            try waitUntil("the timer is prolonged") {
                try OvertimeTimer().prolong()
                return try isFresh()
            }
            let answering = try timer.addresses()
            #expect(answering == addresses)
            #expect(try !LeaseTests.nft("list set inet haven lease").contains("elements"))
        }
    }

    @Test
    func `A saved ruleset does not bring an untimed address back`() async throws {
        try await LeaseTests.run { addresses, neighbour in
            var lease = try AddressLease()
            lease.exempt.untimed = addresses
            try lease.write(virtual: addresses, held: addresses, until: LeaseTests.inTenSeconds())
            let saved = try LeaseTests.nft("list ruleset")
            #expect(try LeaseTests.nft("'flush ruleset\n\(saved)'").isEmpty)
            try LeaseTests.expect(false, addresses, by: neighbour, "from a copy")
        }
    }
}
