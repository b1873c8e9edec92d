import ClusterModel
import FoundationEssentials
import LoadBalancerModel
import Primitives
import ReplicatedState
import RuleLanguage

/// Splits a rollback or restore that does not fit into one log entry.
///
/// A configuration can grow beyond that size in many changes, and must still be restorable. The first step has
/// everything but the missing rule files and listeners, so the later ones only add.
struct StepwiseReplacement {
    /// What one later step adds.
    private struct Step {
        var files: [RuleFile] = []
        var listeners: [Listener] = []
        var bytes: Int = 0
    }

    /// The size of a step, with a margin below the 1 MiB of a log entry.
    private static let stepBytes: Int = 900_000

    /// The result of the first step; the whole configuration if there is no other.
    private(set) var first: ClusterConfiguration
    private let wanted: ClusterConfiguration
    private var steps: [Step] = []

    init(from current: ClusterConfiguration, to wanted: ClusterConfiguration) {
        (first, self.wanted) = (wanted, wanted)
        let (paths, names): (Set<String>, Set<String>) = (
            Set((current.ruleFiles ?? []).map(\.path)), Set(current.listeners.map(\.name))
        )
        let files: [RuleFile] = (wanted.ruleFiles ?? []).filter { !paths.contains($0.path) }
        let listeners: [Listener] = wanted.listeners.filter { !names.contains($0.name) }
        guard Self.size(ConfigurationAmendment(from: current, to: wanted)) > Self.stepBytes else { return }
        let kept: [RuleFile] = (wanted.ruleFiles ?? []).filter { paths.contains($0.path) }
        first.ruleFiles = kept.isEmpty ? nil : kept
        first.listeners.removeAll { !names.contains($0.name) }
        for file in files { steps[reserve(Self.size(file))].files.append(file) }
        for group in Self.dependencyGroups(listeners) { steps[reserve(Self.size(group))].listeners += group }
    }

    /// What the operator should know before the first step; nil if it is the only one.
    var note: String? {
        guard !steps.isEmpty else { return nil }
        let files: String = StatusText.count(steps.reduce(0) { $0 + $1.files.count }, "rule file")
        let listeners: String = StatusText.count(steps.reduce(0) { $0 + $1.listeners.count }, "listener")
        return "note: this is too large for one change: \(files) and \(listeners) follow in further steps; if one "
            + "fails, repeat the command"
    }

    /// Commits the steps after the first; returns whether there were any.
    func commitRest(force: Bool, _ session: Session) throws(CommandFailure) -> Bool {
        for (index, step) in steps.enumerated() {
            try session.revise(force: force) { current in
                var next: ClusterConfiguration = current
                let files: [RuleFile] = (current.ruleFiles ?? []) + step.files
                next.ruleFiles = files.isEmpty ? nil : Self.sorted(files, like: wanted.ruleFiles ?? [], by: \.path)
                next.listeners = Self.sorted(current.listeners + step.listeners, like: wanted.listeners, by: \.name)
                return .replaceAll(next)
            }
            session.print("step \(index + 2) of \(steps.count + 1) is done")
        }
        return !steps.isEmpty
    }

    /// The index of the step that takes that many more bytes.
    private mutating func reserve(_ bytes: Int) -> Int {
        if steps.last.map({ $0.bytes + bytes > Self.stepBytes }) != false { steps.append(Step()) }
        steps[steps.count - 1].bytes += bytes
        return steps.count - 1
    }

    /// The listeners, each after those that it refers to.
    ///
    /// Listeners that refer to each other share a group.
    private static func dependencyGroups(_ listeners: [Listener]) -> [[Listener]] {
        let byName: [String: Listener] = Dictionary(listeners.map { ($0.name, $0) }) { first, _ in first }
        var (visited, placed, awaited): (Set<String>, Set<String>, Set<String>) = ([], [], [])
        var (groups, group): ([[Listener]], [Listener]) = ([], [])
        func visit(_ name: String) {
            guard let listener: Listener = byName[name], visited.insert(name).inserted else { return }
            let references: [String] =
                listener.servers.compactMap(\.track?.listener) + [listener.rules?.defaultBackend].compactMap(\.self)
                + (listener.parsedRules.map { Array($0.references.pools) } ?? [])
            for reference in references { visit(reference) }
            group.append(listener)
            placed.insert(name)
            awaited = awaited.union(references).filter { byName[$0] != nil && !placed.contains($0) }
            if awaited.isEmpty { (groups, group) = (groups + [group], []) }
        }
        // Pools first, because a map file can name any of them.
        for listener in listeners.filter(\.isPool) + listeners { visit(listener.name) }
        return groups
    }

    private static func sorted<Element>(
        _ elements: [Element],
        like model: [Element],
        by name: (Element) -> String
    ) -> [Element] {
        let positions: [String: Int] = Dictionary(zip(model.map(name), model.indices)) { first, _ in first }
        return elements.sorted { positions[name($0)] ?? .max < positions[name($1)] ?? .max }
    }

    private static func size(_ value: some Encodable) -> Int {
        let encoder: JSONEncoder = JSONEncoder()
        encoder.outputFormatting = .withoutEscapingSlashes
        encoder.userInfo[Secret.reveal] = true
        return (try? encoder.encode(value))?.count ?? 0
    }
}
