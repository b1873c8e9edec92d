public import ClusterModel
public import Primitives
import ReplicatedState
import Timing

/// The power states that one check of a fence device has read.
public struct PowerReadings: Hashable, Sendable {
    /// Nodes whose state is unknown are left out.
    public let isOff: [NodeName: Bool]
    let device: FenceDevice
    let began: Instant

    /// `device` has its resolved host list, and `began` is no later than the first request.
    public init(device: FenceDevice, isOff: [NodeName: Bool], began: Instant) {
        (self.device, self.isOff, self.began) = (device, isOff, began)
    }
}

/// Finds the power readings that were taken while their node certainly ran, and offers them until the log has them.
///
/// One incarnation must be heard without a break from before the check until well after it. That excludes a power loss,
/// a boot, a suspended virtual machine, and heartbeats that were queued during a stall of this agent.
struct ReadingAudit: Sendable {
    private struct Pending: Sendable {
        let device: FenceDevice
        let isOff: Bool
        var dueAt: Instant
    }

    /// An unbroken series of heartbeats.
    private struct Contact: Sendable {
        let incarnation: Incarnation
        let since: Instant
        var last: Instant
        /// At most one for each device.
        var pending: [Pending] = []
    }

    private var contacts: [NodeID: Contact] = [:]

    mutating func take(_ readings: PowerReadings, nodes: [Node], now: Instant) {
        let device: FenceDevice = readings.device
        for node in nodes {
            guard let isOff: Bool = readings.isOff[node.name], var contact: Contact = contacts[node.id],
                contact.since <= readings.began,
                !contact.pending.contains(where: { $0.device == device && $0.isOff == isOff })
            else { continue }
            contact.pending.removeAll { $0.device.name == device.name }
            contact.pending.append(Pending(device: device, isOff: isOff, dueAt: now + CoreTimes.confirmationTime))
            contacts[node.id] = contact
        }
    }

    /// Takes a heartbeat, and returns whether it makes `takeConfirmed` due.
    mutating func heard(_ node: NodeID, _ incarnation: Incarnation, now: Instant) -> Bool {
        guard let contact: Contact = contacts[node], contact.incarnation == incarnation,
            now <= contact.last + CoreTimes.longestSilence
        else {
            contacts[node] = Contact(incarnation: incarnation, since: now, last: now)
            return false
        }
        contacts[node]?.last = now
        return contact.pending.contains { $0.dueAt <= now }
    }

    /// The confirmed readings that the log lacks; each is returned again later, because a proposal can be lost.
    mutating func takeConfirmed(of node: NodeID, state: ClusterState) -> [LiveReading] {
        guard let contact: Contact = contacts[node] else { return [] }
        var kept: [Pending] = contact.pending.filter { $0.dueAt > contact.last }
        var confirmed: [LiveReading] = []
        let devices: [FenceDevice] = state.fencingConfiguration.fenceDevices
        for var item in contact.pending where item.dueAt <= contact.last {
            let name: String = item.device.name
            let reading: LiveReading = LiveReading(device: name, node: node, isOff: item.isOff, version: state.version)
            guard state.protocolLevel >= LiveReading.protocolLevel, state.lacks(reading),
                devices.contains(where: { $0.name == name && $0.hasSameHosts(as: item.device) })
            else { continue }
            confirmed.append(reading)
            item.dueAt = contact.last + CoreTimes.confirmationTime
            kept.append(item)
        }
        contacts[node]?.pending = kept
        return confirmed
    }
}
