import ClusterModel
import Placement
import Primitives
import XML

extension CIBReader {
    /// Reads what ran where and what failed, from the last operations of every node.
    mutating func readHistory() {
        for state in root.child("status")?.children("node_state") ?? [] {
            guard let node = (state.attributes["uname"] ?? state.attributes["id"]).flatMap({ nodePositions[$0] }) else {
                continue
            }
            readAttributes(of: node)
            // Without fencing, nothing is known of a node that is gone.
            guard isFencing || input.nodes[node].availability == .available || isLeaving(node) else { continue }
            let resources = state.child("lrm")?.child("lrm_resources")?.children("lrm_resource") ?? []
            input.nodes[node].isProbed = !resources.isEmpty
            for element in resources { readResource(element, on: node) }
        }
    }

    private func isLeaving(_ node: Int) -> Bool { input.nodes[node].availability == .unavailable(.leaving) }

    /// The resource that a name in the status means: `db:1` is a copy of `db`, and which one it is counts only where
    /// copies differ.
    private func resource(_ name: String) -> (position: Int, copy: Int?)? {
        if let position = positions[name] { return (position, nil) }
        guard let colon = name.lastIndex(of: ":"), let copy = Int(name[name.index(after: colon)...]),
            let position = positions[String(name[..<colon])]
        else { return nil }
        let clone = details[position].clone
        return (position, clone >= 0 && details[clone].options.flag("globally-unique") ?? false ? copy : nil)
    }

    private mutating func readResource(_ element: XMLElement, on node: Int) {
        guard let name = element.attributes["id"] else { return }
        let operations = element.children("lrm_rsc_op").map { PastOperation($0) }.sorted { $0.comesBefore($1) }
        guard !operations.isEmpty else { return }
        let found = resource(name) ?? (addOrphan(name), nil)
        let (position, copy) = found
        var history = ResourceHistory(reader: self, resource: position, node: node)
        for operation in operations { history.read(operation) }
        if history.role == nil || history.role == .stopped {
            // What was to happen to the node still is.
            if history.remedy == .standby { input.nodes[node].isStandby = true }
            if history.remedy == .fence { input.nodes[node].mustBeFenced = true }
            history.remedy = nil
        }
        if let obstacle = history.obstacle {
            let isEverywhere = history.isFatal || obstacle == .staysStopped
            input.resources[position].failures.append(
                .init(node: isEverywhere ? nil : node, count: 0, reason: obstacle, instance: copy)
            )
        }
        if history.isIgnored, details[position].clone < 0 { input.resources[position].migrationThreshold = nil }
        if history.hasFailedInside { restartContainer(of: position, on: node) }
        lock(position, to: node, element, isActive: history.role.map { $0 != .stopped } ?? false)
        guard let role = history.role, role != .stopped else { return }
        let isGone = input.nodes[node].availability == .unavailable(.lost)
        if isGone, isFencing, input.resources[position].isManaged { input.nodes[node].mustBeFenced = true }
        input.resources[position].places.append(
            .init(node: node, role: role, instance: copy, remedy: input.nodes[node].mustBeFenced ? nil : history.remedy)
        )
    }

    /// A failure inside a container is repaired by restarting that; it stands before what it contains.
    private mutating func restartContainer(of resource: Int, on node: Int) {
        guard let container = details[resource].options["container"].flatMap({ positions[$0] }),
            let place = input.resources[container].places.firstIndex(where: { $0.node == node })
        else { return }
        input.resources[container].places[place].remedy = input.resources[container].places[place].remedy ?? .restart
    }

    /// Keeps a resource from starting elsewhere while its node is down on purpose (shutdown-lock).
    private mutating func lock(_ resource: Int, to node: Int, _ element: XMLElement, isActive: Bool) {
        guard properties.flag("shutdown-lock") ?? false, details[resource].clone < 0,
            details[resource].element.attributes["class"] != "stonith",
            isLeaving(node) && isActive || element.attributes["shutdown-lock"] != nil
        else { return }
        for other in input.nodes.indices where other != node {
            input.locations.append(SchedulerLocation(resource: resource, nodes: .node(other), score: .minusInfinity))
        }
    }

    /// Something that runs and is not configured any more.
    private mutating func addOrphan(_ name: String) -> Int {
        var resource = SchedulerResource()
        resource.targetRole = .stopped
        resource.isManaged = properties.flag("stop-orphan-resources") ?? true
        positions[name] = input.resources.count
        resourceNames.append(name)
        input.resources.append(resource)
        details.append(Detail(element: configuration, options: resourceDefaults, clone: -1))
        return input.resources.count - 1
    }

    /// Reads failure counts and the wishes of agents to be promoted.
    private mutating func readAttributes(of node: Int) {
        for (name, value) in input.nodes[node].attributes.sorted(by: { $0.key < $1.key }) {
            guard let score = Score(pacemaker: value) else { continue }
            if name.hasPrefix("master-"), let (position, copy) = resource(String(name.dropFirst(7))) {
                input.resources[position].promotionScores.append(.init(node: node, instance: copy, score: score))
            }
            guard name.hasPrefix("fail-count-") else { continue }
            let operation = name.dropFirst(11).split(separator: "#", maxSplits: 1).first.map(String.init) ?? ""
            guard let (position, copy) = resource(operation), !hasExpired(operation, position, node) else { continue }
            addFailures(score, position, copy, node)
        }
    }

    private mutating func addFailures(_ count: Score, _ position: Int, _ copy: Int?, _ node: Int) {
        let known = input.resources[position].failures.firstIndex { $0.node == node && $0.instance == copy }
        if let known {
            let sum = Score(input.resources[position].failures[known].count) + count
            input.resources[position].failures[known].count = Int(sum.value)
        } else {
            input.resources[position].failures.append(.init(node: node, count: Int(count.value), instance: copy))
        }
    }

    private func hasExpired(_ name: String, _ position: Int, _ node: Int) -> Bool {
        guard let text = details[position].options["failure-timeout"],
            let limit = Milliseconds(text, bare: .seconds), limit.count > 0
        else { return false }
        let last = input.nodes[node].attributes.filter { $0.key.hasPrefix("last-failure-\(name)") }
            .compactMap { PastOperation.time($0.value) }.max()
        return last.map { $0 + limit.count / 1000 <= now } ?? false
    }
}

/// An operation in a node's history.
struct PastOperation {
    let name: String
    /// Milliseconds.
    let interval: Int64
    let call: Int
    /// What the agent answered, without the marks of a service that is degraded.
    let result: Int
    /// What was expected; nil where an old version did not say.
    let expected: Int?
    let status: Int
    let changed: Int64?

    init(_ element: XMLElement) {
        func number(_ name: String) -> Int? { element.attributes[name].flatMap { Int($0) } }
        name = element.attributes["operation"] ?? ""
        interval = Int64(element.attributes["interval"] ?? "") ?? 0
        call = number("call-id") ?? 0
        let code = number("rc-code") ?? 0
        result = code == 190 ? 0 : code == 191 ? 8 : code
        // action:transition:expected:cluster
        let key = (element.attributes["transition-key"] ?? "").split(separator: ":", omittingEmptySubsequences: false)
        expected = key.count == 4 ? Int(key[2]) : nil
        status = number("op-status") ?? 0
        changed = element.attributes["last-rc-change"].flatMap { Self.time($0) }
    }

    /// Reads seconds since 1970; nil for what is no time of this age.
    static func time(_ text: String) -> Int64? { Int64(text).flatMap { (0..<1 << 40).contains($0) ? $0 : nil } }

    /// What has no number is under way, so it comes last.
    func comesBefore(_ other: PastOperation) -> Bool {
        (call < 0 ? Int.max : call) < (other.call < 0 ? Int.max : other.call)
    }

    var isProbe: Bool { name == "monitor" && interval == 0 }
}
