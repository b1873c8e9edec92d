import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

/// Reads the files that rules name from this host, because the configuration holds their content.
struct LocalRuleFiles {
    let session: Session

    /// Reads one file.
    func read(_ path: String) throws(CommandFailure) -> RuleFile {
        // To the session "-" is standard input, but to a rule it is a file name.
        RuleFile(path: path, content: try session.readFile(path == "-" ? "./-" : path))
    }

    /// The edit that stores a listener together with those of its files that are not stored yet.
    ///
    /// Only a listener with rules takes the newer kind of edit, which an older agent refuses instead of dropping them.
    func edit(storing listener: Listener, in current: ClusterConfiguration) throws(CommandFailure) -> ConfigurationEdit
    {
        guard let rules: ListenerRules = listener.rules else { return .replaceListener(listener) }
        let parsed: ParsedRules
        do throws(RuleProblems) {
            parsed = try rules.parse(isHTTP: listener.mode == .http)
        } catch {
            let problems: [WordProblem] = error.problems.map { WordProblem("", rules.describe($0), remedy: $0.remedy) }
            throw CommandFailure(WordProblems(problems: problems))
        }
        var files: [RuleFile] = []
        for path in parsed.references.files where current.ruleFiles?.contains(where: { $0.path == path }) != true {
            do throws(CommandFailure) {
                files.append(try read(path))
            } catch {
                let remedy: String = "run the command where the file is, or use haven lb file load \(path) --from FILE"
                throw CommandFailure(.failed, "\(error.message); \(remedy)")
            }
            announce(path)
        }
        return .storeListener(listener, files: files)
    }

    /// Adds the files that the rules of a cluster file name and that it does not contain itself.
    ///
    /// A file that cannot be read here keeps its stored content. Without one, validation reports it at its rule.
    func complete(_ configuration: inout ClusterConfiguration, from current: ClusterConfiguration) {
        var paths: Set<String> = Set((configuration.ruleFiles ?? []).map(\.path))
        for path in configuration.listeners.flatMap({ $0.parsedRules?.references.files ?? [] })
        where paths.insert(path).inserted {
            var file: RuleFile? = current.ruleFiles?.first { $0.path == path }
            do throws(CommandFailure) {
                file = try read(path)
                announce(path)
            } catch {
                session.printError("note: \(error.message)\(file == nil ? "" : "; its stored content is kept")")
            }
            if let file { configuration.ruleFiles = (configuration.ruleFiles ?? []) + [file] }
        }
    }

    private func announce(_ path: String) {
        session.printError("note: read \(path) from this host; all nodes use the content that is stored")
    }
}

extension Session {
    /// Creates a listener or pool from `name=value` arguments.
    func createListener(_ name: String, words: [String], isPool: Bool, force: Bool = false) throws(CommandFailure) {
        func listener(among others: [Listener]) throws(CommandFailure) -> Listener {
            try Words.reading { () throws(WordProblems) in
                try ListenerWords.parse(
                    name: name,
                    words: words,
                    isPool: isPool,
                    context: BindContext(of: name, among: others)
                )
            }
        }
        let alone: Listener = try listener(among: [])
        // Whether `[::]` includes IPv4 depends on the other listeners.
        let hasIPv6Wildcard: Bool = alone.binds.contains { $0.address == IPAddress("::") }
        guard alone.rules != nil || hasIPv6Wildcard else { return try edit(.createListener(alone), force: force) }
        try revise(force: force) { current throws(CommandFailure) in
            let created: Listener = try listener(among: current.listeners)
            // Storing would replace an existing listener, whereas creating is refused.
            guard created.rules != nil, current.listener(named: name) == nil else { return .createListener(created) }
            return try LocalRuleFiles(session: self).edit(storing: created, in: current)
        }
    }

    /// Changes a listener or pool; with `onlyPools` a listener's name is unknown.
    func changeListener(
        _ name: String,
        onlyPools: Bool = false,
        force: Bool = false,
        _ change: (Listener, BindContext) throws(WordProblems) -> Listener
    ) throws(CommandFailure) {
        try revise(force: force) { current throws(CommandFailure) in
            let known: [Listener] = current.listeners.filter { $0.isPool || !onlyPools }
            let present: Listener = try Selection.choose([name], known, noun: onlyPools ? .pool : .listener, \.name)[0]
            let context: BindContext = BindContext(of: name, among: current.listeners)
            let changed: Listener = try Words.reading { () throws(WordProblems) in try change(present, context) }
            return try LocalRuleFiles(session: self).edit(storing: changed, in: current)
        }
    }
}
