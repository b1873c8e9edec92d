import Balancing
import CLinux
import Synchronization

/// Which server each client of a listener stays with (HAProxy's stick table), shared by all loops.
///
/// Everything happens under one lock, which is held for some tens of nanoseconds and never while anything is waited for;
/// listeners without a table have none to take.
///
/// **Why two threads cannot send one key to two servers.** A loop asks, judges what it was told by its own route table, and
/// if nobody is remembered or he cannot be used, picks a server and offers it together with what it was told. The offer
/// counts only if the entry is still that one; else the loop gets the present entry and follows that. So of any number of
/// loops that see an empty or useless entry at once one wins, and the others go where it goes. A loop may have an older route
/// table than another, and take a server for down that is up again or the other way round: each entry remembers the serial
/// of the table by which it was decided, and a loop whose own is older does not judge it.
struct StickTable: ~Copyable, Sendable {
    /// What is remembered of a key.
    struct Finding: Equatable, Sendable {
        /// See `StickServer`; `none` where nothing is remembered.
        var server = StickServer.none
        /// Raised with every choice, so that no two are taken for one.
        var version = StickVersion()
        /// The serial of the route table by which it was chosen; 0 for what other nodes chose.
        var decided: UInt64 = 0
        /// Whether a connection to the server has stood since.
        var isProven = false
        /// Whether it was not used for longer than entries count.
        var isOver = false
    }

    private let cells: Mutex<StickCells>

    /// Reserves room; memory of entries that are never used costs nothing.
    ///
    /// - Parameters:
    ///   - size: The most entries; the least recently used goes when another one comes.
    ///   - expire: How long an entry counts after its last use, in milliseconds; nil for ever.
    ///   - seed: What places in the table depend on, so that nobody can choose addresses that share one.
    init?(size: Int, expire: Int64?, seed: UInt64) {
        guard let fresh = StickCells(size: size, expire: expire, seed: seed) else { return nil }
        cells = Mutex(fresh)
    }

    /// The entries, including expired ones whose space has not been reused.
    var count: Int { cells.withLock { $0.used } }

    /// Frees the memory; nobody may use the table any more.
    func destroy() { cells.withLock { $0.destroy() } }

    /// Looks for a key, which counts as a use unless the entry is over.
    ///
    /// - Parameters:
    ///   - key: Whose server is asked for.
    ///   - now: Milliseconds of the monotonic clock.
    /// - Returns: What is remembered.
    func find(_ key: StickKey, now: Int64) -> Finding {
        cells.withLock { $0.find(key, now: now) }
    }

    /// Offers a server in the place of what was found.
    ///
    /// - Returns: The entry that counts: this one, or that of a loop that was faster or knows more.
    func settle(
        _ key: StickKey,
        replacing found: Finding,
        with server: UInt64,
        by serial: UInt64,
        now: Int64
    ) -> Finding {
        cells.withLock { $0.settle(key, replacing: found, with: server, by: serial, now: now) }
    }

    /// A connection to the key's server stands: from now on other nodes may know of it.
    func prove(_ key: StickKey, _ server: UInt64, by serial: UInt64, now: Int64) {
        cells.withLock { $0.prove(key, server, by: serial, now: now) }
    }

    /// Replaces the key's entry with a server that has been reached.
    func store(_ key: StickKey, _ server: UInt64, by serial: UInt64, now: Int64) {
        cells.withLock { cells in
            let found: Finding = cells.find(key, now: now)
            if found.server != server || found.isOver {
                _ = cells.settle(key, replacing: found, with: server, by: max(serial, found.decided), now: now)
            }
            cells.prove(key, server, by: serial, now: now)
        }
    }

    /// Forgets a server that no connection could be made to, unless it is somebody else's by now.
    func withdraw(_ key: StickKey, _ server: UInt64) { cells.withLock { $0.withdraw(key, server) } }

    /// Takes in what others say; older words than its own change nothing.
    func merge(_ records: [StickRecord], now: Int64) {
        cells.withLock { cells in for record in records { cells.merge(record, now: now) } }
    }

    /// This node has the listener's address under that epoch; 0: it has it not.
    func hold(under epoch: UInt64) { cells.withLock { $0.hold(under: epoch) } }

    /// Entries that changed or were used anew since they were last told, up to a number.
    func takeChanges(_ most: Int, now: Int64) -> [StickRecord] { cells.withLock { $0.takeChanges(most, now: now) } }

    /// Makes every entry one to be told: somebody asks who knows nothing.
    func tellAll() { cells.withLock { $0.tellAll() } }
}
