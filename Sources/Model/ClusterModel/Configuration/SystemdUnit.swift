import Primitives

/// A unit of systemd that the cluster starts and stops (systemd.unit(5)).
public struct SystemdUnit: Hashable, Codable, Sendable, CustomStringConvertible {
    /// Its whole name, such as `haproxy.service` or `worker@2.service`.
    public var name: String

    /// Takes a name as systemctl does: without a type, a service is meant.
    public init(_ text: String) {
        let hasType = Self.types.contains { text.hasSuffix(".\($0)") }
        name = hasType ? text : "\(text).service"
    }

    /// As people write it: a service without its type.
    public var description: String { isService ? String(name.dropLast(".service".count)) : name }

    /// Whether it has processes of its own.
    public var isService: Bool { name.hasSuffix(".service") }

    /// The types that can be started, stopped and looked at.
    static let types = ["service", "socket", "target", "timer", "path", "mount"]

    /// Why this is no unit's name, or nil when it is one.
    public var violation: String? {
        guard name.utf8.count <= 255 else { return "\"\(name.prefix(20))…\" is longer than 255 characters" }
        let others = Array(":-_.\\@".utf8)
        let hasAllowedLetters = name.utf8.allSatisfy { NameRule.isAlphanumeric($0) || others.contains($0) }
        guard hasAllowedLetters, let first = name.utf8.first, NameRule.isAlphanumeric(first) else {
            return "\"\(self)\" is not a valid systemd unit name"
        }
        if name.contains("@.") {
            return "\"\(self)\" is a template; specify an instance, such as \(name.prefix { $0 != "@" })@1"
        }
        return nil
    }
}
