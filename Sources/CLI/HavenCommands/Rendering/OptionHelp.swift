import ArgumentParser
import ConfigurationSchema

/// The `--help` text and the shell completion for the options of a table.
struct OptionHelp {
    private let options: [OptionDescription]
    private let page: String
    private let separator: String

    /// Describes options.
    ///
    /// - Parameters:
    ///   - options: The options.
    ///   - page: The name of their reference page.
    ///   - separator: What stands between a name and its value.
    init(_ options: [OptionDescription], page: String, separator: String = "=") {
        self.options = options
        self.page = page
        self.separator = separator
    }

    /// Each option with its syntax, summary and default.
    var text: String {
        let items: [String] = options.map { option in
            let syntax: String = option.values == .flag ? "" : separator + option.values.syntax
            let hasDefault: Bool = option.values != .flag && !option.defaultText.isEmpty
            return "\(option.name)\(syntax): \(option.summary)\(hasDefault ? " (\(option.defaultText))" : "")"
        }
        return (["Options, with their defaults; details are in docs/reference/\(page).md:"] + items)
            .joined(separator: "\n")
    }

    /// Completes options, and the values of those that have few.
    var settings: CompletionKind {
        let words: [String] = options.flatMap { option in
            let keywords: [String] = option.values.keywords
            // The name of an operation option begins with its operation, which is another argument.
            let name: String = String(option.name.split(separator: " ").last ?? "")
            guard separator == "=" else { return [name] + keywords }
            return keywords.isEmpty ? ["\(name)="] : keywords.map { "\(name)=\($0)" }
        }
        return .list(Set(words).sorted())
    }

    /// Completes the names of options.
    var names: CompletionKind { .list(options.map(\.name)) }
}
