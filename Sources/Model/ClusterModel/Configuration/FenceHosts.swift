public import Primitives

/// How a fence device is asked which nodes it controls: Pacemaker's `pcmk_host_check` without `static-list`.
public enum HostCheck: String, Hashable, Codable, Sendable, CaseIterable {
    /// The agent's `list` action names them.
    case dynamicList = "dynamic-list"
    /// The agent's `status` action succeeds for them.
    case status
    /// Pacemaker assumes every node. A power-off counts only once `status` confirms it, so this acts like `status`.
    case unchecked = "none"
}

/// What a fence device answered when it was asked for its nodes.
public struct FenceHosts: Hashable, Codable, Sendable {
    /// The nodes that it controls, sorted.
    ///
    /// They are kept while later requests fail.
    public var nodes: [NodeName]
    /// Why the last request failed, without secrets; nil if it succeeded.
    public var failure: String?

    /// Whether a failure has left the device without any node.
    public var isMissing: Bool { nodes.isEmpty && failure != nil }

    /// Creates an answer.
    public init(nodes: [NodeName], failure: String? = nil) {
        self.nodes = nodes
        self.failure = failure
    }
}

extension FenceDevice {
    /// Whether the device, and not the configuration, says which nodes it can fence.
    public var isAskedForHosts: Bool { hostCheck != nil || targets.isEmpty }

    /// Whether the configuration allows the device to fence a node.
    ///
    /// A host list limits even a device that is asked.
    public func mayFence(_ node: NodeName) -> Bool {
        targets[node] != nil || isAskedForHosts && !hasHostList
    }

    /// The agent's name for a node.
    public func plug(of node: NodeName) -> String {
        targets[node].flatMap { $0.isEmpty ? nil : $0 } ?? node
    }

    /// Whether an answer of the other device also holds for this one.
    ///
    /// A new password or delay does not change the nodes.
    public func hasSameHosts(as other: FenceDevice) -> Bool {
        agent == other.agent && parameters == other.parameters && targets == other.targets
            && hostCheck == other.hostCheck
    }

    /// The device with a static list of the nodes that it has named, if it is asked for them.
    public func resolving(_ hosts: FenceHosts?) -> FenceDevice {
        guard isAskedForHosts else { return self }
        var result: FenceDevice = self
        (result.hostCheck, result.targets) = (nil, [:])
        for node in hosts?.nodes ?? [] where mayFence(node) { result.targets[node] = targets[node] ?? "" }
        return result
    }

    /// Whether the device would have no purpose without this node.
    func isOnlyFor(_ node: NodeName) -> Bool {
        targets.count == 1 && targets[node] != nil && (hostCheck == nil || hasHostList)
    }

    private var hasHostList: Bool { targets.values.contains("") }
}

extension ClusterConfiguration {
    /// This configuration with static host lists, for fencing and display.
    ///
    /// It must not be stored.
    ///
    /// - Parameter hosts: The answers by device name. A device without one fences no node.
    /// - Returns: The configuration with each device that is asked replaced by its `resolving` form.
    public func resolvingFenceHosts(_ hosts: [String: FenceHosts]?) -> ClusterConfiguration {
        guard let hosts else { return self }
        var result: ClusterConfiguration = self
        result.fenceDevices = fenceDevices.map { device in hosts[device.name].map(device.resolving) ?? device }
        return result
    }
}
