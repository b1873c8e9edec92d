internal import CLinux

/// The variables that a site gives its resource and fence agents, in the syntax of systemd's `EnvironmentFile=`.
public struct SiteEnvironment: Equatable, Sendable {
    /// The file, which is read for each call of an agent.
    public static let standardPath: String = "/etc/haven/environment"
    /// The size limit of the file, which keeps it below the kernel's limit for a program's environment.
    public static let longestFile: Int = 64 * 1024

    /// The valid assignments; the last one of a name counts.
    public private(set) var variables: [String: String] = [:]
    /// What was ignored and why, without quoting the file, which may hold secrets.
    public private(set) var problems: [String] = []

    /// The variables, with the system's `PATH` and `LANG` as defaults.
    public var forAgents: [String: String] {
        var defaults: [String: String] = ["PATH": Invocation.searchPath, "LC_ALL": "C"]
        defaults["LANG"] = Self.language
        return defaults.merging(variables) { $1 }
    }

    private static let language: String? = Invocation.currentEnvironment()["LANG"]

    /// Reads a file; a missing one is empty.
    public init(path: String = standardPath) {
        guard let bytes: [UInt8] = readRegularFile(path, limit: Self.longestFile + 1), bytes.count <= Self.longestFile
        else {
            if access(path, F_OK) == 0 {
                problems = ["\(path) is ignored; make it a readable file of at most \(Self.longestFile / 1024) KiB"]
            }
            return
        }
        let text: String = String(decoding: bytes, as: UTF8.self)
        var rest: Substring = Substring(text.map { $0 == "\r\n" ? "\n" : $0 }).drop { $0 == "\u{FEFF}" }
        var line: Int = 1
        while !rest.isEmpty {
            let before: Substring = rest
            if let problem: String = takeLine(&rest) {
                problems.append("\(path):\(line) is ignored: \(problem)")
                rest = before
            }
            rest = rest.drop { $0 != "\n" }.dropFirst()
            line += before[..<rest.startIndex].count { $0 == "\n" }
        }
    }

    /// The lines that set some variables.
    public static func text(of variables: [String: String]) -> String {
        variables.sorted { $0.key < $1.key }.map { name, value in
            "\(name)=\"\(value.map { escapable.contains($0) ? "\\\($0)" : "\($0)" }.joined())\"\n"
        }.joined()
    }

    /// What a backslash escapes within double quotes.
    private static let escapable: String = "\"\\`$"

    private static func isBlank(_ character: Character) -> Bool { character == " " || character == "\t" }

    /// Consumes an assignment, and returns what is wrong with it.
    private mutating func takeLine(_ rest: inout Substring) -> String? {
        rest = rest.drop(while: Self.isBlank)
        guard let first: Character = rest.first, !"#;\n".contains(first) else { return nil }
        if rest.hasPrefix("export ") { rest = rest.drop { $0 != " " }.drop(while: Self.isBlank) }
        let name: Substring = rest.prefix { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
        rest = rest[name.endIndex...].drop(while: Self.isBlank)
        guard name.first?.isNumber == false, rest.popFirst() == "=" else { return "write NAME=VALUE" }
        guard let value: String = Self.takeValue(&rest) else { return "add the closing quote" }
        variables[String(name)] = value
        return nil
    }

    private static func takeValue(_ rest: inout Substring) -> String? {
        var value: String = ""
        rest = rest.drop(while: isBlank)
        while let quote: Character = rest.first, quote == "\"" || quote == "'" {
            rest.removeFirst()
            while rest.first != quote {
                guard let next: Character = rest.popFirst() else { return nil }
                let isEscape: Bool =
                    quote == "\"" && next == "\\" && rest.first.map { $0 == "\n" || escapable.contains($0) } == true
                value += isEscape ? takeEscaped(&rest) : String(next)
            }
            rest = rest.dropFirst().drop(while: isBlank)
        }
        var blanks: String = ""
        while rest.first != "\n", let next: Character = rest.popFirst() {
            if isBlank(next) {
                blanks.append(next)
            } else {
                value += exchange(&blanks, with: "") + (next == "\\" ? takeEscaped(&rest) : String(next))
            }
        }
        return value
    }

    /// A backslash before the end of a line joins two lines.
    private static func takeEscaped(_ rest: inout Substring) -> String {
        rest.popFirst().map { $0 == "\n" ? "" : String($0) } ?? ""
    }
}
