public import Primitives

/// The way of a task to its end, whatever the controller speaks: what it is told next, and what its readings prove.
///
/// A machine counts as off only if "off" was accepted, or refused as it is of a machine that is off, and then two
/// readings at least a second apart, both asked for after that, said off: a single one can fall into the gap of a power
/// cycle. "Off" is also sent to a machine that seems to be off, because it may just be about to start. Silence, time-outs
/// and answers that cannot be read prove nothing.
public struct PowerCourse: Sendable {
    /// What a controller can be told.
    public enum Command: Hashable, Sendable {
        /// Power off at once, whatever the system does.
        case off
        /// Power on.
        case on
        /// Interrupt the system (NMI).
        case interrupt
    }

    /// What a reading means.
    public enum Verdict: Hashable, Sendable {
        /// Go on at that time: with `nextCommand`, or with another reading.
        case undecided(Instant)
        /// The machine is off, proven, and that was all.
        case off
        /// The machine is off, proven, and is to be powered on again now.
        case offForNow
        /// The machine is on, as wanted.
        case on
    }

    /// The time between two readings that prove "off".
    public static let readingInterval = Duration.seconds(1)
    /// How long a machine whose power has not changed yet is left alone before the next reading.
    public static let pollInterval = Duration.milliseconds(500)
    /// After that time a command that was accepted and had no effect is given again.
    ///
    /// A controller may hold the power button for five seconds, and must not be disturbed in that.
    public static let repetitionInterval = Duration.seconds(10)
    /// How long powering on again may take at least, however late the proof of "off" was.
    public static let leastPowerOnTime = Duration.seconds(10)

    /// What was asked for.
    public let task: PowerTask
    /// When the task has failed.
    public private(set) var deadline: Instant
    /// What the power is to become now; nil for a mere reading.
    public private(set) var target: Command?
    /// Whether the target was commanded, and not refused.
    public private(set) var isSent = false
    /// When the command was accepted last; nil when it has to be given again.
    public private(set) var acceptedAt: Instant?
    /// Whether there was a reading since the last command, and the last one said anything.
    public private(set) var isPowerKnown = true
    /// Whether the task has lost its purpose.
    public private(set) var isWithdrawn = false
    private var needsCommand = true
    private var wasAccepted = false
    /// When the first of two readings of "off" came.
    private var firstReading: Instant?

    /// Plans a task.
    public init(_ task: PowerTask, deadline: Instant) {
        self.task = task
        self.deadline = deadline
        target =
            switch task {
            case .check, .monitor, .identify: nil
            case .off, .reboot: .off
            case .on: .on
            case .diagnosticInterrupt: .interrupt
            }
    }

    /// What has to be commanded next; nil for a reading.
    public var nextCommand: Command? { needsCommand ? target : nil }
    /// Whether the machine may still go off after a failure.
    public var mayGoOff: Bool { target == .off && isSent }
    /// Whether the machine was proven off, so that a failure is no failure of the fence.
    public var isFenced: Bool { task == .reboot && target == .on }

    /// Takes the task's purpose away.
    ///
    /// - Returns: Whether it is over by that, for no "off" is on its way.
    public mutating func withdraw() -> Bool {
        isWithdrawn = true
        return target != .off || !isSent
    }

    /// Begins anew with another session or connection: nothing that was read before counts.
    public mutating func restart() {
        needsCommand = true
        acceptedAt = nil
        firstReading = nil
    }

    /// The command is on its way.
    public mutating func sent() { isSent = true }

    /// The command was accepted.
    public mutating func accepted(now: Instant) {
        acceptedAt = now
        isPowerKnown = false
        needsCommand = false
        wasAccepted = true
    }

    /// The command was refused, as some controllers do when it would have no effect: a reading tells.
    public mutating func refused() {
        needsCommand = false
        isSent = wasAccepted
    }

    /// Takes a reading that was asked for after the command; nil for one that says neither on nor off.
    public mutating func read(isOn: Bool?, now: Instant) -> Verdict {
        isPowerKnown = isOn != nil
        switch (target, isOn) {
        case (.on, true?): return .on
        case (.off, false?):
            // From this answer to the next question, so that both are that far apart, however long they take.
            let first = firstReading ?? now
            firstReading = first
            return now - first >= Self.readingInterval ? off(now: now) : .undecided(first + Self.readingInterval)
        case (_, nil):
            // It does not know just now. What was read before is no proof any more.
            firstReading = nil
            return .undecided(now + Self.pollInterval)
        default: return .undecided(unchanged(now: now))
        }
    }

    private mutating func off(now: Instant) -> Verdict {
        guard task == .reboot else { return .off }
        restart()
        target = .on
        isSent = false
        wasAccepted = false
        deadline = max(deadline, now + Self.leastPowerOnTime)
        return .offForNow
    }

    /// The power is not as it was commanded to be: not yet, not any more, or never.
    private mutating func unchanged(now: Instant) -> Instant {
        let cameBack = firstReading != nil
        firstReading = nil
        if cameBack || acceptedAt.map({ now - $0 >= Self.repetitionInterval }) ?? true {
            acceptedAt = nil
            needsCommand = true
        }
        // Somebody, or a policy, powered it on again: at once.
        return cameBack ? now : now + Self.pollInterval
    }
}
