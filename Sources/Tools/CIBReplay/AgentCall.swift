import ClusterModel
import OCF
import OCFOperations
import Recovery
import ReplicatedState

/// A start, stop, promotion, demotion or notification as the resource agent sees it.
public struct AgentCall: Hashable, Sendable {
    /// The primitive, without an instance number.
    public let resource: String
    /// The node's name.
    public let node: String
    /// Such as `stop` or `pre-stop`.
    public let action: String
    /// The `notify_*` variables, without that prefix.
    ///
    /// Instance numbers are left out and lists are sorted, because Pacemaker renumbers instances in every transition.
    public var variables: [String: String]
    /// A call begins after those of lower stages that it waits for.
    let stage: Int
    /// The number of a clone instance in Pacemaker's transition.
    let instance: String?
    /// The lists without the other members of a cloned group.
    private var ownLists: [String: String] = [:]

    /// Takes the variables that begin with a prefix.
    init(_ action: String, of resource: String, on node: String, _ all: [String: String], prefix: String, stage: Int) {
        var variables: [String: String] = [:]
        for (name, value) in all where name.hasPrefix(prefix) {
            let words: [String] = value.split(separator: " ").map { UnitName.configured(String($0)) }
            variables[String(name.dropFirst(prefix.count))] = words.sorted().joined(separator: " ")
        }
        for (name, value) in all where name.hasPrefix(prefix) && name.hasSuffix("_resource") {
            let stem: Substring = name.dropFirst(prefix.count).dropLast("resource".count)
            let members: [String] = value.split(separator: " ").map { UnitName.configured(String($0)) }
            let own: String = UnitName.configured(resource)
            ownLists[stem + "resource"] = members.filter { $0 == own }.joined(separator: " ")
            guard let nodes: [Substring] = all["\(prefix)\(stem)uname"]?.split(separator: " ") else { continue }
            ownLists[stem + "uname"] = zip(members, nodes).filter { $0.0 == own }.map(\.1).sorted().joined(
                separator: " "
            )
        }
        instance = all["CRM_meta_clone"]
        self.action = action == "notify" ? "\(variables["type"] ?? "")-\(variables["operation"] ?? "")" : action
        (self.resource, self.node, self.variables, self.stage) = (UnitName.configured(resource), node, variables, stage)
    }

    /// The calls that the runner makes for an operation; none for a probe, a monitor or a kill.
    static func calls(for operation: Operation, on node: String, stage: Int) -> [AgentCall] {
        let isPromotable: Bool = operation.resource.copy?.promoted != nil
        func call(_ action: String, _ lists: CloneNotification?) -> AgentCall {
            let variables: [String: String]? = lists.map {
                action == "notify"
                    ? OCFEnvironment.variables(of: $0, isPromotable: isPromotable)
                    : OCFEnvironment.variables(listing: $0, isPromotable: isPromotable)
            }
            let prefix: String = "OCF_RESKEY_CRM_meta_notify_"
            return AgentCall(
                action,
                of: operation.resource.name,
                on: node,
                variables ?? [:],
                prefix: prefix,
                stage: stage
            )
        }
        guard let action: String = OCFAction(operation)?.rawValue, action != "monitor", !operation.leavesRunning else {
            return []
        }
        return (operation.announcement.map { [call("notify", $0)] } ?? []) + [call(action, operation.notification)]
    }

    /// Nil for a notification that is only about other members of its cloned group.
    var withoutOtherMembers: AgentCall? {
        var result: AgentCall = self
        result.variables.merge(ownLists) { $1 }
        return variables["operation"].flatMap { ownLists["\($0)_uname"] } == "" ? nil : result
    }

    var isStop: Bool { action == "stop" || action == "demote" }
    var isNotification: Bool { action.contains("-") }
    var text: String { "\(action)@\(node)" }
}
