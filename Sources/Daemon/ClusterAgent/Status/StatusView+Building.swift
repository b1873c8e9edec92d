import AdminAPI
import Arbiter
import ClusterModel
import Consensus
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import RequestCore

/// Builds what operators see from what one node's core knows.
struct StatusBuilder {
    /// How long planned work on a node may take, in milliseconds.
    private static let plannedWorkTime: Int64 = 86_400_000

    var core: NodeCore
    let now: Instant
    /// The wall clock, in milliseconds since 1970.
    var wallClock: Int64 = 0
    /// What the load balancer of this node says.
    var listeners: [ListenerView] = []
    /// What this node knows of arbiters.
    var arbiterWatch: ArbiterWatch?
    /// Notices of the agent itself: missing real-time priority, a proxy that does not run.
    var ownWarnings: [String] = []
    /// Warnings of the agent itself that make the cluster's health `warning`.
    var ownFaults: [Finding] = []
    /// Peers that have no level of the protocol in common with this node, in words.
    var foreignLevels: [String] = []
    var survival: SurvivalView?
    /// What the sockets show of the peers to which no link works.
    var peerFaults: [NodeID: PeerFault] = [:]

    private var state: ClusterState { core.state }
    private var configuration: ClusterConfiguration { state.configuration }

    func name(of id: NodeID) -> NodeName { configuration.node(id)?.name ?? id.description }

    func status(digest: UInt64) -> StatusView {
        var view = StatusView(
            cluster: configuration.name,
            answeredBy: name(of: core.id),
            version: state.version,
            digest: digest.zeroPadded(to: 16, radix: 16),
            quorum: quorum()
        )
        view.nodes = configuration.nodes.map { node($0, ownDigest: digest) }
        view.level = state.protocolLevel
        view.refusesUnsafeStop = state.refusesUnsafeStop
        view.stonithEnabled = configuration.properties.stonithEnabled
        view.maintenanceMode = configuration.properties.maintenanceMode ? true : nil
        let dependencies: DisabledDependencies = DisabledDependencies(configuration)
        view.resources = configuration.inGroupOrder(configuration.units).map { resource($0, dependencies) }
        view.fenceDevices = configuration.fenceDevices.map(fenceDevice)
        view.fences = state.configuration.nodes.reduce(into: state.fences) { $0[$1.id] = state.lastFence(of: $1.id) }
            .sorted { $0.value.orderedAt > $1.value.orderedAt }
            .map { fence(of: name(of: $0.key), $0.value) }
        view.listeners = listeners
        view.survival = survival
        view.warnings = warnings(quorum: view.quorum) + warnings(of: view.fenceDevices)
        view.add(faults + ownFaults)
        return view
    }

    func quorum() -> QuorumView {
        let consensus = core.consensus
        let set = consensus.listedVoters.set
        let voters = set.voters.map { voter in
            let peer = consensus.peer(voter.node)
            let isSelf = voter.node == core.id
            var view = QuorumView.Voter(
                node: name(of: voter.node),
                incarnation: voter.incarnation,
                isHeard: isSelf || (peer.map(isHeard) ?? false),
                lastHeard: isSelf ? nil : peer?.lastHeard.map { Milliseconds((now - $0).milliseconds) }
            )
            view.isProvenDead = consensus.deathFacts.cover(voter)
            let isForgetful = isSelf ? consensus.isNewcomer : peer?.counts == false
            view.isForgetful = view.isHeard && isForgetful ? true : nil
            let running: Incarnation? = isSelf ? core.incarnation : peer?.incarnation
            let isCommitted: Bool = consensus.activeVoterSets.allSatisfy { $0.incarnation(of: voter.node) == running }
            view.isPending = view.isHeard && !isCommitted ? true : nil
            return view
        }
        var view = QuorumView(
            isQuorate: isQuorate,
            leader: consensus.leader.map(name),
            term: consensus.term,
            needed: set.count / 2 + 1,
            voters: voters
        )
        view.nonVoters = configuration.nodes.filter { configured in !set.voters.contains { $0.node == configured.id } }
            .map { node($0, ownDigest: consensus.configurationDigest) }
        view.isHalf = consensus.isHolder || (consensus.role == .leader && !consensus.isQuorate)
        view.holdsLease = consensus.holdsLease(at: now)
        view.claimed = core.claimedAddresses.isEmpty ? nil : core.claimedAddresses.sorted()
        view.isListed = set.incarnation(of: core.id) == core.incarnation
        view.isLastOfPair = core.isLastOfPair ? true : nil
        if case .others(let nodes)? = core.coldStartWait { view.mayHaveContinued = nodes.map(name) }
        if case .bypass(let nodes)? = core.coldStartWait { view.bypassing = nodes.map(name) }
        let confirmable: [NodeName] = QuorumOverride.confirmable(core: core)
        view.confirmable = confirmable.isEmpty ? nil : confirmable
        view.wantedDead = core.awaitedFences.map { name(of: $0.node) }
        view.fencingFailure = core.awaitedFences.isEmpty ? nil : core.quorumFencingFailure
        let silent: NodeSet = NodeSet(zip(set.voters, voters).filter { !$1.isHeard }.map(\.0.node))
        if case .knowsMore(let node)? = consensus.objectionToActingAlone(confirmed: silent) {
            view.newerLogOn = name(of: node)
        }
        view.meetsOtherHistory = core.consensus.isMeeting ? true : nil
        view.arbiter = ArbiterView(configuration, arbiterWatch, isVetoed: consensus.isVetoed, now: now)
        view.node = name(of: core.id)
        view.isPeerServing = !view.isQuorate && core.isPeerServing ? true : nil
        var evidence: [NodeName: PeerFault] = [:]
        for peer in configuration.nodes where peer.id != core.id { evidence[peer.name] = peerFault(of: peer) }
        view.peerFaults = evidence.isEmpty ? nil : evidence
        return view
    }

    private func peerFault(of peer: Node) -> PeerFault? {
        let fault: PeerFault? = peerFaults[peer.id]
        // A member of a quorum has the current key, whatever an unauthenticated header claims.
        if fault == .ownKeyOutdated, isQuorate { return .notAuthentic }
        guard fault == nil || fault == .portClosed, !core.isHeard(peer.id) else { return fault }
        if NodeStanding(peer, core: core).isStopped { return nil }
        let others: [PeerView] = configuration.nodes.compactMap { core.consensus.peer($0.id) }.filter(isHeard)
        return others.contains(where: { $0.hears.contains(peer.id) }) ? PeerFault.heardByOthers : fault
    }

    /// A leader is part of a quorum while one answers it; another node while it holds a lease of a leader.
    var isQuorate: Bool { core.isQuorate(at: now) }

    private func isHeard(_ peer: PeerView) -> Bool {
        if case .alive = peer.state { return true }
        return false
    }

    private func node(_ node: Node, ownDigest: UInt64) -> NodeView {
        let peer = core.consensus.peer(node.id)
        let standing: NodeStanding = NodeStanding(node, core: core)
        var view = NodeView(
            name: node.name,
            id: node.id,
            addresses: node.addresses,
            state: standing.state,
            standby: state.isInStandby(node)
        )
        view.maintenance = node.maintenance
        if let since: Int64 = state.inactiveSince?[node.id], wallClock - since >= Self.plannedWorkTime {
            view.isLongInactive = true
        }
        view.isKeptOff = isKeptOff(node) ? true : nil
        view.role = node.role
        view.isUnclean = standing.isUnclean
        view.isStopped = standing.isStopped ? true : nil
        view.isConfirmedOff = standing.state == .fenced && state.fences[node.id]?.isConfirmation == true ? true : nil
        if node.id == core.id {
            view.incarnation = core.incarnation
            view.level = core.level
            view.digest = ownDigest.zeroPadded(to: 16, radix: 16)
            view.leaseRemaining = core.consensus.leaseEnd.map { Milliseconds(max(0, ($0 - now).milliseconds)) }
        } else if let peer, peer.incarnation > 0 {
            view.incarnation = peer.incarnation
            view.level = core.level(with: node.id)
            view.digest = peer.configurationDigest.zeroPadded(to: 16, radix: 16)
            view.lastHeard = peer.lastHeard.map { Milliseconds((now - $0).milliseconds) }
            if case .lost(let since) = peer.state { view.lostAt = wallClock - (now - since).milliseconds }
        }
        return view
    }

    private func resource(_ resource: Resource, _ dependencies: DisabledDependencies) -> ResourceView {
        let standing: ResourceStanding = ResourceStanding(resource, core: core, isQuorate: isQuorate)
        let staysUnpromoted: Bool = resource.copy?.isPromotion == true && resource.staysUnpromoted == true
        var view = ResourceView(
            name: resource.name,
            agentName: resource.kind.agentName,
            enabled: resource.enabled && !staysUnpromoted,
            state: standing.state,
            node: standing.node.map(name),
            reason: standing.reason
        )
        view.isUnconfirmed = standing.isUnconfirmed ? true : nil
        view.isOptional = resource.critical == false ? true : nil
        if standing.node == nil {
            view.disabledDependency = dependencies.cause(for: resource.copy?.resource ?? resource.name)
        }
        view.managed =
            configuration.isManaged(resource.name, on: state.assignments[resource.name]?.node)
            && !core.notices.contains {
                if case .blocked(resource.name, .managedElsewhere) = $0 { true } else { false }
            }
        view.restarting = state.assignments[resource.name]?.restart
        if case .virtualIP(let address) = resource.kind { view.address = address.address }
        view.group = configuration.group(with: resource.copy?.resource ?? resource.name)?.name
        let orders = state.standingOrders?.filter { isAbout(resource, $0) } ?? []
        if !orders.isEmpty {
            view.orders = orders.map { order in
                let left = core.standingOrders.left(of: order, now: now).map { Milliseconds($0.milliseconds) }
                var view = ResourceView.Order(node: name(of: order.node), kind: order.kind, left: left)
                view.awaited = order.awaited.map { name(of: $0.node) }
                (view.group, view.score) = (configuration.group(named: order.resource)?.name, order.score)
                return view
            }
        }
        if let copy = resource.copy, let clone = configuration.clone(of: copy.resource) {
            view.copy = .init(clone: clone.name, resource: copy.resource, home: copy.node.map(name))
            if copy.perNode != nil { view.copy?.number = copy.number }
        }
        view.failures = (state.failures[resource.name] ?? [:]).sorted { $0.key < $1.key }
            .map { node, record in
                var failure: ResourceView.Failure = .init(
                    node: name(of: node),
                    count: record.count,
                    reason: record.reason
                )
                (failure.response, failure.ignored) =
                    record.countAgainstNode == 0 ? (.ignored, nil) : (record.response, record.ignored)
                return failure
            }
        return view
    }

    /// Whether an order about places is shown with a resource: one about a clone is with the copy on that node.
    private func isAbout(_ resource: Resource, _ order: StandingOrder) -> Bool {
        let subject: ResourceName = core.state.configuration.firstMember(of: order.resource)
        if subject == resource.name { return true }
        guard let copy = resource.copy, !copy.isPromotion else { return false }
        return copy.resource == subject && copy.node ?? order.node == order.node
    }

    /// A device with what those who ask it say; of nodes that are not heard nothing newer will come.
    private func fenceDevice(_ device: FenceDevice) -> FenceDeviceView {
        let reports = core.reports.values.filter { core.isHeard($0.node) }.sorted { $0.node < $1.node }
        var checks: [FenceDeviceView.Check] = reports.flatMap { report in
            (report.devices?.checks ?? []).filter { $0.device == device.name }.map { check in
                let ago = Milliseconds(max(0, wallClock - check.checkedAt))
                return FenceDeviceView.Check(node: name(of: report.node), ago: ago, failure: check.failure)
            }
        }
        if state.protocolLevel >= FenceMessage.protocolLevel, checks.contains(where: { $0.failure == nil }) {
            // A witness often has no route to the BMCs, and delegates its fences.
            checks.removeAll { $0.failure != nil && configuration.node(named: $0.node)?.role == .witness }
        }
        let hosts: FenceHosts? = state.fenceHosts?[device.name]
        let failure = checks.first { $0.failure != nil }?.failure ?? hosts?.problem
        var view = FenceDeviceView(
            name: device.name,
            agent: device.agent,
            targets: device.resolving(hosts).targets.keys.sorted(),
            failure: failure
        )
        view.checks = checks
        view.disabled = device.disabled
        if device.disabled == nil, let objection: FenceObjection = state.objection(to: device) {
            (view.failure, view.remedy) = (objection.reason, objection.remedy)
        }
        if device.isAskedForHosts {
            (view.hostsQueried, view.hostsFailure) = (true, hosts == nil ? "it has not answered yet" : hosts?.problem)
        }
        return view
    }

    /// A fence with the names of those who took part.
    func fence(of node: NodeName, _ record: FenceRecord) -> FenceView {
        var view = FenceView(node: node, record: record)
        view.executor = record.means.map { name(of: $0.node) }
        view.requestedOn = record.request.map { name(of: $0.node) }
        for case .fenceFailing(let target, let reason) in core.notices
        where record.outcome == .ordered && name(of: target) == node {
            view.earlierFailure = reason
        }
        return view
    }

    /// Earlier fences and the newest of each node, the newest first.
    func fencingHistory(of node: NodeName?) -> [FenceView] {
        let past = (state.pastFences ?? []).map { fence(of: $0.name, $0.record) }
        let present = state.fences.map { fence(of: name(of: $0.key), $0.value) }
        return (past + present).filter { node == nil || $0.node == node }
            .sorted { ($0.record.orderedAt, $0.node) > ($1.record.orderedAt, $1.node) }
    }

    /// Whether a node was fenced again and again, and is left off for that.
    private func isKeptOff(_ node: Node) -> Bool {
        guard let fence = state.fences[node.id], fence.outcome == .verified, fence.request == nil else { return false }
        return !core.isHeard(node.id) && state.isInFencingLoop(node.id, at: fence.orderedAt)
    }

    private var loopWarnings: [String] {
        configuration.nodes.filter(isKeptOff).map {
            "\($0.name) was fenced repeatedly and stays off: find the cause, then power it on"
        }
    }

    private func warnings(of devices: [FenceDeviceView]) -> [String] {
        devices.compactMap { device in
            if let disabled = device.disabled {
                guard case .disproved(let node) = disabled else { return nil }
                return
                    "fence device \(device.name) is disabled: it reported \(node) off while \(node) was "
                    + "running; repair it, then run: haven stonith enable \(device.name)"
            }
            if let reason: String = device.failure, let remedy: String = device.remedy {
                return "fence device \(device.name): \(reason); \(remedy)"
            }
            let failed = (device.checks ?? []).filter { $0.failure != nil }
            guard let reason = failed.first?.failure else {
                return device.failure.map { "fence device \(device.name) did not name its nodes: \($0)" }
            }
            let nodes = failed.map(\.node).joined(separator: ", ")
            return "fence device \(device.name) failed its last check from \(nodes): \(reason)"
        }
    }

    /// Told while the cluster waits for somebody to be upgraded; for nodes of the same version that takes a moment at most.
    private var levelWarnings: [String] {
        let level = state.protocolLevel
        return core.levelHolds.map { hold in
            switch hold {
            case .speaks(let node, let spoken):
                "\(name(of: node)) supports only protocol level \(spoken): the cluster stays at protocol level "
                    + "\(level) until it is upgraded"
            case .isSilent(let node):
                "\(name(of: node)) is unreachable: the cluster stays at protocol level \(level) until it is "
                    + "back or removed"
            }
        }
    }

    /// Whether a node is reset sooner than half of the voters needs to power the other half off.
    private var isWatchdogHasty: Bool {
        let properties = configuration.properties
        let time = properties.watchdogTimeout ?? ClusterProperties.defaultWatchdogTimeout
        return properties.selfFence == .watchdog && properties.stonithEnabled
            && time.duration < state.graceTimes.noQuorumTimeout
    }

    /// The current faults that no other part of the status shows.
    private var faults: [Finding] {
        var faults: [Finding] = foreignLevels.map { Finding(.versionMismatch, $0) }
        faults += NoticeText.otherManagers(core.notices, name: name).map { Finding(.otherManager, $0) }
        if core.consensus.isMeeting {
            let effect: String = "nothing is started or changed until one branch is abandoned"
            faults.append(Finding(.divergedLog, "a node with a diverged log is reachable: \(effect)"))
        }
        for node in configuration.nodes where node.watchdogFailed == true {
            let text: String = "the watchdog of \(node.name) did not reset it and is no longer trusted"
            let remedy: String = "check it, then run: haven property set self-fence=watchdog"
            faults.append(Finding(.leaseUnenforced, node: node.name, text, remedy: remedy))
        }
        return faults + unhealthyNodes + ClusterFindings(core: core).all
    }

    private func warnings(quorum: QuorumView) -> [String] {
        var warnings = ownWarnings + levelWarnings + ClusterFindings(core: core).slowDisks
        if !quorum.knowsResources {
            let missing = quorum.voters.filter { !$0.isHeard }.map(\.node)
            let cause: String =
                quorum.newerLogOn.map { "\($0) has a newer log, see haven quorum status" }
                ?? "\(quorum.needed) of \(quorum.voters.count) nodes are needed"
            warnings.append(
                "no quorum: \(cause)"
                    + (missing.isEmpty ? "" : "; unreachable: \(missing.joined(separator: ", "))")
            )
        }
        if configuration.properties.maintenanceMode {
            warnings.append(
                "maintenance-mode=true: the cluster does not start, stop, monitor or fence anything (to end "
                    + "it: haven property set maintenance-mode=false)"
            )
        }
        if !configuration.properties.stonithEnabled {
            // Each node of a pair grants itself a lease, so only probes keep an address from two owners.
            let hasUnprobed: Bool =
                configuration.pair != nil
                && configuration.addressUnits.contains { $0.copy == nil && core.addressRules[$0.name] != .silence }
            warnings.append(
                "stonith-enabled=false: lost nodes are not fenced, so "
                    + (hasUnprobed
                        ? "all resources may run twice, including virtual IPs that last-node-serves does not cover"
                        : "resources other than virtual IPs may run twice")
            )
        } else {
            let uncovered = configuration.nodes.filter { state.lacksFencing($0.id) }.map(\.name)
            let needing = configuration.units.filter { ($0.requires ?? $0.kind.defaultRequirement) == .fencing }
            if !uncovered.isEmpty, !needing.isEmpty {
                warnings.append(
                    "no fence device for \(uncovered.joined(separator: ", ")): if such a node is lost, its "
                        + "resources that require fencing stay down"
                )
            }
        }
        if quorum.voters.count % 2 == 0, isWatchdogHasty {
            warnings.append(
                "watchdogs may reset half of the voters before they have fenced the other half: haven property "
                    + "set stonith-watchdog-timeout=\(state.graceTimes.noQuorumTimeout.components.seconds + 5)s"
            )
        }
        warnings += loopWarnings + state.unownedServerWarnings
        warnings += core.notices.compactMap { NoticeText.warning($0, name: name) }
        let digests = Set(
            configuration.nodes.compactMap { core.consensus.peer($0.id) }.filter(isHeard).map(\.configurationDigest)
        )
        if digests.count > 1 { warnings.append("nodes currently have different configurations: compare the digests") }
        return warnings
    }
}

extension FenceHosts {
    fileprivate var problem: String? {
        failure ?? (nodes.isEmpty ? "its list has no node of this cluster; map their names with pcmk_host_map" : nil)
    }
}
