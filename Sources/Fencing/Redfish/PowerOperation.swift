public import FenceProtocol
public import Primitives

/// A task for a Redfish service, from the first connection to the proof.
///
/// All readings that prove "off" (see `PowerCourse`) are of the same system. Who the service is, is for the shell to
/// prove: it reports no connection whose certificate is not the right one.
public struct PowerOperation: PowerDialogue {
    /// Which system it was about.
    public typealias Identity = SystemIdentity
    /// Why it failed.
    public typealias Failure = PowerFailure

    private let login: Login
    private var course: PowerCourse
    private var conversation: Conversation
    private var search: Search
    /// What the system last said of itself.
    private var system: ComputerSystem?
    private var uuid: SystemUUID?
    /// When the next question is due; nil while an answer is awaited.
    private var resumeAt: Instant?
    /// What the service said when it refused the last command, and of which the readings are no better.
    private var refusal: PowerFailure.Reason?
    /// Why the newest list of reset types rules the command out. It only explains a refusal; the command is always sent.
    private var inability: PowerFailure.Reason?
    private var unreadable: Trouble?
    private var isOver = false
    /// Looks at the user's rights once the system is known to be in order.
    private var inquiry: (rights: RightsInquiry, outcome: Outcome)?

    /// On the way to the system.
    private enum Search: Sendable {
        case root
        case list(at: ResourcePath, [ResourcePath])
        case found(ResourcePath)
    }

    /// Plans a task.
    ///
    /// - Parameters:
    ///   - task: What is wanted.
    ///   - login: Who logs in, and which system it is about.
    ///   - deadline: When it has failed.
    public init(_ task: PowerTask, login: Login, deadline: Instant) {
        self.login = login
        course = PowerCourse(task, deadline: deadline)
        conversation = Conversation(login)
        uuid = login.uuid
        search = if case .at(let path) = login.system { .found(path) } else { .root }
    }

    /// When `timePassed` is due; nil when all is over.
    public var nextDeadline: Instant? {
        isOver ? nil : [course.deadline, resumeAt, conversation.nextDeadline].compactMap { $0 }.min()
    }

    /// Takes one step.
    public mutating func receive(_ input: Input, now: Instant, into effects: inout [Effect]) {
        guard !isOver else { return }
        // Also what arrives too late proves nothing to whoever has stopped waiting.
        guard now < course.deadline else { return fail(lateness, into: &effects) }
        var events: [Conversation.Event] = []
        switch input {
        case .begin: proceed(now: now, into: &effects)
        case .connected: conversation.connected(into: &events)
        case .received(let bytes): conversation.receive(bytes, now: now, into: &events)
        case .disconnected(let reason): conversation.disconnected(reason, now: now, into: &events)
        case .untrusted(let reason): fail(.untrusted(reason), into: &effects)
        case .aborted: fail(.withdrawn, into: &effects)
        case .withdrawn: if course.withdraw() { fail(.withdrawn, into: &effects) }
        case .timePassed:
            conversation.timePassed(now: now, into: &events)
            if let resumeAt, now >= resumeAt { proceed(now: now, into: &effects) }
        }
        follow(events, now: now, into: &effects)
    }

    private mutating func follow(_ events: [Conversation.Event], now: Instant, into effects: inout [Effect]) {
        for event in events where !isOver {
            switch event {
            case .connect: effects.append(.connect)
            case .send(let bytes):
                if conversation.reset != nil { course.sent() }
                effects.append(.send(bytes))
            case .answered(let question, let reply): answered(question, reply, now: now, into: &effects)
            case .unanswered(let next):
                // Interrupting twice would spoil the crash dump that was asked for.
                if course.target == .interrupt { return fail(lateness, into: &effects) }
                resumeAt = next
            case .moved(let location): fail(.moved(location), into: &effects)
            }
        }
    }

    /// Asks the next question: where the system is, what it is, the command that was not accepted yet, or its power.
    private mutating func proceed(now: Instant, into effects: inout [Effect]) {
        resumeAt = nil
        switch (search, system) {
        case (.root, _): read(login.root, now: now, into: &effects)
        case (.list(let path, _), _): read(path, now: now, into: &effects)
        case (.found(let path), nil): read(path, now: now, into: &effects)
        case (.found(let path), .some(let system)):
            guard let command, let target = system.resetTarget else { return read(path, now: now, into: &effects) }
            if command == .forceOff, course.isWithdrawn { return fail(.withdrawn, into: &effects) }
            ask(Question(path: target, reset: command), now: now, into: &effects)
        }
    }

    /// What has to be commanded next; nil for a reading.
    private var command: ResetType? { course.nextCommand.map(ResetType.init) }

    private mutating func read(_ path: ResourcePath, now: Instant, into effects: inout [Effect]) {
        ask(Question(path: path, reset: nil), now: now, into: &effects)
    }

    private mutating func ask(_ question: Question, now: Instant, into effects: inout [Effect]) {
        var events: [Conversation.Event] = []
        conversation.ask(question, now: now, into: &events)
        follow(events, now: now, into: &effects)
    }

    // MARK: Answers

    private mutating func answered(
        _ question: Question,
        _ reply: Reply,
        now: Instant,
        into effects: inout [Effect]
    ) {
        let isAccepted = (200...299).contains(reply.status)
        if inquiry != nil {
            let value = isAccepted ? try? JSONReader.read(reply.body) : nil
            return inquire(value, now: now, into: &effects)
        }
        if question.reset != nil, !isAccepted { course.refused() }
        switch reply.status {
        case 401: return fail(.wrongPassword, into: &effects)
        case 403: return fail(.forbidden, into: &effects)
        default: break
        }
        let refusal = PowerFailure.Reason.refused(
            question.description,
            reply.status,
            isAccepted ? nil : (try? JSONReader.read(reply.body))?.complaint
        )
        if let command = question.reset {
            return commanded(command, refusal: isAccepted ? nil : refusal, reply.status, now: now, into: &effects)
        }
        guard isAccepted else { return fail(refusal, into: &effects) }
        do throws(JSONReader.Fault) {
            let value = try JSONReader.read(reply.body)
            unreadable = nil
            understood(value, now: now, into: &effects)
        } catch {
            unreadable = .unreadable("the response is invalid JSON at byte \(error.offset)")
            resumeAt = now + PowerCourse.pollInterval
            if system != nil { _ = course.read(isOn: nil, now: now) }
        }
    }

    private mutating func understood(_ value: JSONValue, now: Instant, into effects: inout [Effect]) {
        switch search {
        case .root:
            guard let list = value["Systems"]?.reference else { return fail(.noSystems, into: &effects) }
            search = .list(at: list, [])
            proceed(now: now, into: &effects)
        case .list(_, let before):
            guard let page = SystemList(value), before.count + page.members.count <= SystemList.longest else {
                return fail(.noSystems, into: &effects)
            }
            let members = before + page.members
            if let next = page.next, !page.members.isEmpty {
                search = .list(at: next, members)
            } else {
                guard let chosen = choose(members) else {
                    return fail(members.isEmpty ? .noSystems : .severalSystems(members), into: &effects)
                }
                search = .found(chosen)
            }
            proceed(now: now, into: &effects)
        case .found(let path): read(ComputerSystem(value), at: path, now: now, into: &effects)
        }
    }

    private func choose(_ members: [ResourcePath]) -> ResourcePath? {
        if members.count == 1 { return members[0] }
        guard case .preferring(let name) = login.system else { return nil }
        let fitting = members.filter { $0.name.lowercased() == name.lowercased() }
        return fitting.count == 1 ? fitting[0] : nil
    }

    private mutating func read(
        _ reading: ComputerSystem,
        at path: ResourcePath,
        now: Instant,
        into effects: inout [Effect]
    ) {
        let isFirst = system == nil
        if isFirst, reading.resetTarget == nil { return fail(.noSystem(path), into: &effects) }
        // Firmware may forget the UUID while the machine is off; another one is another machine.
        if let uuid, !uuid.isPlaceholder, reading.uuid.map({ !$0.isSame(as: uuid) && !$0.isPlaceholder }) ?? isFirst {
            return fail(.otherSystem(reading.uuid), into: &effects)
        }
        if isFirst { system = reading }
        uuid = uuid ?? reading.uuid
        if course.target == nil {
            // A device that cannot fence shall be found out before it has to.
            if let failure = reading.inability(.forceOff) { return fail(failure, into: &effects) }
            guard let power = reading.power else { return fail(.unknownPower, into: &effects) }
            let outcome = Outcome.done(isOn: power != .off, identity(path))
            guard course.task == .monitor else { return finish(outcome, into: &effects) }
            inquiry = (RightsInquiry(username: login.username), outcome)
            return self.read(login.root, now: now, into: &effects)
        }
        inability = course.target.map(ResetType.init).flatMap(reading.inability)
        // What was read before the command proves nothing.
        guard command == nil else { return proceed(now: now, into: &effects) }
        // Between the two it is neither off nor on yet.
        let isOn = reading.power.map { course.target == .on ? $0 == .on : $0 != .off }
        let verdict = course.read(isOn: isOn, now: now)
        switch verdict {
        case .undecided(let next): resumeAt = next
        case .offForNow:
            refusal = nil
            proceed(now: now, into: &effects)
        case .off: finish(.done(isOn: false, identity(path)), into: &effects)
        case .on: finish(.done(isOn: true, identity(path)), into: &effects)
        }
    }

    private mutating func inquire(_ value: JSONValue?, now: Instant, into effects: inout [Effect]) {
        guard var (rights, outcome) = inquiry else { return }
        let progress = rights.receive(value)
        inquiry = (rights, outcome)
        switch progress {
        case .read(let path): read(path, now: now, into: &effects)
        case .fine: finish(outcome, into: &effects)
        case .lacksRight(let role):
            outcome = .failed(PowerFailure(reason: .noRight(role: role), mayGoOff: false))
            finish(outcome, into: &effects)
        }
    }

    private func identity(_ path: ResourcePath) -> SystemIdentity { SystemIdentity(path: path, uuid: uuid) }

    /// 202 means that a task of the service will carry it out (DSP0266, asynchronous operations); the readings tell whether it did.
    private mutating func commanded(
        _ command: ResetType,
        refusal: PowerFailure.Reason?,
        _ status: Int,
        now: Instant,
        into effects: inout [Effect]
    ) {
        self.refusal = refusal
        if let refusal {
            // 400, 409 and 500 are what vendors say of a system that is off, or on, already.
            // A service whose list follows the power state may answer an unlisted type with 405 or 422 as well.
            let isListed: Bool = system?.resetTypes?.contains(command.rawValue) ?? true
            guard command != .interrupt, [400, 409, 500].contains(status) || !isListed && status < 500 else {
                return fail(refusal, into: &effects)
            }
        } else if command == .interrupt, case .found(let path) = search {
            return finish(.done(isOn: nil, identity(path)), into: &effects)
        } else {
            course.accepted(now: now)
        }
        proceed(now: now, into: &effects)
    }

    // MARK: The end

    /// What the operator hears if the time is over now.
    private var awaited: PowerFailure.Awaited {
        guard system != nil else { return .service }
        if let command { return .command(command.rawValue) }
        guard course.acceptedAt != nil, course.isPowerKnown else { return .reading }
        return course.target == .on ? .powerOn : .powerOff
    }

    private var lateness: PowerFailure.Reason {
        refusal.map { inability ?? $0 } ?? .late(awaited, conversation.trouble ?? unreadable)
    }

    private mutating func fail(_ reason: PowerFailure.Reason, into effects: inout [Effect]) {
        // That the rights could not be found out says nothing about them.
        if let outcome = inquiry?.outcome { return finish(outcome, into: &effects) }
        let failure = PowerFailure(reason: reason, mayGoOff: course.mayGoOff)
        finish(course.isFenced ? .staysOff(failure) : .failed(failure), into: &effects)
    }

    private mutating func finish(_ outcome: Outcome, into effects: inout [Effect]) {
        isOver = true
        effects.append(.ended(outcome))
    }
}

extension ResetType {
    fileprivate init(_ command: PowerCourse.Command) {
        self =
            switch command {
            case .off: .forceOff
            case .on: .on
            case .interrupt: .interrupt
            }
    }
}
