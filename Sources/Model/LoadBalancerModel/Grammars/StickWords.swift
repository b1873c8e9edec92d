import ConfigurationSchema

/// The words of haproxy.cfg line `stick on …`.
enum StickWords {
    /// Reads `on src` or `on dst`.
    static func setKey(_ text: String, of listener: inout Listener) throws(WordProblem) {
        let words = text.split(separator: " ").map(String.init)
        guard words.count == 2, words[0] == "on", let key = StickinessKey(rawValue: words[1]) else {
            let remedy = "use 'on src' (each client stays with its server) or 'on dst' (all go to one server)"
            throw WordProblem("stick", "stick cannot be \"\(text)\"", remedy: remedy)
        }
        listener.stick = Stickiness(key, size: listener.stick?.size, expire: listener.stick?.expire)
        listener.alignStickiness()
    }
}
