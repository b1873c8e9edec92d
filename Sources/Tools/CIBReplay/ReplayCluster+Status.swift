import ClusterModel
import Primitives
import Recovery
import ReplicatedState

/// Brings the cores into the situation that a CIB's status describes.
///
/// The executors first start what runs, under a configuration without constraints. They then get the real one and see
/// the failures that Pacemaker has not yet recovered from, so that their own code responds to them.
extension ReplayCluster {
    /// A unit on a node, with its history there.
    private struct Entry {
        let host: Int
        let unit: ResourceName
        let history: OperationHistory
        /// Whether it has no assignment: another node has that, or it was only probed.
        var isStray: Bool = false

        var pending: OperationHistory.Failure? { history.failure.flatMap { $0.isRecovered ? nil : $0 } }
    }

    /// The operations of the agent that start and stop a unit.
    private static func operations(of unit: ResourceName) -> (start: String, stop: String) {
        UnitName.isPromotion(unit) ? ("promote", "demote") : ("start", "stop")
    }

    init(_ configuration: ClusterConfiguration, status: CIBStatus) {
        self.init(configuration, time: status.time)
        state.version = 2
        let nodes: [CIBStatus.NodeStatus] = configuration.nodes.compactMap { node in
            status.nodes.first { $0.name == node.name }
        }
        for (index, node) in nodes.enumerated() { join(node, at: index) }
        // As in crm_simulate, a device without a host list can fence every node.
        for device in configuration.fenceDevices where device.isAskedForHosts {
            commit(.fenceHosts(device: device.name, version: state.version, FenceHosts(nodes: nodes.map(\.name))))
        }
        let entries: [Entry] = assign(nodes)
        for (index, node) in nodes.enumerated() { recordFailures(of: node, at: index, entries) }
        start(entries)
        broadcast(.configuration(state.fencingConfiguration, version: state.version))
        var circumstances: NodeCircumstances = NodeCircumstances()
        circumstances.clusterLevel = state.protocolLevel
        broadcast(.circumstances(circumstances))
        for entry in entries where entry.history.isActive { disturb(entry) }
        for (index, node) in nodes.enumerated() {
            if node.membership == .leaving { hosts[index].receive(.leave, now: now) }
            if node.isFenceRequested {
                commit(.fenceOrdered(node: hosts[index].id, incarnation: 1, reason: "requested"))
            }
        }
    }

    private mutating func join(_ node: CIBStatus.NodeStatus, at index: Int) {
        let id: NodeID = hosts[index].id
        commit(.announce(node: id, incarnation: 1))
        switch node.membership {
        case .down: return commit(.left(node: id, incarnation: 1))
        case .online, .leaving:
            hosts[index].executor = NodeExecutor(node: id, incarnation: 1, session: hosts[index].session)
        case .lost: break
        }
        // These two can also be transient in Pacemaker.
        if CIBStatus.isTrue(node.attributes["standby"]) { state.configuration.nodes[index].standby = true }
        if CIBStatus.isTrue(node.attributes["maintenance"]) { state.configuration.nodes[index].maintenance = true }
        var recorded: RecordedAttributes = state.recorded ?? RecordedAttributes()
        for (name, value) in node.attributes.sorted(by: { $0.key < $1.key }) {
            // Old versions numbered the promotion scores of anonymous instances.
            let key: String = name.hasPrefix("master-") ? UnitName.resource(ofCopy: name) ?? name : name
            recorded.transient[id, default: [:]][key] = value
        }
        state.recorded = recorded
    }

    /// The unit that an id of the status stands for on a node; nil for a resource that is not configured.
    private func unit(_ id: String, on node: NodeID) -> ResourceName? {
        let resource: ResourceName = UnitName.resource(ofCopy: id) ?? id
        let isUnique: Bool = state.configuration.clone(of: resource)?.unique == true
        let unit: ResourceName = isUnique ? id : state.configuration.unit(of: resource, on: node)
        return state.configuration.isUnit(unit) ? unit : nil
    }

    /// Assigns each active unit to the first node that runs it, preferring a node that is up.
    private mutating func assign(_ nodes: [CIBStatus.NodeStatus]) -> [Entry] {
        var entries: [Entry] = []
        let order: [Int] = hosts.indices.sorted { one, other in
            (hosts[one].executor == nil ? 1 : 0, nodes[one].rank) < (
                hosts[other].executor == nil ? 1 : 0, nodes[other].rank
            )
        }
        for host in order where nodes[host].membership != .down {
            for (id, var history) in nodes[host].histories {
                // It is the fail count that bans a node after a failed start. Without one, Pacemaker restarts in place.
                if !nodes[host].attributes.keys.contains(where: { $0.hasPrefix("fail-count-") }) {
                    history.forgiveStart()
                }
                guard let unit: ResourceName = unit(id, on: hosts[host].id) else { continue }
                var units: [ResourceName] = [unit]
                if history.isPromoted, let resource: ResourceName = UnitName.resource(ofCopy: unit) {
                    let roles: [ResourceName] = state.configuration.orderedUnits(of: resource, as: .promoted)
                    units += (roles.first { state.assignments[$0] == nil } ?? roles.first).map { [$0] } ?? []
                }
                for unit in units {
                    var entry: Entry = Entry(host: host, unit: unit, history: history)
                    if entry.pending?.isProbe == true, hosts[host].executor != nil {
                        entry.isStray = true
                    } else if history.isActive, let known: Assignment = state.assignments[unit] {
                        if known.node == hosts[host].id { continue }
                        entry.isStray = true
                    } else if history.isActive {
                        state.lastEpoch += 1
                        state.assignments[unit] = Assignment(
                            node: hosts[host].id,
                            incarnation: 1,
                            epoch: state.lastEpoch
                        )
                    }
                    entries.append(entry)
                }
            }
        }
        return entries
    }

    /// Turns fail counts into failure records, less the failures that the executors are about to report.
    private mutating func recordFailures(of node: CIBStatus.NodeStatus, at host: Int, _ entries: [Entry]) {
        let prefix: String = "fail-count-"
        var counts: [ResourceName: Score] = [:]
        for (name, value) in node.attributes where name.hasPrefix(prefix) && node.membership != .down {
            let id: String = String(name.dropFirst(prefix.count).prefix { $0 != "#" })
            guard let unit: ResourceName = unit(id, on: hosts[host].id) else { continue }
            let last: Int64? = node.attributes["last-failure-" + name.dropFirst(prefix.count)].flatMap { Int64($0) }
            if let last, let timeout: Duration = state.configuration.failureTimeout(of: unit),
                last + timeout.components.seconds <= time
            {
                continue
            }
            counts[unit] = (counts[unit] ?? Score(0)) + (Score(value) ?? Score(0))
        }
        for (unit, count) in counts {
            guard let resource: Resource = state.configuration.resource(named: unit) else { continue }
            let entry: Entry? = entries.first { $0.host == host && $0.unit == unit && $0.history.failure != nil }
            let isPending: Bool = entry?.pending?.isProbe == false && entry?.history.isActive == true
            var record: FailureRecord = FailureRecord(
                count: Int(count.value) - (isPending ? 1 : 0),
                reason: "in the CIB",
                recordedAt: 0,
                stopFailed: false
            )
            // Pacemaker bans a node by a fail count of INFINITY, which Haven records as the response.
            if count == .infinity { record.response = .fatalStart }
            if entry?.history.failure?.operation == "monitor" {
                switch state.configuration.onFail(of: resource) {
                case .ignore: record.ignored = count == .infinity ? nil : record.count
                case .stop where !isPending: record.response = .stopped
                case .standby where !isPending: record.response = .standby
                default: break
                }
            }
            if record.count > 0 { state.failures[unit, default: [:]][hosts[host].id] = record }
        }
    }

    /// Has the executors run their assignments, with the starts and stops that failed.
    private mutating func start(_ entries: [Entry]) {
        let configuration: ClusterConfiguration = state.configuration.unconstrained
        for index in hosts.indices where hosts[index].executor != nil {
            hosts[index].receive(.configuration(configuration, version: 1), now: now)
        }
        grantLeases()
        var stopping: Set<ResourceName> = []
        for entry in entries {
            breakAgent(after: entry)
            guard entry.history.isActive, !entry.isStray else { continue }
            if hosts[entry.host].executor == nil { hosts[entry.host].active.insert(entry.unit) }
            let operations: (start: String, stop: String) = Self.operations(of: entry.unit)
            if entry.pending?.operation == operations.start {
                hosts[entry.host].failsOnce[ReplayHost.Action(kind: .start, unit: entry.unit)] = entry.pending?.code
            } else if entry.pending?.operation == operations.stop {
                stopping.insert(entry.unit)
                hosts[entry.host].failsOnce[ReplayHost.Action(kind: .stop, unit: entry.unit)] = entry.pending?.code
                hosts[entry.host].failsAlways.insert(ReplayHost.Action(kind: .stop, unit: entry.unit))
                // After a failed demotion the instance can still be stopped.
                if UnitName.isPromotion(entry.unit) { continue }
                hosts[entry.host].failsAlways.insert(ReplayHost.Action(kind: .kill, unit: entry.unit))
            }
        }
        let strays: [Entry] = entries.filter(\.isStray)
        order(sequence: 1, without: [], strays)
        order(sequence: 2, without: stopping, strays)
    }

    /// An agent that is not installed or not configured also fails the next start, on its node or on all.
    private mutating func breakAgent(after entry: Entry) {
        guard let code: Int = entry.history.failure?.code else { return }
        // A resource whose failure is ignored runs on, so the start that sets the scene must succeed.
        let policy: OnFail? = state.configuration.resource(named: entry.unit).map(state.configuration.onFail)
        if entry.pending?.operation == "monitor", policy == .ignore { return }
        for host in hosts.indices
        where code == OperationHistory.Code.notConfigured
            || host == entry.host && OperationHistory.Code.hard.contains(code)
        {
            let resource: ResourceName = UnitName.resource(ofCopy: entry.unit) ?? entry.unit
            let unit: ResourceName = state.configuration.unit(of: resource, on: hosts[host].id)
            hosts[host].failsAlways.insert(ReplayHost.Action(kind: .start, unit: unit))
        }
    }

    private mutating func order(sequence: UInt64, without stopping: Set<ResourceName>, _ strays: [Entry]) {
        for index in hosts.indices {
            let run: [RunOrder] = state.assignments.filter {
                $0.value.node == hosts[index].id && !stopping.contains($0.key)
            }
            .map { RunOrder(resource: $0.key, epoch: $0.value.epoch) }
            var sheet: OrderSheet = OrderSheet(
                term: term,
                sequence: sequence,
                session: hosts[index].session,
                answers: .max,
                version: 1,
                run: run
            )
            // The instances know of each other.
            sheet.notify = (sequence == 1 ? state.configuration.notifiedResources : []).map { resource in
                var last: CloneNotification = CloneNotification(
                    number: 1,
                    resource: resource,
                    phase: .post,
                    operation: .start
                )
                last.epoch = state.lastEpoch
                return last
            }
            // The next leader decides about a second instance.
            sheet.leave = strays.filter { $0.host == index }.map(\.unit)
            hosts[index].receive(.sheet(sheet, from: hosts[index].id), now: now)
        }
    }

    /// Lets an executor find a second instance, or see a monitor fail.
    private mutating func disturb(_ entry: Entry) {
        if entry.isStray {
            hosts[entry.host].active.insert(entry.unit)
            var probed: [ResourceName] = [entry.unit]
            if let failure: OperationHistory.Failure = entry.pending, failure.isProbe {
                let resource: ResourceName = UnitName.configured(entry.unit)
                probed += UnitName.promotions(of: resource, state.configuration.clone(of: resource)?.promoted)
                for unit in probed {
                    hosts[entry.host].failsOnce[ReplayHost.Action(kind: .probe, unit: unit)] = failure.code
                }
            }
            for unit in probed { hosts[entry.host].receive(.touched(unit), now: now) }
        } else if let failure: OperationHistory.Failure = entry.pending, failure.operation == "monitor",
            !UnitName.isPromotion(entry.unit)
        {
            hosts[entry.host].failsOnce[ReplayHost.Action(kind: .monitor, unit: entry.unit)] = failure.code
            hosts[entry.host].receive(.check(entry.unit), now: now)
        }
    }
}

extension ClusterConfiguration {
    /// The same units, each of which a node starts as soon as it is told to.
    fileprivate var unconstrained: ClusterConfiguration {
        var result: ClusterConfiguration = self
        (result.locations, result.colocations, result.locationRules) = ([], [], nil)
        (result.orders, result.orderSets, result.colocationSets, result.groups) = (nil, nil, nil, nil)
        result.clones = clones?.flatMap { clone in
            copiedResources(of: clone).map { member in
                var own: ResourceClone = clone
                (own.resource, own.ordered) = (member, nil)
                return own
            }
        }
        result.properties.maintenanceMode = false
        for index in result.nodes.indices { result.nodes[index].maintenance = false }
        for index in result.resources.indices { result.resources[index].managed = true }
        return result
    }
}
