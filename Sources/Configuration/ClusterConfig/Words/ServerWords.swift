public import ConfigurationSchema
public import LoadBalancerModel
import Primitives

/// Reads and writes a server as a haproxy.cfg `server` line after `server NAME`, with `Server.options`.
public enum ServerWords {
    /// The rest of a line is not read after so many, because each costs a search for a similar keyword.
    private static let mostProblems: Int = 50

    /// Reads `ADDRESS:PORT option …`, `NAME:PORT option …` or `/PATH option …`.
    ///
    /// The server has those of `defaults` that its own options do not replace or negate.
    public static func parse(
        name: String,
        words: [String],
        defaults: ServerDefaults = ServerDefaults()
    ) throws(WordProblems) -> Server {
        guard let address: String = words.first else {
            let remedy: String = "add ADDRESS:PORT after its name"
            throw WordProblems(problems: [WordProblem("", "server \"\(name)\" has no address", remedy: remedy)])
        }
        var gathering: Gathering = Gathering()
        let reached: Server? = gathering.attempt { () throws(WordProblem) in try Self.server(name, at: address) }
        // After an invalid address the options are still read, to report their problems too.
        var server: Server = reached ?? Server(name: name, path: "/")
        let own: OwnOptions = read(words.dropFirst(), into: &server, defaults: defaults, &gathering)
        let inherited: [Setting] = defaults.inherited(own: own.given, negated: own.negated)
        for setting in inherited {
            gathering.attempt { () throws(WordProblem) in
                try Server.options.apply(setting, to: &server, bare: .milliseconds)
            }
        }
        let given: [String] = own.given + inherited.map(\.name)
        // The options that refine "ssl" apply to checks alone if there is only "check-ssl".
        let parents: [String] = given.contains("check-ssl") ? ["ssl"] : []
        for problem in Server.options.missingParents(among: given + parents) { gathering.add(problem) }
        if given.contains("agent-check"), !given.contains("agent-port") {
            gathering.add("agent-check", "\"agent-check\" requires \"agent-port\"", remedy: "add agent-port PORT")
        }
        gathering.attempt { () throws(WordProblem) in try finishTLS(of: &server, given) }
        try gathering.finish()
        return server
    }

    /// The arguments that `parse` reads back; a drain has none.
    public static func words(_ server: Server) -> [String] { [server.placeText] + settings(server).flatMap(words) }

    static func words(_ setting: Setting) -> [String] {
        Server.options[setting.name]?.values == .flag ? [setting.name] : [setting.name, setting.value]
    }

    static func settings(_ server: Server) -> [Setting] {
        var settings: [Setting] = Server.options.settings(of: server)
        if let own: ServerTLS = server.check?.tls?.settings,
            let last: Int = settings.lastIndex(where: { $0.name == "check-ssl" || $0.name == "check-sni" })
        {
            settings.insert(contentsOf: ServerTLS.options.settings(of: own), at: last + 1)
        }
        return settings
    }

    /// The options that a server line sets, and those that it negates.
    typealias OwnOptions = (given: [String], negated: Set<String>)

    /// Applies each option by itself.
    static func read(
        _ words: ArraySlice<String>,
        into server: inout Server,
        defaults: ServerDefaults,
        _ gathering: inout Gathering
    ) -> OwnOptions {
        var rest: ArraySlice<String> = words
        var given: [String] = []
        var negated: Set<String> = []
        while gathering.problems.count < mostProblems, let word: String = rest.popFirst() {
            if let name: String = defaults.negatedOption(word) {
                negated.insert(name)
                continue
            }
            gathering.attempt { () throws(WordProblem) in
                guard let option: OptionDescription = Server.options[word] else { throw unknown(word, &rest) }
                if given.contains(option.name) { throw WordProblem(word, "\"\(option.name)\" is given twice") }
                given.append(option.name)
                let value: String = option.values == .flag ? "" : try Self.value(of: option, &rest)
                try Server.options.apply(Setting(name: word, value: value), to: &server, bare: .milliseconds)
            }
        }
        for name in given where negated.contains(name) {
            gathering.add(name, "\"\(name)\" is both set and negated", remedy: "remove one of the two")
        }
        return (given, negated)
    }

    /// Takes the next argument as a value, unless it is a keyword, which means that the value was forgotten.
    private static func value(
        of option: OptionDescription,
        _ rest: inout ArraySlice<String>
    ) throws(WordProblem) -> String {
        // These were valid values before they became keywords.
        if let next: String = rest.first,
            Server.options[next] == nil || ["node", "key", "ciphers"].contains(next) || option.values == .name
                || option.values.keywords.contains(next)
        {
            return rest.removeFirst()
        }
        let found: String = rest.first.map { ", but \"\($0)\" follows" } ?? ""
        throw WordProblem(option.name, "\"\(option.name)\" requires a value\(found)")
    }

    /// Skips the value of an unsupported option, so that it is not reported as an option too.
    private static func unknown(_ word: String, _ rest: inout ArraySlice<String>) -> WordProblem {
        let unsupported: [String: String] = Server.options.unsupported
        if unsupported[word] != nil, let next: String = rest.first, Server.options[next] == nil,
            unsupported[next] == nil
        {
            rest.removeFirst()
        }
        // Listener options are written with "=", so this is a likely slip.
        let name: String = String(word.prefix { $0 != "=" })
        if let option = Server.options[name] {
            let form: String = option.values == .flag ? name : "\(name) VALUE"
            return WordProblem(word, "server options take no \"=\"", remedy: "write \"\(form)\"")
        }
        return Server.options.unknown(word)
    }

    /// Moves the TLS settings to the check if only checks use TLS, and checks their combination.
    private static func finishTLS(of server: inout Server, _ given: [String]) throws(WordProblem) {
        if !given.contains("ssl") {
            let settings: ServerTLS = server.tls ?? ServerTLS()
            server.tls = nil
            if given.contains("check-ssl") {
                if settings.serverName != nil {
                    throw WordProblem(
                        "sni",
                        "\"sni\" requires \"ssl\"",
                        remedy: "use check-sni NAME for checks, or add ssl"
                    )
                }
                server.check?.tls?.settings = settings
            }
        }
        let inheritsTLS: Bool = server.tls != nil && server.check?.port == nil && server.check?.address == nil
        if server.check?.tls != nil, !given.contains("check-ssl"), !inheritsTLS {
            throw WordProblem("check-sni", "\"check-sni\" requires checks that use TLS", remedy: "add check-ssl")
        }
        if let problem: EncryptionProblem = server.tls?.problem ?? server.checkEncryptionProblem {
            throw WordProblem(problem)
        }
    }

    /// `ADDRESS:PORT`, `NAME:PORT`, `abns@NAME`, or the path of a Unix socket with or without `unix@`.
    private static func server(_ name: String, at text: String) throws(WordProblem) -> Server {
        if let path: String = AbstractSocket.path(of: text) { return Server(name: name, path: path) }
        let path: String = text.hasPrefix("unix@") ? String(text.dropFirst(5)) : text
        guard path.hasPrefix("/") || path != text else {
            if let colon: String.Index = text.lastIndex(of: ":"), String(text[..<colon]).isHostName {
                let port: UInt16 = try Values.port("address", String(text[text.index(after: colon)...]))
                return Server(name: name, host: text[..<colon].lowercased(), port: port)
            }
            return Server(name: name, endpoint: try Values.endpoint("address", text))
        }
        return Server(name: name, path: try Values.path("address", path))
    }
}
