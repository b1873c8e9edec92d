/// What a program that uses ArgumentParser prints for `--experimental-dump-help`.
struct CommandTree: Decodable {
    let command: Command

    struct Command: Decodable {
        let commandName: String
        let superCommands: [String]?
        let aliases: [String]?
        let abstract: String?
        let discussion: String?
        let shouldDisplay: Bool
        let defaultSubcommand: String?
        let subcommands: [Command]?
        let arguments: [Argument]?

        /// The words that run it, such as `haven resource create`.
        var path: [String] { (superCommands ?? []) + [commandName] }

        /// The arguments in a usage line.
        var synopsis: [String] {
            let words: [String] = visibleArguments.map { argument in
                let usage: String = argument.term(names: argument.preferredName.map { [$0] })
                let repeated: String = usage + (argument.isRepeating ? " ..." : "")
                return argument.isOptional ? "[\(repeated)]" : repeated
            }
            return visibleSubcommands.isEmpty ? words : words + [defaultSubcommand == nil ? "<command>" : "[<command>]"]
        }

        var visibleSubcommands: [Command] {
            (subcommands ?? []).filter { $0.shouldDisplay && $0.commandName != "help" }
        }

        /// Every command has `--help` and `--version`; only the root lists them.
        var visibleArguments: [Argument] {
            (arguments ?? []).filter { argument in
                let isGlobal: Bool = argument.kind == .flag && ["help", "version"].contains(argument.valueName)
                return argument.shouldDisplay && (!isGlobal || path.count == 1)
            }
        }
    }

    struct Argument: Decodable {
        enum Kind: String, Decodable { case positional, option, flag }

        struct Name: Decodable {
            let kind: String
            let name: String

            var spelling: String { (kind == "long" ? "--" : "-") + name }
        }

        let kind: Kind
        let shouldDisplay: Bool
        let isOptional: Bool
        let isRepeating: Bool
        let names: [Name]?
        let preferredName: Name?
        let valueName: String?
        let defaultValue: String?
        let allValues: [String]?
        let abstract: String?
        let discussion: String?

        var sentences: [String] {
            var sentences: [String] = [abstract, discussion].compactMap { $0 }
            if let allValues, !allValues.isEmpty { sentences.append("Values: \(allValues.joined(separator: ", ")).") }
            if let defaultValue, !defaultValue.isEmpty { sentences.append("Default: \(defaultValue).") }
            return sentences
        }

        func term(names: [Name]?) -> String {
            let spellings: String = (names ?? []).map(\.spelling).joined(separator: ", ")
            let value: String = "<\(valueName ?? "value")>"
            switch kind {
            case .positional: return value
            case .option: return "\(spellings) \(value)"
            case .flag: return spellings
            }
        }
    }
}
