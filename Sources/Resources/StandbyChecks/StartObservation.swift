public import Primitives

/// What one node sees of the things that a resource needs.
///
/// The holder sends its own to a standby, which compares.
public struct StartObservation: Hashable, Codable, Sendable {
    /// The result of an OCF agent's `validate-all`, or of a `ConfigurationTest`.
    public enum Validation: Hashable, Codable, Sendable {
        case passed
        case failed(code: Int32, reason: String?)
        /// Why it has no result.
        case unclear(String)
    }

    /// A file, directory or device that exists.
    public struct File: Hashable, Codable, Sendable {
        /// What it is; the names appear in messages.
        public enum Kind: String, Codable, Sendable {
            case file, program, directory, device
        }

        /// What it is.
        public var kind: Kind
        /// The path or pattern that a standby must name too for the file to count; nil if it counts in any case.
        public var namedAs: String?
        /// False if the service may have created it.
        public var isInput: Bool = true
        /// Whether it is on a file system that the node does not mount at boot.
        public var isOnSharedDisk: Bool = false
        /// Whether it is a directory without entries.
        public var isEmpty: Bool = false
        /// A hash of the permissions, and of the content if it is a configuration file.
        public var fingerprint: UInt64?

        /// A file that counts in any case.
        public init(_ kind: Kind) { self.kind = kind }
    }

    /// How a node would exchange packets with a client of a virtual IP.
    public struct Route: Hashable, Codable, Sendable {
        /// Whether there is a route to the client.
        public var exists: Bool
        /// Nil for a client on the link.
        public var gateway: IPAddress?
        /// Whether the client's packets pass the reverse-path filter.
        public var isAccepted: Bool

        /// States all.
        public init(exists: Bool, gateway: IPAddress? = nil, isAccepted: Bool = true) {
            (self.exists, self.gateway, self.isAccepted) = (exists, gateway, isAccepted)
        }
    }

    /// The network of a virtual IP.
    public struct Network: Hashable, Codable, Sendable {
        /// The name of the interface.
        public var interface: String
        /// Its MTU.
        public var mtu: Int
        /// The node's own address there.
        public var address: IPAddress
        /// For the holder's recent clients.
        public var routes: [IPAddress: Route] = [:]
        /// It stands for the clients whose connections have left no trace, as after a reset.
        public var defaultRoute: Route?
        /// The service's ports at which the other node's own address neither accepts nor refuses a connection.
        public var silentPorts: [UInt16] = []

        /// A network without clients.
        public init(interface: String, mtu: Int, address: IPAddress) {
            (self.interface, self.mtu, self.address) = (interface, mtu, address)
        }
    }

    /// The most entries of `files`.
    public static let mostFiles: Int = 256
    /// The most entries of each list of users.
    public static let mostUsers: Int = 128

    /// By what was run, as in `its agent's validate-all`.
    public var validations: [String: Validation] = [:]
    /// By path.
    public var files: [String: File] = [:]
    /// Whether a limit has left files out.
    public var isIncomplete: Bool = false
    /// The names of running programs, by path; another version may have the same name at another path.
    public var programs: [String: String] = [:]
    /// The accounts that the service runs as, or that its configuration names.
    public var users: Set<String> = []
    /// The accounts that packages have created; a program may have the name of one built in.
    public var systemUsers: Set<String> = []
    /// Nil unless the resource is a virtual IP in whose network the node has an address.
    public var network: Network?
    /// In milliseconds since 1970.
    public var wallClock: Int64 = 0

    /// Nothing is known.
    public init() {}
}

/// A standby's request for the holder's `StartObservation`.
public struct ObservationRequest: Hashable, Codable, Sendable {
    /// The protocol level from which a holder answers.
    public static let protocolLevel: UInt8 = 7

    /// The resource that the holder runs.
    public var resource: ResourceName
    /// Whether the validations are needed, which is only if one has failed on the standby.
    public var validates: Bool
    /// The standby's own address in the network of a virtual IP, for probes of its firewall.
    public var address: IPAddress?

    /// States all.
    public init(resource: ResourceName, validates: Bool, address: IPAddress?) {
        (self.resource, self.validates, self.address) = (resource, validates, address)
    }
}
