import Primitives

/// An option whose value is a time; a bare number counts seconds.
struct TimeOption {
    let name: String
    let range: ClosedRange<Milliseconds>
    /// Describes the range in the usage error.
    let expected: String

    init(_ name: String, _ range: ClosedRange<Milliseconds>, _ expected: String) {
        (self.name, self.range, self.expected) = (name, range, expected)
    }

    func read(_ text: String) throws(CommandFailure) -> Milliseconds {
        guard let time: Milliseconds = Milliseconds(text, bare: .seconds), range.contains(time) else {
            throw CommandFailure(.usage, "\(name) cannot be \"\(text)\"; expected \(expected)")
        }
        return time
    }
}
