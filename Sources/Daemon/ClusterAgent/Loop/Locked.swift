import Synchronization

/// A value that threads share; unlike a `Mutex`, a worker's closure can capture it without its owner.
final class Locked<Value: Sendable>: Sendable {
    private let mutex: Mutex<Value>

    init(_ value: Value) { mutex = Mutex(value) }

    func withLock<Output: Sendable>(_ body: (inout Value) -> Output) -> Output { mutex.withLock { body(&$0) } }
}
