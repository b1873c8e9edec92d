public import FenceProtocol
public import Primitives

/// Who logs in to a service, and which of its systems that is about.
public struct Login: Hashable, Sendable {
    /// What the service is called in requests: a name or an address, with a port unless it is 443.
    public let host: String
    /// At least one byte, and no colon.
    public let username: String
    /// At least one byte.
    public let password: Secret
    /// Where the service begins.
    public let root: ResourcePath
    /// Which system it is about.
    public let system: SystemChoice
    /// The system's UUID, which is that of the machine (`/sys/class/dmi/id/product_uuid`); nil accepts any.
    public let uuid: SystemUUID?

    /// Why a log-in cannot work, for the operator, without secrets.
    public enum Problem: Error, Hashable, Sendable, CustomStringConvertible {
        /// No host name or address.
        case host
        /// Empty, with a colon or with control characters, or longer than `longest`.
        case username
        /// Empty, with control characters, or longer than `longest`.
        case password

        /// The text form.
        public var description: String {
            switch self {
            case .host: "the service's address is not a host name or an IP address"
            case .username: "a user name must have 1 to \(Login.longest) bytes, without colons or control characters"
            case .password: "a password must have 1 to \(Login.longest) bytes, without control characters"
            }
        }
    }

    /// The longest user name and the longest password, in bytes.
    public static let longest = 256

    /// States a log-in.
    public init(
        host: String,
        username: String,
        password: Secret,
        root: ResourcePath = .serviceRoot,
        system: SystemChoice = .only,
        uuid: SystemUUID? = nil
    ) throws(Problem) {
        guard (1...Self.longest).contains(host.utf8.count),
            host.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "/") })
        else { throw .host }
        // The first colon ends the name (RFC 7617 section 2).
        guard Self.isUsable(username), !username.utf8.contains(UInt8(ascii: ":")) else { throw .username }
        guard Self.isUsable(password.exposed) else { throw .password }
        self.host = host
        self.username = username
        self.password = password
        self.root = root.asFolder
        self.system = system
        self.uuid = uuid
    }

    private static func isUsable(_ text: String) -> Bool {
        (1...longest).contains(text.utf8.count) && text.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F }
    }
}

/// Which of a service's systems a task is about.
public enum SystemChoice: Hashable, Sendable {
    /// The only one; a service that has several is asked for nothing.
    case only
    /// The only one; of several, the one whose path ends with this name, which is what a cluster calls the node.
    case preferring(String)
    /// The one at this path.
    case at(ResourcePath)
}
