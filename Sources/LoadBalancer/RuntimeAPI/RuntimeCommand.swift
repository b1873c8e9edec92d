public import LoadBalancerModel
public import Primitives
public import Statistics

/// A command of HAProxy's runtime API that Haven supports.
public enum RuntimeCommand: Hashable, Sendable {
    /// A query that a snapshot answers.
    case show(RuntimeQuery)
    /// `set server … state`, `enable server` and `disable server`.
    case setState(ServerReference, ServerAdminState)
    /// `set server … weight` and `set weight`.
    case setWeight(ServerReference, WeightChange)
    /// `enable health`, `disable health`, `enable agent` and `disable agent`.
    case switchCheck(ServerReference, CheckSwitch)
    /// `shutdown sessions server`.
    case shutDownSessions(ServerReference)
    /// `show`, `set`, `commit` and `abort ssl cert`.
    case certificate(SSLCertCommand)
    /// `show table` and `clear table`.
    case table(TableQuery)
    /// `set timeout cli`, in seconds.
    case setTimeout(Int)
    /// Switches between one line per connection and interactive use.
    case prompt
    case quit
    /// A command whose reply is known without the proxy: help, or an error.
    case reply(String)
}

/// A command that only reads.
public enum RuntimeQuery: Hashable, Sendable {
    case info(StatisticsFormat)
    /// `proxy` is a name or an `iid`; nil for all.
    case statistics(proxy: String?, StatisticsFilter, StatisticsFormat)
    case serversState(backend: String?)
    case backends
    case weight(ServerReference)
    case version
}

/// A reply that reports an error, in HAProxy's words where it has the same one.
public struct RuntimeError: Error, Hashable, Sendable {
    /// The text, without a final newline.
    public let message: String

    /// States it.
    public init(_ message: String) { self.message = message }
}

extension RuntimeCommand {
    private static let help: String = """
          abort ssl cert <file>                   : discard a certificate's transaction
          clear table <table> [<filter>]*         : remove entries from a stick table; filter: data.<type>, key
          commit ssl cert <file>                  : store and use the new certificate, on all nodes
          disable agent|health <bk>/<srv>         : pause a server's agent or health checks, on all nodes
          disable server <bk>/<srv>               : put a server into maintenance, on all nodes
          enable agent|health <bk>/<srv>          : resume a server's agent or health checks, on all nodes
          enable server <bk>/<srv>                : end a server's maintenance or drain, on all nodes
          get weight <bk>/<srv>                   : show a server's current and initial weight
          set server <bk>/<srv> state <state>     : set a server to ready, drain or maint, on all nodes
          set server <bk>/<srv> weight <n>[%]     : set a server's weight, on all nodes
          set ssl cert <file> <payload>           : put a new certificate or key into a transaction
          set timeout cli <seconds>               : set the idle timeout of this connection
          set weight <bk>/<srv> <n>[%]            : the same as set server ... weight
          show backend                            : list the backends
          show cli level                          : show the level of this connection
          show info [typed|json]                  : describe this node's proxy process
          show servers state [<bk>]               : show the state of servers
          show ssl cert [[*]<file>]               : list the certificates, or describe one
          show stat [<proxy> <type> <sid>] [opts] : show this node's counters; opts: typed, json, up, no-maint
          show table [<table> [<filter>]*]        : list the stick tables, or the entries of one
          show version                            : show the version
          shutdown sessions server <bk>/<srv>     : end this node's sessions on a server
          help                                    : show this list
          prompt                                  : switch interactive mode on or off
          quit                                    : close the connection
        """

    private static let unknown: RuntimeCommand = .reply(
        "Unknown command. Please enter one of the following commands only:\n\(help)"
    )
    private static let longestTimeout: Int = 86_400

    /// Reads the words of a command; one that is invalid becomes a `reply`.
    public init(words: [String], payload: Secret? = nil) {
        do throws(RuntimeError) { self = try Self.parse(Words(words), payload) } catch { self = .reply(error.message) }
    }

    private static func parse(_ words: Words, _ payload: Secret?) throws(RuntimeError) -> RuntimeCommand {
        switch (words[0], words[1], words[2]) {
        case ("show", "info", _): .show(.info(words.format))
        case ("show", "stat", _): .show(try statistics(words))
        case ("show", "servers", "state"): .show(.serversState(backend: words[3].isEmpty ? nil : words[3]))
        case ("show", "backend", _): .show(.backends)
        case ("show", "table", _), ("clear", "table", _):
            .table(try TableQuery(arguments: words.after(2), clears: words[0] == "clear"))
        case ("show", "version", _): .show(.version)
        case ("show", "cli", "level"): .reply("admin")
        case ("get", "weight", let server): .show(.weight(try ServerReference(server)))
        case ("set", "weight", let server): .setWeight(try ServerReference(server), try WeightChange(words[3]))
        case ("set", "server", let server): try setting(words[3], of: ServerReference(server), to: words[4])
        case ("enable", "server", let server): .setState(try ServerReference(server), .ready)
        case ("disable", "server", let server): .setState(try ServerReference(server), .maint)
        case ("enable", "health", _), ("disable", "health", _), ("enable", "agent", _), ("disable", "agent", _):
            .switchCheck(
                try ServerReference(words[2]),
                CheckSwitch(isAgent: words[1] == "agent", pauses: words[0] == "disable")
            )
        case ("shutdown", "sessions", "server"): .shutDownSessions(try ServerReference(words[3]))
        case ("set", "timeout", "cli"): .setTimeout(try timeout(words[3]))
        case (let verb, "ssl", "cert"):
            try SSLCertCommand(verb: verb, path: words[3], payload: payload).map(certificate) ?? unknown
        case ("prompt", _, _): .prompt
        case ("quit", _, _): .quit
        case ("help", _, _): .reply("The following commands are valid at this level:\n\(help)")
        default: unknown
        }
    }

    private static func statistics(_ words: Words) throws(RuntimeError) -> RuntimeQuery {
        var first: Int = 2
        if words[first] == "domain" {
            guard words[first + 1] == "proxy" else { throw RuntimeError("Invalid statistics domain.") }
            first += 2
        }
        var filter: StatisticsFilter = StatisticsFilter()
        filter.hidesDown = words.contains("up")
        filter.hidesMaintenance = words.contains("no-maint")
        // As in HAProxy, a filter counts only if it is complete.
        guard let kinds: Int = Int(words[first + 1]), let server: Int = Int(words[first + 2]) else {
            return .statistics(proxy: nil, filter, words.format)
        }
        filter.kinds = kinds
        filter.server = server == -1 ? nil : server
        return .statistics(proxy: words[first] == "-1" ? nil : words[first], filter, words.format)
    }

    private static func setting(
        _ name: String,
        of server: ServerReference,
        to value: String
    ) throws(RuntimeError) -> RuntimeCommand {
        switch name {
        case "weight": return .setWeight(server, try WeightChange(value))
        case "state":
            guard let state: ServerAdminState = ServerAdminState(rawValue: value) else {
                throw RuntimeError("'set server <srv> state' expects 'ready', 'drain' and 'maint'.")
            }
            return .setState(server, state)
        default:
            throw RuntimeError(
                "usage: set server <backend>/<server> state | weight\nUse 'haven lb server set' for other settings."
            )
        }
    }

    private static func timeout(_ text: String) throws(RuntimeError) -> Int {
        if text.isEmpty { throw RuntimeError("Expects an integer value.") }
        let units: [Character: Int] = ["s": 1, "m": 60, "h": 3600, "d": 86_400]
        let unit: Int? = text.last.flatMap { units[$0] }
        guard let count: UInt32 = UInt32(unit == nil ? text[...] : text.dropLast()), count > 0 else {
            throw RuntimeError("Invalid timeout value.")
        }
        return min(longestTimeout, Int(count) * (unit ?? 1))
    }
}

private struct Words {
    private let words: [String]

    init(_ words: [String]) { self.words = words }

    /// Empty past the end.
    subscript(index: Int) -> String { index < words.count ? words[index] : "" }

    func after(_ count: Int) -> [String] { Array(words.dropFirst(count)) }

    /// Whether an option is among the last words.
    ///
    /// A proxy's name is followed by two numbers, so it never is.
    func contains(_ option: String) -> Bool { words.reversed().prefix { Int($0) == nil }.contains(option) }

    var format: StatisticsFormat { contains("json") ? .json : contains("typed") ? .typed : .plain }
}
