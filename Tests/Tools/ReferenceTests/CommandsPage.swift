import ArgumentParser
import FoundationEssentials

@testable import HavenCommands
@testable import manpages

/// The reference page of `haven`, from its command tree.
enum CommandsPage {
    static func text() throws -> String {
        let root = try JSONDecoder().decode(CommandTree.self, from: Data(HavenCommand._dumpHelp().utf8)).command
        var page = Markdown("Commands", source: "the command tree of haven")
        page.prose([root.abstract, root.discussion].compactMap(\.self).joined(separator: "\n\n"))
        page.prose(
            """
            Every command takes `--help`. `haven --generate-completion-script bash` (or `zsh`, `fish`) prints a
            completion script, which also completes options and their values.
            """
        )
        page.table(["command", "purpose"], root.visibleSubcommands.map(row))
        let shared = sharedRows(of: root)
        page.heading("Shared options")
        page.prose("These have the same meaning in every command whose synopsis has them, unless it describes them.")
        page.table(["option", "meaning"], shared)
        for command in root.visibleSubcommands { add(command, without: shared, to: &page) }
        return page.text
    }

    /// For each option, the description that most commands have, if at least five do.
    private static func sharedRows(of root: CommandTree.Command) -> [[String]] {
        func rows(_ command: CommandTree.Command) -> [[String]] {
            command.visibleArguments.map(row) + command.visibleSubcommands.flatMap(rows)
        }
        let counts = Dictionary(rows(root).filter { $0[0].hasPrefix("`-") }.map { ($0, 1) }, uniquingKeysWith: +)
        return Dictionary(grouping: counts.filter { $0.value >= 5 }) { $0.key[0] }.sorted { $0.key < $1.key }
            .compactMap { $0.value.max { ($0.value, $0.key[1]) < ($1.value, $1.key[1]) }?.key }
    }

    private static func title(_ command: CommandTree.Command) -> String { command.path.joined(separator: " ") }

    private static func row(_ command: CommandTree.Command) -> [String] {
        ["[`\(title(command))`](\(Markdown.anchor(title(command))))", escaped(command.abstract ?? "")]
    }

    private static func escaped(_ text: String) -> String {
        text.replacing("<", with: "\\<").replacing("*", with: "\\*")
    }

    private static func add(_ command: CommandTree.Command, without shared: [[String]], to page: inout Markdown) {
        page.heading(title(command), depth: min(command.path.count, 3))
        let aliases = (command.aliases ?? []).map { "Alias: `\($0)`." }
        let usual = command.defaultSubcommand.map { "The default command is `\($0)`." }
        page.prose(([escaped(command.abstract ?? "")] + aliases + [usual ?? ""]).joined(separator: " "))
        if command.visibleSubcommands.isEmpty || !command.visibleArguments.isEmpty {
            page.code(Markdown.filled((command.path + command.synopsis).joined(separator: " "), indent: "    "))
        }
        for paragraph in (command.discussion ?? "").split(separator: "\n\n") {
            // Examples and lists keep their line breaks.
            if paragraph.hasPrefix("haven ") && !paragraph.hasSuffix(".") || paragraph.contains("\n") {
                page.terminal(String(paragraph))
            } else {
                page.prose(escaped(String(paragraph)))
            }
        }
        let own = command.visibleArguments.map(row).filter { !shared.contains($0) }
        if !own.isEmpty { page.table(["argument", "meaning"], own) }
        if !command.visibleSubcommands.isEmpty {
            page.table(["command", "purpose"], command.visibleSubcommands.map(row))
        }
        for subcommand in command.visibleSubcommands { add(subcommand, without: shared, to: &page) }
    }

    private static func row(_ argument: CommandTree.Argument) -> [String] {
        let sentences = argument.sentences.map { sentence in
            // A list of options has a page of its own.
            guard let file = sentence.firstMatch(of: /docs\/reference\/([a-z-]+)\.md:\n/)?.1 else {
                return escaped(sentence)
            }
            return "See [\(file.replacing("-", with: " "))](\(file).md)."
        }
        return ["`\(argument.term(names: argument.names))`", sentences.joined(separator: " ")]
    }
}
