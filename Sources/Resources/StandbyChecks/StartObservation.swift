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

        /// Who may use it.
        public struct Access: Hashable, Codable, Sendable, CustomStringConvertible {
            /// The user's name.
            public var owner: String
            /// The group's name.
            public var group: String
            /// The permission bits.
            public var mode: UInt16

            /// States all.
            public init(owner: String, group: String, mode: UInt16) {
                (self.owner, self.group, self.mode) = (owner, group, mode)
            }

            /// As in `root:adm 640`.
            public var description: String { "\(owner):\(group) \(String(mode, radix: 8))" }

            var isPublic: Bool { mode & 0o004 != 0 }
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
        /// A hash of a configuration file, or the size of a program.
        public var fingerprint: UInt64?
        /// Nil for a file of a package, and on a shared disk.
        public var access: Access?
        /// Whether the service runs as its owner.
        public var isOwnedByService: Bool = false
        /// Whether it, or one of its entries, has changed since the service started.
        public var isChanged: Bool = false
        /// Whether it is a directory on a full or read-only file system.
        public var isUnwritable: Bool = false
        /// Whether it is a certificate that has expired; nil for another file.
        public var isExpired: Bool?
        /// The names in a directory; the holder sends only a part of them.
        public var entries: Set<String> = []
        /// Those that have another owner than the directory.
        public var foreignEntries: Set<String> = []
        /// Whether the service reads the entries, as modules or documents.
        public var needsEntries: Bool = false
        /// The shared libraries of a program that are not found.
        public var missingLibraries: Set<String> = []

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
        /// Those at which it refuses one, because the port is closed or because its firewall sends a reset.
        public var refusedPorts: [UInt16] = []
        /// The ports that a rule of this node's firewall may answer with a reset.
        public var resetPorts: [UInt16] = []
        /// Whether this node's firewall has a rule for the virtual IP, which a probe of its own address does not meet.
        public var hasAddressRule: Bool = false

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
    /// Their numbers, which own the files on a shared disk.
    public var userIDs: [String: UInt32] = [:]
    /// The names of their groups.
    public var groups: [String: Set<String>] = [:]
    /// The node's own addresses at which the service listens.
    public var boundAddresses: Set<IPAddress> = []
    /// Where the service alone listens for TCP connections, apart from the node's own addresses.
    public var endpoints: [Endpoint] = []
    /// The accounts that packages have created; a program may have the name of one built in.
    public var systemUsers: Set<String> = []
    /// Nil unless the resource is a virtual IP in whose network the node has an address.
    public var network: Network?
    /// Kernel settings, by their names in `sysctl`.
    public var settings: [String: String] = [:]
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
