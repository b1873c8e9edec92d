import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

/// The files and user lists that rules read, and what routing means for a single writer.
extension ClusterConfiguration {
    func validateRuleFiles(_ findings: inout Findings) {
        let files: [RuleFile] = ruleFiles ?? []
        findings.checkCount(files.count, RuleLimits.files, ConfigurationPlace(.ruleFiles, label: "files"))
        findings.checkCount(
            files.reduce(0) { $0 + $1.content.utf8.count },
            RuleLimits.bytesInAllFiles,
            ConfigurationPlace(.ruleFiles, label: "bytes of all files")
        )
        var paths: Set<String> = []
        for (index, file) in files.enumerated() {
            let place: ConfigurationPlace = ConfigurationPlace(.ruleFiles, index: index, label: "file \(file.path)")
            if !paths.insert(file.path).inserted { findings.add(place, "it is listed twice") }
            findings.checkText(file.path, "its path", place)
            if file.path.isEmpty || file.path.utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }) {
                findings.add(place, "its path is empty or contains a control character")
            }
            let size: Int = file.content.utf8.count
            if size > RuleLimits.bytesPerFile {
                let text: String = "it has \(size) bytes, more than the limit of \(RuleLimits.bytesPerFile)"
                findings.add(place, text, remedy: "split it into several files")
            }
        }
    }

    func validateUserLists(_ findings: inout Findings) {
        let lists: [UserList] = userLists ?? []
        let whole: ConfigurationPlace = ConfigurationPlace(.userLists, label: "user lists")
        findings.checkCount(lists.count, RuleLimits.userLists, whole)
        findings.checkCount(
            lists.reduce(0) { $0 + $1.users.count },
            ConfigurationLimits.users,
            ConfigurationPlace(.userLists, label: "users of all lists")
        )
        var names: Set<String> = []
        for (index, list) in lists.enumerated() {
            let place: ConfigurationPlace = .init(.userLists, index: index, label: "user list \"\(list.name)\"")
            if !list.name.isAccountName { findings.add(place, "its name is not valid", remedy: String.accountRule) }
            findings.checkUnique(list.name, &names, place)
            findings.checkCount(list.users.count, RuleLimits.usersPerList, place.at("users"))
            var users: Set<String> = []
            for (position, user) in list.users.enumerated() {
                var own: ConfigurationPlace = place.at("users", item: position)
                own.label += ", user \"\(user.name)\""
                findings.checkUnique(user.name, &users, own)
                findings.check(user, own)
            }
        }
    }

    /// With `stick on dst`, all listeners that lead to the servers must share one address, or all bind wildcards.
    func validateSingleWriters(_ findings: inout Findings) {
        guard listeners.contains(where: \.sticksTogether) else { return }
        let routing: PoolRouting = PoolRouting(listeners, files: ruleFiles ?? [])
        for (index, target) in listeners.enumerated() where target.sticksTogether {
            let entrances: [Listener] = routing.entrances(to: target, among: listeners)
            let first: IPAddress? = entrances.first?.binds.first?.address
            let place: ConfigurationPlace = target.place(at: index).at("stick")
            for entrance in entrances where entrance.name != target.name {
                let isElsewhere: Bool = entrance.binds.contains { bind in
                    bind.address != first && !(bind.address.isUnspecified && first?.isUnspecified == true)
                }
                guard isElsewhere || entrance.localBinds != nil else { continue }
                let text: String =
                    "stick on dst sends all clients to one server, but listener \"\(entrance.name)\" can route "
                    + "clients to it from another node"
                findings.add(place, text, remedy: "bind all listeners that route to it to the same virtual IP")
            }
        }
    }
}

extension Listener {
    /// Its place in a configuration.
    func place(at index: Int) -> ConfigurationPlace {
        ConfigurationPlace(.listeners, index: index, label: "\(kindName) \"\(name)\"")
    }
}

extension Findings {
    fileprivate mutating func check(_ user: UserList.User, _ place: ConfigurationPlace) {
        // In Basic authentication the first colon ends the user name.
        if !user.name.isAccountName || user.name.contains(":") {
            add(place, "its name is not valid", remedy: String.accountRule + ", and no colon")
        }
        checkCount(user.groups.count, ConfigurationLimits.groupsPerUser, place)
        for group in user.groups where !group.isAccountName {
            add(place, "\"\(group)\" is not a valid group name", remedy: String.accountRule)
        }
        let password: String.UTF8View = user.password.exposed.utf8
        if password.count > ConfigurationLimits.passwordBytes || password.contains(0) {
            add(place, "its password is longer than \(ConfigurationLimits.passwordBytes) bytes or contains a NUL byte")
        } else if let fault: String = user.hashFault {
            add(place, fault, remedy: PasswordHash.remedy)
        }
    }
}

extension String {
    fileprivate static let accountRule: String = "use 1 to \(ConfigurationLimits.accountNameBytes) bytes without spaces"

    /// Whether it can name a user, a group or a user list; e-mail addresses are common.
    fileprivate var isAccountName: Bool {
        (1...ConfigurationLimits.accountNameBytes).contains(utf8.count) && utf8.allSatisfy { $0 > 0x20 && $0 != 0x7F }
    }
}
