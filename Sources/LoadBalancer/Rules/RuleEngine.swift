public import HTTP1
import RuleLanguage

/// Runs the rules of a listener and its pools in HAProxy's order.
///
/// One thread owns it, for one message at a time.
public struct RuleEngine {
    /// When `tcp-request` rules see a connection before any of its content.
    public enum ConnectionStage: Sendable {
        /// Right after it is accepted.
        case connection
        /// After the PROXY protocol header and the TLS handshake.
        case session
    }

    /// The rules that were evaluated, in order.
    ///
    /// They are recorded only while this is not nil.
    public var trace: [TracedRule]?

    /// The value of `server-sni`, after a decision with `hasServerName`.
    public private(set) var serverName: [UInt8] = []
    /// What the pool's `stick` rules have computed from the message that was filtered last.
    public private(set) var stickKeys: StickKeys = StickKeys()
    private var evaluator: Evaluator
    private var replies: ReplyBuilder = ReplyBuilder()
    private var decision: Decision = Decision(pool: 0)
    /// The pool that `use_backend` chose.
    private var routed: RuleOwner?
    /// Whether a rule for the choice of the pool may depend on how a server reads the path.
    private var isRouteAmbiguous: Bool = false
    /// Whether the rules of the pool may wait, even if those of the listener may not.
    private var poolMayWait: Bool = false

    private static let statsMethods: [[UInt8]] = ["GET", "HEAD", "POST"].map { Array($0.utf8) }
    private static let longestServerName: Int = 255
    private static let date: HeaderName = HeaderName("Date")

    /// An engine that asks `host` about the connection.
    public init(host: any RuleHost) { evaluator = Evaluator(host: host) }

    /// What the rules of the response need to know of the request that was filtered last.
    public var memo: RequestMemo { evaluator.sampler.memo }

    /// Whether rules changed the message that was filtered last.
    public var isChanged: Bool { evaluator.sampler.message.isChanged }

    // MARK: Phases

    /// Runs `tcp-request connection` or `tcp-request session`.
    public mutating func admit(_ stage: ConnectionStage, listener: RuleOwner) -> Decision {
        begin(listener)
        if let rules: CompiledRules = listener.rules {
            _ = run(stage == .connection ? rules.connection : rules.session, of: listener, listener)
        }
        return decision
    }

    /// Chooses the pool for a connection in TCP mode.
    ///
    /// - Parameters:
    ///   - payload: What the client has sent so far.
    ///   - mayWait: Whether `inspect-delay` has time left and more bytes can come.
    ///   - poolMayWait: The same for the pool's own `inspect-delay`.
    ///   - listener: The listener that accepted the connection.
    ///   - fallback: The pool if no `use_backend` names one.
    /// - Returns: The decision; after `.wait`, call again with more bytes.
    public mutating func filterConnection(
        _ payload: Span<UInt8>,
        mayWait: Bool,
        poolMayWait: Bool = false,
        listener: RuleOwner,
        fallback: RuleOwner
    ) -> Decision {
        begin(listener)
        (evaluator.sampler.mayWait, self.poolMayWait) = (mayWait, poolMayWait)
        evaluator.sampler.payload = evaluator.sampler.arena.append(payload)
        if let pool: RuleOwner = filter(listener, fallback: fallback) { computeServerInputs(for: pool) }
        return decision
    }

    /// Runs the request rules of the listener, chooses the pool, and runs those of the pool.
    ///
    /// - Parameters:
    ///   - head: The parsed head; `inout` only to avoid a copy.
    ///   - bytes: The bytes that it was parsed from.
    ///   - listener: The listener that accepted the connection.
    ///   - fallback: The pool if no `use_backend` names one.
    /// - Returns: The decision.
    public mutating func filterRequest(
        _ head: inout RequestHead,
        _ bytes: Span<UInt8>,
        listener: RuleOwner,
        fallback: RuleOwner
    ) -> Decision {
        begin(listener)
        evaluator.sampler.arena.append(bytes)
        evaluator.sampler.message.load(&head, &evaluator.sampler.arena)
        evaluator.sampler.memo.setMethod(head.methodRange, in: evaluator.sampler.arena)
        guard let pool: RuleOwner = filter(listener, fallback: fallback) else { return decision }
        if !ProxyHeaders.add(listener, pool, &evaluator, &decision) { decision.outcome = .failed }
        computeServerInputs(for: pool)
        if listener.rules?.compression != nil || pool.rules?.compression != nil {
            evaluator.sampler.memo.compression = CompressionPolicy.negotiate(
                pool: pool.rules?.compression,
                listener: listener.rules?.compression,
                &evaluator.sampler
            )
        }
        return decision
    }

    /// Runs the response rules of the pool, and then those of the listener.
    public mutating func filterResponse(
        _ head: inout ResponseHead,
        _ bytes: Span<UInt8>,
        memo: RequestMemo,
        listener: RuleOwner,
        pool: RuleOwner
    ) -> Decision {
        begin(listener)
        choose(pool)
        evaluator.sampler.memo = memo
        evaluator.sampler.arena.append(bytes)
        evaluator.sampler.message.load(&head, evaluator.sampler.arena)
        if let rules: CompiledRules = pool.rules, !run(rules.responseSticks, of: pool, listener, pool) {
            return decision
        }
        if pool.number != listener.number, let rules: CompiledRules = pool.rules {
            guard run(rules.response, of: pool, listener, pool) else { return decision }
        }
        if let rules: CompiledRules = listener.rules { _ = run(rules.response, of: listener, listener, pool) }
        if decision.outcome == .pass { _ = runAfterResponse(listener, pool) }
        if let algorithm: CompressionAlgorithm = memo.compression, decision.outcome == .pass,
            head.framing == .chunked || (head.framing == .length && head.contentLength > 0),
            CompressionPolicy.allows(
                pool: pool.rules?.compression,
                listener: listener.rules?.compression,
                &evaluator.sampler
            ),
            evaluator.sampler.host.canCompress, CompressionPolicy.describe(algorithm, in: &evaluator.sampler)
        {
            decision.compression = algorithm
        }
        return decision
    }

    /// Makes the `errorfile` for one of the proxy's own errors the reply.
    ///
    /// - Returns: False if neither the pool nor the listener has one, or rules for it.
    public mutating func prepareErrorPage(status: Int, listener: RuleOwner, pool: RuleOwner) -> Bool {
        let page: CompiledReply? = Self.page(status, listener, pool)
        guard page != nil || Self.filtersReplies(listener, pool) else { return false }
        begin(listener)
        replies.buildPage(status: status, page: page, &evaluator)
        choose(pool)
        filterReply(listener, pool)
        return true
    }

    // MARK: Results

    /// Writes the whole head of the message as the rules left it.
    public mutating func writeMessage(into out: inout HeadWriter) {
        evaluator.sampler.message.write(evaluator.sampler.arena, into: &out)
        out.append("\r\n")
    }

    /// The first `limit` bytes of the request's path and query, as the rules left them.
    public func target(upTo limit: Int) -> [UInt8] {
        let path: [UInt8] = Array(evaluator.sampler.arena.storage[evaluator.sampler.message.path.prefix(limit)])
        guard let query: Text = evaluator.sampler.message.query else { return path }
        return Array((path + [UInt8(ascii: "?")] + evaluator.sampler.arena.storage[query.prefix(limit)]).prefix(limit))
    }

    /// The first `limit` bytes of the request's first header with this lower-case name.
    public func header(_ name: String, upTo limit: Int) -> [UInt8]? {
        evaluator.sampler.firstHeader(Array(name.utf8)).map { Array(evaluator.sampler.arena.storage[$0.prefix(limit)]) }
    }

    /// Writes the `unique-id` of the request that was filtered last; nothing if the listener has no format for it.
    public mutating func writeUniqueID(into out: inout HeadWriter) {
        if let id: Text = evaluator.id() { out.append(evaluator.sampler.arena.storage.span, id) }
    }

    /// The status of the reply; 0 for an empty `errorfile`, which means closing without a response.
    public var replyStatus: Int { replies.message.status }

    /// The length of the reply's body.
    public var replyLength: Int { replies.message.body.count }

    /// Whether the reply has a `Date` header of its own.
    public var replyHasDate: Bool {
        replies.message.headers.contains { evaluator.sampler.arena.equals($0.name, lowercase: Self.date.lowercase) }
    }

    /// Writes the reply's status line and headers, without framing and without the empty line.
    public mutating func writeReplyHeaders(into out: inout HeadWriter) {
        replies.message.write(evaluator.sampler.arena, into: &out)
    }

    /// Writes the reply's body.
    public mutating func writeReplyBody(into out: inout HeadWriter) {
        out.append(evaluator.sampler.arena.storage.span, replies.message.body)
    }

    // MARK: Order of evaluation

    private mutating func begin(_ listener: RuleOwner) {
        evaluator.sampler.arena.reset()
        evaluator.sampler.message.reset(as: .none)
        evaluator.sampler.memo = RequestMemo()
        evaluator.sampler.listener = listener.number
        evaluator.sampler.payload = 0..<0
        evaluator.sampler.needsBytes = false
        evaluator.uniqueID = listener.rules?.uniqueID
        if !evaluator.doubts.isEmpty { evaluator.doubts = PathDoubts() }
        isRouteAmbiguous = false
        stickKeys.removeAll()
        decision = Decision(pool: listener.number)
        choose(listener)
        (evaluator.sampler.mayWait, poolMayWait) = (false, false)
    }

    private mutating func choose(_ pool: RuleOwner) {
        decision.pool = pool.number
        evaluator.sampler.pool = pool.number
    }

    /// - Returns: The pool, or nil if the rules decided otherwise.
    private mutating func filter(_ listener: RuleOwner, fallback: RuleOwner) -> RuleOwner? {
        var pool: RuleOwner = fallback
        if let rules: CompiledRules = listener.rules {
            guard runContent(rules, of: listener, listener), !answersMonitor(rules, listener),
                run(rules.request, of: listener, listener), !servesStatsURI(rules, of: listener, listener),
                run(rules.redirects, of: listener, listener), run(rules.routing, of: listener, listener)
            else { return nil }
            if let named: RuleOwner = routed.take() { pool = named }
            if isRouteAmbiguous,
                RouteGuard.isBypassed(rules.routing, of: listener, chosen: pool, fallback: fallback, &evaluator)
            {
                decision.outcome = .ambiguousPath
                return nil
            }
        }
        choose(pool)
        guard let rules: CompiledRules = pool.rules else { return pool }
        if pool.number != listener.number {
            if poolMayWait { (evaluator.sampler.mayWait, evaluator.sampler.needsBytes) = (true, false) }
            guard runContent(rules, of: pool, listener), run(rules.request, of: pool, listener, pool),
                !servesStatsURI(rules, of: pool, listener), run(rules.redirects, of: pool, listener, pool)
            else { return nil }
        }
        guard let site: (prefix: [UInt8]?, rule: CompiledRule) = rules.siteRule, site.prefix == nil else {
            return run(rules.persistence, of: pool, listener, pool) && run(rules.serverChoice, of: pool, listener, pool)
                && run(rules.requestSticks, of: pool, listener, pool) ? pool : nil
        }
        serve(site.rule, rules, of: pool, listener)
        return nil
    }

    /// As in HAProxy, what `tcp-request` rules track counts a request only after them.
    @inline(__always)
    private mutating func runContent(_ rules: CompiledRules, of owner: RuleOwner, _ listener: RuleOwner) -> Bool {
        guard run(rules.content, of: owner, listener, owner) else { return false }
        if rules.tracksConnections, evaluator.sampler.message.kind == .request { evaluator.sampler.host.countRequest() }
        return true
    }

    /// Whether `stats-uri` takes the request.
    ///
    /// As in HAProxy, methods other than GET, HEAD and POST go on to the servers.
    @inline(__always)
    private mutating func servesStatsURI(_ rules: CompiledRules, of owner: RuleOwner, _ listener: RuleOwner) -> Bool {
        guard let site: (prefix: [UInt8]?, rule: CompiledRule) = rules.siteRule, let prefix: [UInt8] = site.prefix,
            let url: Text = evaluator.sampler.target(.url, path: evaluator.sampler.message.path),
            evaluator.sampler.arena.equals(url.prefix(prefix.count), prefix),
            Self.statsMethods.contains(where: { evaluator.sampler.arena.equals(evaluator.sampler.message.method, $0) })
        else { return false }
        serve(site.rule, rules, of: owner, listener)
        return true
    }

    /// Hands the request to the owner's site, unless its access rules answer it.
    private mutating func serve(
        _ rule: CompiledRule,
        _ rules: CompiledRules,
        of owner: RuleOwner,
        _ listener: RuleOwner
    ) {
        trace?.append(TracedRule(owner: owner.number, text: rule.text, applies: true))
        guard run(rules.stats, of: owner, listener, owner) else { return }
        (decision.outcome, decision.rule) = (.serve(.site), rule.id)
    }

    private mutating func answersMonitor(_ rules: CompiledRules, _ listener: RuleOwner) -> Bool {
        guard let monitor: (target: [UInt8], rule: CompiledRule) = rules.monitorURI,
            let target: Text = evaluator.sampler.target(.url, path: evaluator.sampler.message.path),
            evaluator.sampler.arena.equals(target, monitor.target)
        else { return false }
        trace?.append(TracedRule(owner: listener.number, text: monitor.rule.text, applies: true))
        guard run(rules.monitor, of: listener, listener) else { return true }
        replies.buildPage(status: 200, page: rules.errorPages[200], &evaluator)
        filterReply(listener, listener)
        (decision.outcome, decision.rule) = (.reply(.monitored), monitor.rule.id)
        return true
    }

    private mutating func computeServerInputs(for pool: RuleOwner) {
        guard let rules: CompiledRules = pool.rules else { return }
        if let key: CompiledExpression = rules.balanceHash,
            let digest: UInt128 = evaluator.value(of: key)?.digest(in: &evaluator.sampler.arena)
        {
            decision.balanceHash = UInt32(truncatingIfNeeded: digest >> 32)
        }
        guard let expression: CompiledExpression = rules.serverName,
            let text: Text = evaluator.value(of: expression)?.text(in: &evaluator.sampler.arena),
            (1...Self.longestServerName).contains(text.count)
        else { return }
        serverName.replaceSubrange(0..., with: evaluator.sampler.arena.storage[text])
        // To OpenSSL's verification, a leading dot stands for any subdomain.
        decision.hasServerName = serverName[0] != UInt8(ascii: ".") && !serverName.contains(0)
    }

    private static func filtersReplies(_ listener: RuleOwner, _ pool: RuleOwner) -> Bool {
        listener.rules?.afterResponse.isEmpty == false || pool.rules?.afterResponse.isEmpty == false
    }

    private mutating func runAfterResponse(_ listener: RuleOwner, _ pool: RuleOwner) -> Bool {
        (pool.number == listener.number || run(pool.rules?.afterResponse ?? [], of: pool, listener, pool))
            && run(listener.rules?.afterResponse ?? [], of: listener, listener, pool)
    }

    /// Runs `http-after-response` on the proxy's own reply, which stays as it is if a rule fails.
    private mutating func filterReply(_ listener: RuleOwner, _ pool: RuleOwner) {
        guard Self.filtersReplies(listener, pool), replyStatus != 0 else { return }
        let answered: Message = exchange(&evaluator.sampler.message, with: replies.message)
        if runAfterResponse(listener, pool) { replies.message = evaluator.sampler.message }
        evaluator.sampler.message = answered
    }

    /// Runs one list.
    ///
    /// - Returns: Whether the message goes on to the next list.
    @inline(__always)
    private mutating func run(
        _ rules: [CompiledRule],
        of owner: RuleOwner,
        _ listener: RuleOwner,
        _ pool: RuleOwner? = nil
    ) -> Bool {
        guard !rules.isEmpty else { return true }
        evaluator.sampler.owner = owner.number
        for rule in rules {
            guard let outcome: Decision.Outcome = run(rule, listener, pool ?? listener) else { continue }
            // A `use_backend` whose computed name is no pool has decided nothing.
            if case .end(.usePool) = rule.step, outcome == .pass, routed == nil { return true }
            (decision.outcome, decision.rule) = (outcome, rule.id)
            return outcome == .pass
        }
        return true
    }

    /// - Returns: Nil if the list goes on.
    private mutating func run(_ rule: CompiledRule, _ listener: RuleOwner, _ pool: RuleOwner) -> Decision.Outcome? {
        var (applies, isAmbiguous): (Bool, Bool) = (true, false)
        if let condition: CompiledCondition = rule.condition { (applies, isAmbiguous) = evaluator.holds(condition) }
        var outcome: Decision.Outcome?
        if isAmbiguous || applies && (rule.readsVariables || !evaluator.doubts.isEmpty) {
            outcome = noteAmbiguity(of: rule, applies: applies, byCondition: isAmbiguous)
        }
        trace?.append(TracedRule(owner: evaluator.sampler.owner, text: rule.text, applies: applies || outcome != nil))
        if applies, outcome == nil {
            switch rule.step {
            case .edit(let edit):
                let result: Decision.Outcome = MessageEditor.apply(edit, &evaluator)
                if result != .pass { outcome = result }
            case .effect(let effect): evaluator.apply(effect)
            case .timeout(let kind, let time):
                decision.timeouts.set(kind, to: evaluator.value(of: time)?.integer(in: evaluator.sampler.arena) ?? 0)
            case .stick(let use, let key, let length):
                if let key: UInt128 = evaluator.value(of: key)?.stickKey(length: length, in: &evaluator.sampler.arena) {
                    stickKeys.add(key, for: use)
                }
            case .end(let ending):
                outcome = finish(ending, listener, pool)
                if case .reply? = outcome { filterReply(listener, pool) }
            }
        }
        let isFailed: Bool = evaluator.sampler.arena.isOverflowed
        guard isFailed || (evaluator.sampler.mayWait && evaluator.sampler.needsBytes) else { return outcome }
        (routed, decision.server) = (nil, -1)
        return isFailed ? .failed : .wait
    }

    /// Refuses the request if the rule restricts access; any other rule follows the path as it was sent.
    @inline(never)
    private mutating func noteAmbiguity(of rule: CompiledRule, applies: Bool, byCondition: Bool) -> Decision.Outcome? {
        guard byCondition || evaluator.isInDoubt(rule.values) else { return nil }
        switch rule.step {
        case .end(.usePool): isRouteAmbiguous = true
        // The request reaches no server, so nothing is bypassed.
        case .end(.redirect) where applies: break
        default:
            if rule.restrictsAccess { return .ambiguousPath }
            evaluator.doubt(rule.step)
        }
        return nil
    }

    private mutating func finish(
        _ ending: CompiledRule.Ending,
        _ listener: RuleOwner,
        _ pool: RuleOwner
    ) -> Decision.Outcome? {
        switch ending {
        case .ignorePersistence:
            decision.ignoresPersistence = true
            return .pass
        case .useServer(let format):
            let name: Text = evaluator.expand(format, .none)
            let server: NamedServer = evaluator.sampler.host.server(
                named: evaluator.sampler.arena.storage.span.extracting(name),
                in: pool.number
            )
            if case .unusable = server { return nil }
            if case .usable(let number) = server { decision.server = number }
            return .pass
        case .allow: return .pass
        case .reject: return .reject
        case .exportMetrics: return .serve(.exporter)
        case .failMonitor:
            replies.buildPage(status: 503, page: Self.page(503, listener, pool), &evaluator)
            return .reply(.monitored)
        case .reply(let reply, let cause):
            replies.build(reply, page: Self.page(reply.status, listener, pool), &evaluator)
            return .reply(cause)
        case .redirect(let redirect, let target):
            replies.build(redirect, target: target, &evaluator)
            return .reply(.redirected)
        case .usePool(let name):
            // As in HAProxy, a computed name that is no pool leads to the default, not to the next rule.
            routed = evaluator.pool(name)
            if evaluator.dependsOnReading(name.inputs) { isRouteAmbiguous = true }
            return .pass
        }
    }

    private static func page(_ status: Int, _ listener: RuleOwner, _ pool: RuleOwner) -> CompiledReply? {
        pool.rules?.errorPages[status] ?? listener.rules?.errorPages[status]
    }
}
