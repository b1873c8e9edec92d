public import Primitives

/// What is due when, the soonest first: thousands of checks, of which each turn of the control thread meets a few.
///
/// Something that gets another time is added again, and its former time stays: whoever takes it out asks whether that still
/// counts.
public struct CheckAgenda<Key: Sendable>: Sendable {
    /// A binary heap: no entry is due before the one at half its place.
    private var heap: [(at: Instant, key: Key)] = []

    /// Nothing is due.
    public init() {}

    /// How many times it holds, those that do not count any more among them.
    public var count: Int { heap.count }

    /// The soonest time.
    public var next: Instant? { heap.first?.at }

    /// Notes a time.
    public mutating func add(_ key: Key, at time: Instant) {
        heap.append((time, key))
        var place = heap.count - 1
        while place > 0, heap[place].at < heap[(place - 1) / 2].at {
            heap.swapAt(place, (place - 1) / 2)
            place = (place - 1) / 2
        }
    }

    /// Takes out the soonest one that is due by now; nil when none is.
    public mutating func take(now: Instant) -> (at: Instant, key: Key)? {
        guard let first = heap.first, first.at <= now, let last = heap.popLast() else { return nil }
        guard !heap.isEmpty else { return first }
        heap[0] = last
        var place = 0
        while true {
            var least = place
            for child in 2 * place + 1...2 * place + 2 where child < heap.count && heap[child].at < heap[least].at {
                least = child
            }
            if least == place { return first }
            heap.swapAt(place, least)
            place = least
        }
    }
}
