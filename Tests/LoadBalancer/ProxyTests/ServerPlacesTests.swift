import CLinux
import LinuxIO
import Primitives
import Synchronization
import Testing

@testable import Proxy

/// The queues for places at servers: first their rules, then many threads at once.
@Suite
struct ServerPlacesTests {
    /// Places with clients that only have a number.
    private final class Queue {
        let places: ServerPlaces
        private let connection = SlotPointer.allocate(capacity: 1)
        private var slots: [StreamPointer] = []

        init(threads: Int = 1) throws { places = try #require(ServerPlaces(threads: threads)) }

        deinit {
            places.destroy()
            connection.deallocate()
            for slot in slots {
                slot.deinitialize(count: 1)
                slot.deallocate()
            }
        }

        func client(for server: Int32, ticket: UInt64) -> StreamPointer {
            let slot = StreamPointer.allocate(capacity: 1)
            slot.initialize(to: Stream(client: connection, listener: 0, now: 0))
            slot.pointee.waiter.wanted = server
            slot.pointee.waiter.ticket = ticket
            slots.append(slot)
            return slot
        }

        /// Waits with a ticket; 0 takes the next one.
        func wait(_ server: Int32, _ ticket: UInt64 = 0) -> ServerPlaces.Entry {
            places.wait(client(for: server, ticket: ticket), at: 0)
        }

        /// Gives a place back; who got it.
        func leave(_ server: Int32) -> [UInt64] {
            places.leave(server, of: 0, from: 0)
            return handed()
        }

        func handed() -> [UInt64] {
            var numbers: [UInt64] = []
            var next = places.takeHanded(by: 0)
            while let slot = next {
                numbers.append(slot.pointee.waiter.ticket)
                next = slot.pointee.waiter.next
            }
            return numbers
        }
    }

    private typealias Rule = ServerPlaces.Rule

    @Test
    func `Nobody takes a place above the limit, and without one everybody does`() throws {
        let queue = try Queue()
        queue.places.configure(0, [Rule(server: 1, limit: 2), Rule(server: 2)])
        #expect((0..<4).map { _ in queue.places.take(1, of: 0) } == [true, true, false, false])
        #expect((0..<4).allSatisfy { _ in queue.places.take(2, of: 0) })
        #expect(queue.places.used(1) == 2 && queue.places.used(2) == 4)
        #expect(queue.leave(1).isEmpty)
        #expect(queue.places.take(1, of: 0))
    }

    @Test
    func `A free place goes to who has waited longest, for that server or for any`() throws {
        let queue = try Queue()
        queue.places.configure(0, [Rule(server: 1, limit: 1), Rule(server: 2, limit: 1)])
        #expect(queue.places.take(1, of: 0) && queue.places.take(2, of: 0))
        for server in [1, -1, 1, -1, 2, 1] as [Int32] { #expect(queue.wait(server) == .waits) }
        #expect(queue.places.waiting(for: 1) == 3 && queue.places.waiting(at: 0) == 2)
        #expect(queue.leave(1) == [1])
        #expect(queue.leave(2) == [2])
        #expect(queue.leave(1) == [3] && queue.places.waiting(for: 1) == 1)
        #expect(queue.leave(1) == [4] && queue.places.waiting(at: 0) == 0)
        #expect(queue.leave(2) == [5])
        #expect(queue.leave(1) == [6])
        #expect(queue.leave(1).isEmpty && queue.leave(2).isEmpty)
        #expect(queue.places.used(1) == 0 && queue.places.used(2) == 0)
    }

    @Test
    func `A server that takes no new clients serves its own queue alone`() throws {
        let queue = try Queue()
        queue.places.configure(0, [Rule(server: 1, limit: 1, takesAnybody: false), Rule(server: 2, limit: 1)])
        #expect(queue.places.take(1, of: 0) && queue.places.take(2, of: 0))
        #expect(queue.wait(-1, 1) == .waits && queue.wait(1, 2) == .waits)
        #expect(queue.leave(1) == [2])
        #expect(queue.leave(1).isEmpty)
        // Who wants it may pass those who cannot have it.
        #expect(queue.places.take(1, of: 0))
        #expect(queue.leave(2) == [1])
    }

    @Test
    func `A queue has an end, and who leaves it makes room`() throws {
        let queue = try Queue()
        queue.places.configure(0, [Rule(server: 1, limit: 1, longest: 2)])
        #expect(queue.places.take(1, of: 0))
        let patient = queue.client(for: 1, ticket: 2)
        #expect(queue.wait(1, 1) == .waits && queue.places.wait(patient, at: 0) == .waits)
        #expect(queue.wait(1, 3) == .full)
        #expect(queue.places.withdraw(patient, from: 0))
        #expect(queue.wait(1, 4) == .waits)
        // One who comes from another queue stands where its time puts it.
        #expect(queue.leave(1) == [1])
        #expect(queue.wait(1, 3) == .waits)
        #expect(queue.leave(1) == [3])
    }

    @Test
    func `A higher limit, or none, lets go those who wait; one who has a place cannot leave the queue any more`() throws
    {
        let queue = try Queue()
        queue.places.configure(0, [Rule(server: 1, limit: 1)])
        #expect(queue.places.take(1, of: 0))
        let first = queue.client(for: 1, ticket: 1)
        #expect(queue.places.wait(first, at: 0) == .waits)
        for ticket in 2...5 as ClosedRange<UInt64> {
            #expect(queue.wait(ticket % 2 == 0 ? 1 : -1, ticket) == .waits)
        }
        queue.places.configure(0, [Rule(server: 1, limit: 3)])
        #expect(!queue.places.withdraw(first, from: 0))
        #expect(queue.handed() == [1, 2])
        queue.places.configure(0, [Rule(server: 1)])
        #expect(queue.handed() == [3, 4, 5])
        #expect(queue.places.used(1) == 6)
    }

    @Test
    func `A limit that follows the load rises with those who wait, for the first of them`() throws {
        let queue = try Queue()
        queue.places.configure(0, [Rule(server: 1, limit: 4, least: 1, full: 8), Rule(server: 2, limit: 1)])
        #expect(queue.places.take(1, of: 0) && !queue.places.take(1, of: 0))
        #expect(queue.places.loadedLimit(1, of: 0) == 1 && queue.places.loadedLimit(2, of: 0) == nil)
        #expect(queue.wait(1) == .waits && queue.wait(1) == .waits)
        #expect(queue.handed().isEmpty)
        // What another server has to do counts, too.
        #expect(queue.places.take(2, of: 0) && queue.handed().isEmpty)
        #expect(queue.wait(2) == .waits)
        #expect(queue.handed() == [1] && queue.places.loadedLimit(1, of: 0) == 2)
        #expect(queue.leave(1) == [2] && queue.places.used(1) == 2)
    }

    // MARK: Threads

    /// Clients of one thread that take places, keep them for a while, wait, and lose patience.
    private struct Crowd {
        static let servers: [(number: Int32, limit: Int)] = [(1, 1), (2, 2), (3, 3)]
        let places: ServerPlaces
        let thread: Int
        let active: [Box]
        var random: SeededGenerator
        var clients: [StreamPointer] = []
        var waiting: Set<StreamPointer> = []
        var served = 0

        /// How many are at a server now.
        final class Box: Sendable {
            let count = Atomic<Int>(0)
        }

        private func enter(_ client: StreamPointer, _ failures: FailureList) {
            let place = client.pointee.waiter.place
            let index = Int(place) - 1
            let now = active[index].count.add(1, ordering: .relaxed).newValue
            if now > Self.servers[index].limit { failures.add("\(now) at server \(place)") }
            client.pointee.flags.insert(.holdsPlace)
        }

        private func leave(_ client: StreamPointer) {
            client.pointee.flags.remove(.holdsPlace)
            let place = client.pointee.waiter.place
            active[Int(place) - 1].count.subtract(1, ordering: .relaxed)
            places.leave(place, of: 0, from: thread)
        }

        private mutating func takeHanded(_ failures: FailureList) {
            var next = places.takeHanded(by: thread)
            while let client = next {
                next = client.pointee.waiter.next
                waiting.remove(client)
                enter(client, failures)
            }
        }

        private mutating func begin(_ client: StreamPointer, _ failures: FailureList) {
            let wanted = Int32(random.next() % 4)
            client.pointee.waiter.wanted = wanted == 0 ? -1 : wanted
            client.pointee.waiter.ticket = 0
            client.pointee.waiter.thread = Int32(thread)
            served += 1
            if wanted > 0, places.take(wanted, of: 0) {
                client.pointee.waiter.place = wanted
                return enter(client, failures)
            }
            switch places.wait(client, at: 0) {
            case .placed: enter(client, failures)
            case .waits: waiting.insert(client)
            case .full: failures.add("full")
            }
        }

        /// Goes on until enough were served and all have left; whoever is forgotten in a queue keeps it from ending.
        mutating func run(_ goal: Int, _ failures: FailureList) {
            var round = 0
            // The limit applies to a standstill, because the whole run takes minutes under a sanitizer.
            var progress = (served: served, time: Clock.monotonic())
            while served < goal || !waiting.isEmpty || clients.contains(where: { $0.pointee.flags == .holdsPlace }) {
                round += 1
                if round % 1024 == 0 {
                    if served > progress.served { progress = (served, Clock.monotonic()) }
                    guard Clock.monotonic() < progress.time + .seconds(60) else {
                        return failures.add("\(waiting.count) wait for ever")
                    }
                    // Varies the interleaving.
                    _ = sched_yield()
                }
                takeHanded(failures)
                // Places may have been handed to threads that do not run now. Varies the interleaving.
                if waiting.count == clients.count { _ = sched_yield() }
                let client = clients[Int(random.next() % UInt64(clients.count))]
                if client.pointee.flags.contains(.holdsPlace) {
                    leave(client)
                } else if waiting.contains(client) {
                    guard random.next() % 64 == 0, places.withdraw(client, from: 0) else { continue }
                    waiting.remove(client)
                } else if served < goal {
                    begin(client, failures)
                }
            }
        }
    }

    @Test(arguments: [0, 1])
    func `Threads that hammer places never exceed a limit and lose no place`(least: Int) throws {
        let threads = 4
        let queue = try Queue(threads: threads)
        queue.places.configure(
            0,
            Crowd.servers.map { Rule(server: $0.number, limit: $0.limit, least: least, full: 15) }
        )
        let active = Crowd.servers.map { _ in Crowd.Box() }
        let failures = FailureList()
        let running = (0..<threads).map { thread in
            let clients = (0..<6).map { _ in UInt(bitPattern: queue.client(for: -1, ticket: 0)) }
            let places = UncheckedPlaces(places: queue.places)
            return TestThread {
                var crowd = Crowd(
                    places: places.places,
                    thread: thread,
                    active: active,
                    random: SeededGenerator(seed: UInt64(thread + 1))
                )
                crowd.clients = clients.compactMap { StreamPointer(bitPattern: $0) }
                crowd.run(60_000, failures)
            }
        }
        for thread in running { thread.join() }
        #expect(failures.all.isEmpty, "\(failures.all.prefix(5))")
        for server in Crowd.servers.map(\.number) {
            #expect(queue.places.used(server) == 0 && queue.places.waiting(for: server) == 0)
        }
        #expect(queue.places.waiting(at: 0) == 0)
    }

    // SAFETY: places are made to be used by many threads; they are freed after these have ended.
    private struct UncheckedPlaces: @unchecked Sendable { let places: ServerPlaces }
}
