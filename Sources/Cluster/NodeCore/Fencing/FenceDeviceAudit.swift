import ClusterModel
import Primitives
import ReplicatedState

/// Records which devices fenced a node, and disables those that reported a running node as off.
struct FenceDeviceAudit: Sendable {
    private struct Fence: Sendable {
        let incarnation: Incarnation
        let devices: [String]
        let fencer: NodeID
        let timeToOff: Milliseconds?
    }

    private let own: NodeID
    /// The last successful fence of each node by this node or its delegate.
    private var ownFences: [NodeID: Fence] = [:]
    /// The latest incarnation of each peer, and when it was first heard.
    private var starts: [NodeID: (incarnation: Incarnation, heardAt: Instant)] = [:]
    /// Incarnations that were heard after being reported off, until their devices are disabled.
    private var survivors: [NodeID: Incarnation] = [:]

    init(own: NodeID) { self.own = own }

    var hasFindings: Bool { !survivors.isEmpty }

    mutating func heard(_ node: NodeID, _ incarnation: Incarnation, now: Instant) {
        if incarnation > starts[node]?.incarnation ?? 0 { starts[node] = (incarnation, now) }
    }

    /// Records a successful fence.
    ///
    /// It also covers an incarnation that was heard before the node was read as off.
    mutating func fenced(
        _ node: NodeID,
        _ incarnation: Incarnation,
        by devices: [String],
        offAfter: Instant? = nil,
        took: Milliseconds? = nil
    ) {
        var last: Incarnation = incarnation
        if let offAfter, let start = starts[node], start.heardAt < offAfter { last = max(last, start.incarnation) }
        ownFences[node] = Fence(incarnation: last, devices: devices, fencer: own, timeToOff: took)
    }

    /// Records a delegate's successful fence.
    mutating func delegateFenced(_ node: NodeID, _ incarnation: Incarnation, _ means: FenceMeans) {
        let last: Incarnation = max(incarnation, means.through ?? 0)
        ownFences[node] = Fence(
            incarnation: last,
            devices: means.devices,
            fencer: means.node,
            timeToOff: means.timeToOff
        )
    }

    /// The last successful fence of a node, if it ran on this node; `through` is always set.
    func ownProof(of node: NodeID) -> FenceMeans? {
        guard let fence: Fence = ownFences[node], fence.fencer == own else { return nil }
        var means: FenceMeans = FenceMeans(node: own, devices: fence.devices)
        (means.through, means.timeToOff) = (fence.incarnation, fence.timeToOff)
        return means
    }

    /// The latest incarnation of a node that this node has fenced.
    func lastFenced(_ node: NodeID) -> Incarnation? { ownFences[node]?.incarnation }

    /// Adds the devices to the log entry for a successful fence, if this node ran or delegated the fence.
    func addingDevices(to change: Change, coversLater: Bool = false, isTimed: Bool = false) -> Change {
        guard case .fenceEnded(let node, let incarnation, nil, nil) = change, let fence: Fence = ownFences[node],
            fence.incarnation >= incarnation, !fence.devices.isEmpty
        else { return change }
        var means: FenceMeans = FenceMeans(node: fence.fencer, devices: fence.devices)
        if isTimed { means.timeToOff = fence.timeToOff }
        if coversLater, fence.incarnation > incarnation { means.through = fence.incarnation }
        return .fenceEnded(node: node, incarnation: incarnation, failure: nil, means: means)
    }

    /// Records that an incarnation which was reported off is running, and reports that once.
    mutating func survived(
        _ node: NodeID,
        _ incarnation: Incarnation,
        state: ClusterState,
        into effects: inout [NodeEffect]
    ) {
        guard survivors.updateValue(incarnation, forKey: node) != incarnation else { return }
        let devices: [String] = Self.devices(thatFenced: node, incarnation, in: state)
        effects.append(.event(.deathDisproved(node, incarnation, devices: devices)))
    }

    mutating func discardFindings() { survivors = [:] }

    /// Consumes the findings, and returns the change that disables their devices; nil if all are disabled already.
    mutating func takeChange(for state: ClusterState) -> Change? {
        var wanted: ClusterConfiguration = state.configuration
        for (node, incarnation) in survivors.sorted(by: { $0.key < $1.key }) {
            guard let nodeIndex: Int = wanted.nodes.firstIndex(where: { $0.id == node }) else { continue }
            let names: [String] = Self.devices(thatFenced: node, incarnation, in: state)
            for (index, device) in wanted.fenceDevices.enumerated() where names.contains(device.name) {
                wanted.fenceDevices[index].disabled = device.disabled ?? .disproved(by: wanted.nodes[nodeIndex].name)
            }
            if names.contains(FenceMeans.watchdog) { wanted.nodes[nodeIndex].watchdogFailed = true }
        }
        survivors = [:]
        return wanted == state.configuration ? nil : .configure(expected: state.version, wanted)
    }

    private static func devices(
        thatFenced node: NodeID,
        _ incarnation: Incarnation,
        in state: ClusterState
    ) -> [String] {
        var records: [FenceRecord] = (state.pastFences ?? []).filter { $0.node == node }.map(\.record)
        if let current: FenceRecord = state.fences[node] { records.append(current) }
        return records.last { $0.incarnation == incarnation }?.means?.devices ?? []
    }
}
