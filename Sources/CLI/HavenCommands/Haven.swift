import AdminAPI
import ArgumentParser
import BuildVersion
import ByteRegex
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives
import ReplicatedState

/// The command `haven`.
public enum Haven {
    /// Runs what a program's path names: one of Pacemaker's tools, a handler of DRBD, or `haven`.
    ///
    /// - Parameters:
    ///   - path: The first word of the command line.
    ///   - arguments: The others.
    ///   - resource: The resource whose agent calls (`OCF_RESOURCE_INSTANCE`); nil where none does.
    ///   - session: The agent of this node, and the terminal.
    /// - Returns: The exit code.
    public static func run(as path: String, _ arguments: [String], resource: String?, _ session: Session) -> Int32 {
        if let name: DRBDHandler.Name = .init(path: path) { return DRBDHandler(session: session).run(name, arguments) }
        return AgentTool(path: path)?.run(arguments, resource: resource, session) ?? run(arguments, session)
    }

    /// Runs a command line (without the program's name) and says which code to exit with.
    public static func run(_ arguments: [String], _ session: Session) -> Int32 {
        var words: [String] = arguments
        do {
            let script: ScriptArguments = try ScriptArguments(arguments)
            let translation: PcsArguments.Translation = try PcsArguments.translate(script.words)
            words = translation.arguments ?? arguments
            do {
                try execute(translation, file: script.file, session)
            } catch let failure as CommandFailure where failure.code == .failed {
                guard let other: PcsArguments.Translation = try PcsFenceResource.translate(words, session) else {
                    throw failure
                }
                try execute(other, file: script.file, session)
            }
            return CommandFailure.Code.done.rawValue
        } catch let failure as CommandFailure {
            if !failure.message.isEmpty { session.printError(prefixed(failure.message)) }
            if failure.code != .unreachable, let question: String = SubcommandSuggestion(words)?.afterFailure {
                session.printError(prefixed(question))
            }
            return failure.code.rawValue
        } catch {
            let code: Int32 = report(error, parsing: words, session)
            // A monitoring system would read the usage error's 2 as CRITICAL.
            guard code != 0, arguments.first == "status", arguments.contains("--check") else { return code }
            let health: ClusterHealth = ClusterHealth(unknown: HavenCommand.message(for: error))
            session.print(CheckText.line(health))
            return health.level.code
        }
    }

    private static func execute(_ translation: PcsArguments.Translation, file: String?, _ session: Session) throws {
        if let words: [String] = translation.arguments { try execute(words, file: file, session) }
        session.note(translation.notes)
    }

    private static func execute(_ words: [String], file: String?, _ session: Session) throws {
        let asksLabForHelp: Bool = words.starts(with: ["help", "lab"])
        var command: any ParsableCommand =
            try HavenCommand.command(for: asksLabForHelp ? ["lab", "help"] + words.dropFirst(2) : words)
        guard let own = command as? any AgentCommand else { return try command.run() }
        try ScriptRun(own, file: file).run(session)
    }

    /// What ArgumentParser threw, or a command that is not ours to render.
    private static func report(_ error: any Error, parsing words: [String], _ session: Session) -> Int32 {
        let text = HavenCommand.fullMessage(for: error)
        switch HavenCommand.exitCode(for: error) {
        // Help and version were asked for.
        case .success:
            if !text.isEmpty { session.print(text) }
            return CommandFailure.Code.done.rawValue
        case .validationFailure:
            session.printError(SubcommandSuggestion(words)?.unknownCommand(parserMessage: text).map(prefixed) ?? text)
            return CommandFailure.Code.usage.rawValue
        case let code:
            if !text.isEmpty { session.printError(text) }
            return code.rawValue
        }
    }

    /// `Error: ` before each line, as ArgumentParser writes its own.
    private static func prefixed(_ message: String) -> String {
        message.split(separator: "\n").map { "Error: \($0)" }.joined(separator: "\n")
    }
}

/// A command that speaks to the agent.
protocol AgentCommand: ParsableCommand {
    func run(_ session: Session) throws(CommandFailure)
}

extension AgentCommand {
    // swift-format-ignore: NoLeadingUnderscores
    /// ArgumentParser's default name, without `String(describing:)`.
    ///
    /// That scans all conformances of the program for each command, which takes half the time of a short command.
    static var _commandName: String {
        configuration.commandName
            ?? "\(Self.self)".reduce("") { $0 + ($1.isUppercase && !$0.isEmpty ? "-" : "") + $1.lowercased() }
    }
}

/// The root of all commands.
struct HavenCommand: ParsableCommand {
    /// The only subcommand that the parser sees.
    private static let selected: TaskLocal<(any ParsableCommand.Type)?> = TaskLocal(wrappedValue: nil)

    static var configuration: CommandConfiguration {
        var result: CommandConfiguration = complete
        if let group: any ParsableCommand.Type = selected.get() { result.subcommands = [group] }
        return result
    }

    /// Parses within the group that the first word names: ArgumentParser's time is quadratic in the number of commands.
    static func command(for words: [String]) throws -> any ParsableCommand {
        let isCompletion: Bool = words.contains { $0.hasPrefix("--generate-completion-script") }
        let group: (any ParsableCommand.Type)? = ScriptArguments.subcommand(words.first, of: complete)
        return try selected.withValue(isCompletion ? nil : group) { try parseAsRoot(words) }
    }

    private static let complete: CommandConfiguration = CommandConfiguration(
        commandName: "haven",
        abstract: "Manage a high-availability cluster: virtual IPs, services, fencing and load balancing.",
        discussion: """
            Exit codes: 0 success, 1 failure, 2 usage error, 3 no agent, or no quorum for a change, 4 incomplete \
            import, 5 changes found by plan --detailed-exitcode. haven status exits with 0 even without quorum; haven \
            status --check has Nagios exit codes.

            For scripts: commands that read take --json (or --output-format=json), changes take --wait[=TIME], and \
            create and delete commands take --if-not-exists and --if-exists. haven -f FILE COMMAND stages a change \
            in a file; see haven cluster cib.
            """,
        version: BuildVersion.text(),
        subcommands: [
            ClusterCommand.self, StatusCommand.self, PlacementCommand.self, QuorumCommand.self, LinkCommand.self,
            KeyCommand.self,
            PropertyCommand.self,
            NodeCommand.self,
            ResourceCommand.self, ConstraintCommand.self, StonithCommand.self, LoadBalancerCommand.self,
            AlertCommand.self, ConfigCommand.self,
            PlanCommand.self, HistoryCommand.self, ReplayCommand.self, ApplyCommand.self, ImportCommand.self,
            TakeoverCommand.self, FailoverCommand.self, ReportCommand.self, LabLauncher.self,
        ]
    )
}

/// Words that are all `NAME=VALUE`.
enum Words {
    static func settings(_ words: [String], example: String) throws(CommandFailure) -> [Setting] {
        var settings: [Setting] = []
        for word in words {
            guard let setting = Setting(word) else {
                throw CommandFailure(.usage, "\"\(word)\" is not NAME=VALUE, such as \(example)")
            }
            settings.append(setting)
        }
        return settings
    }

    /// What reading words gives; their problems are a usage error.
    static func reading<Value>(_ body: () throws(WordProblems) -> Value) throws(CommandFailure) -> Value {
        do throws(WordProblems) {
            return try body()
        } catch {
            throw CommandFailure(error)
        }
    }

    /// Whether it is looked for a resource on a node; nil for `always`.
    static func discovery(_ text: String) throws(CommandFailure) -> ResourceDiscovery? {
        if text.lowercased() == "always" { return nil }
        if let discovery = ResourceDiscovery(rawValue: text.lowercased()) { return discovery }
        throw CommandFailure(.usage, "resource-discovery cannot be \"\(text)\"; expected always, never or exclusive")
    }

    /// A rule about attributes of nodes: its words one by one, or all in one.
    static func rule(_ words: [String]) throws(CommandFailure) -> NodeRule {
        let text = words.count == 1 ? words[0] : words.map(quotedInRule).joined(separator: " ")
        do throws(NodeRuleError) {
            return try NodeRule(expression: text)
        } catch {
            throw CommandFailure(.usage, error.description)
        }
    }

    /// What the shell took for one word stays one.
    private static func quotedInRule(_ word: String) -> String {
        guard word.contains(where: \.isWhitespace) || word.isEmpty else { return word }
        return word.contains("\"") ? "'\(word)'" : "\"\(word)\""
    }

    /// What a location constraint is about: a resource, or in pcs's words all whose names match a pattern (`regexp%api-.*`).
    static func resources(_ word: String, _ session: Session) throws(CommandFailure) -> [ResourceName] {
        let parts = word.split(separator: "%", maxSplits: 1).map(String.init)
        guard parts.count == 2, ["regexp", "resource"].contains(parts[0]) else { return [word] }
        if parts[0] == "resource" { return [parts[1]] }
        let pattern: BytePattern
        do throws(BytePatternError) {
            pattern = try BytePattern(parts[1])
        } catch {
            throw CommandFailure(.usage, "the pattern \"\(parts[1])\" \(error)")
        }
        let names = try session.configuration().0.resources.map(\.name)
        let matching = names.filter { pattern.matches(Array($0.utf8)) }
        if matching.isEmpty {
            throw CommandFailure(
                .failed,
                "no resource matches \(parts[1]); resources: \(names.joined(separator: ", "))"
            )
        }
        return matching
    }

    /// Yes or no, as in `symmetrical=false`.
    static func boolean(_ name: String, _ text: String) throws(CommandFailure) -> Bool {
        guard let value = Bool(word: text) else {
            throw CommandFailure(.usage, "\(name) cannot be \"\(text)\"; expected true or false")
        }
        return value
    }

    /// A score, as in `score=50` or `50`.
    static func score(_ text: String) throws(CommandFailure) -> Score {
        guard let score = Score(text) else {
            let remedy = "expected an integer up to 1000000, INFINITY or -INFINITY"
            throw CommandFailure(.usage, "score cannot be \"\(text)\"; \(remedy)")
        }
        return score
    }
}
