public import ClusterModel
public import Primitives
public import ReplicatedState
import Timing

/// Looks after the fence devices that could power off other nodes: asks each for real, again and again, so that a device
/// that would not work is known before it is needed, and an odd set of voters can shrink (RULE 4.2-d).
///
/// Every node asks by itself, for what counts is that one node can power off another *from where it is*. A node does not
/// ask devices that can power off nobody but itself: many machines do not reach their own management controller.
/// One that fails is asked more and more rarely, and one that refuses the user or the password not at all, until the device
/// is changed or an operator asks: controllers that count failed log-ins lock the account of whoever repeats a wrong one.
public struct FenceWatch: Sendable {
    /// When the next `tick` is due; nil for never.
    public private(set) var nextDeadline: Instant?

    private let node: NodeID
    private var interval = ClusterProperties.defaultCheckInterval.duration
    private var entries: [String: Entry] = [:]
    /// Every other node, with its levels as names of devices.
    private var levels: [NodeID: (name: NodeName, devices: [[String]])] = [:]
    private var misreading: [NodeID: Set<String>] = [:]
    /// Checks that were begun and not answered.
    private var running: [UInt64: Running] = [:]
    private var nextNumber: UInt64 = 1
    private var told = DeviceChecks()

    /// A device with what is known of it.
    private struct Entry: Sendable {
        var device: FenceDevice
        var dueAt: Instant
        /// How many checks in a row failed.
        var failures = 0
        var result: (at: Instant, check: DeviceCheck)?
        /// The nodes that it could not power off; nil for all.
        var uncovered: Set<NodeName>? = []
        /// Whether it is left alone, since it refused the user or the password.
        var isGivenUp = false

        /// Whether it could power off anybody.
        var passed: Bool { result != nil && uncovered != nil }

        func covers(_ node: NodeName) -> Bool { passed && uncovered?.contains(node) == false }
    }

    private struct Running: Sendable {
        var device: String
        /// When it counts as failed though nobody answered.
        var until: Instant
    }

    /// What happened.
    public enum Input: Sendable {
        /// A configuration was applied.
        case configuration(ClusterConfiguration)
        /// These devices read a running node as off; they are still checked, so that a repair is noticed.
        case misreading([NodeID: Set<String>])
        /// A check ended.
        case ended(number: UInt64, CheckResult)
        /// An operator had this device asked from here.
        case told(FenceDevice, CheckResult)
        /// These devices, all where none is named, may have been mended: those that failed are asked at once.
        case askAgain([String])
        /// The deadline asked for has come.
        case tick
    }

    /// What is to be done.
    public enum Effect: Hashable, Sendable {
        /// Ask a device, also for the power of these nodes, each time for that long at most; answered by one `ended`.
        case check(number: UInt64, FenceDevice, nodes: [NodeName], timeout: Duration)
        /// What is known of the devices changed.
        case changed(DeviceChecks)
    }

    /// How many devices are asked at once; each check is a process of its own.
    public static let mostChecks = 4
    /// For how many intervals a check that passed counts.
    public static let intervalsCounted = 3

    /// Watches nothing before the first configuration.
    public init(node: NodeID) { self.node = node }

    /// Takes one input and says what to do about it.
    ///
    /// - Parameters:
    ///   - input: What happened.
    ///   - now: The present moment; never earlier than in the call before.
    ///   - wallClock: The same in milliseconds since 1970, for display.
    ///   - effects: What to do, appended in order.
    public mutating func receive(_ input: Input, now: Instant, wallClock: Int64, into effects: inout [Effect]) {
        switch input {
        case .configuration(let configuration): follow(configuration, now: now)
        case .misreading(let devices): misreading = devices
        case .ended(let number, let result): end(number, result, now: now, wallClock: wallClock)
        case .told(let device, let result):
            if entries[device.name]?.device == device { note(result, of: device.name, now: now, wallClock: wallClock) }
        case .askAgain(let names):
            for (name, entry) in entries where names.isEmpty || names.contains(name) {
                guard entry.result?.check.failure != nil else { continue }
                entries[name]?.isGivenUp = false
                entries[name]?.dueAt = now
            }
        case .tick: break
        }
        let unanswered = running.filter { now >= $0.value.until }.keys
        for number in unanswered.sorted() {
            end(number, .failed("the check timed out", nodes: nil), now: now, wallClock: wallClock)
        }
        begin(now: now, into: &effects)
        let present = known(now: now)
        if present != told {
            told = present
            effects.append(.changed(present))
        }
        nextDeadline = deadline(now: now)
    }

    /// Devices that are new, or are not what they were, are asked soon and count for nothing until then.
    private mutating func follow(_ configuration: ClusterConfiguration, now: Instant) {
        interval = configuration.properties.stonithCheckInterval.duration
        let own = configuration.nodes.firstIndex { $0.id == node } ?? 0
        let slots = max(1, configuration.fenceDevices.count * configuration.nodes.count)
        var kept: [String: Entry] = [:]
        levels = [:]
        for other in configuration.nodes where other.id != node {
            let plan = configuration.fencingPlan(for: other.name)
            levels[other.id] = (other.name, plan.levels.map { $0.map(\.name) })
        }
        let wanted = Set(levels.values.flatMap { $0.devices.joined() })
        for (index, device) in configuration.fenceDevices.enumerated() where wanted.contains(device.name) {
            if var entry = entries[device.name], entry.device == device {
                if entry.failures == 0 { entry.dueAt = min(entry.dueAt, now + interval) }
                kept[device.name] = entry
                continue
            }
            let slot = Int64(index * configuration.nodes.count + own)
            let dueAt = now + .nanoseconds(CoreTimes.firstDeviceCheckWindow.nanoseconds * slot / Int64(slots))
            kept[device.name] = Entry(device: device, dueAt: dueAt)
        }
        // An answer about a device that was changed meanwhile says nothing about what it is now.
        for (number, check) in running where kept[check.device]?.device != entries[check.device]?.device {
            running[number]?.device = ""
        }
        entries = kept
    }

    private mutating func end(_ number: UInt64, _ result: CheckResult, now: Instant, wallClock: Int64) {
        guard let check = running.removeValue(forKey: number) else { return }
        note(result, of: check.device, now: now, wallClock: wallClock)
    }

    private mutating func note(_ result: CheckResult, of device: String, now: Instant, wallClock: Int64) {
        // Nothing was learned of a device that had to serve a fence.
        guard var entry = entries[device], result != .gaveWay else { return }
        defer { entries[device] = entry }
        var failure: String?
        entry.uncovered = []
        entry.isGivenUp = false
        switch result {
        case .passed, .gaveWay: break
        case .failed(let reason, let nodes): (failure, entry.uncovered) = (reason, nodes)
        case .refused(let reason):
            (failure, entry.uncovered, entry.isGivenUp) = (reason, nil, true)
        }
        let end = entry.isGivenUp ? Self.givenUp : ""
        let reason = failure.map { $0.prefix(RecoveryLimits.longestReason - end.count) + end }
        entry.result = (now, DeviceCheck(device: device, checkedAt: wallClock, failure: reason.map { String($0) }))
        // One that knows some of its nodes has taken the password.
        if entry.passed {
            if entry.failures > 0 { entry.dueAt = min(entry.dueAt, now + interval) }
            entry.failures = 0
            return
        }
        let pause = max(interval, min(CoreTimes.longestDeviceCheckPause, interval * (1 << min(entry.failures, 8))))
        entry.failures += 1
        // It is due an interval after it was asked, as if it had passed.
        entry.dueAt = max(entry.dueAt, now) + (pause - interval)
    }

    private static let givenUp = "; not checked again until the device is changed or you run: haven stonith check"

    private mutating func begin(now: Instant, into effects: inout [Effect]) {
        let busy = Set(running.values.map(\.device))
        // Those that passed come first, so that dead devices with their long waits never make good ones look too old.
        let due = entries.values.filter { now >= $0.dueAt && !$0.isGivenUp && !busy.contains($0.device.name) }.sorted {
            if $0.passed != $1.passed { return $0.passed }
            return ($0.dueAt, $0.device.name) < ($1.dueAt, $1.device.name)
        }
        for entry in due.prefix(max(0, Self.mostChecks - running.count)) {
            let timeout: Duration = entry.device.monitorTimeout?.duration ?? min(CoreTimes.longestDeviceCheck, interval)
            let name = entry.device.name
            let nodes = levels.values.filter { $0.devices.contains { $0.contains(name) } }.map(\.name).sorted()
            let whole = timeout * (nodes.count + 1) + CoreTimes.deviceCheckGrace
            running[nextNumber] = Running(device: name, until: now + whole)
            entries[name]?.dueAt = now + interval
            effects.append(.check(number: nextNumber, entry.device, nodes: nodes, timeout: timeout))
            nextNumber += 1
        }
    }

    private func known(now: Instant) -> DeviceChecks {
        let checks = entries.values.compactMap { $0.result?.check }
        let valid = entries.filter { entry in entry.value.result.map { now < $0.at + validity } ?? false }
        let nodes = levels.filter { id, node in
            node.devices.contains { level in
                misreading[id]?.isSuperset(of: level) != true
                    && level.allSatisfy { valid[$0]?.covers(node.name) == true }
            }
        }.keys
        return DeviceChecks(fenceable: nodes.sorted(), checks: checks.sorted { $0.device < $1.device })
    }

    private var validity: Duration { interval * Self.intervalsCounted }

    private func deadline(now: Instant) -> Instant? {
        let busy = Set(running.values.map(\.device))
        var moments = running.values.map(\.until)
        for entry in entries.values {
            // What is due and has to wait goes on when another check ends.
            if !busy.contains(entry.device.name), !entry.isGivenUp, entry.dueAt > now { moments.append(entry.dueAt) }
            if entry.passed, let result = entry.result, result.at + validity > now {
                moments.append(result.at + validity)
            }
        }
        return moments.min()
    }
}

/// What a check of a fence device says.
public enum CheckResult: Hashable, Sendable {
    /// It can be used.
    case passed
    /// It cannot, for this reason, without secrets; or only not for these nodes.
    case failed(String, nodes: Set<NodeName>?)
    /// It does not accept the user or the password; in its own words, without secrets.
    case refused(String)
    /// It was not asked to the end, because a fence needed it.
    case gaveWay
}
