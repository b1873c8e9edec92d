public import ClusterModel
public import ReplicatedState

extension OCFEnvironment {
    /// What the agent of a copy sees beside the rest, as Pacemaker sets it; `ocf_is_clone` of resource-agents looks at it.
    public static func variables(of copy: ResourceCopy) -> [String: String] {
        var variables = [
            "OCF_RESKEY_CRM_meta_clone": String(copy.number),
            "OCF_RESKEY_CRM_meta_clone_max": String(copy.count),
            "OCF_RESKEY_CRM_meta_clone_node_max": String(copy.perNode ?? 1),
            "OCF_RESKEY_CRM_meta_globally_unique": String(copy.perNode != nil),
            "OCF_RESKEY_CRM_meta_notify": String(copy.notify),
        ]
        guard let promoted = copy.promoted else { return variables }
        variables["OCF_RESKEY_CRM_meta_promotable"] = "true"
        variables["OCF_RESKEY_CRM_meta_role"] = copy.isPromotion ? "Promoted" : "Unpromoted"
        // Under the names that Pacemaker had before, too.
        for name in ["promoted", "master"] {
            variables["OCF_RESKEY_CRM_meta_\(name)_max"] = String(promoted)
            variables["OCF_RESKEY_CRM_meta_\(name)_node_max"] = "1"
        }
        return variables
    }

    /// What the agent of a copy sees when it is told about others, as Pacemaker sets it.
    public static func variables(of notification: CloneNotification, isPromotable: Bool = true) -> [String: String] {
        var variables = variables(listing: notification, isPromotable: isPromotable)
        variables["OCF_RESKEY_CRM_meta_notify_type"] = notification.phase.rawValue
        variables["OCF_RESKEY_CRM_meta_notify_operation"] = notification.operation.rawValue
        let results: [CloneOperation: String] = [
            .demote: "demoted", .stop: "stopped", .start: "running", .promote: "promoted",
        ]
        variables["OCF_RESKEY_CRM_meta_notify_key_type"] = notification.phase.rawValue
        variables["OCF_RESKEY_CRM_meta_notify_key_operation"] =
            notification.phase == .pre ? notification.operation.rawValue : results[notification.operation]
        return variables
    }

    /// What it sees of the other copies when something is done to it; an empty list is a space.
    public static func variables(listing notification: CloneNotification, isPromotable: Bool = true) -> [String: String]
    {
        var variables: [String: String] = [:]
        func set(_ name: String, _ words: [String]) {
            let list = words.isEmpty ? " " : words.joined(separator: " ")
            variables["OCF_RESKEY_CRM_meta_notify_\(name)"] = list
        }
        func instance(_ number: Int) -> String { "\(notification.resource):\(number)" }
        func set(_ name: String, _ members: [CloneNotification.Member]) {
            set("\(name)_resource", members.map { instance($0.number) })
            set("\(name)_uname", members.map(\.node))
        }
        for operation in CloneOperation.allCases { set(operation.rawValue, notification[operation]) }
        set("active", notification.active)
        let others = notification.active.filter { isPromotable && !notification.leading.contains($0) }
        // Under the names that Pacemaker had before, too.
        for name in ["promoted", "master"] { set(name, notification.leading) }
        for name in ["unpromoted", "slave"] { set(name, others) }
        set("inactive_resource", notification.inactive.map(instance))
        for name in ["available", "all"] { set("\(name)_uname", notification.nodes) }
        return variables
    }
}
