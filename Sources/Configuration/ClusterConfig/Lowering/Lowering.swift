import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import ReplicatedState

/// Turns a tree of texts into a configuration, and keeps everything that is wrong on the way.
struct Lowering {
    var diagnostics: [Diagnostic] = []
    var places = PlaceIndex()
    var binds: BindContext = BindContext()
    var secrets: [String: [String: SecretSource]] = [:]
    var secretPositions: [String: [String: SourcePosition]] = [:]
    /// The secrets that a staged file or one with `inline-secrets` spells out; nil for any other, which must not.
    var secretValues: [String: [String: Secret]]?
    var format: Int = 1
    var merges: Bool = false
    var propertySettings: [Setting] = []
    /// What the file sets of each resource's operations.
    var operationSettings: [String: [(operation: String, settings: [Setting])]] = [:]
    var namedState: Set<OperatorState.Item> = []
    var namedMeta: NamedMeta = NamedMeta()
    var warnings: [Diagnostic] = []
    var agentState: AgentState = AgentState()

    /// The key of a listener that holds the key of its dynamic cookies, in a backup only.
    static let cookieKey: String = "dynamic-cookie-key"

    mutating func lower(_ root: SyntaxNode) -> ClusterConfiguration {
        var reader = MappingReader(root, "the file", &diagnostics)
        // The keys of an unknown format would only add misleading errors.
        guard readFormat(&reader) else { return ClusterConfiguration(name: "", nodes: []) }
        reader.skipExtensions()
        merges = flag("merge", &reader)
        if flag("inline-secrets", &reader) { secretValues = [:] }
        let name: (text: String, position: SourcePosition)? =
            merges
            ? optionalText("cluster", &reader).map { ($0.text, $0.at) }
            : requiredText("cluster", &reader, "the file", example: "cluster: openstack")
        var configuration = ClusterConfiguration(name: name?.text ?? "", nodes: [])
        if let name { places.note(name.position, .name) }
        configuration.nodes = each("nodes", .nodes, &reader) { $0.node($1, $2) }
        if let entry = reader.take("properties") { properties(entry, &configuration.properties) }
        each("resources", .resources, &reader) { lowering, item, index in
            if let resource = lowering.resource(item, index, configuration.properties) {
                configuration.resources.append(resource)
            }
        }
        configuration.groups.orEmpty = each("groups", .groups, &reader) { $0.group($1, $2) }
        configuration.clones.orEmpty = each("clones", .clones, &reader) { $0.clone($1, $2) }
        namedMeta.keepsState = format > 1
        configuration = namedMeta.resolving(configuration, current: ClusterConfiguration(name: "", nodes: []))
        if let entry = reader.take("constraints") { constraints(entry, &configuration) }
        configuration.resolveMembersOfFile()
        configuration.checks.orEmpty = each("node-checks", .checks, &reader) { $0.attachment($1, $2) }
        configuration.notifyScripts.orEmpty = each("notify-scripts", .notifyScripts, &reader) { $0.attachment($1, $2) }
        configuration.fenceDevices = each("stonith", .fenceDevices, &reader) { $0.fenceDevice($1, $2) }
        configuration.fencingLevels.orEmpty = each("stonith-levels", .fencingLevels, &reader) {
            $0.fencingLevel($1, $2)
        }
        configuration.listeners = each("listeners", .listeners, &reader) { $0.listener($1, $2, isPool: false) }
        for item in reader.take("pools")?.value.items("\"pools\"", &diagnostics) ?? [] {
            let index: Int = configuration.listeners.count
            places.note(item.position, .listeners, index)
            configuration.listeners.append(listener(item, index, isPool: true))
        }
        configuration.userLists.orEmpty = each("userlists", .userLists, &reader) { $0.userList($1, $2) }
        configuration.alerts.orEmpty = each("alerts", .alerts, &reader) { $0.alert($1, $2) }
        configuration.ruleFiles.orEmpty = each("files", .ruleFiles, &reader) { lowering, item, _ in
            lowering.ruleFile(item)
        }
        if let entry = reader.take("agent-state") { readAgentState(entry) }
        reader.finish("the file", &diagnostics)
        return configuration
    }

    /// Reads `format`; false for one that this release does not know.
    private mutating func readFormat(_ reader: inout MappingReader) -> Bool {
        guard let given: (text: String, at: SourcePosition) = optionalText("format", &reader) else { return true }
        if let number: Int = Int(given.text), (1...ClusterDocument.newestFormat).contains(number) {
            format = number
            return true
        }
        let isNewer: Bool = Int(given.text) ?? 0 > ClusterDocument.newestFormat
        let text: String = "format \"\(given.text)\" is unknown; this release reads formats 1 and 2"
        diagnostics.append(Diagnostic(given.at, text, remedy: isNewer ? "upgrade Haven" : "use format: 2"))
        return false
    }

    /// Lowers each item of a list; the section's place is noted.
    @discardableResult
    mutating func each<Value>(
        _ key: String,
        _ section: ConfigurationPlace.Section,
        _ reader: inout MappingReader,
        _ body: (inout Lowering, SyntaxNode, Int) -> Value
    ) -> [Value] {
        guard let entry = reader.take(key) else { return [] }
        places.note(entry.keyPosition, section)
        return entry.value.items("\"\(key)\"", &diagnostics).enumerated().map { index, item in
            places.note(item.position, section, index)
            return body(&self, item, index)
        }
    }

    /// The text of a key that must be there.
    mutating func requiredText(
        _ key: String,
        _ reader: inout MappingReader,
        _ what: String,
        example: String
    ) -> (text: String, position: SourcePosition)? {
        guard let entry = reader.take(key) else {
            diagnostics.append(Diagnostic(reader.position, "\(what) has no \"\(key)\"", remedy: "add \(example)"))
            return nil
        }
        return entry.value.text("\"\(key)\"", &diagnostics).map { ($0, entry.value.position) }
    }

    /// The text of a key that may be there.
    mutating func optionalText(_ key: String, _ reader: inout MappingReader) -> (text: String, at: SourcePosition)? {
        guard let entry = reader.take(key) else { return nil }
        return entry.value.text("\"\(key)\"", &diagnostics).map { ($0, entry.value.position) }
    }

    /// What `body` returns, or nil with its problem noted at `position`.
    mutating func attempt<Value>(
        at position: SourcePosition,
        _ body: () throws(WordProblem) -> Value
    ) -> Value? {
        do throws(WordProblem) {
            return try body()
        } catch {
            diagnostics.append(Diagnostic(position, error.text, remedy: error.remedy))
            return nil
        }
    }

    /// Notes problems of words at the places of their keys.
    mutating func add(_ problems: [WordProblem], at places: [String: SourcePosition], else position: SourcePosition) {
        for problem in problems {
            diagnostics.append(Diagnostic(places[problem.key] ?? position, problem.text, remedy: problem.remedy))
        }
    }

    func positions(_ entries: [SyntaxEntry]) -> [String: SourcePosition] {
        Dictionary(entries.map { ($0.key, $0.keyPosition) }) { first, _ in first }
    }
}
