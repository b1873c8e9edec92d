public import ClusterModel
public import OCF
public import Primitives

/// An action of a fence agent (ClusterLabs FenceAgentAPI).
public enum FenceAction: String, Sendable {
    /// Powers off and verifies.
    case off
    /// Powers on.
    case on
    /// Reads the power state.
    case status
    /// Reaches the device and logs in.
    case monitor
    /// Prints the plugs of the device.
    case list
    /// Prints the UUIDs that a BMC reports for its host, one per line; only the built-in agents have it.
    case identify
    /// Prints what the agent is.
    case metadata

    /// Whether it changes nothing, so that it can be broken off and repeated.
    public var isReading: Bool { self != .off && self != .on }
}

/// What a fence agent reads on standard input: one `name=value` per line.
///
/// Nothing is ever put on its command line, because every user of the machine can read command lines.
public struct FenceRequest: Sendable {
    /// The lines, with the secrets in them: for the agent's input and nothing else.
    public let input: [UInt8]

    /// Why a device cannot be asked.
    public enum Refusal: Error, Hashable, Sendable, CustomStringConvertible {
        /// A line break would end the value and begin another parameter.
        case lineBreak(parameter: String)

        /// The text form.
        public var description: String {
            switch self {
            case .lineBreak(let parameter): "the parameter \"\(parameter)\" contains a line break"
            }
        }
    }

    /// The parameters that every request sets by itself.
    public static let supplied: Set<String> = ["action", "nodename", "plug", "port"]

    /// Asks for the agent's metadata, which takes no parameters.
    public static let metadata = FenceRequest(lines: ["action=metadata"])

    private init(lines: [String]) {
        input = Array((lines.joined(separator: "\n") + "\n").utf8)
    }

    /// Composes a request.
    ///
    /// - Parameters:
    ///   - action: What to do.
    ///   - node: The node it is done to; nil for a check of the device itself.
    ///   - device: The device with its parameters, secrets and targets.
    ///   - metadata: What the agent says of itself; nil when that is not known.
    ///   - time: How long the agent may take; its own waits are set below that.
    /// - Throws: when a value cannot be written as a line.
    public init(
        _ action: FenceAction,
        node: NodeName?,
        device: FenceDevice,
        metadata: AgentMetadata?,
        time: Duration
    ) throws(Refusal) {
        var values: [String: String] = [:]
        if let node {
            values["nodename"] = node
            for name in Self.plugNames(metadata) { values[name] = device.plug(of: node) }
        }
        for (name, seconds) in Self.timeouts(of: device.agent, within: time) where metadata?.parameter(name) != nil {
            values[name] = String(seconds)
        }
        if metadata?.parameter("disable_timeout") != nil { values["disable_timeout"] = "0" }
        // The readings that follow take up the rest of the agent's default wait.
        if action == .off, let wait: Int64 = metadata?.parameter("power_wait")?.defaultValue.flatMap({ Int64($0) }),
            wait > 0
        {
            values["power_wait"] = String(wait - FenceSequence.readingInterval.components.seconds)
        }
        values.merge(device.parameters) { _, given in given }
        values.merge(device.secrets.mapValues(\.exposed)) { _, given in given }
        values["action"] = action.rawValue
        values["option"] = nil
        for (name, value) in values where (name + value).utf8.contains(where: { $0 == 10 || $0 == 13 || $0 == 0 }) {
            throw .lineBreak(parameter: String(name.prefix(NameRule.longest)))
        }
        self.init(lines: values.sorted { $0.key < $1.key }.map { "\($0.key)=\(Self.quoted($0.value))" })
    }

    /// Agents strip blanks from the ends of a line, and then one pair of quotes around the value, as `fencing.py` does.
    private static func quoted(_ value: String) -> String {
        let ends = [value.utf8.first, value.utf8.last].compactMap(\.self)
        let isQuoted = value.utf8.count > 1 && ends.allSatisfy { $0 == UInt8(ascii: "\"") }
        return isQuoted || ends.contains { $0 <= 0x20 } ? "\"\(value)\"" : value
    }

    /// The parameters that carry the agent's word for the node: `plug` where the agent has it, else the older `port`.
    ///
    /// An agent whose metadata cannot be read gets both: names that an agent does not know are ignored by it.
    private static func plugNames(_ metadata: AgentMetadata?) -> [String] {
        guard let metadata else { return ["plug", "port"] }
        return [["plug", "port"].first { metadata.parameter($0) != nil }].compactMap { $0 }
    }

    /// The agent's own timeouts in seconds, which replace its defaults of a few seconds.
    ///
    /// Pacemaker turns them off. These end just before the agent is killed, so that it can report the cause, and
    /// does not wait for ever if its caller dies.
    private static func timeouts(of agent: String, within time: Duration) -> [String: Int64] {
        let seconds: Int64 = time.components.seconds
        let limit: Int64 = max(1, seconds - 1)
        switch agent {
        // These add their login timeout, and the sequence repeats them while time is left.
        case "fence_haven_ipmi", "fence_haven_redfish": return ["power_timeout": min(20, max(1, seconds - 5))]
        // It sleeps for the whole power timeout before it reads the state.
        case "fence_alom": return ["login_timeout": limit, "shell_timeout": limit, "power_timeout": min(20, limit / 3)]
        default: return ["login_timeout": limit, "shell_timeout": limit, "power_timeout": limit]
        }
    }
}

/// What a fence agent answered.
public enum FenceAnswer: Hashable, Sendable {
    /// `off`, `on` or `monitor` succeeded.
    case done
    /// `off` succeeded, and was proven by readings as a `FenceSequence` asks for them.
    case provenOff
    /// The power is on.
    case on
    /// The power is off.
    case off
    /// `list` or `identify` printed this.
    case listed([UInt8])
    /// Nothing is known, for this reason; another try may help.
    case failed(String)
    /// Nothing is known, for a reason of that kind.
    case hopeless(String, FailureKind)

    /// Why nothing is known; nil for every other answer.
    public var failure: String? {
        switch self {
        case .failed(let reason), .hopeless(let reason, _): reason
        case .done, .provenOff, .on, .off, .listed: nil
        }
    }

    /// An answer that says nothing.
    public static func failure(_ reason: String, _ kind: FailureKind) -> FenceAnswer {
        kind == .passing ? .failed(reason) : .hopeless(reason, kind)
    }

    /// Judges an exit code; for `status`, 0 is on and 2 is off, and everything that is not exactly that is unknown.
    public init(action: FenceAction, exitCode: Int32, reason: String) {
        switch (action, exitCode) {
        case (.status, 0): self = .on
        case (.status, 2): self = .off
        case (.status, _): self = .failed(Self.sentence(reason, fallback: "status returned \(exitCode)"))
        case (_, 0): self = .done
        default: self = .failed(Self.sentence(reason, fallback: "\(action.rawValue) returned \(exitCode)"))
        }
    }

    private static func sentence(_ reason: String, fallback: String) -> String {
        reason.isEmpty ? fallback : "\(fallback): \(reason)"
    }
}
