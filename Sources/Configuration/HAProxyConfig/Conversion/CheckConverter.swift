import ImportReport
import LoadBalancerModel

/// Converts the kind of health check and its `http-check` or `tcp-check` rules.
struct CheckConverter {
    /// Arguments of a rule that only word its result in logs and on the stats page.
    private static let labels: Set<String> = [
        "comment", "ok-status", "error-status", "tout-status", "on-success", "on-error", "status-code",
    ]
    /// Arguments that are followed by text, which may look like a keyword, with the number of such words.
    private static let texts: [String: Int] = [
        "send": 1, "string": 1, "rstring": 1, "body": 1, "uri": 1, "hdr": 2,
    ]

    /// A TLS 1.2 ClientHello with a random value of zeros, six common ciphers and no extensions (RFC 5246 §7.4.1.2).
    private static let clientHello: String =
        "1603010037010000330303" + String(repeating: "00", count: 32) + "00000cc02fc02bc030c02c009c002f0100"

    let draft: ProxyDraft
    /// The options that the check adds to each checked server.
    private(set) var serverOptions: [ServerOption] = []

    init(draft: ProxyDraft) { self.draft = draft }

    /// Rules that set an option, and are no step of the check.
    private var switches: Set<String> { draft.hasLevel7 ? ["disable-on-404", "send-state"] : ["disable-on-404"] }

    mutating func convert() {
        let options: [Directive] = draft.take(ProxyKeywords.checks)
        warnOfReplaced(options)
        let option: Directive? = options.last.flatMap { $0.isNegated ? nil : $0 }
        let http: [Directive] = rules("http-check", requiring: "httpchk", option)
        let tcp: [Directive] = rules("tcp-check", requiring: "tcp-check", option)
        guard let option else { return }
        switch option[1] {
        case "httpchk": convertHTTP(option, http)
        case "tcp-check": convertScript(tcp)
        case "mysql-check", "pgsql-check", "redis-check":
            if option.words.contains("pre-41") { draft.report.add(.missing, option, "the check uses protocol 4.1") }
            draft.set(option[1], Self.text(option.arguments.filter { $0 != "pre-41" }), from: option)
        case "smtpchk":
            let hello: String = option.arguments.count == 2 ? option.arguments.joined(separator: " ") : "HELO localhost"
            let success: String = "expect rstring ^2[0-9][0-9]"
            let steps: [String] = [hello, "QUIT"].flatMap { [Self.text(["send", $0 + "\r\n"]), success] }
            draft.set("tcp-check", ([success] + steps).joined(separator: "; "), from: option)
            serverOptions = [ServerOption("check-linger", from: option)]
        case "ldap-check":
            // An anonymous LDAPv3 BindRequest, and the result code for success (RFC 4511 §4.2, §4.1.9).
            draft.set("tcp-check", "send-binary 300c020101600702010304008000; expect binary 0a0100", from: option)
        case "ssl-hello-chk":
            // As for HAProxy, any handshake record or alert shows that the server speaks TLS.
            let answer: String = Self.text(["expect", "rstring", "^[\\x15\\x16]\\x03"])
            draft.set("tcp-check", "send-binary \(Self.clientHello); \(answer)", from: option)
            serverOptions = [ServerOption("no-check-ssl", from: option)]
        default: draft.report.add(.missing, option, "servers are checked with a TCP connection", "use agent-check")
        }
    }

    private func warnOfReplaced(_ options: [Directive]) {
        guard let last: Directive = options.last else { return }
        for option in options.dropLast() where option.isInherited == last.isInherited && option.words != last.words {
            let reason: String = "\(last.keyword) at line \(last.line.number) replaces this check"
            draft.report.add(.warning, option, reason, "keep the one that is meant")
        }
    }

    /// The rules that count: a proxy's own replace those of its defaults, and so does its own option.
    private func rules(_ keyword: String, requiring name: String, _ option: Directive?) -> [Directive] {
        let all: [Directive] = draft.take([keyword])
        guard let option, option[1] == name else {
            for rule in all where !rule.isInherited {
                draft.report.add(.warning, rule, "HAProxy ignores it without option \(name)")
            }
            return []
        }
        let hasOwn: Bool = !option.isInherited || all.contains { !$0.isInherited && !switches.contains($0.value) }
        return all.filter { switches.contains($0.value) || !$0.isInherited || !hasOwn }
            .filter { $0.value != "comment" }
    }

    private mutating func convertHTTP(_ option: Directive, _ rules: [Directive]) {
        // Whatever follows the version in older files continues its header lines.
        let request: [String] = option.arguments.prefix(2) + [option.arguments.dropFirst(2).joined(separator: " ")]
        var steps: [Directive] = rules
        steps.insert(option, at: rules.firstIndex { option.line < $0.line } ?? rules.count)
        draft.listener.httpCheck = HTTPCheck()
        var seen: Set<String> = []
        var isLaterRequest: Bool = false
        for step in steps {
            if step[0] == "option" {
                draft.set("httpchk", Self.text(request.filter { !$0.isEmpty }), from: option)
                continue
            }
            let opens: Bool = step.value == "connect" || step.value == "send"
            if opens, !seen.isDisjoint(with: ["send", "expect", step.value]) { isLaterRequest = true }
            seen.insert(step.value)
            if isLaterRequest, !switches.contains(step.value) {
                draft.report.add(.missing, step, "a check has only one request")
            } else if step.value == "connect" {
                convertConnect(step)
            } else {
                draft.set("http-check", Self.text(Self.withoutLabels(step)), from: step)
            }
        }
        if let check: HTTPCheck = draft.listener.httpCheck { draft.listener.httpCheck = completed(check, option) }
    }

    private func completed(_ original: HTTPCheck, _ option: Directive) -> HTTPCheck {
        var check: HTTPCheck = original
        if let scheme: String = ["http://", "https://"].first(where: check.uri.hasPrefix) {
            let rest: Substring = check.uri.dropFirst(scheme.count)
            let host: Substring = rest.prefix { $0 != "/" }
            check.host = check.host ?? String(host)
            check.uri = host.endIndex == rest.endIndex ? "/" : String(rest[host.endIndex...])
        }
        let headers: [CheckHeader] = (check.headers ?? []).filter { isKept($0, of: check, option) }
        check.headers = headers.isEmpty ? nil : headers
        if check.method != check.method.uppercased() {
            let reason: String = "methods are case-sensitive, so Haven sends \(check.method.uppercased())"
            draft.report.add(.warning, option, reason)
            check.method = check.method.uppercased()
        }
        if check.host == nil, check.version == .http11, !headers.contains(where: { $0.name.lowercased() == "host" }) {
            check.host = HTTPCheck.noHost
            let reason: String = "most servers answer an HTTP/1.1 request without a Host header with 400"
            draft.report.add(.warning, option, reason, "set httpchk-host")
        }
        if check.host != nil { check.version = check.version ?? .http10 }
        let formats: [String] = [check.host ?? ""] + headers.map(\.value)
        if formats.contains(where: { $0.contains("%[") }) {
            draft.report.add(.missing, option, "the headers of a check are sent as written, without expressions")
        }
        return check
    }

    private func isKept(_ header: CheckHeader, of check: HTTPCheck, _ option: Directive) -> Bool {
        let name: String = header.name.lowercased()
        // HAProxy computes the framing too.
        if name != "connection" { return name != "content-length" && name != "transfer-encoding" }
        // The check sends this one itself.
        if header.value.lowercased() == "close", check.version == .http11 { return false }
        if !draft.hasLevel7 { draft.report.add(.warning, option, .needsLevel(7, "the check's Connection header")) }
        return draft.hasLevel7
    }

    private mutating func convertScript(_ rules: [Directive]) {
        let connectsOnce: Bool = rules.count { $0.value == "connect" } == 1
        var script: [String] = []
        for rule in rules {
            if rule.value == "connect", connectsOnce {
                convertConnect(rule)
                continue
            }
            var words: [String] = Self.withoutLabels(rule)
            if rule.value == "connect" {
                if words.contains("linger") { serverOptions.append(ServerOption("check-linger", from: rule)) }
                words.removeAll { $0 == "default" || $0 == "linger" }
            }
            // Each rule is tried alone first, so that a problem is reported at its own line.
            let text: String = Self.text(words)
            draft.listener.serviceCheck = nil
            if draft.set("tcp-check", text, from: rule) { script.append(text) }
        }
        draft.listener.serviceCheck = nil
        guard let origin: Directive = draft.origins["tcp-check"] else { return }
        draft.set("tcp-check", script.joined(separator: "; "), from: origin)
    }

    /// Haven takes the way to the server from the server's options.
    private mutating func convertConnect(_ rule: Directive) {
        var rest: ArraySlice<String> = Self.withoutLabels(rule).dropFirst()
        if !rest.contains("default") {
            serverOptions += ["no-check-ssl", "no-check-send-proxy", ServerOption.bareConnect].map {
                ServerOption($0, from: rule)
            }
        }
        while let word: String = rest.popFirst() {
            switch word {
            case "default": break
            case "port", "addr": serverOptions.append(ServerOption(word, rest.popFirst() ?? "", from: rule))
            case "sni": serverOptions.append(ServerOption("check-sni", rest.popFirst() ?? "", from: rule))
            case "alpn", "proto": serverOptions.append(ServerOption("check-\(word)", rest.popFirst() ?? "", from: rule))
            case "ssl", "send-proxy", "linger": serverOptions.append(ServerOption("check-\(word)", from: rule))
            default: draft.report.add(.missing, rule, "checks connect without \(word)")
            }
        }
    }

    private static func withoutLabels(_ rule: Directive) -> [String] {
        var rest: ArraySlice<String> = rule.words.dropFirst()
        var words: [String] = []
        while let word: String = rest.popFirst() {
            if labels.contains(word) {
                rest = rest.dropFirst()
                continue
            }
            let count: Int = word == "send" && rule[0] == "http-check" ? 0 : texts[word] ?? 0
            words += [word] + rest.prefix(count)
            rest = rest.dropFirst(count)
        }
        return words
    }

    /// The words as the value of a check option, in which `;` separates rules.
    private static func text(_ words: [String]) -> String {
        let quoted: [String] = words.map { word in
            let escaped: [String] = word.unicodeScalars.map { scalar in
                scalar == "\"" || scalar == "\\" ? "\\\(scalar)" : String(scalar)
            }
            return "\"\(escaped.joined())\""
        }
        return quoted.joined(separator: " ")
    }
}
