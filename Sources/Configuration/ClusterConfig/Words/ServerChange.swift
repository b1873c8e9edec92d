public import LoadBalancerModel
import Primitives

/// What an operator wants to be different about a server, in the words of a haproxy.cfg `server` line.
///
/// The words are understood before it is known which server they are for, so that what is wrong with them is a wrong use
/// of the command, whatever servers there are.
public struct ServerChange: Hashable, Sendable {
    /// Where it is from now on; nil: where it was.
    private var place: String?
    private var words: [String]
    /// The options among the words.
    private var names: Set<String>
    private var unset: Set<String>
    /// What the operator wants of it; nil: as before.
    public private(set) var state: ServerAdminState?
    /// Its share; nil: as before.
    public private(set) var weight: Int?

    /// Words without a value after them.
    private static let flags: Set<String> = [
        "check", "backup", "ssl", "send-proxy", "send-proxy-v2", "check-send-proxy", "agent-check",
    ]
    /// What says more about an option, and means nothing without it.
    private static let details: [String: [String]] = [
        "check": ["inter", "rise", "fall", "port", "fastinter", "downinter", "addr", "check-send-proxy"],
        "ssl": ["verify", "ca-file", "crl-file", "sni", "verifyhost", "crt"],
        "agent-check": ["agent-port", "agent-inter"],
        "observe": ["error-limit", "on-error"],
    ]
    /// One of them takes the place of the other.
    private static let headers: Set<String> = ["send-proxy", "send-proxy-v2"]

    /// Reads `[ADDRESS:PORT] word …`; also understands `weight=N` and `state=ready|drain|maint`.
    ///
    /// - Parameters:
    ///   - words: What is new.
    ///   - unset: Options that the server shall have no longer, each with those that mean nothing without it.
    /// - Throws: Everything that is wrong with the words themselves.
    public init(words: [String], unset: [String] = []) throws(WordProblems) {
        var gathering = Gathering()
        var rest: [String] = []
        for word in words {
            if word.hasPrefix("state=") {
                state = gathering.attempt { () throws(WordProblem) in try Self.state(String(word.dropFirst(6))) }
            } else if word.hasPrefix("weight=") {
                rest += ["weight", String(word.dropFirst(7))]
            } else {
                rest.append(word)
            }
        }
        if let first = rest.first, Self.isPlace(first) { place = rest.removeFirst() }
        // Somewhere, for the words' own sake.
        var reading = ServerWords.Reading(Server(name: "", path: "/"), rest[...])
        while let word = reading.words.popFirst() {
            gathering.attempt { () throws(WordProblem) in try reading.read(word) }
        }
        (self.words, names, self.unset) = (rest, reading.seen, Set(unset))
        if names.contains("weight") { weight = reading.server.weight }
        if names.contains("disabled") || names.contains("enabled") { state = reading.server.state }
        for name in unset {
            if !ServerWords.known.contains(name) || name == "disabled" || name == "enabled" {
                let remedy = NearestName.remedy(name, among: ServerWords.known, what: "words")
                gathering.add(name, "\"\(name)\" is no option of a server", remedy: remedy)
            } else if names.contains(name) {
                gathering.add(name, "\"\(name)\" is given and unset", remedy: "leave out one of both")
            }
        }
        try gathering.finish()
    }

    /// Whether it is about the server's weight and state alone.
    public var isPlain: Bool { place == nil && unset.isEmpty && names.isSubset(of: ["weight", "disabled", "enabled"]) }

    /// The server as it shall be.
    ///
    /// - Throws: What is wrong with the new words beside those that stay.
    public func applied(to server: Server) throws(WordProblems) -> Server {
        var gone = names.union(unset).union(unset.flatMap { Self.details[$0] ?? [] })
        if !names.isDisjoint(with: Self.headers) { gone.formUnion(Self.headers) }
        var present = ServerWords.words(server)[...]
        var kept: [String] = []
        let before = present.popFirst() ?? ""
        while let word = present.popFirst() {
            let option = word == "disabled" || Self.flags.contains(word) ? [word] : [word, present.popFirst() ?? ""]
            if !gone.contains(word), word != "disabled" { kept += option }
        }
        var changed = try ServerWords.parse(name: server.name, words: [place ?? before] + kept + words)
        changed.state = state ?? server.state
        changed.drain = state == nil ? server.drain : nil
        return changed
    }

    /// Words are letters and hyphens; an address or a path is not.
    private static func isPlace(_ word: String) -> Bool {
        guard !ServerWords.known.contains(word), !word.contains("=") else { return false }
        return word.contains(":") || word.contains("/") || word.contains("@") || word.first?.isNumber == true
    }

    private static func state(_ text: String) throws(WordProblem) -> ServerAdminState {
        guard let state = ServerAdminState(rawValue: text) else {
            throw WordProblem("state", "state cannot be \"\(text)\"", remedy: "give ready, drain or maint")
        }
        return state
    }
}
