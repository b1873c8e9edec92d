public import ClusterModel
public import ConfigurationSchema
import Primitives

/// The words of `resource create NAME AGENT …`, as pcs has them: parameters, then `op …` and `meta …`.
public enum ResourceWords {
    /// Reads `name=value … [op NAME name=value …] … [meta name=value …]`.
    ///
    /// - Parameters:
    ///   - name: The resource's name.
    ///   - agent: What it is, such as `IPaddr2` or `ocf:heartbeat:nginx`.
    ///   - words: What follows.
    ///   - advised: Times for operations of which the words say nothing; nil for those of the kind.
    /// - Returns: The resource.
    /// - Throws: everything that is wrong with the words.
    public static func parse(
        name: String,
        agent: String,
        words: [String],
        advised: OperationSettings? = nil
    ) throws(WordProblems) -> Resource {
        var gathering = Gathering()
        let sections = Sections(words, &gathering)
        let resource = read(name: name, agent: agent, parameters: sections.parameters, &gathering)
        guard var resource else { throw WordProblems(problems: gathering.problems) }
        if let advised { resource.operations = advised }
        for (operation, settings) in sections.operations {
            gathering.attempt { () throws(WordProblem) in
                try set(operation: operation, settings, of: &resource, .seconds)
            }
        }
        for setting in sections.meta {
            gathering.attempt { () throws(WordProblem) in
                try Resource.metaAttributes.apply(setting, to: &resource, bare: .seconds)
            }
        }
        try gathering.finish()
        return resource
    }

    /// The OCF agent that goes by this name; nil where it is a kind of resource that needs none.
    ///
    /// - Throws: why there is no such agent.
    public static func specification(of agent: String) throws(WordProblems) -> OCFSpecification? {
        do throws(WordProblem) {
            guard case .ocf(let provider, let type) = try Kind(agent) else { return nil }
            return OCFSpecification(provider: provider, type: type)
        } catch {
            throw WordProblems(problems: [error])
        }
    }

    /// The resource that agent and parameters describe; nil where not even its kind is known.
    static func read(
        name: String,
        agent: String,
        parameters: [Setting],
        _ gathering: inout Gathering
    ) -> Resource? {
        guard let kind = gathering.attempt({ () throws(WordProblem) in try Kind(agent) }) else { return nil }
        var values: [String: String] = [:]
        for setting in parameters {
            if values.updateValue(setting.value, forKey: setting.name) != nil {
                gathering.add(setting.name, "parameter \"\(setting.name)\" is given twice")
            }
        }
        let specification: ResourceKind? =
            switch kind {
            case .virtualIP: VirtualIPWords.read(values, &gathering)
            case .process: process(values, &gathering).map(ResourceKind.process)
            case .ocf(let provider, let type):
                .ocf(OCFSpecification(provider: provider, type: type, parameters: values))
            case .systemd(let unit): systemd(unit, values, &gathering)
            }
        return specification.map { Resource(name: name, kind: $0) }
    }

    /// What an agent's name says.
    private enum Kind {
        case virtualIP
        case process
        case ocf(provider: String, type: String)
        case systemd(SystemdUnit)

        init(_ agent: String) throws(WordProblem) {
            let parts = agent.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
            // "ocf::heartbeat:X" is how Pacemaker shows it, so people type it.
            let named = parts.count == 4 && parts[1].isEmpty ? [parts[0], parts[2], parts[3]] : parts
            switch (named.first, named.count) {
            case ("IPaddr2", 1), ("ip", 1): self = .virtualIP
            case ("process", 1): self = .process
            case ("ocf", 3):
                let isVirtualIP = named[1] == "heartbeat" && named[2] == "IPaddr2"
                self = isVirtualIP ? .virtualIP : .ocf(provider: named[1], type: named[2])
            case ("systemd", 2...):
                // Names of units may hold colons.
                let unit = SystemdUnit(String(agent.dropFirst("systemd:".count)))
                if let violation = unit.violation { throw WordProblem("agent", violation) }
                self = .systemd(unit)
            case ("service", _), ("lsb", _), ("upstart", _):
                let remedy =
                    "use systemd:UNIT, process command=\"/path/to/program …\", or an OCF agent"
                throw WordProblem("agent", "\(named[0]): resources are not supported (\(agent))", remedy: remedy)
            case ("stonith", _):
                throw WordProblem("agent", "\"\(agent)\" is a fence agent", remedy: "use haven stonith create")
            case (.some(let type), 1) where NameRule.violation(type) == nil:
                self = .ocf(provider: "heartbeat", type: type)
            default:
                let remedy = "use IPaddr2, process, systemd:UNIT or ocf:PROVIDER:TYPE"
                throw WordProblem("agent", "there is no agent \"\(agent)\"", remedy: remedy)
            }
        }
    }

    private static func systemd(
        _ unit: SystemdUnit,
        _ values: [String: String],
        _ gathering: inout Gathering
    ) -> ResourceKind {
        for name in values.keys.sorted() {
            gathering.add(name, "a systemd unit has no parameter \"\(name)\"", remedy: "set it in the unit file")
        }
        return .systemd(unit)
    }

    private static func process(_ values: [String: String], _ gathering: inout Gathering) -> ProcessSpecification? {
        var environment: [String: String] = [:]
        for (name, value) in values.sorted(by: { $0.key < $1.key }) {
            if name.hasPrefix("env."), name.utf8.count > 4 {
                environment[String(name.dropFirst(4))] = value
            } else if !["command", "directory", "user"].contains(name) {
                let known = ["command", "directory", "user", "env.NAME"]
                let remedy = NearestName.remedy(name, among: known, what: "parameters")
                gathering.add(name, "a process has no parameter \"\(name)\"", remedy: remedy)
            }
        }
        guard let text = values["command"] else {
            gathering.add("command", "the process has no command", remedy: "set command=\"/path/to/program …\"")
            return nil
        }
        guard let command = gathering.attempt({ () throws(WordProblem) in try CommandWords.split(text) }) else {
            return nil
        }
        return ProcessSpecification(
            command: command,
            directory: values["directory"],
            user: values["user"],
            environment: environment
        )
    }
}
