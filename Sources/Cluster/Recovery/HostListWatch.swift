public import ClusterModel
public import Primitives
import Timing

/// Decides when a node asks the fence devices without a static host list for their nodes.
///
/// A device is asked when it, the set of nodes or the leader has changed, and then every `stonith-check-interval`. After
/// a failure it is asked with a growing back-off, because devices lock accounts after repeated failed logins.
public struct HostListWatch: Sendable {
    private struct Entry: Sendable {
        let device: FenceDevice
        /// Nil while a request for this entry is running.
        var dueAt: Instant?
        var failures: Int = 0
        var answer: FenceHosts?
    }

    /// The most requests that run at a time; each is a process.
    public static let mostRequests: Int = 4

    private var entries: [String: Entry] = [:]
    /// When each running request, which may be for an earlier definition, counts as lost.
    private var running: [String: Instant] = [:]
    private var nodes: [NodeName] = []
    private var interval: Duration = .zero

    /// Creates a watch without devices.
    public init() {}

    /// When `takeDue` must be called next; nil for never.
    public var nextDeadline: Instant? {
        guard running.count < Self.mostRequests else { return running.values.min() }
        return (entries.filter { running[$0.key] == nil }.compactMap(\.value.dueAt) + running.values).min()
    }

    /// The newest answers for the present definitions, in the order of the device names.
    public var answers: [(device: FenceDevice, hosts: FenceHosts)] {
        entries.sorted { $0.key < $1.key }.compactMap { _, entry in entry.answer.map { (entry.device, $0) } }
    }

    /// Takes a new configuration, or a change of leadership.
    public mutating func follow(_ configuration: ClusterConfiguration, isLeading: Bool, now: Instant) {
        let names: [NodeName] = configuration.nodes.map(\.name)
        interval = configuration.properties.stonithCheckInterval.duration
        var kept: [String: Entry] = [:]
        for device in configuration.fenceDevices where isLeading && device.isAskedForHosts && device.disabled == nil {
            var entry: Entry = Entry(device: device, dueAt: now)
            if let known: Entry = entries[device.name], known.device == device, names == nodes { entry = known }
            if entry.failures == 0 { entry.dueAt = entry.dueAt.map { min($0, now + interval) } }
            kept[device.name] = entry
        }
        (entries, nodes) = (kept, names)
    }

    /// Makes these devices due now, or all if none is named.
    public mutating func askAgain(_ names: [String], now: Instant) {
        for (name, entry) in entries where entry.dueAt != nil && (names.isEmpty || names.contains(name)) {
            entries[name]?.dueAt = now
        }
    }

    /// Returns the devices to ask now.
    ///
    /// Each is answered by one call of `ended`.
    public mutating func takeDue(now: Instant) -> [FenceDevice] {
        for (name, end) in running where now >= end {
            running[name] = nil
            if entries[name]?.dueAt == nil { entries[name]?.dueAt = now }
        }
        let due: [Entry] = entries.values
            .filter { entry in running[entry.device.name] == nil && entry.dueAt.map { $0 <= now } == true }
            .sorted { ($0.dueAt ?? now, $0.device.name) < ($1.dueAt ?? now, $1.device.name) }
        let chosen: [FenceDevice] = due.prefix(Self.mostRequests - running.count).map(\.device)
        for device in chosen {
            entries[device.name]?.dueAt = nil
            // One agent call for each node, two for an unknown name, and one for the metadata.
            let timeout: Duration = device.monitorTimeout?.duration ?? CoreTimes.longestDeviceCheck
            running[device.name] = now + timeout * (nodes.count + 3) + CoreTimes.deviceCheckGrace
        }
        return chosen
    }

    /// Takes an answer.
    ///
    /// It is dropped if the device, the nodes or the leader have changed since the request.
    public mutating func ended(_ name: String, _ hosts: FenceHosts, now: Instant) {
        running[name] = nil
        guard var entry: Entry = entries[name], entry.dueAt == nil else { return }
        entry.answer = hosts
        entry.failures = hosts.failure == nil ? 0 : entry.failures + 1
        let longest: Duration = max(interval, CoreTimes.longestDeviceCheckPause)
        let backOff: Duration = RecoveryLimits.pause(
            CoreTimes.retryPause,
            longest: longest,
            repetition: entry.failures - 1
        )
        entry.dueAt = now + (entry.failures == 0 ? interval : backOff)
        entries[name] = entry
    }
}
