import AdminAPI
import ClusterModel
import ClusterSetup
import Consensus
import LinuxIO
import Logging
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import RequestCore
import Timeline

/// The core thread's side of the timeline: it picks out what matters and hands it to the worker as values.
final class TimelineRecorder {
    /// The lowest protocol level of a peer that exchanges events.
    static let protocolLevel: UInt8 = 3
    private static let tickInterval: Duration = .seconds(1)

    private let worker: TimelineWorker
    private let links: PeerLinks
    private var members: MemberTracker = MemberTracker()
    private var hasUnreportedMembers: Bool = true
    private var quorum: QuorumWatch = QuorumWatch()
    private var peers: [NodeID] = []
    /// The start or stop in progress of each resource; monitors that pass do not wake the worker.
    private var transitions: [ResourceName: UInt64] = [:]
    private var addressTable: AddressTable = AddressTable()
    private var reportSequence: UInt64?
    private var nextTick: Instant = .zero

    init(_ parts: AgentParts, feed: TimelineFeed) throws(SystemError) {
        links = parts.links
        let warn: @Sendable (String) -> Void = { [inbox = parts.inbox] in inbox.put(.warning($0)) }
        let file: TimelineFile = TimelineFile(
            directory: "\(parts.paths.state)/timeline",
            name: parts.identity.cluster.description
        )
        let name: NodeName = parts.identity.own?.name ?? parts.identity.node.description
        worker = try TimelineWorker(
            node: parts.core.id,
            source: LocalEvents(name: name, incarnation: parts.core.incarnation),
            session: parts.core.session.low,
            ports: TimelineWorker.Ports(
                feed: feed,
                store: TimelineStore(file, report: warn),
                send: { [inbox = parts.inbox] in inbox.put(.timelineMessage($0, to: $1)) },
                listeners: { [proxy = parts.proxy] in proxy.reportedListeners },
                warn: warn
            )
        )
    }

    /// Takes the effects of one input before they are executed.
    func observe(_ effects: [NodeEffect], core: inout NodeCore) {
        if let sequence: UInt64 = core.reports[core.id]?.sequence, sequence != reportSequence {
            reportSequence = sequence
            if let report: NodeReport = core.reports[core.id] { record(.report(report), core: core) }
        }
        for effect in effects {
            switch effect {
            case .run(let operation) where [.start, .stop, .kill].contains(operation.kind) && !operation.leavesRunning:
                transitions[operation.resource.name] = operation.id
                record(.operationBegan(operation), core: core)
            case .addressTable(let table):
                let former: AddressTable = exchange(&addressTable, with: table)
                if !table.suspended(since: former).isEmpty { record(.virtualIPsSuspended, core: core) }
            case .unready(let unit, let given, let reason): record(.unready(unit, given, reason: reason), core: core)
            case .fenceForQuorum(let node, let incarnation, _): record(.quorumFenceBegan(node, incarnation), core: core)
            case .event(let event): observe(event, core: core)
            case .left, .rejoin: recordDeparture(core)
            default: break
            }
        }
    }

    func operationEnded(
        _ resource: ResourceName,
        operation: UInt64,
        _ outcome: OperationOutcome,
        exitCode: Int32?,
        core: NodeCore
    ) {
        let isTransition: Bool = transitions[resource] == operation
        if isTransition { transitions[resource] = nil }
        guard isTransition || outcome != .succeeded else { return }
        record(.operationEnded(resource, operation: operation, outcome, exitCode: exitCode), core: core)
    }

    func fenceVerified(_ node: NodeID, _ incarnation: Incarnation, devices: [String], core: NodeCore) {
        record(.fenceVerified(node, incarnation, devices: devices), core: core)
    }

    func quorumForced(without dead: [NodeName], uid: UInt32, core: NodeCore) {
        record(.quorumForced(dead: dead, uid: uid), core: core)
    }

    /// Takes a change of the state or of a peer.
    func follow(_ core: NodeCore) {
        if members.update(core, now: Clock.monotonic(), wallClock: Clock.wallMilliseconds()) {
            hasUnreportedMembers = true
            worker.put(.observed(members.states))
        }
        reportMembers(core, now: Clock.monotonic())
        followPeers(core)
    }

    /// Call it in every iteration of the loop; it needs no deadline of its own.
    func tick(_ core: inout NodeCore, isLeaving: Bool, now: Instant) {
        reportMembers(core, now: now)
        let grace: Duration = core.consensus.isQuorate ? .zero : Self.toleratedQuorumLoss(core)
        if !isLeaving, let change = quorum.update(isQuorate: core.consensus.isQuorate, grace: grace, now: now) {
            let unreachable: [NodeName] = core.otherNodes.filter { !core.isHeard($0) }.map(core.nodeName)
            record(.quorum(change, unreachable: unreachable), core: core)
        }
        guard now >= nextTick else { return }
        nextTick = now + Self.tickInterval
        followPeers(core)
        worker.put(.tick(Self.context(core)))
    }

    func receive(_ message: [UInt8], from peer: NodeID) { worker.put(.message(message, from: peer)) }

    func send(_ message: [UInt8], to receivers: [NodeID]) {
        for peer in receivers { links.send(.timeline(message), to: peer, now: Clock.monotonic()) }
    }

    func answer(_ query: TimelineQuery, reply: @escaping AdminReply) { worker.answer(query, reply: reply) }

    func close() { worker.close() }

    private func observe(_ event: NodeEvent, core: NodeCore) {
        switch event {
        case .committed(let entry): record(.entry(entry), core: core)
        case .elected(let term):
            hasUnreportedMembers = true
            record(.elected(term), core: core)
        case .peerRestarted: follow(core)
        case .storage(let fault): record(.storage(fault: fault), core: core)
        case .quorumFencingFails(let reason):
            for target in core.wantedDead {
                record(.quorumFenceFailed(target.node, target.incarnation, reason: reason), core: core)
            }
        default: break
        }
    }

    private func reportMembers(_ core: NodeCore, now: Instant) {
        guard hasUnreportedMembers, core.isLeading, core.consensus.decides(at: now) else { return }
        hasUnreportedMembers = false
        _ = members.update(core, now: now, wallClock: Clock.wallMilliseconds())
        record(.members(members.states), core: core)
    }

    /// The last nodes of a cluster that stops have no leader to record it.
    private func recordDeparture(_ core: NodeCore) {
        let own: MemberState = MemberState(
            node: core.id,
            name: core.nodeName(core.id),
            incarnation: core.incarnation,
            presence: .left,
            since: Clock.wallMilliseconds()
        )
        record(.members([own]), core: core)
    }

    private func followPeers(_ core: NodeCore) {
        let reachable: [NodeID] = core.reachablePeers(atLevel: Self.protocolLevel)
        guard reachable != peers else { return }
        peers = reachable
        worker.put(.peers(reachable))
    }

    private func record(_ happening: Happening, core: NodeCore) {
        worker.put(.happening(happening, Self.context(core)))
    }

    /// A loss of quorum is not an event while the other nodes would still take this node back.
    private static func toleratedQuorumLoss(_ core: NodeCore) -> Duration {
        let times: GraceTimes = core.state.graceTimes
        let delay: Duration = .milliseconds(core.state.fencingPlan(for: core.id, at: 0).delayRange.lowerBound)
        return max(core.consensus.timing.lostAfter * 2, times.fence, min(delay, times.noQuorumTimeout))
    }

    private static func context(_ core: NodeCore) -> TimelineContext {
        TimelineContext(
            node: core.id,
            state: core.state,
            leader: core.consensus.leader,
            isQuorate: core.consensus.isQuorate,
            time: Clock.wallMilliseconds()
        )
    }
}
