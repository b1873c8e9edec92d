/// A cluster that fits on a page: configuration, what runs where, what failed.
///
/// The same seed makes the same cluster and the same events on every machine, so that a seed is all that has to be told
/// of a decision that looks wrong.
public struct RandomCluster: Sendable {
    var nodes: [Node] = []
    var primitives: [Primitive] = []
    var services: [Service] = []
    var constraints: [Element] = []
    /// The services, each before those that may follow it.
    var colocationOrder: [Int] = []
    /// The services, each before those that may start after it.
    var startOrder: [Int] = []
    /// Which services have an order between them.
    var orderedPairs: Set<[Int]> = []
    var properties: [String: String] = [:]
    var hasQuorum = true
    /// Every primitive, and of clones whose copies differ every copy of it.
    var slots: [Slot] = []
    var dice: Dice
    /// When all this is so, in seconds since 1970.
    static let now: Int64 = 1_700_000_000

    struct Node: Sendable {
        var name: String
        var zone: String
        var state = State.online
        var isStandby = false
        var isInMaintenance = false
        /// Whether it is known what runs there.
        var isProbed = false

        enum State: String, Sendable {
            case online, leaving, lost, down
        }
    }

    struct Primitive: Sendable {
        var name: String
        var options: [String: String] = [:]
        /// What the configuration says about failures of its monitor.
        var onFail: String?
        /// How much its agent wants to be promoted, by node.
        var promotionScores: [Int: Int] = [:]
    }

    /// What is in no other resource.
    struct Service: Sendable {
        var members: [Int]
        var group: String?
        var groupOptions: [String: String] = [:]
        var clone: String?
        var cloneOptions: [String: String] = [:]

        var isPromotable: Bool { cloneOptions["promotable"] == "true" }
        var isUnique: Bool { cloneOptions["globally-unique"] == "true" }
    }

    struct Slot: Sendable {
        var primitive: Int
        /// Which copy; nil where copies do not differ.
        var copy: Int?
        var running = NodeSet()
        var promoted = NodeSet()
        /// By node.
        var failures: [Int: Failure] = [:]
    }

    struct Failure: Sendable {
        var operation: String
        /// How many since the last cleanup; nil for INFINITY.
        var count: Int?
        /// Whether nothing was done about it yet.
        var isFresh = true
        /// The agent's exit code.
        var code: Int = 1
    }

    /// The name that constraints use.
    func name(of service: Service) -> String {
        service.clone ?? service.group ?? primitives[service.members[0]].name
    }

    /// What runs where, and what was powered off, before anything was decided.
    var present: ClusterOutcome {
        ClusterOutcome(running: slots.map(\.running), promoted: slots.map(\.promoted), fenced: NodeSet())
    }

    /// The cluster for people: a line for each node, resource and constraint.
    public var story: String {
        var lines = [properties.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(separator: " ")]
        if !hasQuorum { lines.append("no quorum") }
        for node in nodes {
            let marks = [node.isStandby ? "standby" : nil, node.isInMaintenance ? "maintenance" : nil]
            lines.append(
                ([node.name, node.state.rawValue, "zone=\(node.zone)"] + marks.compactMap(\.self)).joined(
                    separator: " "
                )
            )
        }
        for service in services {
            var words = [name(of: service)]
            if service.clone != nil { words.append("clone" + Self.text(service.cloneOptions)) }
            if let group = service.group { words.append("\(group)" + Self.text(service.groupOptions)) }
            lines.append(words.joined(separator: " "))
            lines += service.members.map { "  " + text(ofPrimitive: $0) }
        }
        return (lines + constraints.map(\.summary)).joined(separator: "\n")
    }

    private func text(ofPrimitive position: Int) -> String {
        let primitive = primitives[position]
        var text = primitive.name + Self.text(primitive.options)
        if let onFail = primitive.onFail { text += " on-fail=\(onFail)" }
        for (node, score) in primitive.promotionScores.sorted(by: { $0.key < $1.key }) {
            text += " \(nodes[node].name):promotion=\(score)"
        }
        for slot in slots where slot.primitive == position {
            let copy = slot.copy.map { ":\($0)" } ?? ""
            text += slot.running.map { " on \(nodes[$0].name)\(copy)\(slot.promoted.contains($0) ? "*" : "")" }.joined()
            for (node, failure) in slot.failures.sorted(by: { $0.key < $1.key }) {
                let count = failure.count.map(String.init) ?? "INFINITY"
                let word = failure.isFresh ? "FAILED" : "failed"
                text += " \(word) \(failure.operation) \(nodes[node].name)\(copy) ×\(count) rc=\(failure.code)"
            }
        }
        return text
    }

    private static func text(_ options: [String: String]) -> String {
        options.sorted { $0.key < $1.key }.map { " \($0.key)=\($0.value)" }.joined()
    }
}

/// Some of the nodes of a small cluster, by position.
public struct NodeSet: Hashable, Sendable, Sequence {
    /// The most nodes there can be.
    static let largest = 5
    var bits: UInt8 = 0

    /// Builds an empty set.
    init() {}

    init(bits: UInt8) { self.bits = bits }

    var isEmpty: Bool { bits == 0 }

    func contains(_ node: Int) -> Bool { bits & 1 << UInt8(node) != 0 }

    mutating func insert(_ node: Int) { bits |= 1 << UInt8(node) }

    mutating func remove(_ node: Int) { bits &= ~(1 << UInt8(node)) }

    /// The nodes in order.
    public func makeIterator() -> IndexingIterator<[Int]> { (0..<Self.largest).filter { contains($0) }.makeIterator() }
}
