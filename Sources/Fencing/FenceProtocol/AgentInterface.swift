import Bytes
import Primitives

/// What a fence agent of ours takes (ClusterLabs FenceAgentAPI): its lines of standard input, its command line and its
/// metadata, all from one table.
public struct AgentInterface: Sendable {
    /// A parameter.
    public struct Option: Sendable {
        /// What its value is.
        public enum Kind: Sendable {
            /// Any text.
            case string
            /// A whole number.
            case integer
            /// A whole number of seconds.
            case second
            /// True or false; on a command line it stands without a value.
            case boolean
            /// One of these.
            case choice([String])
            /// A text that must not stand on a command line, where every user of the machine can read it.
            case secret
        }

        let name: String
        let letter: Character?
        let oldName: String?
        let kind: Kind
        let defaultValue: String?
        let isRequired: Bool
        let summary: String

        /// Describes a parameter.
        ///
        /// - Parameters:
        ///   - name: As on standard input; on a command line with `-` for `_`.
        ///   - letter: Its short form on a command line.
        ///   - oldName: Another name that is still understood.
        ///   - kind: What its value is.
        ///   - defaultValue: The value where none is given.
        ///   - isRequired: Whether the agent needs it.
        ///   - summary: One line about it.
        public init(
            _ name: String,
            _ letter: Character? = nil,
            oldName: String? = nil,
            is kind: Kind = .string,
            default defaultValue: String? = nil,
            isRequired: Bool = false,
            summary: String
        ) {
            self.name = name
            self.letter = letter
            self.oldName = oldName
            self.kind = kind
            self.defaultValue = defaultValue
            self.isRequired = isRequired
            self.summary = summary
        }

        var flag: String { "--" + name.map { $0 == "_" ? "-" : String($0) }.joined() }
        var isFlag: Bool { if case .boolean = kind { true } else { false } }
        var isSecret: Bool { if case .secret = kind { true } else { false } }
    }

    /// Why a command line is not understood.
    public enum Refusal: Error, Hashable, Sendable, CustomStringConvertible {
        /// There is no such option.
        case unknown(String)
        /// It needs a value.
        case noValue(String)
        /// It is a secret.
        case secret(String)

        /// The text form.
        public var description: String {
            switch self {
            case .unknown(let word): "unknown option \(word); --help lists them"
            case .noValue(let word): "\(word) needs a value"
            case .secret(let word):
                "\(word) is not accepted on the command line, where every user can read it: pass it on "
                    + "standard input (name=value lines, no options), or use --password-file or --password-script"
            }
        }
    }

    /// The agent's file name.
    public let name: String
    let summary: String
    let description: String
    let options: [Option]
    /// What it can do, in the order in which metadata names it.
    public let actions: [String]

    /// Describes an agent.
    public init(name: String, summary: String, description: String, options: [Option], actions: [String]) {
        self.name = name
        self.summary = summary
        self.description = description
        self.options = options
        self.actions = actions
    }

    /// Puts defaults in where nothing is given, or nothing but a name.
    private func completed(_ given: [String: String]) -> [String: String] {
        let defaults = options.compactMap { option in option.defaultValue.map { (option.name, $0) } }
        return given.merging(defaults) { $0.isEmpty ? $1 : $0 }
    }

    /// Reads `name=value` lines: unknown names are ignored, as the API wants it, and the last value of a name wins.
    ///
    /// - Returns: The values by name, with defaults for those that are not given.
    public func values(input: [UInt8]) -> [String: String] {
        var result: [String: String] = [:]
        for line in ByteOrderMark.removed(from: input).split(whereSeparator: { $0 == 10 || $0 == 13 }) {
            let text = line.trimming { $0 <= 0x20 }
            guard text.first != UInt8(ascii: "#"), let equals = text.firstIndex(of: UInt8(ascii: "=")) else { continue }
            let word = String(decoding: text[..<equals].trimming { $0 <= 0x20 }, as: UTF8.self)
            guard let option = options.first(where: { $0.name == word || $0.oldName == word }) else { continue }
            var value = text[(equals + 1)...]
            if value.count > 1, value.first == UInt8(ascii: "\""), value.last == UInt8(ascii: "\"") {
                value = value.dropFirst().dropLast()
            }
            result[option.name] = String(decoding: value, as: UTF8.self)
        }
        return completed(result)
    }

    /// Reads a command line: `--name=value`, `--name value`, `-n value` or `-nvalue`.
    ///
    /// - Returns: The values by name, with defaults for those that are not given.
    /// - Throws: The first word that is not understood.
    public func values(words: [String]) throws(Refusal) -> [String: String] {
        var result: [String: String] = [:]
        var rest = words[...]
        while let word = rest.popFirst() {
            let (option, attached) = try option(for: word)
            guard !option.isSecret else { throw .secret(option.flag) }
            if option.isFlag {
                result[option.name] = attached ?? "1"
            } else if let value = attached ?? rest.popFirst() {
                result[option.name] = value
            } else {
                throw .noValue(word)
            }
        }
        return completed(result)
    }

    private func option(for word: String) throws(Refusal) -> (Option, attached: String?) {
        if word.hasPrefix("--") {
            let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            let isMeant = { (option: Option) in
                option.flag == parts[0] || option.oldName.map { "--\($0)" == parts[0] } == true
            }
            // Only the name is repeated: a value may be a secret that was meant for another option.
            guard let option = options.first(where: isMeant) else { throw .unknown(parts[0]) }
            return (option, parts.count > 1 ? parts[1] : nil)
        }
        guard word.first == "-" else { throw .unknown("without a dash") }
        let letters = word.dropFirst()
        guard let letter = letters.first, let option = options.first(where: { $0.letter == letter })
        else { throw .unknown(String(word.prefix(2))) }
        return (option, letters.count > 1 ? String(letters.dropFirst()) : nil)
    }

    /// What `--help` prints.
    public var help: String {
        let lines = options.map { option in
            let short = option.letter.map { "-\($0), " } ?? "    "
            let value = option.isFlag ? "" : "=…"
            let long = short + option.flag + value
            let note = option.isSecret ? " (only on standard input)" : ""
            let tail = option.defaultValue.map { " [\($0)]" } ?? ""
            return "  " + long + String(repeating: " ", count: max(2, 30 - long.count)) + option.summary + note + tail
        }
        let head = [description, "", "Options, or name=value lines on standard input:"]
        return (head + lines + ["Actions: " + actions.joined(separator: ", ")]).joined(separator: "\n")
    }
}
