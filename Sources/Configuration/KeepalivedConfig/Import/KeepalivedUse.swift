import ClusterModel

/// What a tracked script does to keepalived itself.
enum KeepalivedUse {
    case unrelated
    /// It stops keepalived in a way that a node check intercepts.
    case stops(setsExitCode: Bool)
    /// It stops or restarts keepalived in another way.
    case controls

    /// A longer command is not matched, which bounds the time of the regular expression.
    private static let longestCommand: Int = 256
    private static let reservedWords: Set<Substring> = ["if", "then", "else", "elif", "do", "{", "(", "!"]
    private static let verbs: Set<Substring> = ["stop", "restart", "kill", "killall", "pkill"]
    private static let printers: Set<Substring> = ["echo", "printf", "logger", "mail"]

    init(_ command: ScriptCommand) {
        let hasShell: Bool = KeepalivedStop.isShell(command.words[0])
        let isInline: Bool = hasShell && command.words.count > 2 && command.words[1] == "-c"
        let file: [Substring] = (command.content ?? "").split(whereSeparator: \.isNewline)
        let interpreter: [Substring]? = file.first.flatMap { $0.hasPrefix("#!") ? $0.split(separator: " ") : nil }
        // A shell's options would be lost, and so would a wrapper such as `timeout`.
        let isSourced: Bool =
            command.words.dropFirst(hasShell ? 1 : 0).first == command.path
            && (hasShell || interpreter?.last.map(KeepalivedStop.isShell) ?? true)
        let traced: [Substring] = isInline ? [command.words[2][...]] : isSourced ? file : []
        let stop: Regex<AnyRegexOutput>? = try? Regex(KeepalivedStop.pattern)
        let commands: [[Substring]] = traced.flatMap(Self.commands)
        let stops: Bool = commands.lazy.map { $0.joined(separator: " ") }.contains {
            $0.utf8.count <= Self.longestCommand && (try? stop?.prefixMatch(in: $0)) != nil
        }
        if stops {
            self = .stops(setsExitCode: commands.contains { $0.first == "exit" && $0.count > 1 && $0[1] != "0" })
        } else {
            self = Self.controlsKeepalived(file + traced) ? .controls : .unrelated
        }
    }

    /// The simple commands of a line, without those that only print text.
    private static func commands(_ line: Substring) -> [[Substring]] {
        line.prefix { $0 != "#" }.split(whereSeparator: ";&|".contains).map {
            Array($0.split(whereSeparator: \.isWhitespace).drop(while: reservedWords.contains))
        }.filter { !printers.contains($0.first ?? "") }
    }

    /// A variable that was set from keepalived's name or PID file stands for it.
    private static func controlsKeepalived(_ lines: [Substring]) -> Bool {
        func names(_ words: some Sequence<Substring>) -> [Substring] {
            words.flatMap { $0.split(whereSeparator: "\"'`()[],=${}".contains) }.compactMap {
                $0.split(separator: "/").last
            }
        }
        var variables: Set<Substring> = []
        for simple in lines.map(commands) {
            let all: Set<Substring> = Set(names(simple.joined()))
            let isNamed: Bool = !all.isDisjoint(with: ["keepalived", "keepalived.service", "keepalived.pid"])
            let operands: [Substring] = simple.flatMap { words in
                names(words.prefix { !$0.contains(">") }).drop { !verbs.contains($0) }
            }
            if isNamed && !all.isDisjoint(with: verbs) || !variables.isDisjoint(with: operands), !all.contains("-0") {
                return true
            }
            guard isNamed || !all.isDisjoint(with: variables) else { continue }
            variables.formUnion(simple.joined().filter { $0.contains("=") }.map { $0.prefix { $0 != "=" } })
        }
        return false
    }
}
