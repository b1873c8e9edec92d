public import RuleLanguage

/// The rules of one listener or pool, ready to run.
///
/// They never change, so all threads share them.
public final class CompiledRules: Sendable {
    /// The listener or pool.
    public let owner: String
    let connection: [CompiledRule]
    let session: [CompiledRule]
    let content: [CompiledRule]
    let monitor: [CompiledRule]
    let request: [CompiledRule]
    let stats: [CompiledRule]
    let redirects: [CompiledRule]
    let routing: [CompiledRule]
    let persistence: [CompiledRule]
    let serverChoice: [CompiledRule]
    let requestSticks: [CompiledRule]
    let responseSticks: [CompiledRule]
    let balanceHash: CompiledExpression?
    let response: [CompiledRule]
    let afterResponse: [CompiledRule]
    let serverName: CompiledExpression?
    let forwarded: ForwardedHeader?
    let compression: CompressionPolicy?
    /// Whether a `tcp-request` rule tracks, so that its entry must be told of each request.
    let tracksConnections: Bool
    /// The target to match, and the line that names it.
    let monitorURI: (target: [UInt8], rule: CompiledRule)?
    let errorPages: [Int: CompiledReply]
    let uniqueID: CompiledFormat?
    let uniqueIDHeader: HeaderName?
    let forwardForExcept: PatternSet?
    let forwardForHeader: HeaderName?
    let forwardsForIfNone: Bool

    /// Its dashboard or metrics; nil without `service` and `stats-*` options.
    public let site: ServiceSite?
    /// `site`'s prefix where it intercepts requests, and the line that names the site.
    let siteRule: (prefix: [UInt8]?, rule: CompiledRule)?
    /// Whether there are `tcp-request connection` or `session` rules.
    public let filtersConnections: Bool
    /// Whether a request, or in TCP mode a connection, needs the engine to get to its pool.
    public let filtersRequests: Bool
    /// Whether there are response rules or `compression`.
    public let filtersResponses: Bool

    /// Parses and compiles stored rules.
    ///
    /// - Parameters:
    ///   - source: The stored text.
    ///   - owner: The name of the listener or pool.
    ///   - isHTTP: Its mode.
    ///   - files: At least the files that the rules name.
    ///   - userLists: At least the user lists that the rules name.
    ///   - cache: The files that other listeners have compiled.
    /// - Throws: If the rules do not pass validation.
    public convenience init(
        _ source: ListenerRules,
        owner: String,
        isHTTP: Bool,
        files: [RuleFile],
        userLists: [UserList],
        cache: PatternCache = PatternCache()
    ) throws {
        let expressions: ExpressionCompiler = ExpressionCompiler(files: files, userLists: userLists, cache: cache)
        var compiler: RuleCompiler = RuleCompiler(owner: owner, expressions: expressions)
        try self.init(try source.parse(isHTTP: isHTTP), source, &compiler)
    }

    /// Rules that reject every client, in place of rules that cannot be compiled: those may have restricted access.
    public static func rejectingAll(owner: String, because reason: String) -> CompiledRules? {
        var parsed: ParsedRules = ParsedRules()
        parsed.content = [Rule(.reject, text: "(the rules cannot be used: \(reason))")]
        let expressions: ExpressionCompiler = ExpressionCompiler(files: [], userLists: [], cache: PatternCache())
        var compiler: RuleCompiler = RuleCompiler(owner: owner, expressions: expressions)
        return try? CompiledRules(parsed, ListenerRules(), &compiler)
    }

    private init(_ parsed: ParsedRules, _ source: ListenerRules, _ compiler: inout RuleCompiler) throws {
        owner = compiler.owner
        connection = try compiler.compile(parsed.connection)
        session = try compiler.compile(parsed.session)
        content = try compiler.compile(parsed.content)
        monitor = try compiler.compile(parsed.monitor)
        request = try compiler.compile(parsed.request, isHTTP: true)
        stats = try compiler.compile(parsed.stats)
        site = ServiceSite(source, owner: compiler.owner)
        siteRule = try site.map { site in
            let text: String = source.statsPrefix.map { "stats-uri \($0)" } ?? "service \(site.service.rawValue)"
            return (site.intercepts ? site.root : nil, try compiler.compile([Rule(.allow, text: text)])[0])
        }
        redirects = try compiler.compile(parsed.redirects)
        routing = try compiler.compile(parsed.routing)
        persistence = try compiler.compile(parsed.persistence)
        serverChoice = try compiler.compile(parsed.serverChoice)
        compiler.stickKeyLength = source.stickKeyLength
        requestSticks = try compiler.compile(parsed.requestSticks)
        responseSticks = try compiler.compile(parsed.responseSticks)
        balanceHash = try parsed.balanceHash.map { try compiler.expressions.compile($0) }
        response = try compiler.compile(parsed.response, isHTTP: true)
        afterResponse = try compiler.compile(parsed.afterResponse, isHTTP: true)
        serverName = try parsed.serverName.map { try compiler.expressions.compile($0) }
        forwarded = try parsed.forwarded.map { try ForwardedHeader($0, &compiler.expressions) }
        compression = parsed.compression.map(CompressionPolicy.init)
        tracksConnections = (connection + session + content).contains { rule in
            if case .effect(.track) = rule.step { true } else { false }
        }
        monitorURI = try source.monitorURI.map { target in
            (Array(target.utf8), try compiler.compile([Rule(.allow, text: "monitor-uri \(target)")])[0])
        }
        errorPages = try parsed.errorFiles.mapValues { try compiler.page(at: $0) }
        uniqueID = try parsed.uniqueID.map { try compiler.expressions.compile($0) }
        uniqueIDHeader = source.uniqueIDHeader.map(HeaderName.init)
        forwardForExcept = try parsed.forwardForExcept.map {
            try PatternSet([$0], method: .address, ignoresCase: false)
        }
        forwardForHeader = source.forwardForHeader.map(HeaderName.init)
        forwardsForIfNone = source.forwardForIfNone == true
        filtersConnections = !connection.isEmpty || !session.isEmpty
        filtersResponses = !response.isEmpty || !afterResponse.isEmpty || compression != nil || !responseSticks.isEmpty
        let refinesForwardFor: Bool = forwardForExcept != nil || forwardForHeader != nil || forwardsForIfNone
        // Response rules may read the request's method and ID, which the engine records.
        filtersRequests =
            [content, request, redirects, routing, persistence, serverChoice, requestSticks].contains { !$0.isEmpty }
            || filtersResponses || tracksConnections || forwarded != nil || monitorURI != nil
            || uniqueID != nil || refinesForwardFor || site != nil || serverName != nil || balanceHash != nil
    }

    /// The line of a rule with the limits that it tests, if it is one of these.
    public func text(of id: RuleID) -> String? {
        let lists: [[CompiledRule]] = [
            connection, session, content, monitor, request, redirects, routing, persistence, serverChoice, response,
            requestSticks, responseSticks, afterResponse, stats, monitorURI.map { [$0.rule] } ?? [],
            siteRule.map { [$0.rule] } ?? [],
        ]
        guard let rule: CompiledRule = lists.joined().first(where: { $0.id == id }) else { return nil }
        return rule.limits.isEmpty ? rule.text : "\(rule.text) (limit: \(rule.limits.joined(separator: ", ")))"
    }
}
