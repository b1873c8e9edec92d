import ArgumentParser
import ConfigurationSchema

/// The `--help` text and the shell completion for the options of a table.
struct OptionHelp {
    // Stored, because ArgumentParser evaluates the help and the completion of an argument many times in one parse.

    /// Each option with its syntax, summary and default.
    let text: String
    /// Completes options, and the values of those that have few.
    let settings: CompletionKind
    /// Completes the names of options.
    let names: CompletionKind

    /// Describes options.
    ///
    /// - Parameters:
    ///   - options: The options.
    ///   - page: The name of their reference page.
    ///   - separator: What stands between a name and its value.
    init(_ options: [OptionDescription], page: String, separator: String = "=") {
        text = Self.text(options, page: page, separator: separator)
        settings = Self.settings(options, separator: separator)
        names = .list(options.map(\.name))
    }

    private static func text(_ options: [OptionDescription], page: String, separator: String) -> String {
        let items: [String] = options.map { option in
            let syntax: String = option.values == .flag ? "" : separator + option.values.syntax
            let hasDefault: Bool = option.values != .flag && !option.defaultText.isEmpty
            return "\(option.name)\(syntax): \(option.summary)\(hasDefault ? " (\(option.defaultText))" : "")"
        }
        return (["Options, with their defaults; details are in docs/reference/\(page).md:"] + items)
            .joined(separator: "\n")
    }

    private static func settings(_ options: [OptionDescription], separator: String) -> CompletionKind {
        let words: [String] = options.flatMap { option in
            let keywords: [String] = option.values.keywords
            // The name of an operation option begins with its operation, which is another argument.
            let name: String = String(option.name.split(separator: " ").last ?? "")
            guard separator == "=" else { return [name] + keywords }
            return keywords.isEmpty ? ["\(name)="] : keywords.map { "\(name)=\($0)" }
        }
        return .list(Set(words).sorted())
    }
}
