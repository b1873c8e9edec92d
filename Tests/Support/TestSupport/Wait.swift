import Foundation

/// The bounds of waits, which only a failing test reaches.
package enum WaitLimit {
    package static let standard: Duration = .seconds(60)
    /// For a proxy's state, where a longer wait could be ended by one of its timeouts instead.
    package static let proxy: Duration = .seconds(30)
    /// For a cluster on lab hosts.
    package static let lab: Duration = .seconds(90)

    /// Multiplies every bound, for slow machines.
    package static let scale: Int = {
        let text = ProcessInfo.processInfo.environment["HAVEN_WAIT_SCALE"] ?? "1"
        guard let scale = Int(text), (1...1000).contains(scale) else {
            preconditionFailure("HAVEN_WAIT_SCALE must be an integer from 1 to 1000, not “\(text)”")
        }
        return scale
    }()
}

/// What `waitUntil` throws at its bound.
package struct WaitTimeout: Error, CustomStringConvertible {
    package let description: String
}

/// Polls until a condition holds; false if it still does not after the bound.
///
/// For use in `#expect` or `#require`, which report the condition and its line.
@_disfavoredOverload  // Otherwise a task with a synchronous condition would get this one, and block its thread.
package func eventually(
    within limit: Duration = WaitLimit.standard,
    every interval: Duration = .milliseconds(10),
    _ condition: () throws -> Bool
) rethrows -> Bool {
    let end = ContinuousClock.now + limit * WaitLimit.scale
    while true {
        // Read first, so that a test that was stalled past the bound polls once more.
        let isLast = ContinuousClock.now >= end
        if try condition() { return true }
        if isLast { return false }
        letTimePass(interval)
    }
}

/// The same without blocking a thread that other tasks need; a suite's time limit also ends it.
package func eventually(
    within limit: Duration = WaitLimit.standard,
    _ condition: () async throws -> Bool
) async throws -> Bool {
    let end = ContinuousClock.now + limit * WaitLimit.scale
    while true {
        let isLast = ContinuousClock.now >= end || Task.isCancelled
        if try await condition() { return true }
        if isLast { return false }
        try? await Task.sleep(for: .milliseconds(10))
    }
}

/// `eventually` as a statement; `what` is evaluated only on failure, so it can show the last state or logs.
package func waitUntil(
    _ what: @autoclosure () -> String,
    within limit: Duration = WaitLimit.standard,
    every interval: Duration = .milliseconds(10),
    file: String = #fileID,
    line: Int = #line,
    _ condition: () throws -> Bool
) throws {
    if try eventually(within: limit, every: interval, condition) { return }
    throw WaitTimeout(description: "\(file):\(line): not within \(limit * WaitLimit.scale): \(what())")
}

/// Blocks for at least this long, where elapsed time is itself the input: a slow peer, an expiry, a pace.
package func letTimePass(_ duration: Duration) {
    let end = ContinuousClock.now + duration
    while case let left = ContinuousClock.now.duration(to: end), left > .zero {
        usleep(UInt32(min(left, .milliseconds(500)) / Duration.microseconds(1)) + 1)
    }
}
