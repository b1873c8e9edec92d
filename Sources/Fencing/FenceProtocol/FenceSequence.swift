public import Primitives

/// How one node is powered off: which device is asked what, in which order, and when that counts as proof.
///
/// Levels are tried in order until one verifies. All devices of a level are told "off", and only after each has accepted
/// it come two rounds of readings of the power at least a second apart, all off: one reading alone can fall into the gap
/// of a power cycle, and of two power supplies one may be on again. A reading of "on" after an accepted "off" sends "off"
/// again; a device that does not answer a reading is asked again, because management controllers lose their link for
/// seconds when the power changes. Nothing but two rounds of "off" is success; the end of the time is failure, and says
/// that the node may still go off later. When the last level has failed and time is left, all begins anew after a pause
/// that doubles each time; but a device that refused the password, or cannot work as it is configured, is not asked again.
/// A device that stands alone and has proven "off" in the same way by itself is
/// not asked again.
///
/// `reboot` and `cycle` are never asked for: they have no moment at which the node is known to be off.
public struct FenceSequence: Sendable {
    /// What happened.
    public enum Input: Sendable {
        /// The fence begins.
        case begin
        /// The node is off already: the devices of the first level power it on, and nothing else is done.
        case beginPoweringOn
        /// The agent that was run last has answered.
        case answered(FenceAnswer)
        /// The time that `nextDeadline` named has come.
        case timePassed
        /// The fence has lost its purpose: no "off" is sent from now on, neither a first nor another one.
        case withdrawn
        /// An operator confirmed that the node is off: the fence ends now, without verification or power-on.
        case aborted
        /// Another fence of the node begins: it is not powered on any more.
        case superseded
    }

    /// What is to be done; a device is its place among the devices of all levels.
    public enum Effect: Hashable, Sendable {
        /// Run the agent of a device, until the deadline at most.
        case run(device: Int, FenceAction, deadline: Instant)
        /// The node is off, verified by all devices of that level: recovery may begin.
        case verified(level: Int)
        /// All levels failed; the reasons, for the operator.
        case failed(String)
        /// The node was powered on again, or could not be.
        case poweredOn(failure: String?)
        /// All is over.
        case ended
    }

    /// Devices that power the node off together.
    public struct Level: Hashable, Sendable {
        /// Their names, for the operator.
        public var devices: [String]
        /// Whether the node is powered on again after they have verified that it is off.
        public var powersOn: Bool

        /// States a level.
        public init(_ devices: [String], powersOn: Bool) {
            self.devices = devices
            self.powersOn = powersOn
        }
    }

    /// The time between two readings.
    public static let readingInterval = Duration.seconds(1)
    /// How long powering on again may take, unless the timeout is longer.
    public static let powerOnLimit = Duration.seconds(40)
    /// How often "off" is sent again to a node that was found on after it.
    public static let mostRepetitions = 3
    /// The least time worth asking a further level for.
    public static let leastShare = Duration.seconds(2)
    /// How long nothing is done after the last level failed for the first time; doubled each time, since many controllers
    /// count failed log-ins.
    public static let firstPause = Duration.seconds(2)

    private let levels: [Level]
    private let delay: Duration
    private let timeout: Duration
    private var deadline = Instant(nanoseconds: 0)
    private var level = 0
    /// The place of the level's first device.
    private var first = 0
    private var levelBegan: Instant = Instant(nanoseconds: 0)
    private var shareEnd = Instant(nanoseconds: 0)
    private var step = Step.idle
    private var repetitions = 0
    /// Why each level failed last.
    private var failures: [Int: String] = [:]
    /// Levels that would fail again.
    private var hopeless: Set<Int> = []
    /// How often the last level was passed.
    private var rounds = 0
    private var lastTrouble = ""
    /// Whether no further "off" may be sent.
    ///
    /// One that was sent is still verified: that the node is off remains a fact.
    public private(set) var isWithdrawn = false

    /// Once it is verified: the node was read as off at some time after this; nil if only the beginning is known.
    public private(set) var offAfter: Instant?

    /// Once it is verified: how long the successful level took to cut the power, without the verification.
    public private(set) var timeToOff: Duration = .zero

    /// Devices are counted within their level.
    private enum Step: Sendable {
        case idle
        case delaying(until: Instant)
        /// All levels have failed, and time is left.
        case pausing(until: Instant)
        /// After a repetition the others have accepted their "off" already.
        case poweringOff(Int, isRepetition: Bool)
        case waiting(rounds: Int, until: Instant)
        case reading(Int, rounds: Int)
        /// One more reading after the proof, which extends it to an incarnation that started during the fence.
        case rereading(since: Instant)
        case poweringOn(PowerOnAttempts)
        case done
    }

    /// When `timePassed` is due; nil when an agent's answer is awaited or all is over.
    public var nextDeadline: Instant? {
        switch step {
        case .delaying(let until), .pausing(let until), .waiting(_, let until): until
        case .poweringOn(let attempts): attempts.pauseEnd
        default: nil
        }
    }

    /// Plans a fence.
    ///
    /// - Parameters:
    ///   - levels: In the order in which they are tried; none is empty.
    ///   - timeout: How long all attempts may take together.
    ///   - delay: How long nothing is done at first, beside that time.
    public init(levels: [Level], timeout: Duration, delay: Duration = .zero) {
        self.levels = levels
        self.timeout = timeout
        self.delay = delay
    }

    /// Takes one step.
    public mutating func receive(_ input: Input, now: Instant, into effects: inout [Effect]) {
        switch (input, step) {
        case (.withdrawn, .idle), (.withdrawn, .delaying), (.withdrawn, .pausing):
            isWithdrawn = true
            fail(into: &effects)
        case (.withdrawn, _): isWithdrawn = true
        case (.aborted, .done): break
        case (.aborted, .poweringOn):
            step = .done
            effects += [.poweredOn(failure: Self.withdrawal), .ended]
        case (.aborted, _):
            isWithdrawn = true
            fail(into: &effects)
        case (.superseded, .poweringOn):
            step = .done
            effects += [.poweredOn(failure: "the node is being fenced again"), .ended]
        case (.begin, .idle) where delay > .zero: step = .delaying(until: now + delay)
        case (.begin, .idle): start(now: now, into: &effects)
        case (.beginPoweringOn, .idle): powerOn(now: now, into: &effects)
        case (.timePassed, .delaying(let until)) where now >= until: start(now: now, into: &effects)
        case (.timePassed, .pausing(let until)) where now >= until:
            (level, first) = (0, 0)
            startLevel(now: now, into: &effects)
        case (.answered(let answer), .poweringOff(let device, let isRepetition)):
            offAnswered(answer, by: device, isRepetition: isRepetition, now: now, into: &effects)
        case (.timePassed, .waiting(let rounds, let until)) where now >= until:
            offAfter = now
            read(0, rounds: rounds, into: &effects)
        case (.answered(let answer), .rereading(let since)):
            if answer == .off { offAfter = since }
            verified(now: now, into: &effects)
        case (.answered(let answer), .reading(let device, let rounds)):
            readingAnswered(answer, by: device, rounds: rounds, now: now, into: &effects)
        case (.answered(let answer), .poweringOn(var attempts)) where attempts.pauseEnd == nil:
            attempts.record(answer)
            proceed(attempts, now: now, into: &effects)
        case (.timePassed, .poweringOn(let attempts)) where attempts.pauseEnd.map({ now >= $0 }) == true:
            proceed(attempts, now: now, into: &effects)
        default: break
        }
    }

    private mutating func start(now: Instant, into effects: inout [Effect]) {
        deadline = now + timeout
        startLevel(now: now, into: &effects)
    }

    private mutating func startLevel(now: Instant, into effects: inout [Effect]) {
        if isWithdrawn { return fail(into: &effects) }
        while hopeless.contains(level) { passLevel() }
        guard level < levels.count else { return endRound(now: now, into: &effects) }
        // A silent device must leave time for those after it.
        let left = Int64((level..<levels.count).count { !hopeless.contains($0) })
        shareEnd = now + .nanoseconds(max(0, (deadline - now).nanoseconds / left))
        guard shareEnd - now >= Self.leastShare else {
            // Why it failed before says more.
            failures[level] = failures[level] ?? "\(levels[level].devices[0]): no time was left to try it"
            passLevel()
            return startLevel(now: now, into: &effects)
        }
        levelBegan = now
        repetitions = 0
        lastTrouble = ""
        powerOff(0, isRepetition: false, into: &effects)
    }

    private mutating func passLevel() {
        first += levels[level].devices.count
        level += 1
    }

    /// The last level has failed too.
    private mutating func endRound(now: Instant, into effects: inout [Effect]) {
        let pause = Self.firstPause * (1 << min(rounds, 16))
        rounds += 1
        guard hopeless.count < levels.count, deadline - now >= pause + Self.leastShare else {
            return fail(into: &effects)
        }
        step = .pausing(until: now + pause)
    }

    private mutating func fail(into effects: inout [Effect]) {
        step = .done
        var reasons = failures.sorted { $0.key < $1.key }.map(\.value)
        if isWithdrawn { reasons.append(Self.withdrawal) }
        if reasons.isEmpty { reasons = ["no fence device for this node"] }
        let times = rounds > 1 ? "tried \(rounds) times: " : ""
        effects += [.failed(times + reasons.joined(separator: "; ")), .ended]
    }

    private mutating func powerOff(_ device: Int, isRepetition: Bool, into effects: inout [Effect]) {
        step = .poweringOff(device, isRepetition: isRepetition)
        effects.append(.run(device: first + device, .off, deadline: shareEnd))
    }

    private mutating func offAnswered(
        _ answer: FenceAnswer,
        by device: Int,
        isRepetition: Bool,
        now: Instant,
        into effects: inout [Effect]
    ) {
        // Such an agent has taken both readings itself.
        if answer == .provenOff { timeToOff = max(.zero, now - levelBegan - Self.readingInterval) }
        switch answer {
        case .provenOff where levels[level].devices.count == 1 && isWithdrawn:
            step = .rereading(since: now)
            effects.append(.run(device: first, .status, deadline: now + Self.leastShare))
        case .provenOff where levels[level].devices.count == 1: verified(now: now, into: &effects)
        case .done, .provenOff:
            // At once: the second round keeps its distance from the first.
            guard !isRepetition, device + 1 < levels[level].devices.count else {
                if !isRepetition { reserveVerificationTime(now: now) }
                if answer == .done { timeToOff = now - levelBegan }
                return read(0, rounds: 0, into: &effects)
            }
            if isWithdrawn { return failHalfway(Self.withdrawal, by: device + 1, now: now, into: &effects) }
            powerOff(device + 1, isRepetition: false, into: &effects)
        case .failed(let reason): failHalfway(reason, by: device, now: now, into: &effects)
        case .hopeless(let reason, _):
            hopeless.insert(level)
            failHalfway(reason, by: device, now: now, into: &effects)
        case .on, .off, .listed:
            failHalfway("the agent answered off with a power status", by: device, now: now, into: &effects)
        }
    }

    /// Each round of readings may be as slow as the power-off was, which must not fail a fence that succeeded in time.
    private mutating func reserveVerificationTime(now: Instant) {
        let extra: Duration = max(.zero, (now - levelBegan + Self.readingInterval) * 2 - (shareEnd - now))
        (shareEnd, deadline) = (shareEnd + extra, deadline + extra)
    }

    private mutating func read(_ device: Int, rounds: Int, into effects: inout [Effect]) {
        step = .reading(device, rounds: rounds)
        effects.append(.run(device: first + device, .status, deadline: shareEnd))
    }

    private mutating func readingAnswered(
        _ answer: FenceAnswer,
        by device: Int,
        rounds: Int,
        now: Instant,
        into effects: inout [Effect]
    ) {
        switch answer {
        case .off where device + 1 < levels[level].devices.count: read(device + 1, rounds: rounds, into: &effects)
        case .off where rounds >= 1: verified(now: now, into: &effects)
        case .off: wait(rounds: rounds + 1, by: device, now: now, into: &effects)
        case .on:
            repetitions += 1
            lastTrouble = "the power came back on after off"
            guard repetitions <= Self.mostRepetitions, now < shareEnd, !isWithdrawn else {
                failLevel("\(lastTrouble), \(repetitions) times", by: device, now: now, into: &effects)
                return
            }
            powerOff(device, isRepetition: true, into: &effects)
        case .failed(let reason), .hopeless(let reason, _):
            lastTrouble = reason
            wait(rounds: 0, by: device, now: now, into: &effects)
        case .done, .provenOff, .listed:
            failLevel("status reported neither on nor off", by: device, now: now, into: &effects)
        }
    }

    private mutating func wait(rounds: Int, by device: Int, now: Instant, into effects: inout [Effect]) {
        let until = now + Self.readingInterval
        guard until < shareEnd else {
            let trouble = lastTrouble.isEmpty ? "" : ": \(lastTrouble)"
            failLevel("off was accepted but not verified in time\(trouble)", by: device, now: now, into: &effects)
            return
        }
        step = .waiting(rounds: rounds, until: until)
    }

    private mutating func verified(now: Instant, into effects: inout [Effect]) {
        effects.append(.verified(level: level))
        guard levels[level].powersOn else {
            step = .done
            effects.append(.ended)
            return
        }
        powerOn(now: now, into: &effects)
    }

    private mutating func powerOn(now: Instant, into effects: inout [Effect]) {
        let limit: Duration = max(Self.powerOnLimit, timeout)
        proceed(PowerOnAttempts(devices: levels[level].devices, limit: limit, now: now), now: now, into: &effects)
    }

    private mutating func proceed(_ attempts: consuming PowerOnAttempts, now: Instant, into effects: inout [Effect]) {
        let next: PowerOnAttempts.Next = attempts.next(now: now)
        step = .poweringOn(attempts)
        switch next {
        case .run(let device, let deadline): effects.append(.run(device: first + device, .on, deadline: deadline))
        case .pause: break
        case .end(let failure):
            step = .done
            effects += [.poweredOn(failure: failure), .ended]
        }
    }

    private static let withdrawal = "cancelled: no longer needed"

    /// Before all devices have accepted "off": the operator has to know which of the node's power supplies are left off.
    private mutating func failHalfway(_ reason: String, by device: Int, now: Instant, into effects: inout [Effect]) {
        let off = levels[level].devices.prefix(device).joined(separator: ", ")
        let rest = off.isEmpty ? "" : " (\(off) switched off and stays off)"
        failLevel(reason + rest, by: device, now: now, into: &effects)
    }

    private mutating func failLevel(_ reason: String, by device: Int, now: Instant, into effects: inout [Effect]) {
        failures[level] = "\(levels[level].devices[device]): \(reason)"
        passLevel()
        startLevel(now: now, into: &effects)
    }
}
