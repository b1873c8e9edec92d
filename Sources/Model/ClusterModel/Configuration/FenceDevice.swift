public import Primitives

/// How nodes are powered off: a fence agent of the ClusterLabs FenceAgentAPI with its parameters.
public struct FenceDevice: Hashable, Codable, Sendable {
    /// Its unique name.
    public var name: String
    /// The agent's file name, such as `fence_ipmilan`.
    public var agent: String
    /// Parameters as the agent's metadata names them.
    public var parameters: [String: String]
    /// Parameters that are secrets (passwords), kept out of every output.
    public var secrets: [String: Secret]
    /// The nodes it can power off, each with the agent's word for it (`plug`/`port`); empty where the agent needs none.
    ///
    /// For a device that `isAskedForHosts`, this only maps and limits the candidates.
    public var targets: [NodeName: String]
    /// `pcmk_host_check`; nil for `static-list` if there are targets, otherwise for the best that the agent supports.
    public var hostCheck: HostCheck?
    /// `pcmk_delay_base`: how long a fence that no operator ordered waits before it begins with this device; nil for not at
    /// all; up to 5 min.
    ///
    /// On the device of the node that shall survive when two nodes lose sight of each other.
    public var delay: Milliseconds?
    /// `pcmk_delay_max`: the longest that it waits, by a time drawn anew for each fence; nil for `delay` alone.
    public var longestDelay: Milliseconds?
    /// `pcmk_reboot_action`: what becomes of a node that this device powered off; nil: what `stonith-action` says.
    public var fencedNodes: FencedNodes?
    /// `pcmk_action_limit`: how many requests of one node it takes at a time; nil for one, `unlimitedActions` for any
    /// number.
    public var actionLimit: Int?
    /// `pcmk_monitor_timeout`: how long each request of a check may take; nil for the default.
    public var monitorTimeout: Milliseconds?
    /// Why it is not used; nil while it is.
    public var disabled: DisabledDevice?

    /// Describes a device that is used, without delay.
    public init(
        name: String,
        agent: String,
        parameters: [String: String] = [:],
        secrets: [String: Secret] = [:],
        targets: [NodeName: String]
    ) {
        self.name = name
        self.agent = agent
        self.parameters = parameters
        self.secrets = secrets
        self.targets = targets
    }

    /// An `actionLimit` that is none.
    public static let unlimitedActions = -1

    /// The same with all secrets in their place: an earlier version took some parameters for none.
    public var secretsApart: FenceDevice {
        var result = self
        for (name, value) in parameters where Secret.isNamed(name) {
            result.parameters[name] = nil
            result.secrets[name] = Secret(value)
        }
        return result
    }
}

extension FenceDevice {
    /// The nodes of a `pcmk_host_list`.
    public static func nodes(hostList text: String) -> [NodeName] {
        text.split(whereSeparator: { ",; \t".contains($0) }).map(String.init)
    }

    /// The parts of a `pcmk_host_map`, each a node with the agent's word for it; the word is nil where a part is no
    /// `NODE:PLUG`.
    public static func targets(hostMap text: String) -> [(node: NodeName, word: String?)] {
        let pairs = text.split(whereSeparator: { "; \t".contains($0) })
        return pairs.map { (pair: Substring) -> (node: NodeName, word: String?) in
            guard let colon = pair.firstIndex(where: { ":=".contains($0) }), colon != pair.startIndex else {
                return (String(pair), nil)
            }
            return (String(pair[..<colon]), String(pair[pair.index(after: colon)...]))
        }
    }
}

/// What becomes of a node after it was powered off and verified.
public enum FencedNodes: String, Hashable, Codable, Sendable, CaseIterable {
    /// It is powered on again, and joins when it has booted.
    case reboot
    /// It stays off until somebody powers it on.
    case off
}

/// Why a fence device is not used.
public enum DisabledDevice: Hashable, Codable, Sendable {
    /// An operator said so.
    case byOperator
    /// It reported this node off, and that start of the node's agent was heard later: what it reports proves nothing.
    case disproved(by: NodeName)
}

/// The devices that power a node off together, and when they are tried.
public struct FencingLevel: Hashable, Codable, Sendable {
    /// The node.
    public var node: NodeName
    /// 1 to 9; lower levels are tried first.
    public var number: Int
    /// The devices, all of which must succeed: such as one outlet for each of two power supplies.
    public var devices: [String]

    /// States a level.
    public init(node: NodeName, number: Int, devices: [String]) {
        self.node = node
        self.number = number
        self.devices = devices
    }
}

/// By what a node is powered off, in which order, and what becomes of it.
public struct FencingPlan: Hashable, Sendable {
    /// Tried in this order until all devices of one have verified that the node is off; none is empty.
    public var levels: [[FenceDevice]]
    /// What becomes of the node, unless a device that powered it off says otherwise.
    public var fencedNodes = FencedNodes.reboot
    /// How long to wait before anything is done, beside what the devices say; with nil they say nothing either, because
    /// somebody is waiting for it.
    public var delay: Duration? = .zero

    /// Tries levels in this order.
    public init(levels: [[FenceDevice]]) { self.levels = levels }

    /// Whether nothing can power the node off.
    public var isEmpty: Bool { levels.isEmpty }
    /// Every device once, in the order in which they are tried.
    public var devices: [FenceDevice] {
        var names: Set<String> = []
        return levels.joined().filter { names.insert($0.name).inserted }
    }

    /// Whether a node that was powered off by a level is to be powered on again.
    public func powersOn(after level: Int) -> Bool {
        fencedNodes == .reboot && levels[level].allSatisfy { $0.fencedNodes != .off }
    }
}

extension ClusterConfiguration {
    /// By what that node is powered off now; empty when no device that is in use can.
    ///
    /// Where levels are given for a node, they alone count, and one that lacks a device is passed over: half of the power
    /// supplies switched off proves nothing. Otherwise each device is a level of its own, in the order of creation.
    /// A level in which no device switches power is passed over too.
    ///
    /// A device that is asked for its nodes counts only in the result of `resolvingFenceHosts`.
    public func fencingPlan(for node: NodeName) -> FencingPlan {
        let usable = fenceDevices.filter { $0.disabled == nil && $0.hostCheck == nil && $0.targets[node] != nil }
        let given = (fencingLevels ?? []).filter { $0.node == node }.sorted { $0.number < $1.number }
        var plan = FencingPlan(levels: usable.map { [$0] })
        if !given.isEmpty {
            plan.levels = given.compactMap { level in
                let devices = level.devices.compactMap { name in usable.first { $0.name == name } }
                return devices.count == level.devices.count && !devices.isEmpty ? devices : nil
            }
        }
        plan.levels.removeAll { !$0.contains(where: \.switchesPower) }
        if let wanted = properties.fencedNodes { plan.fencedNodes = wanted }
        return plan
    }
}
