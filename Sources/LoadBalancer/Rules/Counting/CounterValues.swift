import Primitives
import RuleLanguage

/// The counters of all entries of a stick table.
///
/// A count takes one word. A rate takes three: the start of its period, and the events in this and the previous
/// period. As in HAProxy, the previous period counts for as much of it as a sliding window still covers.
struct CounterValues: Sendable {
    /// By `Counter.rawValue`: the position within an entry's words, or -1 if it is not stored.
    private var offsets: InlineArray<32, Int32> = InlineArray(repeating: -1)
    /// By `Counter.rawValue`: the period of a rate in milliseconds, and 0 for a count.
    private var periods: InlineArray<32, Int64> = InlineArray(repeating: 0)
    private var wordsPerEntry: Int = 0
    private var words: [Int64] = []

    init(_ columns: [CounterTableSettings.Column]) {
        for column in columns {
            offsets[Int(column.counter.rawValue)] = Int32(wordsPerEntry)
            periods[Int(column.counter.rawValue)] = column.counter.isRate ? max(1, column.period?.count ?? 1) : 0
            wordsPerEntry += column.counter.isRate ? 3 : 1
        }
    }

    var bytesPerEntry: Int { wordsPerEntry * MemoryLayout<Int64>.stride }

    mutating func appendEntry() { words.append(contentsOf: repeatElement(0, count: wordsPerEntry)) }

    mutating func reset(_ entry: CounterStore.Entry) {
        for offset in 0..<wordsPerEntry { words[Int(entry) * wordsPerEntry + offset] = 0 }
    }

    /// Adds to a count and to the rate of the same event.
    mutating func countEvents(_ amount: Int64, _ counter: Counter, of entry: CounterStore.Entry, now: Int64) {
        add(amount, column: Int(counter.rawValue), entry, now)
        add(amount, column: Int(counter.rawValue) + 1, entry, now)
    }

    mutating func add(_ amount: Int64, to counter: Counter, of entry: CounterStore.Entry, now: Int64) {
        add(amount, column: Int(counter.rawValue), entry, now)
    }

    @inline(__always)
    private mutating func add(_ amount: Int64, column: Int, _ entry: CounterStore.Entry, _ now: Int64) {
        guard offsets[column] >= 0 else { return }
        let (at, period): (Int, Int64) = (Int(entry) * wordsPerEntry + Int(offsets[column]), periods[column])
        guard period > 0 else {
            words[at] &+= amount
            return
        }
        let age: Int64 = now - words[at]
        if age >= 2 * period || (words[at + 1] == 0 && words[at + 2] == 0) {
            (words[at], words[at + 1], words[at + 2]) = (now, 0, 0)
        } else if age >= period {
            (words[at], words[at + 1], words[at + 2]) = (words[at] + period, 0, words[at + 1])
        }
        words[at + 1] &+= amount
    }

    /// Nil if the counter is not stored.
    func read(_ counter: Counter, of entry: CounterStore.Entry, now: Int64) -> Int64? {
        let column: Int = Int(counter.rawValue)
        guard offsets[column] >= 0 else { return nil }
        let (at, period): (Int, Int64) = (Int(entry) * wordsPerEntry + Int(offsets[column]), periods[column])
        guard period > 0 else { return words[at] }
        // Another thread may have a slightly later clock.
        let age: Int64 = max(0, now - words[at])
        guard age < 2 * period else { return 0 }
        let (current, previous): (Int64, Int64) = age < period ? (words[at + 1], words[at + 2]) : (0, words[at + 1])
        // A single event counts until it has left both periods, so that a low rate does not flap.
        if current == 0, previous <= 1 { return previous }
        return current &+ Int64(Int128(previous) * Int128(period - age % period) / Int128(period))
    }
}
