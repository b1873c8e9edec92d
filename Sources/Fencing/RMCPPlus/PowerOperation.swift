public import FenceProtocol
public import Primitives

/// A task for a controller, from the first datagram to the proof.
///
/// All that proves "off" (see `PowerCourse`) comes in one session with a proven controller. A session that is lost is
/// replaced by a new one, which begins with "off" again.
public struct PowerOperation: PowerDialogue {
    /// Who the controller proved to be.
    public typealias Identity = ControllerIdentity
    /// Why it failed.
    public typealias Failure = PowerFailure

    private var login: Login
    private let cryptography: SessionCryptography
    private var course: PowerCourse
    private var session: Session
    private var identity: ControllerIdentity?
    /// When the next reading or command is due; nil while an answer is awaited.
    private var resumeAt: Instant?
    /// What the controller said when it refused the last command for now.
    private var refusal: CompletionCode?
    /// Why the last reading said nothing; nil when it did.
    private var unreadable: PowerFailure.Reason?
    /// What the kernel said since the last datagram came.
    private var networkTrouble: String?
    private var isOver = false
    private var dropped = DroppedDatagrams()

    /// Plans a task.
    ///
    /// - Parameters:
    ///   - task: What is wanted.
    ///   - login: Who logs in, and to whom.
    ///   - deadline: When it has failed.
    ///   - cryptography: What the session needs.
    public init(_ task: PowerTask, login: Login, deadline: Instant, cryptography: SessionCryptography) {
        self.login = login
        self.cryptography = cryptography
        course = PowerCourse(task, deadline: deadline)
        session = Session(login, suites: login.suites.suites, cryptography)
    }

    /// When `timePassed` is due; nil when all is over.
    public var nextDeadline: Instant? {
        isOver ? nil : [course.deadline, resumeAt, session.nextDeadline].compactMap { $0 }.min()
    }

    /// Takes one step.
    public mutating func receive(_ input: Input, now: Instant, into effects: inout [Effect]) {
        guard !isOver else { return }
        // Also what arrives too late proves nothing to whoever has stopped waiting.
        guard now < course.deadline else { return fail(lateness, now: now, into: &effects) }
        var events: [Session.Event] = []
        switch input {
        case .begin:
            effects.append(.connect)
            session.begin(now: now, into: &events)
        case .received(let bytes):
            networkTrouble = nil
            do throws(Rejection) { try session.receive(bytes, now: now, into: &events) } catch { dropped.note(error) }
        // The kernel could not send something, or heard that it did not arrive; an answer may come yet.
        case .disconnected(let reason), .untrusted(let reason): networkTrouble = reason
        case .connected: break
        case .aborted: return fail(.withdrawn, now: now, into: &effects)
        case .withdrawn: if course.withdraw() { return fail(.withdrawn, now: now, into: &effects) }
        case .timePassed:
            session.timePassed(now: now, into: &events)
            if let resumeAt, now >= resumeAt { proceed(now: now, into: &effects) }
        }
        for event in events where !isOver { follow(event, now: now, into: &effects) }
    }

    private mutating func follow(_ event: Session.Event, now: Instant, into effects: inout [Effect]) {
        switch event {
        case .send(let bytes): effects.append(.send(bytes))
        case .opened:
            guard let guid = session.guid, let suite = session.suite else { return }
            identity = ControllerIdentity(guid: guid, suite: suite)
            proceed(now: now, into: &effects)
        case .failed(.lost) where course.target != .interrupt || !course.isSent: reconnect(now: now, into: &effects)
        case .failed(.lost):
            // It may have arrived, and must not do so twice.
            fail(.late(.diagnosticInterrupt, network: networkTrouble), now: now, into: &effects)
        case .failed(let problem): fail(.session(problem), now: now, into: &effects)
        case .answered(let command, let answer):
            if command == .chassisStatus {
                read(answer, now: now, into: &effects)
            } else if command == .systemGUID {
                // The command is optional.
                if answer.completion == .done, answer.data.count == 16 {
                    identity?.systemGUID = Random128(controllerBytes: answer.data)
                }
                succeed(isOn: nil, now: now, into: &effects)
            } else {
                controlled(answer, now: now, into: &effects)
            }
        }
    }

    /// A new session, with the same controller and suite; nothing that an earlier one heard counts in it.
    private mutating func reconnect(now: Instant, into effects: inout [Effect]) {
        if let identity { login = login.pinned(to: identity.guid) }
        session = Session(login, suites: identity.map { [$0.suite] } ?? login.suites.suites, cryptography)
        course.restart()
        resumeAt = nil
        effects.append(.connect)
        var events: [Session.Event] = []
        session.begin(now: now, into: &events)
        for event in events { follow(event, now: now, into: &effects) }
    }

    /// Gives the command that has not been accepted yet, else reads.
    private mutating func proceed(now: Instant, into effects: inout [Effect]) {
        resumeAt = nil
        if course.task == .identify { return ask(.systemGUID, now: now, into: &effects) }
        guard let command = course.nextCommand else { return ask(.chassisStatus, now: now, into: &effects) }
        if command == .off, course.isWithdrawn { return fail(.withdrawn, now: now, into: &effects) }
        course.sent()
        ask(.chassis(ChassisControl(command)), now: now, into: &effects)
    }

    private mutating func ask(_ command: Command, now: Instant, into effects: inout [Effect]) {
        var events: [Session.Event] = []
        session.ask(command, now: now, into: &events)
        for event in events { follow(event, now: now, into: &effects) }
    }

    private mutating func controlled(_ answer: Answer, now: Instant, into effects: inout [Effect]) {
        if answer.completion == .done {
            if course.target == .interrupt { return succeed(isOn: nil, now: now, into: &effects) }
            course.accepted(now: now)
            refusal = nil
            return proceed(now: now, into: &effects)
        }
        course.refused()
        guard answer.completion == .wrongState, course.target != .interrupt else {
            return fail(.refused(awaited, answer.completion), now: now, into: &effects)
        }
        // Some controllers say this of a machine that is off, or on, already: the reading decides.
        refusal = .wrongState
        ask(.chassisStatus, now: now, into: &effects)
    }

    /// Get Chassis Status (28.2): bit 0 of the first of at least three bytes is the power.
    private mutating func read(_ answer: Answer, now: Instant, into effects: inout [Effect]) {
        guard answer.completion == .done, answer.data.count >= 3 else {
            guard answer.completion == .unspecified || answer.completion == .done else {
                return fail(.refused(.reading, answer.completion), now: now, into: &effects)
            }
            unreadable =
                answer.completion == .done
                ? .late(.reading, network: nil) : .refused(.reading, answer.completion)
            return follow(course.read(isOn: nil, now: now), now: now, into: &effects)
        }
        unreadable = nil
        let isOn = answer.data[0] & 1 == 1
        if course.target == nil { return succeed(isOn: isOn, now: now, into: &effects) }
        follow(course.read(isOn: isOn, now: now), now: now, into: &effects)
    }

    private mutating func follow(_ verdict: PowerCourse.Verdict, now: Instant, into effects: inout [Effect]) {
        switch verdict {
        case .undecided(let next): resumeAt = next
        case .offForNow: proceed(now: now, into: &effects)
        case .off: succeed(isOn: false, now: now, into: &effects)
        case .on: succeed(isOn: true, now: now, into: &effects)
        }
    }

    /// What the operator hears if the time is over now.
    private var awaited: PowerFailure.Awaited {
        if let step = session.loginStep { return .login(step) }
        guard session.isOpen else { return .controller }
        switch course.target {
        case nil: return .reading
        case .interrupt: return .diagnosticInterrupt
        case _ where course.acceptedAt != nil && !course.isPowerKnown: return .reading
        case .off: return course.acceptedAt == nil ? .off : .powerOff
        case .on: return course.acceptedAt == nil ? .on : .powerOn
        }
    }

    private var lateness: PowerFailure.Reason {
        if let trouble = session.trouble { return .session(trouble) }
        return unreadable ?? refusal.map { .refused(awaited, $0) } ?? .late(awaited, network: networkTrouble)
    }

    private mutating func succeed(isOn: Bool?, now: Instant, into effects: inout [Effect]) {
        guard let identity else { preconditionFailure("only sessions with a proven controller carry commands") }
        finish(.done(isOn: isOn, identity), now: now, into: &effects)
    }

    private mutating func fail(_ reason: PowerFailure.Reason, now: Instant, into effects: inout [Effect]) {
        let failure = PowerFailure(reason: reason, mayGoOff: course.mayGoOff, dropped: dropped)
        finish(course.isFenced ? .staysOff(failure) : .failed(failure), now: now, into: &effects)
    }

    /// The result first: nothing waits for the good-bye, and nothing depends on it.
    private mutating func finish(_ outcome: Outcome, now: Instant, into effects: inout [Effect]) {
        isOver = true
        effects.append(.ended(outcome))
        var events: [Session.Event] = []
        session.close(now: now, into: &events)
        for case .send(let bytes) in events { effects.append(.send(bytes)) }
    }
}

extension ChassisControl {
    fileprivate init(_ command: PowerCourse.Command) {
        self =
            switch command {
            case .off: .off
            case .on: .on
            case .interrupt: .diagnosticInterrupt
            }
    }
}
