internal import Bytes
public import Primitives

/// Who logs in to a controller, how, and which controller that has to be.
public struct Login: Hashable, Sendable {
    /// The highest right that a session asks for (IPMI 2.0, 6.8).
    public enum Privilege: UInt8, Hashable, Sendable {
        /// Reads the power.
        case user = 2
        /// Switches the power.
        case `operator` = 3
        /// Also changes the controller's configuration, which no fence needs.
        case administrator = 4
    }

    /// 1 to 16 bytes.
    public let username: String
    /// 1 to 20 bytes.
    public let password: Secret
    /// The controller's key Kg in hexadecimal digits, at most 20 bytes; nil where it has none of its own.
    public let controllerKey: Secret?
    /// What is asked for.
    public let privilege: Privilege
    /// Which cipher suites may be used.
    public let suites: SuitePolicy
    /// The controller's GUID, as its bytes come over the wire; nil accepts any that knows the password.
    public private(set) var guid: Random128?

    /// Why a log-in cannot work, for the operator, without secrets.
    public enum Problem: Error, Hashable, Sendable, CustomStringConvertible {
        /// Not 1 to 16 bytes.
        case username
        /// Not 1 to 20 bytes.
        case password
        /// Not 1 to 20 bytes in hexadecimal digits.
        case controllerKey

        /// The text form.
        public var description: String {
            switch self {
            case .username: "a BMC user name must have 1 to 16 bytes"
            case .password: "a BMC password must have 1 to 20 bytes"
            case .controllerKey: "the BMC key (Kg) must be 1 to 20 bytes in hexadecimal digits"
            }
        }
    }

    /// The longest user name, in bytes.
    public static let longestName = 16
    /// The longest password and the longest key of a controller, in bytes.
    public static let longestSecret = 20

    /// States a log-in.
    public init(
        username: String,
        password: Secret,
        controllerKey: Secret? = nil,
        privilege: Privilege = .operator,
        suites: SuitePolicy = .auto,
        guid: Random128? = nil
    ) throws(Problem) {
        // Controllers treat the null user in many ways, and none of them is safe.
        guard (1...Self.longestName).contains(username.utf8.count) else { throw .username }
        guard (1...Self.longestSecret).contains(password.exposed.utf8.count) else { throw .password }
        if let controllerKey {
            guard let bytes = Hex.decode(controllerKey.exposed), (1...Self.longestSecret).contains(bytes.count) else {
                throw .controllerKey
            }
        }
        self.username = username
        self.password = password
        self.controllerKey = controllerKey
        self.privilege = privilege
        self.suites = suites
        self.guid = guid
    }

    /// The same, for this one controller.
    public func pinned(to guid: Random128) -> Login {
        var result = self
        result.guid = guid
        return result
    }

    /// Kuid: the password, filled up with zeros.
    var userKey: [UInt8] { Self.filled(Array(password.exposed.utf8)) }

    /// Kg, filled up with zeros; where the controller has none of its own, the password takes its place (13.31).
    var sessionSeed: [UInt8] {
        controllerKey.flatMap { Hex.decode($0.exposed) }.map(Self.filled) ?? userKey
    }

    /// The role byte of RAKP 1: the privilege, and that the user is looked up by name alone.
    var role: UInt8 { privilege.rawValue | 0x10 }

    private static func filled(_ bytes: [UInt8]) -> [UInt8] {
        bytes + [UInt8](repeating: 0, count: longestSecret - bytes.count)
    }
}
