import ArgumentParser
import Testing

@testable import HavenCommands

/// A command that can be run, with the options that its help shows.
struct ListedCommand {
    let path: String
    let options: Set<String>

    static let all = below(HavenCommand.self, path: [])

    private static func below(_ parent: any ParsableCommand.Type, path: [String]) -> [ListedCommand] {
        parent.configuration.subcommands.flatMap { command -> [ListedCommand] in
            let words = path + [command._commandName]
            let children = below(command, path: words)
            guard command is any AgentCommand.Type else { return children }
            return [ListedCommand(path: words.joined(separator: " "), options: options(of: command))] + children
        }
    }

    private static func options(of command: any ParsableCommand.Type) -> Set<String> {
        let lines = command.helpMessage(columns: 1000).split(separator: "\n").drop { $0 != "OPTIONS:" }
        let terms = lines.filter { $0.hasPrefix("  -") }.flatMap { $0.dropFirst(2).split(separator: "  ").prefix(1) }
        return Set(terms.flatMap { $0.split { " ,/".contains($0) } }.map(String.init))
    }
}

/// Every command has the script options of its kind.
@Suite
struct CommandTreeTests {
    /// The commands that neither read from the cluster nor change it, with the reason.
    static let neither = [
        "cluster cib": "writes a cluster file",
        "cluster token": "prints one secret for a pipe",
        "cluster enable": "changes the host's boot settings",
        "cluster disable": "changes the host's boot settings",
        "cluster destroy": "leaves no cluster to wait for",
        "cluster report": "writes an archive",
        "report": "writes an archive",
        "import": "writes a cluster file",
        "takeover": "creates or removes the cluster, and always waits",
        "cluster bootstrap": "creates or joins the cluster, and always waits",
        "resource debug-start": "bypasses the cluster",
        "status wait": "only waits",
        "status xml": "prints XML",
        "lab": "runs another program",
    ]

    /// The changes that act on the running cluster, and so cannot be staged.
    static let live: Set<String> = [
        "cluster setup", "cluster join", "cluster start", "cluster stop", "cluster cib-push", "quorum unblock",
        "key rotate", "key retire", "node add", "node remove", "resource move", "resource ban", "resource clear",
        "resource cleanup", "resource restart", "resource failcount reset", "stonith fence", "stonith confirm",
        "lb stick", "resource relocate run", "config rollback", "config restore", "config checkpoint restore",
        "node replace", "resource refresh", "lb cert load", "lb cert remove", "lb sync",
    ]

    @Test
    func `Each command reads and has --json, or changes and has --wait`() {
        let unclassified = ListedCommand.all.filter { $0.options.isDisjoint(with: ["--json", "--wait"]) }.map(\.path)
        #expect(Set(unclassified).symmetricDifference(Self.neither.keys).sorted() == [])
    }

    @Test
    func `Each change has -f, unless it acts on the running cluster`() {
        let unstaged = ListedCommand.all.filter { $0.options.contains("--wait") && !$0.options.contains("-f") }
        #expect(Set(unstaged.map(\.path)).symmetricDifference(Self.live).sorted() == [])
    }

    @Test
    func `Creating and deleting are repeatable, and the configuration is shown from a file`() {
        let required = [
            "create": "--if-not-exists", "add": "--if-not-exists", "delete": "--if-exists", "remove": "--if-exists",
            "config": "-f",
        ]
        let lacking = ListedCommand.all.filter { command in
            let option = command.path.split(separator: " ").last.flatMap { required[String($0)] }
            return option.map { !command.options.contains($0) } ?? false
        }
        #expect(lacking.map(\.path) == [])
    }
}
