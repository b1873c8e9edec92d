public import Primitives

/// Pacemaker's on-fail: what is done when the monitor of a resource fails, or its process ends by itself.
public enum OnFail: String, Codable, Sendable, CaseIterable {
    /// It is stopped and started again, and goes elsewhere after `migration-threshold` failures.
    case restart
    /// It is left as it is; the failure is only counted and shown.
    case ignore
    /// Nothing is done to it until an operator has cleaned up.
    case block
    /// It is stopped, and stays stopped until an operator has cleaned up.
    case stop
    /// Its node takes nothing until an operator has cleaned up.
    case standby
    /// Its node is powered off.
    case fence
    /// A promoted copy is demoted and promoted again, and not stopped; one that is not promoted is restarted.
    case demote

    /// What a node reports of a failure that it dealt with in this way; nil for the usual.
    public var response: FailureResponse? {
        switch self {
        case .restart, .demote: nil
        case .ignore: .ignored
        case .block: .blocked
        case .stop: .stopped
        case .standby: .standby
        case .fence: .fence
        }
    }
}

/// How many of the newest monitors may take too long before that counts as a failure, so that a moment in which the machine
/// is busy restarts nothing.
///
/// An answer that says that the resource is ill, or gone, counts at once.
public struct LatePatience: Hashable, Codable, Sendable, CustomStringConvertible {
    /// How many of them fail the resource; 1 for each of them.
    public let fatal: UInt8
    /// How many monitors are looked back at; never less than `fatal`.
    public let window: UInt8

    /// The most monitors that can be looked back at.
    public static let longestWindow: UInt8 = 32
    /// Where nothing else is said.
    public static let usual = LatePatience(fatal: 2, of: 5)

    private init(fatal: UInt8, of window: UInt8) { (self.fatal, self.window) = (fatal, window) }

    /// Reads `2/5`, or `1`; nil for anything that makes no sense.
    public init?(_ text: String) {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false).map { UInt8($0) }
        guard let fatal = parts.first ?? nil, let window = parts.last ?? nil, parts.count <= 2,
            fatal >= 1, fatal <= window, window <= Self.longestWindow
        else { return nil }
        self.init(fatal: fatal, of: window)
    }

    /// In the words that it is read from.
    public var description: String { fatal == window ? "\(fatal)" : "\(fatal)/\(window)" }

    /// Whether too many were late.
    ///
    /// - Parameter history: A bit for each monitor, set where it took too long, the newest lowest.
    /// - Returns: Whether the resource has failed.
    public func isOver(_ history: UInt32) -> Bool {
        (history << (32 - UInt32(window))).nonzeroBitCount >= Int(fatal)
    }
}

/// What a failure led to besides being counted.
///
/// The node says it with the failure, so that a later change of the configuration does not give old failures another meaning.
public enum FailureResponse: String, Codable, Sendable {
    /// Nothing: it does not count against the node.
    case ignored
    /// The start failed, and `start-failure-is-fatal`: the node is banned at once, until the failure is forgotten.
    case fatalStart
    /// The resource is left as it is until an operator has cleaned up.
    case blocked
    /// The resource stays stopped until an operator has cleaned up.
    case stopped
    /// The node takes nothing until an operator has cleaned up.
    case standby
    /// The node is to be powered off.
    case fence

    /// Whether time does not end it.
    public var lasts: Bool {
        switch self {
        case .ignored, .fatalStart: false
        case .blocked, .stopped, .standby, .fence: true
        }
    }
}

extension ClusterConfiguration {
    /// How many failures of a resource ban a node for it; nil for no number.
    public func migrationThreshold(of resource: Resource) -> Int? {
        let threshold =
            resource.migrationThreshold ?? properties.migrationThreshold ?? ClusterProperties.defaultMigrationThreshold
        return threshold == 0 ? nil : threshold
    }

    /// How long after the newest failure of a resource all are forgotten; nil for never.
    public func failureTimeout(of name: ResourceName) -> Duration? {
        let own = place(of: name).flatMap { resources[$0].failureTimeout }
        let timeout = own ?? properties.failureTimeout ?? ClusterProperties.defaultFailureTimeout
        return timeout == 0 ? nil : timeout.duration
    }

    /// What is done when a resource fails that runs.
    public func onFail(of resource: Resource) -> OnFail { resource.operations.onFail ?? properties.onFail ?? .restart }
}

extension Int {
    /// Reads a number of failures as Pacemaker does, where INFINITY is as good as 0, no number; nil for anything else.
    public init?(failures text: String) {
        guard let score = Score(text), score >= Score(0) else { return nil }
        self = score == .infinity ? 0 : Int(score.value)
    }
}
