import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives
import RuleLanguage

/// The files that hold an imported configuration's passwords, which a cluster file never contains.
struct PasswordFiles {
    private static let defaultDirectory: String = "/etc/haven/secrets"

    /// By fence device and parameter, or by user list and user.
    private(set) var paths: [String: [String: String]] = [:]
    private var contents: [String: Secret] = [:]
    private var counts: [ConfigurationPlace.Section: Int] = [:]

    init(of configuration: ClusterConfiguration, in directory: String?) {
        for (location, secret) in SecretInventory(configuration).secrets {
            guard let name: String = Self.fileName(for: location) else { continue }
            let path: String = "\(directory ?? Self.defaultDirectory)/\(name)"
            paths[location.fileOwner, default: [:]][location.fileName] = path
            contents[path] = secret
            counts[location.section, default: 0] += 1
        }
    }

    /// Such as `fence device passwords (2)`; nil if there are none.
    var summary: String? {
        let nouns: KeyValuePairs<ConfigurationPlace.Section, String> = [
            .fenceDevices: "fence device", .userLists: "user list", .alerts: "alert",
        ]
        let parts: [String] = nouns.compactMap { section, noun in counts[section].map { "\(noun) passwords (\($0))" } }
        return parts.isEmpty ? nil : parts.joined(separator: " and ")
    }

    /// The password for one of `paths`; nil if the inputs do not contain it.
    func secret(at path: String) -> Secret? { contents[path].flatMap { $0.exposed.isEmpty ? nil : $0 } }

    /// Writes the passwords that the inputs contain.
    func write(_ session: Session) throws(CommandFailure) {
        for (path, secret) in contents.sorted(by: { $0.key < $1.key }) where !secret.exposed.isEmpty {
            try session.writeFile(path, secret.exposed + "\n")
        }
    }

    /// Names come from untrusted input, and must not lead out of the directory.
    private static func fileName(for location: SecretLocation) -> String? {
        let (owner, name): (String, String) = (location.fileOwner, location.fileName)
        switch location.section {
        case .fenceDevices:
            return [owner, name].allSatisfy { NameRule.violation($0) == nil } ? "\(owner).\(name)" : nil
        case .userLists: return "\(escaped(name))@\(escaped(String(owner.drop { $0 != ":" }.dropFirst()))).password"
        case .alerts: return (owner.split(separator: " ").map(String.init) + [name]).map(escaped).joined(separator: "+")
        default: return nil
        }
    }

    /// Percent-encodes what a name cannot contain, so that different users get different files.
    private static func escaped(_ text: String) -> String {
        text.utf8.map { byte in
            let character: String = String(Unicode.Scalar(byte))
            let isPlain: Bool = NameRule.violation("a" + character) == nil
            return isPlain ? character : (byte < 16 ? "%0" : "%") + String(byte, radix: 16)
        }.joined()
    }
}
