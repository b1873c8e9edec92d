/// The `Exec…` lines of a former program's unit, sorted by what its stand-in does with them.
struct UnitCommands: Codable, Equatable {
    private enum Role {
        /// It runs, checks or signals the program, which the stand-in replaces.
        case own
        /// The stand-in runs it too.
        case kept
        /// The site wrote it, and the stand-in cannot run it.
        case lost
    }

    private static let keys: [String] = [
        "ExecStartPre", "ExecStart", "ExecStartPost", "ExecReload", "ExecStop", "ExecStopPost",
    ]
    private static let signallers: Set<Substring> = ["kill", "killall", "pkill"]

    /// The values of each key, as the unit files have them.
    private var lines: [String: [String]] = [:]
    private let program: FormerProgram

    /// Reads a unit file and its drop-ins, in systemd's order.
    init(_ texts: [String], of program: FormerProgram) {
        self.program = program
        for text in texts {
            var (section, line): (String, String) = ("", "")
            for raw in text.split(whereSeparator: \.isNewline).map(Self.trimmed) + [""] {
                if raw.hasPrefix("#") || raw.hasPrefix(";") { continue }
                line += raw.hasSuffix("\\") ? raw.dropLast() + " " : raw
                if raw.hasSuffix("\\") { continue }
                if line.hasPrefix("[") { section = line }
                let key: String = Self.trimmed(line.prefix { $0 != "=" })
                let value: String = Self.trimmed(line.drop { $0 != "=" }.dropFirst())
                line = ""
                guard section == "[Service]", Self.keys.contains(key) else { continue }
                lines[key] = value.isEmpty ? [] : (lines[key] ?? []) + [value]
            }
        }
    }

    /// The commands that will no longer run, without their arguments, which may be secret.
    func losses(keepsCommands: Bool) -> [String] {
        Self.keys.flatMap { key in
            (lines[key] ?? []).filter { role(of: $0, key) == .lost || !keepsCommands && role(of: $0, key) == .kept }
                .filter { Self.name(of: $0) != "sleep" }.map { "\(key)=\(Self.executable(of: $0))" }
        }
    }

    /// The lines of a drop-in that replace the program's commands, and keep the site's.
    func settings(start: String, reload: String, stop: String, keepsCommands: Bool) -> [String] {
        func kept(_ values: some Sequence<String>, _ key: String) -> [String] {
            keepsCommands ? values.filter { role(of: $0, key) == .kept } : []
        }
        func replacing(_ key: String, _ values: [String]) -> [String] { ([""] + values).map { "\(key)=\($0)" } }
        // Without a reset, the lines that the site adds later apply too.
        let around: [String] = ["ExecStartPre", "ExecStartPost"].flatMap { key -> [String] in
            let all: [String] = lines[key] ?? []
            return kept(all, key) == all ? [] : replacing(key, kept(all, key))
        }
        let reloads: [String] = lines["ExecReload"] ?? []
        let signal: Int = reloads.lastIndex(where: isSignal) ?? reloads.count
        let sequence: [String] =
            kept(reloads[..<signal], "ExecReload") + [reload] + kept(reloads[signal...], "ExecReload")
        return around + replacing("ExecStart", [start]) + replacing("ExecReload", sequence)
            + replacing("ExecStop", []) + replacing("ExecStopPost", [stop])
    }

    private func role(of command: String, _ key: String) -> Role {
        let (name, words): (Substring, [Substring]) = (Self.name(of: command), Self.words(of: command))
        let isCleanup: Bool =
            name == "rm"
            && words.dropFirst().allSatisfy { $0.first == "-" || $0.hasSuffix(".sock") || $0.hasSuffix(".pid") }
        if name == program.processName || name == "corosync-cfgtool" || isSignal(command) || isCleanup { return .own }
        // A shell that runs or signals the program may do more.
        let runsProgram: Bool = words.contains { $0.hasSuffix("bin/\(program.processName)") }
        let isShell: Bool = ["sh", "bash", "dash"].contains(name)
        switch key {
        case "ExecStart": return runsProgram && !isShell ? .own : .lost
        // They clean up after a program that has ended, whereas Haven goes on serving.
        case "ExecStop", "ExecStopPost": return .lost
        // Without a signal, the site's command is the one that reloads the program.
        case "ExecReload" where !(lines[key] ?? []).contains(where: isSignal): return .lost
        default: return runsProgram || words.contains(where: Self.isMainProcess) ? .lost : .kept
        }
    }

    private func isSignal(_ command: String) -> Bool {
        Self.signallers.contains(Self.name(of: command))
            && Self.words(of: command).contains { Self.isMainProcess($0) || $0 == program.processName }
    }

    private static func isMainProcess(_ word: Substring) -> Bool { word.firstRange(of: "MAINPID") != nil }

    private static func words(of command: String) -> [Substring] {
        command.drop(while: "-@+!:".contains).split { $0.isWhitespace || "\"';".contains($0) }
    }

    private static func executable(of command: String) -> Substring { words(of: command).first ?? "" }

    private static func name(of command: String) -> Substring {
        executable(of: command).split(separator: "/").last ?? ""
    }

    private static func trimmed(_ text: Substring) -> String {
        String(text.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
    }
}
