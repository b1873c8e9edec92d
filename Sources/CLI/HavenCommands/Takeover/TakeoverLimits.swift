import LinuxIO
import Primitives

/// The bounds of a takeover.
enum TakeoverLimits {
    /// One run of systemctl, ip or a Pacemaker tool.
    static let program: Duration = .seconds(120)
    /// One request to a node, which may run several programs.
    static let request: Duration = .seconds(600)
    /// Until a cluster manager has elected a leader, or probed its resources.
    static let settling: Duration = .seconds(120)
    /// Until a load balancer has run the first health check of every server.
    static let firstChecks: Duration = .seconds(120)
    /// Until a process reacts to a signal or a command.
    static let reaction: Duration = .seconds(10)
    /// How long Haven's proxy may finish its connections during an undo.
    static let drain: Duration = .seconds(30)
    /// How long a client that Haven's proxy accepted last may take to send its request.
    static let firstRequest: Duration = .seconds(5)
    /// How long a stop of keepalived's unit waits for the addresses to move.
    static let vacating: Duration = .seconds(60)
    /// The whole dialogue with a mail relay.
    static let relay: Duration = .seconds(10)
    /// Between two attempts of a change that waits for a quorum.
    static let retry: Duration = .seconds(1)
    /// Between two tests of a condition.
    static let pollInterval: Duration = .milliseconds(200)
    /// Bytes of a program's output, a file or a node's reply.
    static let outputBytes: Int = 64 << 20
    /// Stick table entries in one request to the agent.
    static let stickBatch: Int = 1000
    /// Commands on one line to HAProxy, whose buffer has 16 KiB by default.
    static let commandBatch: Int = 40
}

/// Bounded waits for a condition.
enum Polling {
    /// Calls `pending` until it returns nothing or the time is over, and returns its last result.
    static func remainder<Failure: Error>(
        after limit: Duration,
        every interval: Duration = TakeoverLimits.pollInterval,
        _ pending: () throws(Failure) -> [String]
    ) throws(Failure) -> [String] {
        let deadline: Instant = Clock.monotonic() + limit
        while true {
            let left: [String] = try pending()
            if left.isEmpty || Clock.monotonic() >= deadline { return left }
            Pause.until(Clock.monotonic() + interval)
        }
    }

    /// Waits until `pending` returns nothing.
    ///
    /// An error counts as pending, because the other side may be starting.
    static func wait(_ limit: Duration, _ pending: () throws -> [String]) throws {
        let left: [String] = remainder(after: limit) {
            do { return try pending() } catch { return [CommandFailure(wrapping: error).message] }
        }
        if !left.isEmpty { throw CommandFailure(.failed, "after \(limit): \(left.joined(separator: "; "))") }
    }
}
