import Primitives

/// Keeps the secrets of a line out of the findings about it.
struct Redaction {
    /// How many words are shown of lines whose arguments are free text.
    ///
    /// Any of that text may be a credential.
    private static let shownWords: [String: Int] = [
        "acl": 2, "http-request": 2, "http-response": 2, "http-after-response": 2, "http-error": 3, "tcp-request": 3,
        "tcp-response": 3, "redirect": 2, "use_backend": 2, "use-server": 2, "http-check": 2, "tcp-check": 2,
        "server": 2, "server-template": 2, "default-server": 1, "user": 2, "setenv": 2, "presetenv": 2, "monitor": 2,
        "option": 2, "no": 3, "default": 3, "stats": 2, "bind": 2, "stick": 2, "external-check": 2,
    ]
    /// Keywords whose arguments are settings.
    ///
    /// Only the first word of any other line is shown.
    private static let settings: Set<String> = [
        "balance", "capture", "cookie", "default_backend", "errorfile", "errorfiles", "filter", "fullconn", "hash-type",
        "http-reuse", "log", "maxconn", "mode", "monitor-uri", "nbthread", "retries", "retry-on", "stick-table",
        "timeout", "tune.bufsize", "tune.http.maxhdr", "tune.h2.max-concurrent-streams", "compression", "source",
    ]
    /// What announces a credential, beside the names that `Secret` knows.
    private static let markers: [String] = ["basic ", "bearer ", "cook", "-key", "_key"]

    /// Few lines get a finding, so nothing is derived in advance.
    private let line: LineSplitter.Result

    init(_ line: LineSplitter.Result) { self.line = line }

    private var keyword: String { line.words[0] }
    private var isSetting: Bool { Self.settings.contains(keyword) || SectionKind(rawValue: keyword) != nil }

    /// The start of the line.
    var label: String {
        let limit: Int = isSetting ? line.words.count : Self.shownWords[keyword] ?? 1
        // After a broken quote, one word may hold the rest of the line.
        let count: Int = line.defect != nil ? 1 : line.hasVariables ? min(limit, 2) : limit
        return line.words.prefix(count).joined(separator: " ") + (count < line.words.count ? " …" : "")
    }

    /// Whether messages must not quote words of the line.
    private var isSensitive: Bool {
        if isSetting || ["server", "default-server", "bind"].contains(keyword) { return false }
        let text: String = line.words.dropFirst().joined(separator: " ").lowercased()
        return line.hasVariables || line.words.contains("send") || line.words.contains("httpchk")
            || Redactor().redact(text) != text || Self.markers.contains { text.contains($0) }
            || text.split { !$0.isLetter }.contains { Secret.isNamedInResource(String($0)) }
    }

    /// A message of a parser, without the words that it quotes if they may be secret.
    func apply(to message: String) -> String {
        guard let first: String.Index = message.firstIndex(of: "\""),
            let last: String.Index = message.lastIndex(of: "\""), first < last, isSensitive
        else { return message }
        return "\(message[...first])…\(message[last...])"
    }
}
