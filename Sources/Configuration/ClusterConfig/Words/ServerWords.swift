import ConfigurationSchema
public import LoadBalancerModel
import Primitives

/// The words of a haproxy.cfg `server` line after `server NAME`.
public enum ServerWords {
    /// The words that this version understands.
    static let known =
        [
            "check", "inter", "rise", "fall", "port", "weight", "slowstart", "maxconn", "minconn", "maxqueue",
            "cookie", "backup", "disabled", "enabled",
            "send-proxy", "send-proxy-v2", "check-send-proxy",
        ] + ServerHealthWords.known + ServerTLSWords.known

    /// HAProxy's other words, with what there is instead.
    static let refused: [String: String] = [
        "agent-addr": "the program is asked at the server's own address; give agent-port",
        "agent-send": "nothing is sent to the program; give agent-check agent-port PORT",
        "no-check-ssl": "leave it out; checks are encrypted where the server has check-ssl",
        "alpn": "leave it out; http/1.1 is spoken",
        "send-proxy-v2-ssl": "give send-proxy-v2, which tells addresses and ports alone",
        "send-proxy-v2-ssl-cn": "give send-proxy-v2, which tells addresses and ports alone",
        "proxy-v2-options": "give send-proxy-v2, which tells addresses and ports alone",
        "set-proxy-v2-tlv-fmt": "give send-proxy-v2, which tells addresses and ports alone",
        "init-addr": "leave it out; a name without an address stops its server alone, and last answers are kept",
        "resolvers": "leave it out; each node asks its own resolver every 10 seconds",
        "source": "leave it out",
        "redir": "leave it out",
    ]

    /// Reads `ADDRESS:PORT word …`, `NAME:PORT word …` or `/PATH word …`.
    public static func parse(name: String, words: [String]) throws(WordProblems) -> Server {
        var gathering = Gathering()
        guard let first = words.first else {
            gathering.add("", "server \"\(name)\" has no address", remedy: "give ADDRESS:PORT after its name")
            throw WordProblems(problems: gathering.problems)
        }
        let server = gathering.attempt { () throws(WordProblem) in try reached(name, at: first) }
        // Where the address is unreadable, the rest is still read for its own problems.
        var reading = Reading(server ?? Server(name: name, path: "/"), words.dropFirst())
        while let word = reading.words.popFirst() {
            gathering.attempt { () throws(WordProblem) in try reading.read(word) }
        }
        gathering.attempt { () throws(WordProblem) in try reading.requireCheck() }
        gathering.attempt { () throws(WordProblem) in try reading.health.finish(&reading.server) }
        gathering.attempt { () throws(WordProblem) in try reading.tls.finish(&reading.server) }
        try gathering.finish()
        return reading.server
    }

    /// `ADDRESS:PORT`, `NAME:PORT`, or the path of a Unix socket, which HAProxy writes with or without `unix@`.
    private static func reached(_ name: String, at text: String) throws(WordProblem) -> Server {
        if text.hasPrefix("abns@") {
            let remedy = "give the path of a socket, such as /run/app.sock"
            throw WordProblem("address", "this version has no sockets without a path", remedy: remedy)
        }
        let path = text.hasPrefix("unix@") ? String(text.dropFirst(5)) : text
        guard path.hasPrefix("/") || path != text else {
            if let colon = text.lastIndex(of: ":"), String(text[..<colon]).isHostName {
                let port = try Values.port("address", String(text[text.index(after: colon)...]))
                return Server(name: name, host: text[..<colon].lowercased(), port: port)
            }
            return Server(name: name, endpoint: try Values.endpoint("address", text, wildcard: false))
        }
        return Server(name: name, path: try Values.path("address", path))
    }

    /// A server whose words are being read.
    struct Reading {
        var server: Server
        var words: ArraySlice<String>
        var health = ServerHealthWords()
        var tls = ServerTLSWords()
        private var check = ServerCheck()
        private var checkWords: [String] = []
        /// The words so far that are options.
        private(set) var seen: Set<String> = []

        init(_ server: Server, _ words: ArraySlice<String>) {
            self.server = server
            self.words = words
        }

        mutating func read(_ word: String) throws(WordProblem) {
            if !seen.insert(word).inserted { throw WordProblem(word, "\"\(word)\" is given twice") }
            switch word {
            case "check": server.check = check
            case "backup": server.isBackup = true
            case "disabled": server.state = .maint
            case "enabled": server.state = .ready
            case "weight": server.weight = try Values.integer(word, try value(word), ConfigurationLimits.weight)
            case "cookie": server.cookie = try value(word)
            case "slowstart": server.slowStart = try slowStart(word)
            case "maxconn": server.maxConnections = try limit(word, ConfigurationLimits.serverConnections)
            case "minconn": server.minConnections = try limit(word, ConfigurationLimits.serverConnections)
            case "maxqueue": server.maxQueue = try limit(word, ConfigurationLimits.serverQueue)
            case "inter": check.inter = try Values.time(word, try checkValue(word), .milliseconds)
            case "rise": check.rise = try Values.integer(word, try checkValue(word), ConfigurationLimits.checkCount)
            case "fall": check.fall = try Values.integer(word, try checkValue(word), ConfigurationLimits.checkCount)
            case "ssl": tls.readEncryption()
            case "check-ssl":
                checkWords.append(word)
                tls.readCheckEncryption()
            case _ where ServerTLSWords.valued.contains(word):
                if word == "check-sni" { checkWords.append(word) }
                let value = try value(word)
                try tls.set(word, value)
            case "send-proxy", "send-proxy-v2": try setHeader(word)
            case "check-send-proxy":
                checkWords.append(word)
                check.sendsProxy = true
            case "port": check.port = try Values.port(word, try checkValue(word))
            case "fastinter", "downinter", "addr":
                let value = try checkValue(word)
                try ServerHealthWords.set(word, value, of: &check)
            case "agent-check": health.readAgentCheck()
            // Their values may be words themselves, such as fastinter.
            case _ where ServerHealthWords.known.contains(word):
                let value = try anyValue(word)
                try health.set(word, value, of: &server)
            default: try refuse(word)
            }
            if server.check != nil { server.check = check }
        }

        private mutating func setHeader(_ word: String) throws(WordProblem) {
            if server.sendProxy != nil {
                let text = "\"send-proxy\" and \"send-proxy-v2\" are both given"
                throw WordProblem(word, text, remedy: "leave out the one that the server does not expect")
            }
            server.sendProxy = word == "send-proxy" ? .v1 : .v2
        }

        /// 0 is no limit, as without the word.
        private mutating func limit(_ word: String, _ range: ClosedRange<Int>) throws(WordProblem) -> Int? {
            let text = try value(word)
            return try text == "0" ? nil : Values.integer(word, text, range)
        }

        /// 0 is at once, as without the word.
        private mutating func slowStart(_ word: String) throws(WordProblem) -> Milliseconds? {
            let text = try value(word)
            return try text == "0" ? nil : Values.time(word, text, .milliseconds)
        }

        private mutating func checkValue(_ word: String) throws(WordProblem) -> String {
            checkWords.append(word)
            return try value(word)
        }

        /// The word after this one; a keyword there means that the value was forgotten, where HAProxy would take the
        /// keyword for it.
        private mutating func value(_ word: String) throws(WordProblem) -> String {
            // "node" was a valid value before it became a keyword.
            guard let next = words.first, next == "node" || !ServerWords.known.contains(next) else {
                let found = words.first.map { ", but \"\($0)\" follows" } ?? ""
                throw WordProblem(word, "\"\(word)\" needs a value\(found)", remedy: "give it right after \"\(word)\"")
            }
            words.removeFirst()
            return next
        }

        private mutating func anyValue(_ word: String) throws(WordProblem) -> String {
            guard let next = words.popFirst() else {
                throw WordProblem(word, "\"\(word)\" needs a value", remedy: "give it right after \"\(word)\"")
            }
            return next
        }

        private mutating func refuse(_ word: String) throws(WordProblem) {
            if let instead = ServerWords.refused[word] {
                if let next = words.first, !ServerWords.known.contains(next), ServerWords.refused[next] == nil {
                    words.removeFirst()
                }
                throw WordProblem(word, "this version has no \"\(word)\" for servers", remedy: instead)
            }
            let remedy = NearestName.remedy(word, among: ServerWords.known, what: "words")
            throw WordProblem(word, "\"\(word)\" is no word of a server", remedy: remedy)
        }

        /// Without `check` HAProxy ignores the others and trusts the server for ever, which nobody means.
        func requireCheck() throws(WordProblem) {
            if server.check == nil, let word = checkWords.first {
                throw WordProblem(word, "\"\(word)\" is given, but not \"check\"", remedy: "add the word check")
            }
        }
    }

    /// The words that `parse` reads back.
    public static func words(_ server: Server) -> [String] {
        var words = [server.placeText]
        if let cookie = server.cookie { words += ["cookie", cookie] }
        if let check = server.check {
            let defaults = ServerCheck()
            words.append("check")
            if check.inter != defaults.inter { words += ["inter", "\(check.inter)"] }
            if check.rise != defaults.rise { words += ["rise", "\(check.rise)"] }
            if check.fall != defaults.fall { words += ["fall", "\(check.fall)"] }
            if let port = check.port { words += ["port", "\(port)"] }
            words += ServerHealthWords.words(check)
            if check.sendsProxy == true { words.append("check-send-proxy") }
        }
        words += ServerHealthWords.words(server)
        words += ServerTLSWords.words(server)
        if let version = server.sendProxy { words.append(version == .v1 ? "send-proxy" : "send-proxy-v2") }
        if server.isBackup { words.append("backup") }
        if server.weight != 1 { words += ["weight", "\(server.weight)"] }
        if let time = server.slowStart { words += ["slowstart", "\(time)"] }
        if let limit = server.maxConnections { words += ["maxconn", "\(limit)"] }
        if let limit = server.minConnections { words += ["minconn", "\(limit)"] }
        if let limit = server.maxQueue { words += ["maxqueue", "\(limit)"] }
        // HAProxy has no word for a drain; the state is shown, and kept apart from the words, in files.
        if server.state == .maint { words.append("disabled") }
        return words
    }
}
