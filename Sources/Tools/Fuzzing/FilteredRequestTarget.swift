import HTTP1
import Primitives
import RuleLanguage
import Rules

/// Fuzzes the rule engine with a client's bytes, as a request and as the start of a TCP connection.
///
/// The rules put client data everywhere they can. It must not add a header or change the framing.
enum FilteredRequestTarget {
    private static let httpRules: CompiledRules? = {
        var rules: ListenerRules = ListenerRules()
        let data: String = "%[url_param(v),url_dec]%[req.cook(c)]"
        rules.httpRequest = [
            "deny if { path_beg /admin } || { hdr_ip(x-real-ip) 10.0.0.0/8 } { hdr_val(x-n) gt 5 }",
            "auth if { path_dir private } !{ http_auth(users) }",
            "redirect prefix / append-slash if { path_end .d }",
            "redirect location \(data) if { url_param(go) -m found }",
            "return content-type text/html lf-string \(data) hdr X-Echo \(data) if { base_sub /echo }",
            "set-header X-Rule \(data)%[req.hdr(a,-1),field(2,:),regsub(a*,b,g)]",
            "replace-value Accept ^(.*)/(.*)$ \\2\(data)\\1",
            "set-var(txn.a) req.hdrs,base64,b64dec,concat(-,txn.a),length,mul(txn.b)",
            "set-var-fmt(txn.b) %[req.hdr_val(x-n),div(txn.a)]\(data)%[path,hex]%[req.hdr(a),ipmask(8,32)]",
            "del-header x-debug -m beg",
            "replace-path ^/old(.*) /new/\(data)\\1",
            "set-query \(data) if METH_POST",
        ]
        rules.forwarded = "host for-expr var(txn.b) for_port-expr req.hdr(a)"
        rules.compression = ["algo gzip deflate", "offload"]
        let user: UserList.User = UserList.User(name: "ann", password: .masked, isHashed: false)
        return try? CompiledRules(
            rules,
            owner: "web",
            isHTTP: true,
            files: [],
            userLists: [UserList(name: "users", users: [user])]
        )
    }()

    private static let tcpRules: CompiledRules? = {
        var rules: ListenerRules = ListenerRules()
        rules.tcpRequest = ["content reject if { req.ssl_sni -m dom bad } || { req.ssl_hello_type 2 } || HTTP"]
        return try? CompiledRules(rules, owner: "raw", isHTTP: false, files: [], userLists: [])
    }()

    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        try BrokenPromise.unless(httpRules != nil && tcpRules != nil, "the target's own rules are invalid")
        var engine: RuleEngine = RuleEngine(host: NoConnection())
        let raw: RuleOwner = RuleOwner(number: 0, rules: tcpRules, forwardsFor: false)
        let early: Decision = engine.filterConnection(bytes.span, mayWait: true, listener: raw, fallback: raw)
        let final: Decision = engine.filterConnection(bytes.span, mayWait: false, listener: raw, fallback: raw)
        try BrokenPromise.unless(final.outcome != .wait, "a rule waits after inspect-delay")
        try BrokenPromise.unless(early.outcome == .wait || early.outcome == final.outcome, "waiting changes a result")

        var head: RequestHead = RequestHead()
        guard case .complete = head.read(bytes.span) else { return }
        let web: RuleOwner = RuleOwner(number: 0, rules: httpRules, forwardsFor: false)
        switch engine.filterRequest(&head, bytes.span, listener: web, fallback: web).outcome {
        case .pass:
            let written: [UInt8] = write { engine.writeMessage(into: &$0) }
            // The proxy answers 500 if the head has grown too long.
            guard written.count <= HeadLimits.longestHead else { return }
            var after: RequestHead = RequestHead()
            try BrokenPromise.unless(
                after.read(written.span, within: .widest) == .complete(end: written.count),
                "the changed request is not one valid head"
            )
            // The rules add X-Rule and Forwarded, and the proxy may add Host.
            let added: Int = head.missingHost.isEmpty ? 2 : 3
            try BrokenPromise.unless(after.fields.count <= head.fields.count + added, "client data became a header")
            let isAlike: Bool = after.framing == head.framing && after.contentLength == head.contentLength
            try BrokenPromise.unless(isAlike, "the framing changed")
        case .reply:
            let written: [UInt8] = write { engine.writeReplyHeaders(into: &$0) } + Array("\r\n".utf8)
            var reply: ResponseHead = ResponseHead()
            try BrokenPromise.unless(
                reply.read(written.span, to: .get, within: .widest) == .complete(end: written.count),
                "the reply is not one valid head"
            )
            try BrokenPromise.unless(reply.fields.count <= (reply.status == 401 ? 3 : 2), "client data became a header")
        case .serve, .reject, .wait, .ambiguousPath, .failed: break
        }
    }

    private static func write(_ body: (inout HeadWriter) -> Void) -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: Self.outputBytes) { buffer, count in
            guard let base: UnsafeMutablePointer<UInt8> = buffer.baseAddress else { return }
            var writer: HeadWriter = HeadWriter(base: base, capacity: Self.outputBytes)
            body(&writer)
            count = writer.count
        }
    }

    /// More than the engine can compute.
    private static let outputBytes: Int = 8 << 20
}

/// A client on a Unix socket of a listener without pools.
private final class NoConnection: RuleHost {
    let source: ConnectionEnd? = nil
    let destination: ConnectionEnd? = nil
    let isTLS: Bool = false
    let serverName: [UInt8]? = nil
    let chosenServerName: [UInt8]? = nil
    let hostName: [UInt8] = []
    let processID: Int64 = 0
    let wallClock: Int64 = 0

    func setSource(_ address: HostAddress) {}
    let canCompress: Bool = true
    private let variables: Variables = Variables()

    func nextRequestNumber() -> UInt32 { 0 }
    func nextRandom() -> UInt64 { 0 }
    func pool(named name: Span<UInt8>) -> RuleOwner? { nil }
    func serviceListener(named name: Span<UInt8>) -> RuleOwner? { nil }
    func name(of number: Int32) -> [UInt8] { [] }
    func usableServers(in number: Int32) -> Int { 0 }
    func number(ofOwnerNamed name: Span<UInt8>) -> Int32? { nil }
    func server(named name: Span<UInt8>, in pool: Int32) -> NamedServer { .unknown }
    func tlsValue(of property: TLSProperty) -> TLSValue? { nil }
    func variables(ofConnection: Bool, creating: Bool) -> Variables? { variables }
    func counterTable(named name: [UInt8], or owner: Int32) -> (number: Int32, shape: CounterKeyShape)? { nil }
    func track(_ key: Span<UInt8>, table: Int32, as tracker: Int) {}
    func countRequest() {}
    func count(_ operation: CounterOperation, tracker: Int, table: Int32?) -> Int64? { nil }
    func count(_ operation: CounterOperation, key: Span<UInt8>, table: Int32) -> Int64? { nil }
    func accepts(_ password: Span<UInt8>, for user: UserList.User) -> Bool { password.count == 1 }
}
