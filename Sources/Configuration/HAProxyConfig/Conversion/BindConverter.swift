import ConfigurationSchema
import ImportReport
import LoadBalancerModel
import Primitives

/// Converts the `bind` lines of a proxy.
struct BindConverter {
    /// Keywords that can be dropped without admitting anyone else, with the number of their arguments.
    private static let optional: [String: (arguments: Int, kind: ImportFinding.Kind)] = [
        "name": (1, .note), "id": (1, .note), "guid-prefix": (1, .note), "nice": (1, .note), "process": (1, .note),
        "thread": (1, .note), "shards": (1, .note), "backlog": (1, .note), "defer-accept": (0, .note),
        "tfo": (0, .note), "mss": (1, .missing), "npn": (1, .note), "no-ca-names": (0, .missing),
        "tls-ticket-keys": (1, .note), "allow-0rtt": (0, .note), "maxconn": (1, .missing), "tcp-ut": (1, .missing),
        "curves": (1, .missing), "ecdhe": (1, .missing), "sigalgs": (1, .missing),
        "uid": (1, .missing), "gid": (1, .missing), "ca-ignore-err": (1, .missing), "crt-ignore-err": (1, .missing),
        "force-sslv3": (0, .missing), "force-tlsv10": (0, .missing), "force-tlsv11": (0, .missing),
        "generate-certificates": (0, .missing), "ca-sign-file": (1, .missing), "ca-sign-pass": (1, .missing),
    ]

    let draft: ProxyDraft
    /// The ports on which some proxy binds 0.0.0.0.
    let wildcards: Set<UInt16>

    /// The ports on which a proxy binds 0.0.0.0.
    static func wildcardPorts(of proxy: ProxySection) -> Set<UInt16> {
        guard proxy.isFrontend else { return [] }
        let places: [ListeningPlace] = proxy["bind"].flatMap { (try? BindLine(addresses: $0.value))?.addresses ?? [] }
        return Set(places.compactMap(\.endpoint).filter { $0.address == .unspecified }.map(\.port))
    }

    func convert() {
        let directives: [Directive] = draft.take(["bind"])
        let versions: BindVersions = BindVersions(draft: draft)
        guard let first: Directive = directives.first else { return }
        var problem: Obstacle?
        let lines: [BindLine] = directives.compactMap { directive in
            do throws(WordProblem) {
                return try line(directive, versions)
            } catch {
                draft.report.add(.missing, directive, error.text, error.remedy)
                problem = Obstacle(directive, Explanation(error.text, error.remedy))
                return nil
            }
        }
        if lines.isEmpty, let problem { return draft.exclude(problem.directive, problem.explanation) }
        draft.listener.setBinds(lines, ipv4Taken: wildcards)
        draft.origins["bind"] = first
    }

    private func line(_ directive: Directive, _ versions: BindVersions) throws(WordProblem) -> BindLine {
        let resolve: (String) -> IPAddress? = draft.context.host.resolve
        var line: BindLine = try BindLine(addresses: directive.value) { [resolve($0)].compactMap(\.self) }
        let own: [String] = Array(directive.words.dropFirst(2))
        var oldVersion: Directive?
        if line.addresses.contains(where: { $0.endpoint == nil }), let defaults: Directive = draft.global("unix-bind") {
            read(defaults.arguments, of: defaults, into: &line, oldVersion: &oldVersion)
        }
        for (defaults, words) in own.contains("ssl") ? draft.context.globals.tlsDefaults(for: "bind") : [] {
            draft.report.carry(defaults)
            read(words, of: defaults, into: &line, oldVersion: &oldVersion)
        }
        read(own, of: directive, into: &line, oldVersion: &oldVersion)
        if line.httpProtocol != nil, !draft.isHTTP {
            line.httpProtocol = nil
            draft.report.add(.warning, directive, "proto has no effect in TCP mode")
        }
        versions.complete(&line, of: directive)
        if line.usesTLS {
            if let oldVersion { draft.listOldTLSVersion(oldVersion, ciphers: line.tls.ciphers) }
            finishTLS(&line.tls, of: directive)
        } else if own.contains("crt") || own.contains("verify") {
            draft.report.add(.warning, directive, "without ssl, HAProxy serves clear text here", "add ssl")
        }
        return line
    }

    /// `oldVersion` is the line whose `ssl-min-ver` is in effect, if that is below TLS 1.2.
    private func read(
        _ words: [String],
        of directive: Directive,
        into line: inout BindLine,
        oldVersion: inout Directive?
    ) {
        var rest: ArraySlice<String> = words[...]
        while let keyword: String = rest.popFirst() {
            if keyword == "no-alpn" {
                line.tls.protocols = []
                continue
            }
            if let (arguments, kind): (Int, ImportFinding.Kind) = Self.optional[keyword] {
                rest = rest.dropFirst(arguments)
                draft.report.add(kind, directive, "Haven has no bind keyword \(keyword)")
                continue
            }
            if keyword == "ssl-min-ver" {
                oldVersion = ProxyDraft.oldTLSVersions.contains(rest.first ?? "") ? directive : nil
                if oldVersion != nil {
                    (rest, line.tls.lowestVersion) = (rest.dropFirst(), nil)
                    continue
                }
            }
            if let value: String = rest.first { rest[rest.startIndex] = draft.tlsValue(value, of: keyword) }
            do throws(WordProblem) {
                if try line.read(keyword, from: &rest) { continue }
                return draft.exclude(directive, Explanation("Haven has no bind keyword \(keyword)"))
            } catch {
                return draft.exclude(directive, Explanation(error.text, error.remedy))
            }
        }
    }

    private func finishTLS(_ tls: inout ListenerTLS, of directive: Directive) {
        if tls.verify != .required, tls.verify != .optional, tls.authority != nil || tls.revocations != nil {
            (tls.authority, tls.revocations) = (nil, nil)
            draft.report.add(.warning, directive, "without verify, HAProxy asks for no client certificate")
        }
        for path in tls.lists ?? [] {
            let entries: [Substring] = (draft.context.files[path] ?? "").split(whereSeparator: \.isNewline)
                .map { $0.drop(while: \.isWhitespace) }.filter { !$0.isEmpty && !$0.hasPrefix("#") }
            if entries.contains(where: { !$0.hasPrefix("/") }) {
                let reason: String = "relative paths in \(path) start at its directory in Haven, not at crt-base"
                draft.report.add(.warning, directive, reason, "make them absolute")
            }
        }
    }
}

extension ListeningPlace {
    /// Nil for a Unix socket.
    var endpoint: Endpoint? {
        guard case .network(let endpoint) = self else { return nil }
        return endpoint
    }
}
