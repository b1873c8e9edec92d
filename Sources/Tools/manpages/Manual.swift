/// Makes manual pages from what the programs report about their own command lines.
struct Manual {
    let section: String
    let version: String

    /// One page for the program, and one for each of its commands with all that is below it.
    func pages(of root: CommandTree.Command) -> [ManPage] {
        var overview: ManPage = page(of: root)
        if !root.visibleSubcommands.isEmpty { overview.heading("COMMANDS") }
        var pages: [ManPage] = []
        for command in root.visibleSubcommands {
            var page: ManPage = page(of: command)
            overview.item(
                command.path.joined(separator: " "),
                "\(command.abstract ?? "") See \(page.name)(\(section))."
            )
            if !command.visibleSubcommands.isEmpty { page.heading("COMMANDS") }
            addSubcommands(of: command, to: &page)
            page.heading("SEE ALSO")
            page.paragraphs("\(root.commandName)(\(section))")
            pages.append(page)
        }
        return [overview] + pages
    }

    /// The page of a fence agent, from its `--help`: a description, then an indented line for each option.
    func page(ofFenceAgent name: String, help: String) -> ManPage {
        var page: ManPage = ManPage(name: name, summary: "fence agent of Haven", section: section, version: version)
        page.heading("SYNOPSIS")
        page.synopsis(command: name, arguments: ["[options]"])
        page.synopsis(command: name, arguments: ["--version"])
        page.heading("DESCRIPTION")
        for line in help.split(separator: "\n") {
            let columns: [String] = line.split(separator: "  ").map { String($0.drop { $0 == " " }) }
            if line.hasPrefix(" "), let option: String = columns.first {
                page.item(option, columns.dropFirst().joined(separator: " "))
            } else {
                page.paragraphs(String(line))
            }
        }
        page.heading("SEE ALSO")
        page.paragraphs("haven-stonith(1)")
        return page
    }

    private func page(of command: CommandTree.Command) -> ManPage {
        var page: ManPage = ManPage(
            name: command.path.joined(separator: "-"),
            summary: command.abstract ?? "",
            section: section,
            version: version
        )
        page.heading("SYNOPSIS")
        addSynopsis(of: command, to: &page)
        page.heading("DESCRIPTION")
        addDescription(of: command, to: &page)
        if !command.visibleArguments.isEmpty { page.heading("OPTIONS") }
        addArguments(of: command, to: &page)
        return page
    }

    private func addSubcommands(of parent: CommandTree.Command, to page: inout ManPage) {
        for command in parent.visibleSubcommands {
            page.subheading(command.path.joined(separator: " "))
            addSynopsis(of: command, to: &page)
            addDescription(of: command, to: &page)
            addArguments(of: command, to: &page)
            addSubcommands(of: command, to: &page)
        }
    }

    private func addSynopsis(of command: CommandTree.Command, to page: inout ManPage) {
        page.synopsis(command: command.path.joined(separator: " "), arguments: command.synopsis)
    }

    private func addDescription(of command: CommandTree.Command, to page: inout ManPage) {
        page.paragraphs(command.abstract)
        page.paragraphs(command.discussion)
        if let aliases: [String] = command.aliases, !aliases.isEmpty {
            page.paragraphs("Aliases: \(aliases.joined(separator: ", ")).")
        }
        page.paragraphs(command.defaultSubcommand.map { "The default command is \($0)." })
    }

    private func addArguments(of command: CommandTree.Command, to page: inout ManPage) {
        for argument in command.visibleArguments {
            page.item(argument.term(names: argument.names), argument.sentences.joined(separator: "\n"))
        }
    }
}
