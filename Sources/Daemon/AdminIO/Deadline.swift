import Synchronization

/// Runs `body`, cancelled after `limit`; nil when it was.
func within<Value: Sendable>(
    _ limit: Duration,
    _ body: @escaping @Sendable () async throws -> Value
) async throws -> Value? {
    try await withThrowingTaskGroup(of: Value?.self) { group in
        group.addTask { try await body() }
        group.addTask {
            // Short sleeps: a cancelled one keeps its memory until it would have ended, and a stall of this process
            // uses up only one.
            var left: Duration = limit
            while left > .zero {
                try await Task.sleep(for: min(left, .seconds(1)))
                left -= .seconds(1)
            }
            return nil
        }
        defer { group.cancelAll() }
        do {
            return try await group.next() ?? nil
        } catch is CancellationError where Task.isCancelled {
            // Cancellation ends the timer at once, but the body may still have a result.
            guard let value: Value = try await group.next() ?? nil else { throw CancellationError() }
            return value
        }
    }
}

/// How many connections may still be served at once.
final class Slots: Sendable {
    private let free: Mutex<Int>

    init(_ count: Int) { free = Mutex(count) }

    /// Takes one; false when there is none.
    func take() -> Bool {
        free.withLock { count in
            guard count > 0 else { return false }
            count -= 1
            return true
        }
    }

    func giveBack() { free.withLock { $0 += 1 } }
}
