public import ConfigurationSchema
public import RuleLanguage

/// Where a configuration holds a secret, in words that may be shown.
public struct SecretLocation: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The section of the owner.
    public let section: ConfigurationPlace.Section
    /// The object that it belongs to, such as `fence device ipmi1`.
    public let owner: String
    /// Its parameter or option.
    public let name: String
    /// The owner's key among the secrets of a cluster file.
    public let fileOwner: String
    /// Its own key there.
    public let fileName: String

    init(
        _ section: ConfigurationPlace.Section,
        _ owner: String,
        _ name: String,
        inFile keys: (owner: String, name: String)? = nil
    ) {
        (self.section, self.owner, self.name) = (section, owner, name)
        (fileOwner, fileName) = keys ?? (owner, name)
    }

    /// Such as `fence device ipmi1: secret password`.
    public var description: String { "\(owner): \(section == .userLists ? "" : "secret ")\(name)" }

    /// Orders by owner and name.
    public static func < (left: SecretLocation, right: SecretLocation) -> Bool {
        (left.owner, left.name) < (right.owner, right.name)
    }
}

extension UserList {
    /// Its key among the secrets of a cluster file; no fence device can have this name.
    public var secretOwner: String { "userlist:\(name)" }
}

extension Resource {
    /// Its key among the secrets of a cluster file; no fence device can have this name.
    public var secretOwner: String { "resource \(name)" }
}
