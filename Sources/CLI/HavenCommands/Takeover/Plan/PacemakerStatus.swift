import Primitives
import XML

/// The output of `crm_mon --output-as=xml --inactive`.
struct PacemakerStatus {
    /// The Designated Controller; nil during an election.
    let controller: NodeName?
    let isInMaintenance: Bool
    private(set) var instances: Set<RunningInstance> = []
    private(set) var online: Set<NodeName> = []
    /// Missing quorum, and nodes that are not online.
    private(set) var membership: [String] = []
    /// Failed and pending operations.
    private(set) var operations: [String] = []

    private static let limits: XMLLimits =
        XMLLimits(longest: TakeoverLimits.outputBytes, deepest: 64, mostElements: 2_000_000, isStrict: false)

    init(xml: String) throws {
        let root: XMLElement = try XMLElement(parsing: Array(xml.utf8), limits: Self.limits)
        guard let summary: XMLElement = root.child("summary") else {
            throw CommandFailure(.failed, "crm_mon printed no cluster status; check pcs status")
        }
        controller = summary.child("current_dc")?.attributes["name"]
        isInMaintenance = summary.child("cluster_options")?.attributes["maintenance-mode"] == "true"
        if summary.child("current_dc")?.attributes["with_quorum"] != "true" { membership.append("there is no quorum") }
        for node in (root.child("nodes")?.children ?? []).map(\.attributes) {
            let state: String? =
                ["unclean", "pending"].first { node[$0] == "true" } ?? (node["online"] == "true" ? nil : "offline")
            let name: NodeName = node["name"] ?? ""
            if let state { membership.append("node \(name) is \(state)") } else { online.insert(name) }
        }
        for failure in (root.child("failures")?.children ?? []).map(\.attributes) {
            let operation: String = failure["op_key"] ?? failure["id"] ?? ""
            operations.append("\(operation) failed on \(failure["node"] ?? ""): \(failure["exitstatus"] ?? "")")
        }
        for element in root.children("resources") { read(element) }
    }

    private mutating func read(_ element: XMLElement) {
        guard element.name == "resource", let id: String = element.attributes["id"] else {
            for child in element.children { read(child) }
            return
        }
        if let action: String = element.attributes["pending"] { operations.append("\(id) is pending: \(action)") }
        let resource: String = String(id.prefix { $0 != ":" })
        for case let node? in element.children("node").map({ $0.attributes["name"] }) {
            instances.insert(RunningInstance(resource: resource, node: node))
            if ["Promoted", "Master"].contains(element.attributes["role"]) {
                instances.insert(RunningInstance(resource: resource, node: node, isPromotion: true))
            }
        }
    }
}
