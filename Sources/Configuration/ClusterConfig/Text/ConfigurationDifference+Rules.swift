import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

/// Differences in rules, and in the files that they read.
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

    static func files(_ old: [RuleFile], _ new: [RuleFile]) -> [ConfigurationDifference] {
        let comparison: ListComparison<RuleFile> = ListComparison(from: old, to: new, name: \.path)
        return comparison.removed.map { ConfigurationDifference(kind: .removed, text: "file \($0.path)") }
            + comparison.pairs.compactMap { earlier, file -> ConfigurationDifference? in
                let size: String = "\(file.content.utf8.count) bytes"
                guard let earlier else {
                    return ConfigurationDifference(kind: .added, text: "file \(file.path) (\(size))")
                }
                if earlier.content.utf8.elementsEqual(file.content.utf8) { return nil }
                let text: String = "file \(file.path): content differs (\(earlier.content.utf8.count) -> \(size))"
                return ConfigurationDifference(kind: .changed, text: text)
            }
    }
}
