public import ClusterModel
public import Primitives

/// What a fence device read for a node that was certainly running.
public struct LiveReading: Hashable, Codable, Sendable {
    /// The lowest protocol level that records readings.
    public static let protocolLevel: UInt8 = 6

    /// The device's name.
    public let device: String
    /// The running node.
    public let node: NodeID
    /// Whether the device read "off".
    public let isOff: Bool
    /// A version of the configuration that defines the device as it was read.
    public let version: ConfigurationVersion

    /// Creates a reading.
    public init(device: String, node: NodeID, isOff: Bool, version: ConfigurationVersion) {
        (self.device, self.node, self.isOff, self.version) = (device, node, isOff, version)
    }
}

/// Fence devices that read "off" for a running node.
///
/// They are replicated, because any node may have to fence, also one without quorum or after a restart.
extension ClusterState {
    /// Whether recording the reading would change the state.
    public func lacks(_ reading: LiveReading) -> Bool {
        reading.version == version && configuration.node(reading.node) != nil
            && reading.isOff != (misreadings?[reading.device]?.contains(reading.node) ?? false)
    }

    /// The devices of the fencing levels that would verify a fence of the node while it runs.
    public func misreadingDevices(for node: Node) -> Set<String> {
        guard misreadings != nil else { return [] }
        let levels: [[FenceDevice]] = fencingConfiguration.fencingPlan(for: node.name).levels
        return Set(levels.filter { misreads($0, node.id) }.joined().map(\.name))
    }

    /// Why a device proves no fence of some of the included nodes; nil if nothing is known against it.
    public func objection(to device: FenceDevice, including: (NodeName) -> Bool = { _ in true }) -> FenceObjection? {
        if let objection: FenceObjection = device.agentObjection { return objection }
        let nodes: [Node] = (misreadings?[device.name] ?? []).compactMap { configuration.node($0) }
        let names: String = nodes.filter { including($0.name) && misreadingDevices(for: $0).contains(device.name) }
            .map(\.name).joined(separator: ", ")
        if names.isEmpty { return nil }
        return FenceObjection(
            reason: "it read the power as off while \(names) ran, so it is not used for \(names)",
            remedy: "correct its address or plug: haven stonith update \(device.name)"
        )
    }

    /// One of two outlets may really be off while the node runs, so only a whole level can be wrong.
    func misreads(_ level: [FenceDevice], _ node: NodeID) -> Bool {
        guard let misreadings else { return false }
        return level.allSatisfy { misreadings[$0.name]?.contains(node) == true || !$0.switchesPower }
    }

    mutating func record(reading: LiveReading) {
        guard lacks(reading), configuration.fenceDevices.contains(where: { $0.name == reading.device }) else { return }
        var all: [String: [NodeID]] = misreadings ?? [:]
        let nodes: [NodeID] = Set(all[reading.device] ?? []).symmetricDifference([reading.node]).sorted()
        all[reading.device] = nodes.isEmpty ? nil : nodes
        misreadings = all.isEmpty ? nil : all
    }

    /// Drops removed nodes, and the readings of devices that were deleted or may now address other hardware.
    mutating func forgetMisreadings(changedSince former: ClusterConfiguration) {
        guard let known: [String: [NodeID]] = misreadings else { return }
        var kept: [String: [NodeID]] = [:]
        for device in configuration.fenceDevices
        where former.fenceDevices.contains(where: { $0.name == device.name && $0.hasSameHosts(as: device) }) {
            let nodes: [NodeID] = (known[device.name] ?? []).filter { configuration.node($0) != nil }
            if !nodes.isEmpty { kept[device.name] = nodes }
        }
        misreadings = kept.isEmpty ? nil : kept
    }
}
