import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

/// Differences in rules, and in the files and user lists that they read.
extension ConfigurationDifference {
    /// One difference for each line; a line that has moved is removed and added.
    static func rules(_ old: ClusterConfiguration, _ new: ClusterConfiguration) -> [ConfigurationDifference] {
        var differences: [ConfigurationDifference] = []
        for listener in new.listeners {
            let earlier: Listener? = old.listener(named: listener.name)
            for list in RuleList.allCases where listener.rules != earlier?.rules {
                for change in listener[list].difference(from: earlier?[list] ?? []) {
                    let (kind, offset, line): (Kind, Int, String) =
                        switch change {
                        case .remove(let offset, let line, _): (.removed, offset, line)
                        case .insert(let offset, let line, _): (.added, offset, line)
                        }
                    let text: String = "rule \(offset + 1) of \(listener.name): \(list.keyword) \(line)"
                    differences.append(ConfigurationDifference(kind: kind, text: text))
                }
            }
        }
        return differences
    }

    static func users(_ old: ClusterConfiguration, _ new: ClusterConfiguration) -> [ConfigurationDifference] {
        compare((old.userLists ?? []).flatMap(facts), (new.userLists ?? []).flatMap(facts))
    }

    static func files(_ old: ClusterConfiguration, _ new: ClusterConfiguration) -> [ConfigurationDifference] {
        let before: [RuleFile] = old.ruleFiles ?? []
        let after: [RuleFile] = new.ruleFiles ?? []
        var differences: [ConfigurationDifference] = before.filter { file in !after.contains { $0.path == file.path } }
            .map { ConfigurationDifference(kind: .removed, text: "file \($0.path)") }
        for file in after {
            let size: String = "\(file.content.utf8.count) bytes"
            guard let earlier: RuleFile = before.first(where: { $0.path == file.path }) else {
                differences.append(ConfigurationDifference(kind: .added, text: "file \(file.path) (\(size))"))
                continue
            }
            if earlier.content.utf8.elementsEqual(file.content.utf8) { continue }
            let text: String = "file \(file.path): content differs (\(earlier.content.utf8.count) -> \(size))"
            differences.append(ConfigurationDifference(kind: .changed, text: text))
        }
        return differences
    }

    private static func facts(_ list: UserList) -> [Facts] {
        [Facts(label: "user list \(list.name)", settings: [])]
            + list.users.map { user in
                let groups: [Setting] =
                    user.groups.isEmpty ? [] : [Setting(name: "groups", value: user.groups.joined(separator: ","))]
                let kind: String = user.isHashed ? "password" : "insecure-password"
                return Facts(label: "user \(list.name)/\(user.name)", kind: kind, settings: groups)
            }
    }
}
