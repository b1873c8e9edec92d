import Primitives

/// Decides where an operator's request is served: here while this node leads, and otherwise on the leader, to which it
/// is sent until a response arrives or the request expires.
///
/// A request keeps its ID wherever it is sent, so that the leader serves a repeated one only once. `Work` is the
/// caller's state for a request.
struct RequestCoordinator<Work, Response> {
    /// What became of a request that arrived.
    enum Admission {
        /// It is pending now.
        case admitted
        /// It is pending already, or this node does not lead; the peer will ask again.
        case ignored
        /// The peer has missed this response.
        case answered(Response)
        /// Too many are pending.
        case full
    }

    private struct Entry {
        var work: Work
        let terms: RequestTerms
        let arrival: UInt64
        var nextTry: Instant?
        /// When to check again for a leader; unlike `nextTry` it delays nothing, so waiting requests keep their order.
        var nextPoll: Instant?
        /// How long the leader has for a response before it is asked again.
        var backOff: Duration = RequestLimits.retryInterval
        /// Whether this node has proposed its changes and follows them.
        var isProposed: Bool = false
        /// Whether a leader may have taken it, so that a failure cannot claim that nothing changed.
        var mayHaveEffect: Bool = false
    }

    private let node: NodeID
    private var entries: [Random128: Entry] = [:]
    private var arrivals: UInt64 = 0
    private var responses: [(id: Random128, response: Response)] = []

    /// Makes the coordinator of a node.
    init(node: NodeID) { self.node = node }

    /// The pending requests, in the order in which they expire, and then of their arrival.
    var pending: [(id: Random128, work: Work)] {
        entries.sorted { ($0.value.terms.deadline, $0.value.arrival) < ($1.value.terms.deadline, $1.value.arrival) }
            .map { ($0.key, $0.value.work) }
    }

    /// When `step` must be called at the latest.
    var nextDeadline: Instant? {
        entries.values.map { min($0.nextTry ?? $0.nextPoll ?? $0.terms.deadline, $0.terms.deadline) }.min()
    }

    /// Takes a request from the admin socket or from a peer.
    mutating func admit(_ id: Random128, _ work: Work, terms: RequestTerms, isLeading: Bool) -> Admission {
        if terms.isFromPeer {
            if entries[id] != nil { return .ignored }
            if let known = responses.first(where: { $0.id == id }) { return .answered(known.response) }
            guard isLeading else { return .ignored }
        }
        guard entries.count < RequestLimits.pending else { return .full }
        arrivals += 1
        entries[id] = Entry(work: work, terms: terms, arrival: arrivals, mayHaveEffect: terms.isFromPeer)
        return .admitted
    }

    /// Decides what to do next with a pending request; one that `isQueued` waits for an earlier one.
    mutating func step(
        _ id: Random128,
        leader: NodeID?,
        isLeading: Bool,
        isQueued: Bool = false,
        now: Instant
    ) -> RequestStep {
        guard var entry: Entry = entries[id] else { return .wait }
        if now >= entry.terms.deadline { return leader == nil && !entry.mayHaveEffect ? .noLeader : .timedOut }
        if entry.isProposed { return .follow }
        if entry.terms.isFromPeer, !isLeading {
            // The peer repeats it. Kept here, it could be served after the peer has reported a failure.
            entries[id] = nil
            return .wait
        }
        if let nextTry: Instant = entry.nextTry, now < nextTry { return .wait }
        if isLeading, !isQueued { return .serve }
        if leader == nil, let fallback: Instant = entry.terms.localFallback, now >= fallback { return .serve }
        defer { entries[id] = entry }
        guard !isQueued, let leader, leader != node else {
            (entry.nextTry, entry.nextPoll) = (nil, now + RequestLimits.retryInterval)
            return .wait
        }
        (entry.nextTry, entry.mayHaveEffect) = (now + entry.backOff, true)
        // The leader needs time to read a whole configuration, and each repetition adds to it.
        entry.backOff *= 2
        return .forward(to: leader)
    }

    func isPending(_ id: Random128) -> Bool { entries[id] != nil }

    /// Replaces the caller's state, unless the request has ended.
    mutating func update(_ id: Random128, _ work: Work) { entries[id]?.work = work }

    /// Records that this node has proposed the request's changes.
    mutating func proposed(_ id: Random128) {
        entries[id]?.nextTry = nil
        entries[id]?.nextPoll = nil
        entries[id]?.isProposed = true
        entries[id]?.mayHaveEffect = true
    }

    /// Routes a request again, at a time or (nil) at the next step.
    mutating func retry(_ id: Random128, at time: Instant?) {
        entries[id]?.nextTry = time
        entries[id]?.isProposed = false
    }

    /// Ends a request, and returns the caller's state if it was pending.
    @discardableResult
    mutating func remove(_ id: Random128) -> Work? { entries.removeValue(forKey: id)?.work }

    /// Keeps the response to a peer's request, in case it is lost.
    mutating func remember(_ response: Response, for id: Random128) {
        responses.append((id, response))
        if responses.count > RequestLimits.responses { responses.removeFirst() }
    }
}

/// What the routing of a request depends on.
struct RequestTerms: Sendable {
    let isFromPeer: Bool
    let deadline: Instant
    let localFallback: Instant?

    /// From `localFallback` on, a node that knows no leader serves the request itself; it is nil for a change.
    init(isFromPeer: Bool, deadline: Instant, localFallback: Instant?) {
        (self.isFromPeer, self.deadline, self.localFallback) = (isFromPeer, deadline, localFallback)
    }
}

/// What the caller must do with a pending request.
enum RequestStep: Hashable, Sendable {
    /// Nothing yet.
    case wait
    /// Serve it on this node, and then call `remove`, `proposed` or `retry`.
    case serve
    /// Send it to the leader.
    case forward(to: NodeID)
    /// Check whether its changes are complete.
    case follow
    /// Fail it: it has expired, and no leader has seen it.
    case noLeader
    /// Fail it: it has expired, and may have taken effect.
    case timedOut
}

/// The bounds of `RequestCoordinator`.
enum RequestLimits {
    /// The time between the first two tries to reach the leader.
    static let retryInterval: Duration = .milliseconds(300)
    /// The most requests at once.
    static let pending: Int = 256
    /// The most responses that are kept for peers.
    static let responses: Int = 128
}
