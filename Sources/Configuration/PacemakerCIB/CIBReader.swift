import ClusterModel
import Placement
import Primitives
import XML

/// Turns a CIB into the scheduler's input; each part of the document has a file of its own.
struct CIBReader {
    let root: XMLElement
    let configuration: XMLElement
    /// Seconds since 1970.
    let now: Int64
    let properties: Options
    let resourceDefaults: Options
    let operationDefaults: Options
    var input = SchedulerInput()
    var nodeNames: [String] = []
    var nodePositions: [String: Int] = [:]
    var resourceNames: [String] = []
    var positions: [String: Int] = [:]
    /// What is known of each resource, beside the scheduler's input.
    var details: [Detail] = []

    /// What is known of a resource.
    struct Detail {
        let element: XMLElement
        let options: Options
        /// The clone that it is in; -1 for none.
        let clone: Int
    }

    init(_ root: XMLElement, _ configuration: XMLElement, now: Int64) {
        self.root = root
        self.configuration = configuration
        self.now = root.attributes["execution-date"].flatMap { PastOperation.time($0) } ?? now
        properties = Options(configuration.child("crm_config")?.children("cluster_property_set") ?? [])
        resourceDefaults = Options(configuration.child("rsc_defaults")?.children("meta_attributes") ?? [])
        operationDefaults = Options(configuration.child("op_defaults")?.children("meta_attributes") ?? [])
        readProperties()
    }

    private mutating func readProperties() {
        input.isSymmetric = properties.flag("symmetric-cluster") ?? true
        input.stopsAll = properties.flag("stop-all-resources") ?? false
        guard Options.isTrue(root.attributes["have-quorum"] ?? "true") == false else { return }
        input.withoutQuorum =
            switch properties["no-quorum-policy"]?.lowercased() {
            case "ignore": .ignore
            case "freeze": .freeze
            case "demote": .demote
            // A cluster that never had quorum must not end itself.
            case "suicide", "fence": Options.isTrue(root.attributes["no-quorum-panic"]) && isFencing ? .fence : .stop
            default: .stop
            }
    }

    /// Whether nodes are powered off.
    var isFencing: Bool { properties.flag("stonith-enabled", "fencing-enabled") ?? true }
}

/// Names and values from sets of `nvpair`; of two values for one name, that of the set with the higher score counts,
/// then the first.
struct Options {
    private(set) var values: [String: String] = [:]

    /// Reads sets; with `areNodes`, of attributes of nodes, whose names are anybody's.
    init(_ sets: [XMLElement] = [], areNodes: Bool = false) {
        let scored = sets.map { ($0, Score(pacemaker: $0.attributes["score"] ?? "0") ?? Score(0)) }.enumerated()
        for (_, (set, _)) in scored.sorted(by: { ($1.element.1, $0.offset) < ($0.element.1, $1.offset) }) {
            if let rule = set.child("rule"), !NodeRule(rule, Options()).matches([:]) { continue }
            for pair in set.children("nvpair") {
                guard let name = pair.attributes["name"], let value = pair.attributes["value"] else { continue }
                let key = areNodes ? name : Self.normal(name)
                if values[key] == nil { values[key] = value }
            }
        }
    }

    /// Old versions wrote `no_quorum_policy`.
    static func normal(_ name: String) -> String {
        name.utf8.contains(UInt8(ascii: "_")) ? String(name.map { $0 == "_" ? "-" : $0 }) : name
    }

    /// A value under any of its names.
    subscript(_ names: String...) -> String? { names.lazy.compactMap { values[$0] }.first }

    /// A value that is true or false.
    func flag(_ names: String...) -> Bool? { names.lazy.compactMap { values[$0] }.first.map(Self.isTrue) }

    /// The same with another's values where it has none itself.
    func over(_ other: Options) -> Options {
        var result = self
        result.values.merge(other.values) { own, _ in own }
        return result
    }

    mutating func set(_ name: String, _ value: String) { values[name] = value }

    static func isTrue(_ text: String?) -> Bool { text.flatMap { Bool(word: $0) } ?? false }
}
