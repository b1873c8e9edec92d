import ConfigurationSchema
import Primitives

/// `unix@PATH mode 660 user NAME group NAME`, as in a haproxy.cfg `bind` line.
enum LocalBindWords {
    /// Reads the value of `bind`: addresses and Unix sockets between commas.
    static func set(_ text: String, of listener: inout Listener) throws(WordProblem) {
        for part in text.split(separator: ",", omittingEmptySubsequences: false).map(String.init) {
            if part.hasPrefix("abns@") {
                let remedy: String = "use the path of a socket, such as unix@/run/web.sock"
                throw WordProblem("bind", "abstract sockets are not supported", remedy: remedy)
            } else if part.hasPrefix("unix@") || part.hasPrefix("/") {
                listener.localBinds = (listener.localBinds ?? []) + [try parse(part)]
            } else {
                listener.binds.append(try Values.endpoint("bind", part, wildcard: true))
            }
        }
    }

    /// The text that `set` reads back.
    static func binds(of listener: Listener) -> String {
        (listener.binds.map(\.description) + (listener.localBinds ?? []).map(text)).joined(separator: ",")
    }

    private static func parse(_ text: String) throws(WordProblem) -> LocalBind {
        var words = text.split(separator: " ")[...]
        let place = String(words.popFirst() ?? "")
        let path = place.hasPrefix("unix@") ? String(place.dropFirst(5)) : place
        var bind = LocalBind(path: try Values.path("bind", path))
        while let word = words.popFirst() {
            guard let value = words.popFirst().map(String.init) else {
                throw WordProblem("bind", "\"\(word)\" of \(place) requires a value")
            }
            switch word {
            case "mode": bind.mode = try mode(value)
            case "user": bind.user = value
            case "group": bind.group = value
            default:
                let remedy = "use mode, user or group"
                throw WordProblem("bind", "unknown Unix socket keyword \"\(word)\"", remedy: remedy)
            }
        }
        return bind
    }

    /// Octal, as for `chmod`.
    private static func mode(_ text: String) throws(WordProblem) -> UInt16 {
        guard let mode = UInt16(text, radix: 8), mode <= 0o777 else {
            throw WordProblem("bind", "mode cannot be \"\(text)\"", remedy: "use an octal mode, such as 660")
        }
        return mode
    }

    /// The words that are read back.
    private static func text(_ bind: LocalBind) -> String {
        var text = "unix@\(bind.path)"
        if let mode = bind.mode { text += " mode \(String(mode, radix: 8))" }
        if let user = bind.user { text += " user \(user)" }
        if let group = bind.group { text += " group \(group)" }
        return text
    }
}
