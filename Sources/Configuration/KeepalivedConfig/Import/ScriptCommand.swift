import ClusterModel
import ConfigurationSchema
import ImportReport

/// The command of a `script` or `notify…` line.
///
/// Findings never quote it, because it may contain a password.
struct ScriptCommand {
    /// How a command depends on the HAProxy process.
    enum HAProxyUse {
        case unrelated
        /// It tests or controls the process, and does nothing else.
        case only
        /// It does, or its name suggests so, and it may do more.
        case partly
    }

    private static let processNames: Set<Substring> = ["haproxy", "haproxy.service", "haproxy.pid"]
    private static let processTools: Set<Substring> = [
        "killall", "pidof", "pgrep", "pkill", "kill", "ps", "systemctl", "service", "init.d", "netstat", "ss", "docker",
        "podman",
    ]
    /// These test a port or socket, which Haven's proxy serves too.
    private static let clients: Set<Substring> = ["curl", "wget", "nc", "ncat", "socat", "ping", "tcp"]
    /// These run the script that their first absolute argument names.
    private static let launchers: [String] = [
        "sh", "bash", "dash", "python", "perl", "ruby", "php", "env", "timeout", "sudo", "nice",
    ]

    let words: [String]
    /// The argument that names the script.
    let path: String?
    /// The script's text, if it could be read.
    let content: String?

    /// The text of a script that is the site's own by its name; a packaged tool may mention HAProxy in passing.
    var siteContent: String? {
        path.map { $0.hasSuffix(".sh") || $0 == words[0] && $0.hasPrefix("/etc/") } == true ? content : nil
    }

    init?(_ line: Statement, main: String, read: KeepalivedIncludes, report: inout Report) {
        let text: String = line.arguments.first ?? ""
        var words: [String] = (try? CommandWords.split(text)) ?? []
        let hasOperator: Bool = words.contains { word in
            ["|", "&&", ";", "<", ">", "2>", "&>", "$(", "`"].contains(where: word.hasPrefix)
        }
        if hasOperator {
            words = ["/bin/bash", "-c", text]
            report.add(.warning, line.origin, line.keyword, "it has shell syntax, so it now runs in bash")
        }
        if let violation: String = OptionType<[String]>.command.validate?(words) {
            report.add(
                .missing,
                line.origin,
                line.keyword,
                "the command \(words.isEmpty ? "cannot be parsed" : violation)"
            )
            return nil
        }
        self.words = words
        let program: Substring =
            words[0].split(separator: "/").last?.prefix { $0.isLetter || $0 == "-" || $0 == "_" } ?? ""
        let isLauncher: Bool = Self.launchers.contains(String(program)) && !words[0].hasSuffix(".sh")
        let candidates: [String] =
            words.filter { $0.hasPrefix("/") && $0.hasSuffix(".sh") && !$0.contains(" ") }
            + words.dropFirst(isLauncher ? 1 : 0).prefix(isLauncher ? words.count : 1).filter { $0.hasPrefix("/") }
        let script: (path: String, text: String)? = candidates.compactMap { path in
            read(path, line.origin.file, main).first.flatMap { $0.text.utf8.contains(0) ? nil : (path, $0.text) }
        }.first
        (path, content) = (script?.path, script?.text)
    }

    /// Judges by the command line and the script's text, or by names if the text is not available.
    func haproxyUse(name: String) -> HAProxyUse {
        let line: [Substring] = Self.terms(words.joined(separator: " "))
        let program: Substring = words[0].split(separator: "/").last ?? ""
        if Self.concernsProcess(line) { return Self.processTools.contains(program) ? .only : .partly }
        if let content: String = siteContent {
            let code: [Substring] = content.split(whereSeparator: \.isNewline).map { $0.prefix { $0 != "#" } }
            return Self.concernsProcess(line + Self.terms(code.joined(separator: " "))) ? .partly : .unrelated
        }
        if line.contains(where: Self.clients.contains) { return .unrelated }
        let names: [Substring] = ([name] + words).compactMap { $0.lowercased().split(separator: "/").last }
        return names.contains { $0.firstRange(of: "haproxy") != nil } ? .partly : .unrelated
    }

    /// The account of a `USER [GROUP]` clause.
    static func user(_ clause: ArraySlice<String>, _ line: Statement, _ report: inout Report) -> String? {
        if clause.count > 1, clause.first != clause.last {
            report.add(
                .warning,
                line.origin,
                line.keyword,
                "the script runs with the user's own groups",
                "add the user to this group"
            )
        }
        return clause.first.flatMap { $0.isEmpty || OptionType<String>.textViolation($0) != nil ? nil : $0 }
    }

    private static func terms(_ text: String) -> [Substring] {
        text.lowercased().filter { !"[]".contains($0) }.split { !$0.isLetter && !$0.isNumber && !"._".contains($0) }
    }

    private static func concernsProcess(_ terms: [Substring]) -> Bool {
        !processNames.isDisjoint(with: terms) && !processTools.isDisjoint(with: terms)
    }
}
