import ConfigurationSchema
import ImportReport
import LoadBalancerModel
import Primitives

/// Applies the keywords of one server, without those that HAProxy ignores in their combination.
struct ServerOptionConverter {
    private static let listed: [String: ProxyKeywords.Listing] = ProxyKeywords.table([
        (
            .note, Explanation("each node resolves the name by itself, and keeps the last answer"),
            ["resolve-net", "resolve-opts", "init-addr"]
        ),
        (
            .note, Explanation("it tunes or labels HAProxy's own connections"),
            ["id", "guid", "pool-max-conn", "pool-low-conn", "pool-purge-delay", "max-reuse", "tfo", "allow-0rtt"]
        ),
    ])
    /// Without one of these, the proxy would trust servers that HAProxy does not.
    private static let trust: Set<String> = ["verify", "ca-file", "crl-file", "verifyhost"]

    let draft: ProxyDraft
    /// The `server` line.
    let line: Directive

    func apply(_ given: ServerOptionList, to server: inout Server) {
        var list: ServerOptionList = effective(given)
        moveComputedName(from: &list)
        if server.host == nil { list.remove("resolve-prefer") }
        if list["init-state"]?.value == "none" { list.remove("init-state") }
        chooseCheckHeader(&list, of: server)
        applyTLS(&list, to: &server)
        for option in list.options {
            if let reason: String = Self.visibleEffect(of: option, on: server) {
                draft.report.add(.missing, option.directive, "\(option.name): \(reason)")
            } else if let listing: ProxyKeywords.Listing = Self.listed[option.name] {
                draft.report.add(listing.kind, option.directive, "\(option.name): \(listing.explanation.reason)")
            } else if option.name == "resolvers" {
                applyResolvers(option, to: &server)
            } else if option.name == "track" {
                server.track = tracked(option)
            } else if Server.options[option.name] != nil {
                let setting: Setting = Setting(name: option.name, value: option.value)
                _ = draft.apply(Server.options, setting, to: &server, from: option.directive)
            } else if option.name != "ws", HAProxyKeywords.server[option.name]?.support == .harmless {
                draft.report.add(.note, option.directive, "\(option.name): \(ProxyKeywords.harmless.reason)")
            } else if option.name != "ws" || option.value == "h2" {
                let remedy: String = Server.options.unsupported[option.name] ?? ""
                draft.report.add(.missing, option.directive, "Haven has no server keyword \(option.name)", remedy)
            }
        }
        if let least: Int = server.minConnections, least > server.maxConnections ?? 0 {
            (server.minConnections, server.maxConnections) = (nil, least)
        }
        // HAProxy ignores these where they cannot apply.
        if !draft.isHTTP { server.httpProtocol = nil }
        if draft.listener.httpCheck == nil { server.check?.httpProtocol = nil }
        if server.checkTLS == nil { server.check?.protocols = nil }
        if server.maxConnections == nil { server.maxQueue = nil }
        if server.observe?.layer == .layer7, !draft.isHTTP { server.observe?.layer = .layer4 }
    }

    /// Puts the name servers of a `resolvers` section in the place of its name.
    private func applyResolvers(_ option: ServerOption, to server: inout Server) {
        guard server.host != nil, let section: [Directive] = draft.context.globals.resolvers[option.value] else {
            return
        }
        if draft.hasLevel7 {
            let line: Directive? = section.last { $0[0] == "timeout" && $0[1] == "resolve" }
            let interval: Setting = Setting(name: "resolve-interval", value: line?[2] ?? "1s")
            _ = draft.apply(Server.options, interval, to: &server, from: line ?? option.directive)
        }
        let addresses: [String] = section.filter { $0[0] == "nameserver" }.map { line in
            let address: Substring = line[2].split(separator: "@").last ?? ""
            guard let colon: Substring.Index = address.lastIndex(of: ":") else { return String(address) }
            let host: String = address[..<colon].filter { $0 != "[" && $0 != "]" }
            guard let known: IPAddress = IPAddress(host) ?? draft.context.host.resolve(host),
                let port: UInt16 = UInt16(address[colon...].dropFirst())
            else { return String(address) }
            return Endpoint(address: known, port: port).description
        }
        guard !addresses.isEmpty else { return }
        let setting: Setting = Setting(name: option.name, value: addresses.joined(separator: ","))
        guard draft.apply(Server.options, setting, to: &server, from: option.directive) else { return }
        for line in section where line[0] == "parse-resolv-conf" || line[2].hasPrefix("tcp") {
            draft.report.add(.missing, line, "Haven asks only the nameserver lines, and over UDP first")
        }
    }

    /// Why a keyword that usually only tunes HAProxy matters to this server; nil if it does not.
    private static func visibleEffect(of option: ServerOption, on server: Server) -> String? {
        switch option.name {
        case "max-reuse" where option.value != "-1", "pool-max-conn" where option.value == "0":
            "Haven reuses connections as http-reuse says"
        case "resolve-net" where server.host != nil:
            "Haven may choose another address of the name"
        case "init-addr"
        where server.host != nil && option.value.split(separator: ",").contains { IPAddress(String($0)) != nil }:
            "the server is down while its name does not resolve"
        default: nil
        }
    }

    private func effective(_ given: ServerOptionList) -> ServerOptionList {
        var list: ServerOptionList = given
        if let option: ServerOption = list["no-ssl-reuse"] {
            list.remove(option.name)
            list.add(ServerOption("no-tls-tickets", from: option.directive))
        }
        if let cookie: ServerOption = list["cookie"] {
            if Server.options[cookie.value] != nil {
                let reason: String = "HAProxy takes \(cookie.value) as the value of cookie, so neither is carried over"
                draft.report.add(.warning, cookie.directive, reason, "give cookie a value")
                list.remove("cookie")
            } else if draft.listener.cookie == nil {
                ignore(cookie, in: &list, without: "a cookie line in an HTTP backend")
            }
        }
        if let extended: ServerOption = list.options.first(where: { $0.name.hasPrefix("send-proxy-v2-") }) {
            draft.report.add(.missing, extended.directive, "the PROXY protocol header carries only addresses and ports")
            list.add(ServerOption("send-proxy-v2", from: extended.directive))
        }
        if let agent: ServerOption = list["agent-check"], list["agent-port"] == nil {
            ignore(agent, in: &list, without: "agent-port")
        }
        if let observe: ServerOption = list["observe"], observe.value == "none" || list["check"] == nil {
            ignore(observe, in: &list, without: "check")
        }
        if list["track"] != nil { list.remove("check") }
        for option in list.options {
            guard let parent: String = Server.options[option.name]?.parent, parent != "ssl", list[parent] == nil else {
                continue
            }
            ignore(option, in: &list, without: parent)
        }
        return list
    }

    private func ignore(_ option: ServerOption, in list: inout ServerOptionList, without requirement: String) {
        list.remove(option.name)
        // A default is meant for servers of every kind.
        guard option.directive.line == line.line, option.value != "none" else { return }
        draft.report.add(.warning, line, "\(option.name) has no effect without \(requirement)")
    }

    /// An `sni` that depends on the request becomes the pool's `server-sni`.
    private func moveComputedName(from list: inout ServerOptionList) {
        if list["ssl"] != nil, list["sni"] == nil { draft.hasUnnamedTLSServer = true }
        guard list["ssl"] != nil, let name: ServerOption = list["sni"],
            !name.value.hasPrefix("str(") || name.value.contains(",")
        else { return }
        list.remove("sni")
        if draft.computedName == nil { draft.computedName = name }
        guard draft.computedName?.value != name.value else { return }
        draft.exclude(name.directive, Explanation("the servers compute sni in different ways", "use one expression"))
    }

    /// Checks with a port of their own send the PROXY protocol header only with `check-send-proxy`.
    private func chooseCheckHeader(_ list: inout ServerOptionList, of server: Server) {
        let isBare: Bool = list[ServerOption.bareConnect] != nil
        list.remove(ServerOption.bareConnect)
        guard list["check"] != nil, list["port"] == nil, list["addr"] == nil, server.path == nil,
            list["send-proxy"] != nil || list["send-proxy-v2"] != nil
        else { return }
        if isBare {
            list.add(ServerOption("port", "\(server.endpoint.port)", from: line))
        } else if list["ssl"] != nil, list["no-check-ssl"] != nil {
            list.add(ServerOption("check-send-proxy", from: line))
        }
    }

    /// Takes the TLS keywords out of the list.
    private func applyTLS(_ list: inout ServerOptionList, to server: inout Server) {
        let encryptsTraffic: Bool = list["ssl"] != nil
        let encryptsChecks: Bool = list["check-ssl"] != nil
        let hasOwnPlace: Bool = list["port"] != nil || list["addr"] != nil
        let staysClear: Bool = list["no-check-ssl"] != nil && list["check"] != nil
        let checkName: ServerOption? = list["check-sni"]
        let own: [ServerOption] = list.options.filter(Self.isTLS)
        for name in own.map(\.name) + ["ssl", "check-ssl", "no-check-ssl", "check-sni"] {
            list.remove(name)
        }
        guard encryptsTraffic || encryptsChecks else {
            if own.contains(where: { $0.directive.line == line.line }) {
                draft.report.add(.warning, line, "without ssl, HAProxy connects in clear text", "add ssl")
            }
            return
        }
        var settings: ServerTLS = self.settings(own.filter { encryptsTraffic || $0.name != "sni" })
        if !settings.isVerified { settings.revocations = nil }
        if settings.isVerified, settings.verifiedName == nil, encryptsTraffic || checkName == nil {
            settings.verifiesCAOnly = true
        }
        if encryptsTraffic { server.tls = settings }
        if encryptsChecks || checkName != nil && !hasOwnPlace && !staysClear {
            var check: ServerCheck = ServerCheck()
            check.tls = CheckTLS()
            check.tls?.settings = encryptsTraffic ? nil : settings
            server.check = check
            if let checkName { list.add(checkName) }
        } else if staysClear, !hasOwnPlace, server.path == nil {
            // Checks with a port of their own are not encrypted.
            list.add(ServerOption("port", "\(server.endpoint.port)", from: line))
        }
    }

    private static func isTLS(_ option: ServerOption) -> Bool {
        Server.options[option.name]?.parent == "ssl"
            || ["no-tlsv", "no-sslv3", "force-tlsv"].contains(where: option.name.hasPrefix)
    }

    private func settings(_ own: [ServerOption]) -> ServerTLS {
        var list: ServerOptionList = ServerOptionList()
        if let verify: Directive = draft.global("ssl-server-verify") {
            list.read(["verify", verify.value], of: verify)
        }
        for (directive, words) in draft.context.globals.tlsDefaults(for: "server") {
            draft.report.carry(directive)
            list.read(words, of: directive)
        }
        for option in own { list.add(option) }
        if list["verify"]?.value == "none" { list.remove("ca-file") }
        var settings: ServerTLS = ServerTLS()
        settings.key = list["crt"].flatMap { draft.storedKey(of: $0.value) }
        for option in list.options {
            var rest: ArraySlice<String> = [draft.tlsValue(option.value, of: option.name)]
            do throws(WordProblem) {
                if try settings.read(option.name, from: &rest) { continue }
                draft.report.add(.missing, option.directive, "Haven has no server keyword \(option.name)")
            } catch {
                if option.name == "ssl-min-ver", ProxyDraft.oldTLSVersions.contains(option.value) {
                    draft.listOldTLSVersion(option.directive, ciphers: list["ciphers"]?.value)
                    continue
                }
                let explanation: Explanation = Explanation(error.text, error.remedy)
                if Self.trust.contains(option.name) { draft.exclude(option.directive, explanation) }
                draft.report.add(.missing, option.directive, explanation)
            }
        }
        return settings
    }

    private func tracked(_ option: ServerOption) -> TrackedServer? {
        let topology: Topology = draft.context.topology
        let parts: [String] = option.value.split(separator: "/", maxSplits: 1).map(String.init)
        guard let index: Int = parts.count == 2 ? topology.backend(named: parts[0]) : draft.index,
            let name: String = ServerConverter.names(in: topology.proxies[index]).first(where: { $0.old == parts.last }
            )?.new
        else {
            draft.report.add(.missing, option.directive, "there is no server \(option.value) to track")
            return nil
        }
        return TrackedServer(listener: topology.names[index], server: name)
    }
}
