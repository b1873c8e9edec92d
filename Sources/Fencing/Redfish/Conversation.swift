internal import Primitives

/// One question at a time to a service, over connections that come and go.
///
/// Reading is repeated until somebody stops asking. What changes the power is sent once, and its owner decides about
/// another time.
struct Conversation: Sendable {
    enum Event: Hashable, Sendable {
        /// Give up the connection, if there is one, and make another.
        case connect
        case send([UInt8])
        /// The question may have been led to another path.
        case answered(Question, Reply)
        /// Whether a change of the power was carried out is not known; another try makes sense at that time.
        case unanswered(Instant)
        /// The service is somewhere else, where nobody has said that it may be trusted.
        case moved(String)
    }

    /// How long the first connection may take with its answer; each further one gets twice the time, for controllers
    /// lose their link for seconds when the power changes, and some are slow for as long.
    static let firstPatience = Duration.seconds(5)
    /// The time before another try, unless the service names one.
    static let pause = Duration.seconds(1)
    /// The longest time that a service may ask for: a fence has none to spare.
    static let longestPause = Duration.seconds(5)
    /// How often a question is sent somewhere else.
    static let mostRedirections = 3

    private let login: Login
    private var question: Question?
    private var link = Link.none
    private var reader = ReplyReader()
    private var patience = Conversation.firstPatience
    private var redirections = 0
    /// Why there is no answer yet.
    private(set) var trouble: Trouble?
    /// When the try is given up, or the next one begins.
    private(set) var nextDeadline: Instant?

    private enum Link: Sendable {
        case none, connecting
        /// It stands; whether it has carried an answer before.
        case open(isUsed: Bool)
        /// The next try makes one.
        case pausing
    }

    init(_ login: Login) { self.login = login }

    /// What the power is being told; nil while nothing is, or something is read.
    var reset: ResetType? { question?.reset }

    /// Asks; there must be no question under way.
    mutating func ask(_ question: Question, now: Instant, into events: inout [Event]) {
        precondition(self.question == nil, "one question at a time")
        self.question = question
        redirections = 0
        attempt(now: now, into: &events)
    }

    private mutating func attempt(now: Instant, into events: inout [Event]) {
        guard let question else { return }
        reader = ReplyReader()
        nextDeadline = now + patience
        // What must not be repeated gets no connection that may be about to end.
        if case .open = link, question.reset != .interrupt {
            events.append(.send(question.bytes(for: login)))
        } else {
            link = .connecting
            events.append(.connect)
        }
    }

    mutating func connected(into events: inout [Event]) {
        guard case .connecting = link, let question else { return }
        link = .open(isUsed: false)
        events.append(.send(question.bytes(for: login)))
    }

    mutating func receive(_ bytes: [UInt8], now: Instant, into events: inout [Event]) {
        guard case .open = link else { return }
        // Nobody asked: whatever follows on this connection is no answer.
        guard question != nil else {
            link = .none
            return
        }
        do throws(ReplyReader.Fault) {
            if let reply = try reader.receive(bytes) { answered(reply, now: now, into: &events) }
        } catch {
            link = .none
            postpone(.unreadable(error.description), by: Self.pause, now: now, into: &events)
        }
    }

    mutating func disconnected(_ reason: String, now: Instant, into events: inout [Event]) {
        let before = link
        if case .pausing = before { return }
        link = .none
        guard question != nil else { return }
        if let reply = reader.finish() { return answered(reply, now: now, into: &events) }
        // It had been about to end when the question was sent: that is nobody's fault.
        if case .open(isUsed: true) = before, !reader.hasBegun {
            return postpone(nil, by: .zero, now: now, into: &events)
        }
        postpone(.disconnected(reason), by: Self.pause, now: now, into: &events)
    }

    mutating func timePassed(now: Instant, into events: inout [Event]) {
        guard let nextDeadline, now >= nextDeadline else { return }
        if case .pausing = link { return attempt(now: now, into: &events) }
        link = .none
        patience = patience * 2
        postpone(trouble, by: .zero, now: now, into: &events)
    }

    private mutating func postpone(_ trouble: Trouble?, by time: Duration, now: Instant, into events: inout [Event]) {
        if let trouble { self.trouble = trouble }
        if question?.reset != nil {
            question = nil
            nextDeadline = nil
            events.append(.unanswered(now + time))
        } else if time == .zero {
            attempt(now: now, into: &events)
        } else {
            link = .pausing
            nextDeadline = now + time
        }
    }

    private mutating func answered(_ reply: Reply, now: Instant, into events: inout [Event]) {
        guard let question else { return }
        link = reply.keepsConnection ? .open(isUsed: true) : .none
        if Self.isPassing(reply.status, to: question) {
            let time = min(max(reply.retryAfter ?? Self.pause, Self.pause), Self.longestPause)
            return postpone(.busy(reply.status), by: time, now: now, into: &events)
        }
        if let location = reply.location, [301, 302, 307, 308].contains(reply.status) {
            return redirect(to: location, now: now, into: &events)
        }
        self.question = nil
        nextDeadline = nil
        trouble = nil
        events.append(.answered(question, reply))
    }

    /// Whether the same question may be answered a little later.
    ///
    /// Of a change of the power, an error inside of the service may also mean that it is not possible now, or was carried
    /// out: a reading tells.
    private static func isPassing(_ status: Int, to question: Question) -> Bool {
        if [429, 503].contains(status) { return true }
        return question.reset == nil && (status == 408 || [500, 502, 504].contains(status))
    }

    /// Asks again at another path, most often the same with a slash at its end.
    ///
    /// Only the path is taken over, so that the password goes nowhere else.
    private mutating func redirect(to location: String, now: Instant, into events: inout [Event]) {
        redirections += 1
        guard redirections <= Self.mostRedirections, let path = Self.path(in: location, at: login.host) else {
            question = nil
            nextDeadline = nil
            return events.append(.moved(String(location.prefix(ResourcePath.longest))))
        }
        question?.path = path
        attempt(now: now, into: &events)
    }

    /// The path of an address, if it leads to the port that we speak to; the name may be another one of the same host.
    static func path(in location: String, at host: String) -> ResourcePath? {
        if location.hasPrefix("/"), !location.hasPrefix("//") { return ResourcePath(location) }
        guard location.lowercased().hasPrefix("https://") else { return nil }
        let rest = location.dropFirst("https://".count)
        let authority = rest.prefix { $0 != "/" }
        guard port(of: authority) == port(of: host[...]) else { return nil }
        return ResourcePath(String(rest.dropFirst(authority.count)))
    }

    private static func port(of authority: Substring) -> Substring {
        let afterAddress = authority.lastIndex(of: "]").map { authority[$0...] } ?? authority
        guard let colon = afterAddress.lastIndex(of: ":") else { return "443" }
        return afterAddress[afterAddress.index(after: colon)...]
    }
}

/// Why a service has not answered yet; for the operator, without secrets.
public enum Trouble: Hashable, Sendable, CustomStringConvertible {
    /// There was no connection, or it ended; in the words of whoever made it.
    case disconnected(String)
    /// Its answer made no sense.
    case unreadable(String)
    /// It said with this HTTP status that it cannot answer now.
    case busy(Int)

    /// The text form.
    public var description: String {
        switch self {
        case .disconnected(let reason): reason
        case .unreadable(let reason): reason
        case .busy(let status): "the service is busy or faulty (HTTP status \(status))"
        }
    }
}
