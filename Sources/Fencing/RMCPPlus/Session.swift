internal import Primitives

/// A session with a controller from the first question to the last: finds out whether it speaks IPMI 2.0, logs in, gets
/// the privilege, and then carries one command at a time.
///
/// Commands are repeated until they are answered, the log-in begins anew. It goes on until its owner's time is over.
struct Session: Sendable {
    /// What its owner has to do or to know.
    enum Event: Sendable {
        case send([UInt8])
        /// Commands may be asked from now on.
        case opened
        case answered(Command, Answer)
        case failed(SessionProblem)
    }

    /// Where it stands.
    private enum Stage: Sendable {
        case discovering
        case loggingIn(Handshake, until: Instant)
        case pausing(until: Instant)
        case open
        case ended
    }

    /// How long the first log-in waits for each answer; a controller may have to look the user up elsewhere.
    static let firstLoginWait = Duration.seconds(1)
    /// How long later ones wait at most.
    static let longestLoginWait = Duration.seconds(4)

    private let login: Login
    private let cryptography: SessionCryptography
    private var suites: [CipherSuite]
    private var stage = Stage.discovering
    private var question: Question?
    private var channel: SecureChannel?
    private var loginWait = Self.firstLoginWait
    private var mayRepeatProof = true
    /// Why an earlier suite was refused, if that says more than the lack of the last one.
    private var otherRefusal: SessionProblem?
    private var number: UInt8 = 0
    private var tag: UInt8 = 0
    /// Why the last log-in was refused for now.
    private(set) var trouble: SessionProblem?
    /// Who the controller is, once that is proven.
    private(set) var guid: Random128?

    init(_ login: Login, suites: [CipherSuite], _ cryptography: SessionCryptography) {
        self.login = login
        self.suites = suites
        self.cryptography = cryptography
    }

    /// The suite in use, or the one that is tried.
    var suite: CipherSuite? { suites.first }

    /// Which step of the log-in waits for an answer; nil before and after it.
    var loginStep: LoginStep? { if case .loggingIn(let handshake, _) = stage { handshake.step } else { nil } }

    /// Whether it is open and carries commands.
    var isOpen: Bool { if case .open = stage { true } else { false } }

    /// When `timePassed` is due.
    var nextDeadline: Instant? {
        switch stage {
        case .loggingIn(_, let until), .pausing(let until): until
        case .discovering, .open: question?.dueAt
        case .ended: nil
        }
    }

    /// Begins with a question that costs the controller nothing.
    mutating func begin(now: Instant, into events: inout [Event]) {
        ask(.capabilities(login.privilege), now: now, into: &events)
    }

    /// Asks for a command; there must be none under way.
    mutating func ask(_ command: Command, now: Instant, into events: inout [Event]) {
        question = Question(command, number: drawNumber(), now: now)
        transmit(now: now, into: &events)
    }

    /// Takes a datagram from the controller.
    mutating func receive(_ bytes: [UInt8], now: Instant, into events: inout [Event]) throws(Rejection) {
        let datagram = try Datagram(parsing: bytes)
        switch (stage, datagram) {
        case (.discovering, .plain(let message)): try answered(message, now: now, into: &events)
        case (.loggingIn(var handshake, _), .login(let type, let payload)):
            let progress = try handshake.receive(type, payload, cryptography)
            advance(handshake, progress, now: now, into: &events)
        case (.open, .sealed):
            guard let message = try channel?.open(bytes, cryptography) else { throw .foreign }
            try answered(message, now: now, into: &events)
        case (.open, .plain): throw .unprotected
        default: throw .foreign
        }
    }

    /// Repeats what was not answered.
    mutating func timePassed(now: Instant, into events: inout [Event]) {
        guard let deadline = nextDeadline, now >= deadline else { return }
        switch stage {
        case .loggingIn:
            loginWait = min(loginWait * 2, Self.longestLoginWait)
            logIn(now: now, into: &events)
        case .pausing: logIn(now: now, into: &events)
        case .discovering: transmit(now: now, into: &events)
        case .open:
            // Interrupting twice would spoil the crash dump that was asked for.
            if let question, question.tries > 0,
                question.tries >= Question.mostTries || !question.command.isIdempotent
            {
                return fail(.lost, into: &events)
            }
            transmit(now: now, into: &events)
        case .ended: break
        }
    }

    /// Says good-bye, without waiting for an answer: controllers have few places for sessions.
    mutating func close(now: Instant, into events: inout [Event]) {
        if isOpen, let channel {
            ask(.close(channel.controller), now: now, into: &events)
        } else if case .loggingIn(let handshake, _) = stage, let goodbye = handshake.goodbye {
            events.append(.send(goodbye))
        }
        end()
    }

    private mutating func end() {
        stage = .ended
        question = nil
        channel?.wipe(cryptography)
        channel = nil
    }

    private mutating func fail(_ problem: SessionProblem, into events: inout [Event]) {
        end()
        events.append(.failed(problem))
    }

    private mutating func drawNumber() -> UInt8 {
        number = (number + 1) & 0x3F
        return number
    }

    private mutating func transmit(now: Instant, into events: inout [Event]) {
        guard var question else { return }
        let message = question.command.message(number: question.number)
        if channel == nil {
            events.append(.send(Datagram.plain(message).bytes))
        } else {
            let vector = cryptography.randomBytes(SecureChannel.blockSize)
            guard let packet = channel?.seal(message, vector: vector, cryptography) else {
                return fail(.cryptography, into: &events)
            }
            events.append(.send(packet))
        }
        question.sent(now: now)
        self.question = question
    }

    private mutating func answered(_ message: [UInt8], now: Instant, into events: inout [Event]) throws(Rejection) {
        guard var question, question.tries > 0 else { throw .foreign }
        let answer = try question.command.answer(in: message, number: question.number)
        // The answer itself is still to come.
        if answer.completion == .duplicate { return }
        if answer.completion.isPassing {
            question.postpone(number: drawNumber(), now: now)
            self.question = question
            return
        }
        self.question = nil
        if question.command == .capabilities(login.privilege) {
            discovered(answer, now: now, into: &events)
        } else if question.command == .setPrivilege(login.privilege) {
            guard answer.completion == .done else { return fail(.privilege(answer.completion), into: &events) }
            events.append(.opened)
        } else {
            events.append(.answered(question.command, answer))
        }
    }

    /// Bit 7 of the second byte says that the fourth is about IPMI 2.0, whose bit 1 says that it is there (22.13).
    private mutating func discovered(_ answer: Answer, now: Instant, into events: inout [Event]) {
        guard answer.completion == .done, answer.data.count >= 4, answer.data[1] & 0x80 != 0, answer.data[3] & 2 != 0
        else { return fail(.tooOld, into: &events) }
        logIn(now: now, into: &events)
    }

    private mutating func logIn(now: Instant, into events: inout [Event]) {
        guard let suite = suites.first else { return fail(.otherSuite, into: &events) }
        let console = UInt32(littleBytes: cryptography.randomBytes(4))
        // Attempts must not share tags, or a late answer to one would fit another.
        tag &+= 1
        let handshake = Handshake(
            login,
            suite: suite,
            console: max(console, 1),
            random: cryptography.randomBytes(16),
            tag: tag
        )
        events.append(.send(handshake.opening))
        stage = .loggingIn(handshake, until: now + loginWait)
    }

    private mutating func advance(
        _ handshake: Handshake,
        _ progress: Handshake.Progress,
        now: Instant,
        into events: inout [Event]
    ) {
        switch progress {
        case .send(let bytes):
            events.append(.send(bytes))
            stage = .loggingIn(handshake, until: now + loginWait)
        case .opened(let channel, let guid):
            self.channel = channel
            self.guid = guid
            trouble = nil
            stage = .open
            ask(.setPrivilege(login.privilege), now: now, into: &events)
        case .refused(let problem, let farewell):
            if let farewell { events.append(.send(farewell)) }
            refused(problem, now: now, into: &events)
        }
    }

    private mutating func refused(_ problem: SessionProblem, now: Instant, into events: inout [Event]) {
        switch problem {
        case .refused(let step, let status) where status.isPassing:
            trouble = problem
            if step == .openSession { suites.append(suites.removeFirst()) }
            stage = .pausing(until: now + loginWait)
            loginWait = min(loginWait * 2, Self.longestLoginWait)
        // BMCs refuse a suite with all kinds of statuses, and each suite has its own privilege limit.
        case .refused(let step, let status)
        where suites.count > 1 && (step == .openSession || step == .name && !status.refusesUser):
            if !status.refusesSuite { otherRefusal = problem }
            changeSuite()
        case .refused(_, let status) where status.refusesSuite: fail(otherRefusal ?? problem, into: &events)
        case .otherSuite where suites.count > 1: changeSuite()
        case .refused(.proof, .wrongCheck) where mayRepeatProof:
            // It has proven that it knows our password, so this may be about a datagram that the network doubled.
            mayRepeatProof = false
            logIn(now: now, into: &events)
        default: fail(problem, into: &events)
        }
        func changeSuite() {
            suites.removeFirst()
            logIn(now: now, into: &events)
        }
    }
}
