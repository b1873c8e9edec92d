import ArgumentParser
import FoundationEssentials

/// Writes the manual pages for `packaging/stage`.
@main
struct ManPages: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "manpages",
        abstract: "Write manual pages from a program's help on standard input."
    )

    @Argument(help: "tree for the output of --experimental-dump-help, or a fence agent's name for that of its --help.")
    var source: String

    @Argument(help: "The section of the manual.")
    var section: String

    @Argument(help: "The version in the footer.")
    var version: String

    @Argument(help: "The output directory.")
    var directory: String

    func run() throws {
        var input: String = ""
        while let line: String = readLine(strippingNewline: false) { input += line }
        guard !input.isEmpty else { throw ValidationError("standard input is empty: the program printed no help") }
        let manual: Manual = Manual(section: section, version: version)
        let pages: [ManPage] =
            source == "tree"
            ? manual.pages(of: try JSONDecoder().decode(CommandTree.self, from: Data(input.utf8)).command)
            : [manual.page(ofFenceAgent: source, help: input)]
        for page in pages {
            try page.text.write(toFile: "\(directory)/\(page.name).\(section)", atomically: false, encoding: .utf8)
        }
    }
}
