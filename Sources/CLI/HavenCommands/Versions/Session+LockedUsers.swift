import ClusterModel
import RuleLanguage

extension Session {
    /// Leaves out the users whose hash cannot be verified, with a warning for each.
    ///
    /// Earlier releases stored such users. They could never log in, and must not prevent a restore.
    func withoutLockedUsers(_ configuration: ClusterConfiguration) -> ClusterConfiguration {
        var result: ClusterConfiguration = configuration
        for (index, list) in (configuration.userLists ?? []).enumerated() {
            for user in list.users {
                guard let fault: String = user.hashFault else { continue }
                printError("warning: user \(list.name)/\(user.name) is left out: \(fault); \(PasswordHash.remedy)")
            }
            result.userLists?[index].users.removeAll { $0.hashFault != nil }
        }
        return result
    }
}
