import HTTP1
import RuleLanguage
import Rules

/// A loop's rule engine, fed from slots and streams.
///
/// The engine lives behind a pointer, so that `Loop` has no reference-counted field.
struct RuleRunner {
    let engine: UnsafeMutablePointer<RuleEngine> = .allocate(capacity: 1)
    private let facts: Unmanaged<ClientFacts> = .passRetained(ClientFacts())
    /// The head that rules changed last.
    private let rewritten: BytePointer = .allocate(capacity: HeadLimits.longestHead)

    init() { engine.initialize(to: RuleEngine(host: facts.takeUnretainedValue())) }

    func destroy() {
        engine.deinitialize(count: 1).deallocate()
        facts.release()
        rewritten.deallocate()
    }

    private func begin(_ client: SlotPointer, _ routes: Routes, server: Int32 = -1, now: Int64) {
        facts.takeUnretainedValue().subject = ClientFacts.Subject(
            client: client,
            routes: routes,
            server: server,
            now: now
        )
    }

    /// Counts a stream's request in the tracked entries that have not counted it.
    func countRequest(of stream: StreamPointer, _ routes: Routes, now: Int64) {
        begin(stream.client, routes, now: now)
        facts.takeUnretainedValue().countRequest()
    }

    /// Stores the value of `server-sni` with the stream that was filtered last.
    func keepServerName() {
        guard let state: RuleState = facts.takeUnretainedValue().state(ofConnection: false) else { return }
        state.serverName.replaceSubrange(
            0...,
            with: engine.pointee.serverName.lazy.map { CChar(truncatingIfNeeded: $0) }
        )
        state.serverName.append(0)
    }

    /// Stores the keys of the `stick` rules with the stream that was filtered last.
    func keepStickKeys() {
        facts.takeUnretainedValue().state(ofConnection: false)?.stickKeys.replace(with: engine.pointee.stickKeys)
    }

    /// Releases the entries and variables of a stream or connection.
    func release(_ field: inout Unmanaged<RuleState>?, now: Int64) {
        guard let state: RuleState = field.take()?.takeRetainedValue() else { return }
        state.reset(now: now)
        let host: ClientFacts = facts.takeUnretainedValue()
        if host.spareStates.count < ProxyLimits.spareRuleStates { host.spareStates.append(state) }
    }

    func admit(_ client: SlotPointer, at stage: RuleEngine.ConnectionStage, _ routes: Routes, now: Int64) -> Decision {
        begin(client, routes, now: now)
        return engine.pointee.admit(stage, listener: routes.owner(client.pointee.listener))
    }

    func filterConnection(
        _ stream: StreamPointer,
        _ payload: ByteView,
        mayWait: Bool,
        poolMayWait: Bool = false,
        _ routes: Routes,
        now: Int64
    ) -> Decision {
        begin(stream.client, routes, now: now)
        // The stream's bytes count for what its connection tracks.
        if stream.client.pointee.ruleState != nil { _ = facts.takeUnretainedValue().state(ofConnection: false) }
        return engine.pointee.filterConnection(
            payload.span,
            mayWait: mayWait,
            poolMayWait: poolMayWait,
            listener: routes.owner(stream.pointee.listener),
            fallback: routes.owner(routes.frontend(of: stream).pointee.defaultPool)
        )
    }

    /// Runs the request rules.
    ///
    /// If they change the head, `head` and `message` have the new one afterwards.
    func filterRequest(
        _ stream: StreamPointer,
        _ message: inout Message,
        _ head: inout RequestHead,
        _ routes: Routes,
        now: Int64
    ) -> Decision {
        begin(stream.client, routes, now: now)
        let received: ByteView = message.head
        var decision: Decision = engine.pointee.filterRequest(
            &head,
            received.span,
            listener: routes.owner(stream.pointee.listener),
            fallback: routes.owner(routes.frontend(of: stream).pointee.defaultPool)
        )
        guard decision.outcome == .pass, engine.pointee.isChanged else { return decision }
        // The strict parser reads what rules wrote, so no rule can send a server what a client could not.
        let framing: (Framing, Int64) = (head.framing, head.contentLength)
        let bytes: ByteView = writeHead()
        if head.read(bytes.span, within: .widest).ends(at: bytes.count), (head.framing, head.contentLength) == framing {
            message.head = bytes
        } else {
            decision.outcome = .failed
        }
        return decision
    }

    /// Runs the response rules.
    ///
    /// If they change the head, `head` and `message` have the new one afterwards.
    func filterResponse(
        _ stream: StreamPointer,
        _ message: inout Message,
        _ head: inout ResponseHead,
        _ routes: Routes,
        canCompress: Bool,
        now: Int64
    ) -> Decision {
        begin(stream.client, routes, server: stream.pointee.server, now: now)
        facts.takeUnretainedValue().canCompress = canCompress
        let received: ByteView = message.head
        let memo: RequestMemo? = stream.pointee.memo.base.map {
            UnsafeRawPointer($0).loadUnaligned(as: RequestMemo.self)
        }
        var decision: Decision = engine.pointee.filterResponse(
            &head,
            received.span,
            memo: memo ?? RequestMemo(),
            listener: routes.owner(stream.pointee.listener),
            pool: routes.owner(stream.pointee.pool)
        )
        guard decision.outcome == .pass, engine.pointee.isChanged else { return decision }
        let before: (Bool, Framing, Int64) = Self.bodyShape(&head)
        let bytes: ByteView = writeHead()
        let progress: HeadProgress = head.read(
            bytes.span,
            to: stream.pointee.method,
            mayUpgrade: stream.has(.upgrading),
            within: .widest
        )
        let isFramed: Bool = decision.compression == nil ? Self.bodyShape(&head) == before : head.framing == .chunked
        if progress.ends(at: bytes.count), isFramed {
            message.head = bytes
        } else {
            decision.outcome = .failed
        }
        return decision
    }

    /// What follows the head, which a changed status must not alter.
    ///
    /// An empty body counts as none.
    private static func bodyShape(_ head: inout ResponseHead) -> (Bool, Framing, Int64) {
        let isEmpty: Bool = head.framing == .none || (head.framing == .length && head.contentLength == 0)
        return isEmpty ? (false, .none, 0) : (head.switchesProtocol, head.framing, head.contentLength)
    }

    /// Empty if the head does not fit.
    private func writeHead() -> ByteView {
        var writer: HeadWriter = HeadWriter(base: rewritten, capacity: HeadLimits.longestHead)
        engine.pointee.writeMessage(into: &writer)
        return ByteView(start: rewritten, count: writer.overflowed ? 0 : writer.count)
    }

    /// Makes the `errorfile` for a status the engine's reply; false if there is none.
    func prepareErrorPage(status: Int, for stream: StreamPointer, _ routes: Routes, now: Int64) -> Bool {
        guard routes.hasRules else { return false }
        begin(stream.client, routes, server: stream.pointee.server, now: now)
        let listener: RuleOwner = routes.owner(stream.pointee.listener)
        let pool: RuleOwner = stream.pointee.pool < 0 ? listener : routes.owner(stream.pointee.pool)
        return engine.pointee.prepareErrorPage(status: status, listener: listener, pool: pool)
    }
}

extension HeadProgress {
    fileprivate func ends(at count: Int) -> Bool { if case .complete(count) = self { true } else { false } }
}
