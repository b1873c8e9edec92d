import AdminAPI

/// The command line of a tool, read as GLib and getopt do: `-n x`, `-nx`, `-Gq`, `--name x`, `--name=x`.
struct ToolOptions {
    /// One option that a tool knows.
    struct Option {
        /// What is asked for; the same for all spellings.
        var name: String
        /// Its spellings, with their dashes.
        var spellings: [String]
        var value = Value.none

        /// Whether it takes a value.
        enum Value {
            case none
            case required
            /// The next word, unless that is an option.
            case optional
        }

        init(_ name: String, _ spellings: String, _ value: Value = .none) {
            self.name = name
            self.spellings = spellings.split(separator: " ").map(String.init)
            self.value = value
        }
    }

    /// What was given, in order; a later one counts more.
    private(set) var given: [(name: String, value: String?)] = []

    /// Reads words.
    ///
    /// - Throws: For an option that is not known, with its name. What is no option is passed over, as by GLib.
    init(_ words: [String], _ known: [Option], of tool: AgentTool) throws(ToolFailure) {
        var rest = words[...]
        while let word = rest.popFirst() {
            guard word.hasPrefix("-"), word != "-" else { continue }
            if word == "--" { return }
            if word.hasPrefix("--") {
                let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
                let option = try Self.find(parts[0], known, tool)
                try take(option, parts.count > 1 ? parts[1] : nil, &rest)
                continue
            }
            var letters = word.dropFirst()
            while let letter = letters.popFirst() {
                let option = try Self.find("-\(letter)", known, tool)
                let attached = option.value == .none || letters.isEmpty ? nil : String(letters)
                if attached != nil { letters = "" }
                try take(option, attached, &rest)
            }
        }
    }

    private static func find(_ word: String, _ known: [Option], _ tool: AgentTool) throws(ToolFailure) -> Option {
        guard let option = known.first(where: { $0.spellings.contains(word) }) else { throw tool.unsupported(word) }
        return option
    }

    private mutating func take(
        _ option: Option,
        _ attached: String?,
        _ rest: inout ArraySlice<String>
    ) throws(ToolFailure) {
        var value = attached
        switch option.value {
        case .none: break
        case .required:
            if value == nil { value = rest.popFirst() }
            guard value != nil else { throw ToolFailure(.usage, "Missing argument for \(option.spellings[0])") }
        case .optional:
            if value == nil, let next = rest.first, !next.hasPrefix("-") { value = rest.popFirst() }
        }
        given.append((option.name, value))
    }

    func has(_ name: String) -> Bool { given.contains { $0.name == name } }

    func value(_ name: String) -> String? { given.last { $0.name == name }?.value }

    /// The last one of these that was given.
    func last(of names: [String]) -> String? { given.last { names.contains($0.name) }?.name }
}
