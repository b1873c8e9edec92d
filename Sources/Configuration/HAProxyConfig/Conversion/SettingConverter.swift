import ConfigurationSchema
import ImportReport
import LoadBalancerModel
import Primitives
import RuleLanguage

/// Converts the plain settings of a proxy, and writes HAProxy's defaults out where Haven's differ.
struct SettingConverter {
    private static let perListener: String = "it limits each listener, and no longer all of them together"

    let draft: ProxyDraft

    func convert() {
        if let mode: Directive = draft.takeLast("mode"), !["http", "tcp"].contains(mode.value) {
            draft.exclude(mode, Explanation("Haven has only the modes tcp and http"))
        }
        _ = draft.take(["enabled", "disabled"])
        convertKeepAlive()
        convertConnectionMode()
        convertBuffering()
        if draft.proxy.isFrontend { convertClientSide() }
        if draft.proxy.isBackend { convertServerSide() }
        // HAProxy reads these from the backend only for a TCP frontend, where `requestTimeout` finds them.
        _ = draft.take(["timeout http-request", "timeout http-keep-alive"])
    }

    private func convertClientSide() {
        draft.listener.timeouts.client = requiredTimeout("client")
        // In TCP mode it bounds the TLS handshake and the PROXY protocol header, as HAProxy's client timeout does.
        if draft.isHTTP || draft.listener.tls != nil || draft.listener.acceptsProxy == true
            || draft.listener.bindSettings != nil
        {
            draft.listener.timeouts.httpRequest = requestTimeout("http-request") ?? draft.listener.timeouts.client
        }
        draft.listener.timeouts.clientFin = timeout("client-fin")
        draft.listener.timeouts.httpKeepAlive = requestTimeout("http-keep-alive")
        setLowest("maxconn", of: [draft.takeLast("maxconn"), draft.global("maxconn")], \.value)
        if let total: Directive = draft.global("maxconn") {
            draft.report.add(.note, total, Self.perListener)
        }
        convertRates()
        guard draft.isHTTP else { return }
        if let size: Directive = draft.global("tune.bufsize") {
            let kilobytes: Int32? = size.value.lowercased().hasSuffix("k") ? Int32(size.value.dropLast()) : nil
            let bytes: String = kilobytes.map { "\(Int($0) * 1024)" } ?? size.value
            setHeadLimit("head-size", bytes, below7: Listener.headSizeBelowLevel7, size)
        }
        if let fields: Directive = draft.global("tune.http.maxhdr") {
            // HAProxy counts the first line too.
            setHeadLimit(
                "head-fields",
                Int32(fields.value).map { "\(Int($0) - 1)" } ?? fields.value,
                below7: Listener.headFieldsBelowLevel7,
                fields
            )
        }
        if let streams: Directive = draft.global("tune.h2.max-concurrent-streams") {
            draft.set("h2-max-concurrent-streams", streams.value, from: streams)
        }
    }

    private func setHeadLimit(_ name: String, _ value: String, below7 limit: Int, _ line: Directive) {
        let isTooHigh: Bool = !draft.hasLevel7 && Int(value) ?? 0 > limit
        if isTooHigh { draft.report.add(.missing, line, .needsLevel(7, "a \(name) above \(limit)")) }
        draft.set(name, isTooHigh ? "\(limit)" : value, from: line)
    }

    private func convertRates() {
        var totals: [Directive] = ["maxconnrate", "maxsessrate"].compactMap(draft.global)
        if draft.hasLevel7 {
            for total in totals { draft.report.add(.note, total, Self.perListener) }
        } else {
            // Nodes of an older release would take the limits away again with their next sync.
            for total in totals { draft.report.add(.missing, total, .needsLevel(7)) }
            totals = []
        }
        setLowest("rate-limit-sessions", of: totals + [draft.takeLast("rate-limit")]) { $0.words.last ?? "" }
    }

    /// Sets an option to the lowest limit of several lines, in which 0 means no limit.
    private func setLowest(_ option: String, of lines: [Directive?], _ limit: (Directive) -> String) {
        let limited: [Directive] = lines.compactMap(\.self).filter { limit($0) != "0" }
        guard let lowest: Directive = limited.min(by: { Int(limit($0)) ?? 0 < Int(limit($1)) ?? 0 }) else { return }
        draft.set(option, limit(lowest), from: lowest)
    }

    /// The proxy waits for a body before it knows the pool, so only a listener can have the option.
    private func convertBuffering() {
        let keyword: String = "option http-buffer-request"
        let topology: Topology = draft.context.topology
        func line(of index: Int) -> Directive? {
            topology.proxies[index][keyword].last.flatMap { $0.isNegated ? nil : $0 }
        }
        func effectiveLine(of frontend: Int) -> Directive? {
            let targets: [Int] = topology.targets[frontend]
            let isInAllPools: Bool =
                !topology.proxies[frontend].isBackend && targets.allSatisfy { line(of: $0) != nil }
            return line(of: frontend) ?? (isInAllPools ? targets.first.flatMap(line) : nil)
        }
        if let own: Directive = draft.takeLast(keyword),
            topology.sources[draft.index].contains(where: { effectiveLine(of: $0) == nil })
        {
            draft.report.add(.missing, own, "Haven buffers all requests of a frontend or none", "move it there")
        }
        guard draft.proxy.isFrontend, draft.isHTTP, let option: Directive = effectiveLine(of: draft.index) else {
            return
        }
        draft.set(option[1], "true", from: option)
    }

    private func convertServerSide() {
        draft.listener.timeouts.connect = requiredTimeout("connect")
        draft.listener.timeouts.server = requiredTimeout("server")
        draft.listener.timeouts.serverFin = timeout("server-fin")
        draft.listener.timeouts.queue = timeout("queue")
        draft.listener.timeouts.check = timeout("check")
        draft.listener.timeouts.tunnel = timeout("tunnel")
        if draft.isHTTP, draft.listener.timeouts.tunnel == nil { convertImplicitTunnelTimeout() }
        convertBalance()
        convertRetries()
        if let option: Directive = draft.takeLast("option allbackups") { draft.set("allbackups", "true", from: option) }
        if let option: Directive = draft.takeLast("option persist") { draft.set("persist", "true", from: option) }
        if let option: Directive = draft.takeLast("option abortonclose") {
            draft.set("abortonclose", "true", from: option)
        }
        if let load: Directive = draft.takeLast("fullconn") { draft.set("fullconn", load.value, from: load) }
        guard draft.isHTTP else { return }
        draft.listener.reuse = .safe
        if let option: Directive = draft.takeLast("option prefer-last-server") {
            draft.set(option[1], "true", from: option)
        }
        if let option: Directive = draft.takeLast("option http-pretend-keepalive") {
            draft.set(option[1], "true", from: option)
        }
        if let reuse: Directive = draft.takeLast("http-reuse") { draft.set("http-reuse", reuse.value, from: reuse) }
        // Even without its option, HAProxy accepts the responses that this switch is about.
        draft.listener.acceptsInvalidResponses = true
        if let option: Directive = draft.takeLast("option accept-invalid-http-response") {
            draft.report.add(.missing, option, "Haven accepts only malformed responses that have a single reading")
        }
    }

    /// Nil if it is not set or 0, which is the same to HAProxy.
    private func timeout(_ name: String) -> Milliseconds? {
        guard let directive: Directive = draft.takeLast("timeout \(name)") else { return nil }
        guard let time: Milliseconds = Milliseconds(haproxy: directive.value) else {
            draft.report.add(.missing, directive, "the value is not a time", "use a number with a unit, such as 10s")
            return nil
        }
        return time == 0 ? nil : time
    }

    private func requiredTimeout(_ name: String) -> Milliseconds {
        if let time: Milliseconds = timeout(name) { return time }
        if draft.proxy["timeout \(name)"].isEmpty {
            let reason: String = "it has no timeout \(name), which becomes \(Milliseconds.longest)"
            draft.report.add(.warning, draft.proxy.header, reason, "set timeout-\(name)")
        }
        return .longest
    }

    private func requestTimeout(_ name: String) -> Milliseconds? {
        guard draft.isHTTP else { return nil }
        let own: Milliseconds? = timeout(name)
        guard draft.proxy.mode == .tcp else { return own }
        return Self.longest("timeout \(name)", of: draft.context.topology.targets[draft.index], draft) ?? own
    }

    /// Without a tunnel timeout, the server timeout ends an idle tunnel, and a shorter client timeout one direction.
    private func convertImplicitTunnelTimeout() {
        let frontends: [Int] =
            draft.context.topology.sources[draft.index] + (draft.proxy.isFrontend ? [draft.index] : [])
        let client: Milliseconds = Self.longest("timeout client", of: frontends, draft) ?? .longest
        if client < draft.listener.timeouts.server, draft.hasLevel7 {
            draft.listener.timeouts.isTunnelPerSide = true
        } else {
            draft.listener.timeouts.tunnel = min(client, draft.listener.timeouts.server)
        }
    }

    /// The longest value of a timeout among proxies; nil if one of them has none.
    private static func longest(_ keyword: String, of proxies: [Int], _ draft: ProxyDraft) -> Milliseconds? {
        let times: [Milliseconds] = proxies.map { index in
            draft.context.topology.proxies[index][keyword].last.flatMap { Milliseconds(haproxy: $0.value) } ?? 0
        }
        return times.contains(0) ? nil : times.max()
    }

    private func convertBalance() {
        if let balance: Directive = draft.takeLast("balance"), !balance.value.isEmpty {
            let length: Int = balance.value.hasPrefix("hdr(") ? 1 : 2
            if balance.value == "uri", !draft.isHTTP {
                draft.report.add(.warning, balance, "HAProxy uses roundrobin in TCP mode", "add mode http")
            } else if let key: String = ListenerRules.balanceHash(
                balance.arguments.prefix(length).joined(separator: " ")
            ) {
                convertHash(of: key, balance, hasArguments: balance.arguments.count > length)
            } else if draft.set("balance", balance.value, from: balance), balance.arguments.count > 1 {
                draft.report.add(.missing, balance, "the algorithm is kept without its arguments")
            }
        }
        if let hash: Directive = draft.takeLast("hash-type"), draft.set("hash-type", hash.value, from: hash),
            hash.arguments.count > 1
        {
            draft.report.add(.warning, hash, "Haven has its own hash function, so a client may change its server once")
        }
    }

    private func convertHash(of key: String, _ line: Directive, hasArguments: Bool) {
        guard draft.isHTTP || line.value == "hash" else {
            return draft.report.add(.warning, line, "HAProxy uses roundrobin in TCP mode", "add mode http")
        }
        guard draft.hasLevel7 else { return draft.report.add(.missing, line, .needsLevel(7)) }
        draft.balanceHash = (key, line)
        if hasArguments { draft.report.add(.missing, line, "the algorithm is kept without its arguments") }
    }

    private func convertRetries() {
        if let retries: Directive = draft.takeLast("retries") { draft.set("retries", retries.value, from: retries) }
        draft.listener.redispatch = false
        if let option: Directive = draft.takeLast("option redispatch") {
            draft.set("redispatch", option.value.isEmpty ? "true" : option.value, from: option)
        }
        guard let line: Directive = draft.takeLast("retry-on") else { return }
        // No early data is sent, so none is ever rejected.
        let causes: [String] = line.arguments.filter { $0 != "0rtt-rejected" }
        guard draft.set("retry-on", causes.isEmpty ? "none" : causes.joined(separator: " "), from: line),
            draft.listener.retryOn?.contains(where: { $0 != .connectionFailure }) == true
        else { return }
        let involved: [Int] = draft.context.topology.sources[draft.index] + [draft.index]
        let sparesSome: Bool = involved.contains { index in
            draft.context.topology.proxies[index]["http-request"].contains { $0.value == "disable-l7-retry" }
        }
        if sparesSome { return }
        draft.set("retry-on", (causes + ["non-idempotent"]).joined(separator: " "), from: line)
        draft.report.add(.warning, line, "as in HAProxy, POST requests are resent too", "remove non-idempotent")
    }

    private func convertKeepAlive() {
        let options: [Directive] = draft.take(["option tcpka", "option clitcpka", "option srvtcpka"])
        if draft.proxy.isFrontend { draft.listener.clientKeepAlive = keepAlive("clitcpka", options) }
        if draft.proxy.isBackend { draft.listener.serverKeepAlive = keepAlive("srvtcpka", options) }
        for side in ["clitcpka", "srvtcpka"] {
            for part in ["idle", "intvl", "cnt"] {
                guard let line: Directive = draft.takeLast("\(side)-\(part)") else { continue }
                guard keepAlive(side, options) == nil else {
                    draft.report.add(.note, line, "it has no effect without option \(side)")
                    continue
                }
                let time: Milliseconds? = part == "cnt" ? nil : Milliseconds(haproxy: line.value, bare: .seconds)
                draft.set(line[0], time?.description ?? line.value, from: line)
            }
        }
    }

    /// Nil, which is Haven's default, if HAProxy has keepalive enabled.
    private func keepAlive(_ side: String, _ options: [Directive]) -> TCPKeepAlive? {
        if options.last(where: { $0[1] == side || $0[1] == "tcpka" })?.isNegated == false { return nil }
        var disabled: TCPKeepAlive = TCPKeepAlive()
        disabled.isEnabled = false
        return disabled
    }

    private func convertConnectionMode() {
        var mode: HTTPConnectionMode?
        for option in draft.take(HTTPConnectionMode.allCases.map { "option \($0.rawValue)" }) {
            if !option.isNegated {
                mode = HTTPConnectionMode(rawValue: option[1])
            } else if mode?.rawValue == option[1] {
                mode = nil
            }
        }
        draft.listener.connectionMode = mode == .keepAlive ? nil : mode
    }
}
