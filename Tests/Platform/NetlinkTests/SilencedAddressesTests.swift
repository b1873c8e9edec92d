import Foundation
import LinuxIO
import Primitives
import Synchronization
import TestSupport
import Testing

@testable import Netlink

@Suite(.enabled(if: PrivateNetwork.available, "needs root for a network namespace of its own"), .timeLimit(.minutes(5)))
struct SilencedAddressesTests {
    private final class Progress: Sendable {
        let reads = Atomic(0)
        let isDone = Atomic(false)
    }

    @Test
    func `Addresses count as silenced while a starting agent replaces the tables`() async throws {
        try await LeaseTests.run { addresses, _ in
            @Sendable func replaceTables() throws {
                var tables = try InstalledTables()
                try tables.update(to: .init(virtual: addresses))
            }
            try replaceTables()
            let progress = Progress()
            // A new thread inherits the network namespace.
            Thread {
                defer { progress.isDone.store(true, ordering: .relaxed) }
                for _ in 0..<100 {
                    #expect(throws: Never.self) { try replaceTables() }
                    // One replacement per read: the reader gives up on a ruleset that never stands still.
                    let target = progress.reads.load(ordering: .relaxed) + 2
                    #expect(eventually { progress.reads.load(ordering: .relaxed) >= target })
                }
            }.start()
            var silenced = try SilencedAddresses()
            var wrong = 0
            while !progress.isDone.load(ordering: .relaxed) {
                if (try? silenced.read()) != addresses { wrong += 1 }
                progress.reads.add(1, ordering: .relaxed)
            }
            #expect(wrong == 0)
        }
    }
}
