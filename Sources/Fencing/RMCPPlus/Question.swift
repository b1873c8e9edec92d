internal import Primitives

/// A command without an answer yet: when it is sent again, and how often.
struct Question: Sendable {
    let command: Command
    /// Six bits that tell its answer from others.
    private(set) var number: UInt8
    private(set) var tries = 0
    /// When it is sent, for the first time or again.
    private(set) var dueAt: Instant
    private var wait = Self.firstWait

    /// How long the first try waits for an answer.
    static let firstWait = Duration.milliseconds(500)
    /// How long later ones wait at most; each waits half as long again as the one before.
    static let longestWait = Duration.seconds(2)
    /// After so many unanswered tries a session counts as lost: about 6 s.
    static let mostTries = 5
    /// How long a controller that said that it is busy is left alone.
    static let busyPause = Duration.milliseconds(250)

    init(_ command: Command, number: UInt8, now: Instant) {
        self.command = command
        self.number = number
        dueAt = now
    }

    /// Notes that it was sent.
    mutating func sent(now: Instant) {
        tries += 1
        dueAt = now + wait
        wait = min(Duration(wholeNanoseconds: wait.nanoseconds / 2 * 3), Self.longestWait)
    }

    /// Asks anew a little later, under another number.
    mutating func postpone(number: UInt8, now: Instant) {
        self.number = number
        tries = 0
        wait = Self.firstWait
        dueAt = now + Self.busyPause
    }
}
