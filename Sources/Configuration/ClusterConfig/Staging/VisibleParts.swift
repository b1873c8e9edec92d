import ClusterModel
import LoadBalancerModel
import Primitives
import RuleLanguage

// What can be compared between a file and the agent's answer: no secrets, and nothing that the leader fills in.

extension FenceDevice {
    var masked: FenceDevice {
        var copy: FenceDevice = self
        copy.secrets = secrets.mapValues { _ in .masked }
        return copy
    }
}

extension UserList.User {
    var masked: UserList.User {
        var copy: UserList.User = self
        copy.password = .masked
        return copy
    }
}

extension UserList {
    var masked: UserList { UserList(name: name, users: users.map(\.masked)) }
}

extension AlertRecipient {
    var masked: AlertRecipient {
        var copy: AlertRecipient = self
        copy.settings.secrets = settings.secrets.mapValues { _ in .masked }
        return copy
    }
}

extension Alert {
    var masked: Alert { mappingSecrets { _, _, _ in .masked } }

    var withoutRecipients: Alert {
        var copy: Alert = self
        copy.recipients = []
        return copy
    }
}

extension Server {
    var visible: Server {
        var copy: Server = self
        copy.drain?.begun = 0
        return copy
    }
}

extension Listener {
    var label: String { "\(kindName) \(name)" }

    var visible: Listener {
        var copy: Listener = self
        copy.cookie?.dynamicKey = nil
        copy.servers = servers.map(\.visible)
        return copy
    }
}
