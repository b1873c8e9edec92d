public import ConfigurationSchema
public import Primitives

/// Why a change of the configuration was refused.
public enum EditError: Error, Hashable, Sendable {
    /// There is nothing of that name.
    case unknown(Noun, String, known: [String])
    /// The name is taken.
    case exists(Noun, String)
    /// A value cannot be read.
    case badValue(what: String, value: String, expected: String)
    /// An option does not accept a value.
    case badSetting(WordProblem)
    /// There is a constraint between the two already, under this id.
    case constraintExists(id: String)
    /// The file is for another cluster.
    case otherCluster(file: String, cluster: String)
    /// The file names other machines than the cluster has.
    case otherNodes(missing: [NodeName], extra: [NodeName])
    /// The last node cannot be removed.
    case lastNode(NodeName)
    /// A secret of a new device was not given but shown as `****`.
    case maskedSecret(device: String, parameter: String)
    /// The password of a new user was not given but shown as `****`.
    case maskedPassword(list: String, user: String)
    /// A new secret of an alert or a recipient was not given but shown as `****`.
    case maskedAlertSecret(owner: String, name: String)
    /// The rules of these listeners and pools still name it.
    case inUse(Noun, String, by: [String])
    /// The node has a fencing level of that number.
    case levelExists(NodeName, Int)
    /// There is no such fencing level.
    case noLevel(NodeName?, Int?)
    /// The group would be left without members while there are copies of it.
    case clonedGroup(ResourceName)
    /// The copies of a resource would begin to differ from each other, or cease to, while it may run.
    case copiesDiffer(ResourceName)
    /// The change would make the configuration impossible; all reasons at once.
    case invalid([ConfigurationProblem])

    /// What an edit names.
    public enum Noun: String, Hashable, Sendable {
        /// A cluster-wide setting.
        case property
        /// A machine.
        case node
        /// Something that is started, stopped and monitored.
        case resource
        /// Resources that run together in order.
        case group
        /// A resource of which copies run on many nodes.
        case clone
        /// A resource in a group.
        case member
        /// A test that every node runs.
        case nodeCheck = "node check"
        /// The commands that follow the state of resources.
        case notifyScript = "notify script"
        /// A location, a colocation or an order.
        case constraint
        /// Something that powers nodes off.
        case fenceDevice = "fence device"
        /// The devices that are tried together for a node.
        case fencingLevel = "fencing level"
        /// What clients connect to.
        case listener
        /// A server behind a listener.
        case server
        /// Servers that listeners route to.
        case pool
        /// A file that rules read.
        case file
        /// The accounts of `http_auth`.
        case userList = "user list"
        /// One account.
        case user
        /// An alert agent or a webhook.
        case alert
        /// A recipient of an alert agent.
        case recipient

        fileprivate var plural: String { self == .property ? "properties" : rawValue + "s" }
    }
}

extension EditError: CustomStringConvertible {
    /// What is wrong, where, and what to do.
    public var description: String {
        switch self {
        case .unknown(let noun, let name, let known):
            "there is no \(noun.rawValue) \"\(name)\"; \(Known(known).remedy(for: name, plural: noun.plural))"
        case .exists(let noun, let name):
            "\(noun.rawValue) \"\(name)\" already exists; choose another name, or delete it first"
        case .badValue(let what, let value, let expected):
            "\(what) cannot be \"\(value)\"; use \(expected)"
        case .badSetting(let problem): problem.description
        case .constraintExists(let id):
            "the constraint \"\(id)\" already exists for these two; delete it first: haven constraint delete \(id)"
        case .levelExists(let node, let number):
            "\"\(node)\" already has fencing level \(number); delete it first: haven stonith level remove "
                + "\(number) \(node)"
        case .noLevel(let node, let number):
            "there is no fencing level\(number.map { " \($0)" } ?? "")\(node.map { " of \"\($0)\"" } ?? "")"
                + "; haven stonith level config shows them"
        case .otherCluster(let file, let cluster):
            "the file is for cluster \"\(file)\", but this is cluster \"\(cluster)\"; "
                + "check the file, or change its name"
        case .otherNodes(let missing, let extra): Self.text(missing: missing, extra: extra)
        case .lastNode(let name):
            "\"\(name)\" is the last node; use haven cluster destroy to remove the cluster"
        case .maskedSecret(let device, let parameter):
            "fence device \"\(device)\": \(parameter) is masked and no such secret is stored; set \(parameter)=@FILE"
        case .maskedPassword(let list, let user):
            "user list \"\(list)\": the password of \"\(user)\" is masked and none of that kind is stored; "
                + "set it to \"@FILE\""
        case .maskedAlertSecret(let owner, let name):
            "\(owner): \(name) is masked and no such secret is stored; set it to \"@FILE\""
        case .inUse(let noun, let name, let users):
            "\(noun.rawValue) \"\(name)\" is in use by \(users.joined(separator: ", ")); remove the rules that "
                + "name it first: haven lb rule list \(users.first ?? "NAME")"
        case .clonedGroup(let name):
            "the cloned group \"\(name)\" would be left empty; unclone it first: haven resource unclone \(name)"
        case .copiesDiffer(let name):
            "globally-unique cannot be changed after \(name) is created; delete it, and create it again once "
                + "it has stopped"
        case .invalid(let problems): problems.map(\.description).joined(separator: "\n")
        }
    }

    private static func text(missing: [NodeName], extra: [NodeName]) -> String {
        var parts: [String] = []
        if !extra.isEmpty {
            parts.append("the cluster has no node \(extra.joined(separator: ", ")); join it with haven cluster join")
        }
        if !missing.isEmpty {
            let names = missing.joined(separator: ", ")
            parts.append("the file omits node \(names); add it, or remove \"nodes\" to keep all nodes")
        }
        return parts.joined(separator: "\n")
    }
}
