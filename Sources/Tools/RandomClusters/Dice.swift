import Primitives

/// Choices that are the same for the same seed, whatever version of Swift asks.
struct Dice {
    private var generator: SeededGenerator

    init(seed: UInt64) { generator = SeededGenerator(seed: seed) }

    /// A number from 0 up to but not including a limit.
    mutating func below(_ limit: Int) -> Int { Int(generator.next() % UInt64(max(1, limit))) }

    mutating func happens(percent: Int) -> Bool { below(100) < percent }

    /// One of some values, of which there has to be one.
    mutating func pick<Value>(_ values: [Value]) -> Value { values[below(values.count)] }

    mutating func mix<Value>(_ values: [Value]) -> [Value] {
        var values = values
        for last in stride(from: values.count - 1, to: 0, by: -1) { values.swapAt(last, below(last + 1)) }
        return values
    }
}
