public import ClusterModel
public import Primitives

/// What is asked about fence devices and agents; the agent of this node answers by what it finds here.
public enum FencingQuestion: Hashable, Codable, Sendable {
    /// Which nodes were powered off, of all or one: answered by `FencingAnswer.history`.
    case history(node: NodeName?)
    /// Which fence agents are installed on this node: answered by `FencingAnswer.agents`.
    case agents
    /// What a fence agent is and which parameters it has: answered by `FencingAnswer.agent`.
    case agent(String)
    /// What is wrong with a device, going by what its agent says of itself: answered by `FencingAnswer.objections`.
    case validate(FenceDevice)
    /// Logs in to devices, all where none is named, and reads the power of their nodes: answered by
    /// `FencingAnswer.checks`.
    case check(devices: [String])
    /// Switches another node off or on without telling the cluster, for a failover test: answered by `done`.
    case setPower(node: NodeName, isOn: Bool)
}

/// See `FencingQuestion`.
public enum FencingAnswer: Hashable, Codable, Sendable {
    /// The newest first.
    case history([FenceView])
    /// Names of files, in order.
    case agents([String])
    /// What the agent says of itself.
    case agent(AgentDescription)
    /// One sentence each; none for a device that can be used. Warnings do not speak against it; nil for none.
    /// `subjects` has one item for each sentence; nil below protocol level 5.
    case objections([String], warnings: [String]? = nil, subjects: [AgentObjection.Subject]? = nil)
    /// In the order of the devices.
    case checks([FenceCheckView])
}

/// What a fence device said when it was asked for real.
public struct FenceCheckView: Hashable, Codable, Sendable {
    /// The device.
    public var device: String
    /// How long logging in took; nil where it failed.
    public var took: Milliseconds?
    /// Why it failed, without secrets; nil when it did not.
    public var failure: String?
    /// What it says of the power of its nodes.
    public var nodes: [Power]
    /// The nodes whose DMI UUID it reported; nil for none.
    public var identified: [NodeName]?

    /// The power of a node.
    public struct Power: Hashable, Codable, Sendable {
        /// The node.
        public var node: NodeName
        /// Whether it is on; nil where that is not known.
        public var isOn: Bool?
        /// Why it is not known.
        public var failure: String?

        /// States what a device said.
        public init(node: NodeName, isOn: Bool?, failure: String? = nil) {
            self.node = node
            self.isOn = isOn
            self.failure = failure
        }
    }

    /// States what a device said.
    public init(device: String, took: Milliseconds?, failure: String?, nodes: [Power] = []) {
        self.device = device
        self.took = took
        self.failure = failure
        self.nodes = nodes
    }

    /// Why the device could not power that node off now: it failed, or does not know the node's power, most often because
    /// the word that it was given for the node is wrong; nil when it could.
    public func failure(for node: NodeName) -> String? {
        if let failure { return failure }
        guard let power = nodes.first(where: { $0.node == node }) else { return "it reports nothing for \(node)" }
        guard power.isOn == nil else { return nil }
        return "it cannot read the power state of \(node): \(power.failure ?? "no reason given")"
    }
}
