internal import Primitives

/// A node's bounded list of long-lived connections to its virtual IPs, and which parts its peers still need.
///
/// Datagrams are not acknowledged. A changed bucket is sent again in the next round, and a few buckets are sent in turn
/// in every round, so a lost or reordered one is repaired.
struct ConnectionList {
    private var buckets: [[TrackedConnection]] = Array(repeating: [], count: Self.bucketCount)
    /// What the previous scan found.
    private var seen: Set<TrackedConnection> = []
    private var due: Set<UInt8> = []
    private var repeats: Set<UInt8> = []
    private var nextRepair: UInt8 = 0
    /// How many more buckets are sent in turn once the list is empty.
    private var repairsLeft: Int = 0

    private static let bucketCount: Int = 256
    private static let repairsPerRound: Int = 8

    /// All connections.
    var connections: [TrackedConnection] { Array(buckets.joined()) }
    /// Whether a bucket waits to be sent.
    var hasDueBuckets: Bool { !due.isEmpty }
    /// Whether further rounds would send nothing.
    var isSettled: Bool { repairsLeft == 0 && repeats.isEmpty }

    /// Takes a scan of these addresses.
    ///
    /// A connection that two scans in a row found is long-lived.
    mutating func update(_ found: Set<TrackedConnection>, of scanned: Set<IPAddress>) {
        remove { scanned.contains($0.server.address) && !found.contains($0) }
        insert(found.intersection(seen))
        seen = found
    }

    /// Adds connections.
    ///
    /// A full bucket keeps its older ones.
    mutating func insert(_ connections: some Sequence<TrackedConnection>) {
        for connection in connections {
            let index: Int = Int(connection.bucket)
            guard buckets[index].count < ConnectionBucket.capacity, !buckets[index].contains(connection) else {
                continue
            }
            buckets[index].append(connection)
            noteChange(index)
        }
    }

    /// Removes connections.
    mutating func remove(where isGone: (TrackedConnection) -> Bool) {
        for index in buckets.indices where buckets[index].contains(where: isGone) {
            buckets[index].removeAll(where: isGone)
            noteChange(index)
        }
    }

    /// Makes repetitions and repairs due.
    mutating func beginRound() {
        due.formUnion(repeats)
        repeats = []
        if buckets.contains(where: { !$0.isEmpty }) { repairsLeft = Self.bucketCount }
        for _ in 0..<min(Self.repairsPerRound, repairsLeft) {
            due.insert(nextRepair)
            nextRepair &+= 1
            repairsLeft -= 1
        }
    }

    /// Makes every bucket with content due, for a peer that has none.
    mutating func resend() {
        for index in buckets.indices where !buckets[index].isEmpty { noteChange(index) }
    }

    /// Takes buckets to send.
    mutating func takeDue(limit: Int) -> [ConnectionBucket] {
        let indices: [UInt8] = Array(due.sorted().prefix(limit))
        due.subtract(indices)
        return indices.map { ConnectionBucket(index: $0, connections: buckets[Int($0)]) }
    }

    private mutating func noteChange(_ index: Int) {
        due.insert(UInt8(index))
        repeats.insert(UInt8(index))
        repairsLeft = Self.bucketCount
    }
}
