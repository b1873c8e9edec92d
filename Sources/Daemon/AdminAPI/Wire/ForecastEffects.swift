public import Primitives

/// What a change would do besides starting, stopping and moving resources.
///
/// `haven plan --json` prints these keys.
public struct ForecastEffects: Hashable, Codable, Sendable {
    /// Resources that would be stopped and started again on the same node.
    public var restarts: [Action] = []
    /// Resources whose agents would take new parameters while they run.
    public var reloads: [Action] = []
    /// Clone instances that would be promoted.
    public var promotions: [Action] = []
    /// Clone instances that would be demoted.
    public var demotions: [Action] = []
    /// Virtual IPs that would get another address.
    public var addresses: [AddressChange] = []
    /// Client connections that would be affected.
    public var connections: [Connections] = []
    /// The stored secrets that would get another value.
    public var secrets: [ChangedSecret] = []
    /// Nodes that can be fenced now and could not afterwards.
    public var unfenced: [FencingLoss] = []
    /// Pools whose last healthy servers a standby or a lost node would affect; nil for none.
    public var pools: [Pool]?

    /// No effects.
    public init() {}

    /// An action on a resource that stays on its node.
    public struct Action: Hashable, Codable, Sendable {
        /// The resource, or a clone instance as `RESOURCE:NODE`.
        public var resource: ResourceName
        /// Where it runs.
        public var node: NodeName
        /// What causes the action.
        public var reason: String

        /// Creates an entry.
        public init(resource: ResourceName, node: NodeName, reason: String) {
            self.resource = resource
            self.node = node
            self.reason = reason
        }
    }

    /// A virtual IP with its old and its new address.
    public struct AddressChange: Hashable, Codable, Sendable {
        /// The resource.
        public var resource: ResourceName
        /// The current address.
        public var from: IPAddress
        /// The new address; nil if the resource would no longer be a virtual IP.
        public var to: IPAddress?

        /// Creates an entry.
        public init(resource: ResourceName, from: IPAddress, to: IPAddress?) {
            self.resource = resource
            self.from = from
            self.to = to
        }
    }

    /// The connections to a virtual IP, of a listener, or to one of its servers.
    public struct Connections: Hashable, Codable, Sendable {
        /// What happens to the open connections.
        public enum Outcome: String, Codable, Sendable {
            /// They are closed or reset.
            case end
            /// They stall while the address is down, and may survive.
            case stall
            /// Requests in flight and TCP sessions continue, but no new ones begin.
            case finish
        }

        /// What happens to the open connections.
        public var outcome: Outcome
        /// The listener or pool; nil for all connections to `address`.
        public var listener: String?
        /// The server of `listener`; nil for the listener's clients.
        public var server: String?
        /// The virtual IP or the bind; nil for all binds.
        public var address: String?
        /// The only node whose connections are affected; nil for all nodes.
        public var node: NodeName?
        /// The cause.
        public var reason: String
        /// At most this many are open in the load balancer now; nil if unknown.
        public var open: Int?

        /// Creates an entry.
        public init(
            _ outcome: Outcome,
            listener: String? = nil,
            server: String? = nil,
            address: String? = nil,
            node: NodeName? = nil,
            reason: String
        ) {
            self.outcome = outcome
            self.listener = listener
            self.server = server
            self.address = address
            self.node = node
            self.reason = reason
        }
    }

    /// A listener or pool that would have no healthy server on a node in service.
    public struct Pool: Hashable, Codable, Sendable {
        /// What clients would see.
        public enum Outcome: String, Codable, Sendable {
            /// The servers stay in rotation despite the standby.
            case kept
            /// No server is up until a resource has started again.
            case interrupted
            /// No healthy server is left.
            case emptied
        }

        /// What clients would see.
        public var outcome: Outcome
        /// The listener or pool.
        public var listener: String
        /// Its last healthy servers.
        public var servers: [String]
        /// The cause.
        public var reason: String

        /// Creates an entry.
        public init(_ outcome: Outcome, listener: String, servers: [String], reason: String) {
            self.outcome = outcome
            self.listener = listener
            self.servers = servers
            self.reason = reason
        }
    }

    /// Names a secret, and says nothing about its value.
    public struct ChangedSecret: Hashable, Codable, Sendable {
        /// What it belongs to, such as `fence device ipmi1`.
        public var owner: String
        /// Its parameter.
        public var name: String

        /// Creates an entry.
        public init(owner: String, name: String) {
            self.owner = owner
            self.name = name
        }

        /// The `owner` of a fence device's secrets.
        public static func owner(fenceDevice name: String) -> String { "fence device \(name)" }
    }

    /// A node that could no longer be fenced.
    public struct FencingLoss: Hashable, Codable, Sendable {
        /// The node.
        public var node: NodeName
        /// The cause.
        public var reason: String

        /// Creates an entry.
        public init(node: NodeName, reason: String) {
            self.node = node
            self.reason = reason
        }
    }
}
