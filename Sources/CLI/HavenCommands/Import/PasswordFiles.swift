import ClusterConfig
import ClusterModel
import Primitives
import RuleLanguage

/// The files that hold an imported configuration's passwords, which a cluster file never contains.
struct PasswordFiles {
    private static let defaultDirectory: String = "/etc/haven/secrets"

    /// By fence device and parameter, or by user list and user.
    private(set) var paths: [String: [String: String]] = [:]
    private var contents: [String: Secret] = [:]
    private var deviceCount: Int = 0
    private var userCount: Int = 0
    private var alertCount: Int = 0

    init(of configuration: ClusterConfiguration, in directory: String?) {
        let directory: String = directory ?? Self.defaultDirectory
        // Names come from untrusted input, and must not lead out of the directory.
        for device in configuration.fenceDevices where NameRule.violation(device.name) == nil {
            for (parameter, secret) in device.secrets where NameRule.violation(parameter) == nil {
                add(secret, at: "\(directory)/\(device.name).\(parameter)", device.name, parameter)
                deviceCount += 1
            }
        }
        for list in configuration.userLists ?? [] {
            for user in list.users {
                let name: String = "\(Self.escaped(user.name))@\(Self.escaped(list.name))"
                add(user.password, at: "\(directory)/\(name).password", list.secretOwner, user.name)
                userCount += 1
            }
        }
        for (owner, secrets) in (configuration.alerts ?? []).flatMap(\.secretsByOwner) {
            let stem: String = owner.split(separator: " ").map { Self.escaped(String($0)) }.joined(separator: "+")
            for (name, secret) in secrets {
                add(secret, at: "\(directory)/\(stem)+\(Self.escaped(name))", owner, name)
                alertCount += 1
            }
        }
    }

    /// Such as `fence device passwords (2)`; nil if there are none.
    var summary: String? {
        let parts: [String] = [("fence device", deviceCount), ("user list", userCount), ("alert", alertCount)]
            .filter { $1 > 0 }.map { "\($0) passwords (\($1))" }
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

    private mutating func add(_ secret: Secret, at path: String, _ owner: String, _ key: String) {
        paths[owner, default: [:]][key] = path
        contents[path] = secret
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
