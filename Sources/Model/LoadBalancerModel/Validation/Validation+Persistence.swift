import ConfigurationSchema

/// What does not fit together about cookies and retries.
extension Findings {
    mutating func check(_ cookie: CookiePersistence, _ place: ConfigurationPlace) {
        let field = place.at("cookie")
        let mode = cookie.mode ?? .insert
        if mode == .rewrite, cookie.indirect {
            add(field, "cookie modes rewrite and indirect are mutually exclusive", remedy: "remove one of them")
        }
        if cookie.preserve == true, mode != .insert, !cookie.indirect {
            add(field, "preserve requires insert or indirect", remedy: "add one of them or remove preserve")
        }
        for (word, isGiven) in [
            ("postonly", cookie.postOnly == true), ("nocache", cookie.noCache), ("httponly", cookie.httpOnly == true),
            ("secure", cookie.secure == true), ("domain", cookie.domains?.isEmpty == false),
            ("attr", cookie.attributes?.isEmpty == false), ("maxidle", cookie.maxIdle != nil),
            ("maxlife", cookie.maxLife != nil),
        ] where isGiven && mode != .insert {
            let what = "\(word) applies to cookies that the proxy inserts, and mode \(mode.rawValue) inserts none"
            add(field, what, remedy: "use insert or remove \(word)")
        }
        for (name, time) in [("maxidle", cookie.maxIdle), ("maxlife", cookie.maxLife)] {
            if let time { checkRange(time, ConfigurationLimits.cookieAge, name, field) }
        }
        for (word, list) in [("domain", cookie.domains ?? []), ("attr", cookie.attributes ?? [])] {
            checkCount(list.count, ConfigurationLimits.cookieAttributes, field)
            for value in list where !Self.isAttribute(value) {
                let remedy = "use up to \(ConfigurationLimits.cookieAttributeLength) visible characters without \";\""
                add(field, "\(word) \"\(value.prefix(40))\" is not a valid cookie attribute", remedy: remedy)
            }
        }
    }

    private static func isAttribute(_ text: String) -> Bool {
        (1...ConfigurationLimits.cookieAttributeLength).contains(text.utf8.count)
            && text.utf8.allSatisfy { (0x21...0x7E).contains($0) && $0 != UInt8(ascii: ";") }
    }

    /// What stands between a server's value and the rest of the cookie cannot be a part of the value.
    mutating func checkDelimiter(_ value: String, _ listener: Listener, _ place: ConfigurationPlace) {
        let delimiter: Character = listener.cookie?.mode == .prefix ? "~" : "|"
        if value.contains(delimiter) {
            let what =
                "cookie \"\(value)\" contains \"\(delimiter)\", which is the delimiter after the server's cookie value"
            add(place.at("cookie"), what, remedy: "use another character")
        }
    }

    mutating func checkRetries(_ listener: Listener, _ place: ConfigurationPlace) {
        if let interval = listener.redispatchInterval {
            checkRange(interval, ConfigurationLimits.redispatchInterval, "redispatch", place.at("redispatch"))
            if interval == 0 {
                add(place.at("redispatch"), "the redispatch interval cannot be 0", remedy: "set redispatch=false")
            }
        }
        let words = listener.retryOn ?? []
        if Set(words).count != words.count { add(place.at("retry-on"), "retry-on lists a condition twice") }
        if listener.mode != .http {
            if words.contains(where: { $0 != .connectionFailure }) {
                let remedy = "set mode=http, or use only conn-failure"
                add(place.at("retry-on"), "in mode tcp only failed connections are retried", remedy: remedy)
            }
        }
    }
}
