import LoadBalancerModel

/// `unix@PATH mode 660 user NAME group NAME`, as in a haproxy.cfg `bind` line.
enum LocalBindWords {
    /// Whether a place to listen has a path.
    static func isLocal(_ text: String) -> Bool { text.hasPrefix("unix@") || text.hasPrefix("/") }

    static func parse(_ text: String) throws(WordProblem) -> LocalBind {
        var words = text.split(separator: " ")[...]
        let place = String(words.popFirst() ?? "")
        let path = place.hasPrefix("unix@") ? String(place.dropFirst(5)) : place
        var bind = LocalBind(path: try Values.path("bind", path))
        while let word = words.popFirst() {
            guard let value = words.popFirst().map(String.init) else {
                let remedy = "give it right after \"\(word)\""
                throw WordProblem("bind", "\"\(word)\" of \(place) needs a value", remedy: remedy)
            }
            switch word {
            case "mode": bind.mode = try mode(value)
            case "user": bind.user = value
            case "group": bind.group = value
            default:
                let remedy = "give mode, user or group"
                throw WordProblem("bind", "\"\(word)\" is no word of a Unix socket", remedy: remedy)
            }
        }
        return bind
    }

    /// Octal, as for `chmod`.
    private static func mode(_ text: String) throws(WordProblem) -> UInt16 {
        guard let mode = UInt16(text, radix: 8), mode <= 0o777 else {
            throw WordProblem("bind", "mode cannot be \"\(text)\"", remedy: "give it as for chmod, such as 660")
        }
        return mode
    }

    /// The words that are read back.
    static func text(_ bind: LocalBind) -> String {
        var text = "unix@\(bind.path)"
        if let mode = bind.mode { text += " mode \(String(mode, radix: 8))" }
        if let user = bind.user { text += " user \(user)" }
        if let group = bind.group { text += " group \(group)" }
        return text
    }
}
