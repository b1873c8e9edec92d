public import Primitives

/// The commands that a node runs when the state of resources changes on it, as keepalived's `notify` scripts.
public struct NotifyScript: Hashable, Codable, Sendable {
    /// The first argument that keepalived adds.
    public enum Kind: String, Hashable, Codable, Sendable, CaseIterable {
        /// A `vrrp_instance`.
        case instance = "INSTANCE"
        /// A `vrrp_sync_group`.
        case group = "GROUP"
    }

    /// The default `timeout`.
    public static let defaultTimeout: Milliseconds = 60_000
    /// The location score that stands for one step of VRRP priority.
    public static let scorePerPriority: Int = 100

    /// The options that hold a command, by name.
    public static var commandFields: KeyValuePairs<String, WritableKeyPath<NotifyScript, [String]?>> {
        ["command": \.command, "master": \.master, "backup": \.backup, "fault": \.fault, "stop": \.stop]
    }

    /// Its unique name, which `command` gets as an argument.
    public var name: String
    /// The resources and groups whose state it follows.
    public var resources: [ResourceName]
    /// Runs at every change, with four more arguments.
    public var command: [String]?
    /// Runs on entering `NotifyState.master`.
    public var master: [String]?
    /// Runs on entering `NotifyState.backup`.
    public var backup: [String]?
    /// Runs on entering `NotifyState.fault`.
    public var fault: [String]?
    /// Runs on entering `NotifyState.stop`.
    public var stop: [String]?
    /// Nil for an instance.
    public var type: Kind?
    /// The limit of one command.
    public var timeout: Milliseconds?
    /// The account that runs the commands.
    public var user: String?

    /// Makes one without commands.
    public init(name: String, resources: [ResourceName]) {
        self.name = name
        self.resources = resources
    }

    /// All commands that are set.
    public var commands: [[String]] { Self.commandFields.compactMap { self[keyPath: $0.value] } }
}

/// The state of resources on one node, with keepalived's names.
public enum NotifyState: String, Hashable, Sendable {
    /// They run here.
    case master = "MASTER"
    /// They do not run here.
    case backup = "BACKUP"
    /// They cannot run here.
    case fault = "FAULT"
    /// The node has left the cluster.
    case stop = "STOP"
}
