import ClusterModel
import Glibc
import LoadBalancerModel
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Timeline

/// Turns what this node has seen into timeline events.
struct LocalEvents {
    /// The most resources that the impact of a loss names.
    private static let mostNamed: Int = 5

    let name: NodeName
    private let incarnation: Incarnation
    private var resources: ResourceJournal

    init(name: NodeName, incarnation: Incarnation) {
        self.name = name
        self.incarnation = incarnation
        resources = ResourceJournal(node: name, incarnation: incarnation)
    }

    mutating func events(for happening: Happening, _ context: TimelineContext, log: EventLog) -> [TimelineEvent] {
        let time: Int64 = context.time
        func fence(_ node: NodeID, _ incarnation: Incarnation) -> FenceEvents {
            FenceEvents(node: node, incarnation: incarnation, state: context.state, origin: name, time: time)
        }
        let event: TimelineEvent?
        switch happening {
        case .entry(let entry): event = Self.event(for: entry, context)
        case .operationBegan(let operation):
            resources.began(operation, time: time)
            return []
        case .operationEnded(let resource, let operation, let outcome, let exitCode):
            event = resources.ended(operation, of: resource, outcome, exitCode: exitCode, time: time)
        case .unready(let unit, let assignment, let reason):
            let configuration: ClusterConfiguration = context.state.configuration
            event = ResourceEvents(node: configuration.name(of: assignment.node), origin: name).obstructed(
                ResourceEvents.Unit(unit, configuration.resource(named: unit)),
                reason: reason,
                occurrence: "unready.\(assignment.epoch)",
                time: time
            )
        case .virtualIPsSuspended: return resources.suspended(time: time)
        case .report(let report):
            return resources.reported(report, configuration: context.state.configuration, time: time)
        case .members(let members):
            return members.compactMap { member in
                var member: MemberState = member
                if member.presence == .lost { member.resources = context.state.movableResources(on: member.node) }
                var event: TimelineEvent? = member.event(missingFrom: log, origin: name, wallClock: time)
                if member.presence == .lost { event?.impact = Self.impact(ofLosing: member, context.state) }
                return event
            }
        case .quorum(let transition, let unreachable):
            event = transition.event(
                of: context.node,
                named: name,
                incarnation: incarnation,
                unreachable: unreachable,
                log: log,
                wallClock: time
            )
        case .elected(let term):
            event = own("leader", .leaderElected, .info, "\(name) became the leader (term \(term))", time)
        case .quorumForced(let dead, let uid): event = forcedQuorum(without: dead, uid: uid, time)
        case .storage(let fault): event = storage(fault, context)
        case .quorumFenceBegan(let node, let target):
            event = fence(node, target).started(reason: "\(name) has quorum only once it is off")
        case .quorumFenceFailed(let node, let target, let reason):
            event = fence(node, target).failed(attempt: "\(name).\(time)", reason: reason)
        case .fenceVerified(let node, let target, let devices): event = fence(node, target).succeeded(devices: devices)
        }
        return event.map { [$0] } ?? []
    }

    private static func impact(ofLosing member: MemberState, _ state: ClusterState) -> String? {
        guard state.protocolLevel >= TimelineEvent.causeLevel else { return nil }
        let servers: Int = state.configuration.listeners.lazy.flatMap(\.servers).count {
            $0.clusterNode(in: state)?.id == member.node
        }
        var parts: [String] =
            member.resources.count > mostNamed ? ["\(member.resources.count) resources"] : member.resources
        if servers > 0 { parts.append(servers == 1 ? "1 server" : "\(servers) servers") }
        guard let last: String = parts.popLast() else { return nil }
        return parts.isEmpty ? last : "\(parts.joined(separator: ", ")) and \(last)"
    }

    private static func event(for entry: AppliedEntry, _ context: TimelineContext) -> TimelineEvent? {
        let request: RequestOrigin? = entry.command.request
        let origin: NodeName = entry.before.configuration.name(of: request?.node ?? context.leader ?? context.node)
        let user: String? = request.map { userName($0.uid, isLocal: $0.node == context.node) }
        return EntryEvents(entry: entry, origin: origin, user: user).event
    }

    /// Only the node on which a command ran knows its users; its version of the event replaces the others.
    static func userName(_ uid: UInt32, isLocal: Bool) -> String {
        guard uid != 0 else { return "root" }
        guard isLocal else { return "uid \(uid)" }
        var buffer: [CChar] = Array(repeating: 0, count: 16_384)
        var entry: passwd = passwd()
        var found: UnsafeMutablePointer<passwd>?
        return buffer.withUnsafeMutableBufferPointer { space in
            guard let start: UnsafeMutablePointer<CChar> = space.baseAddress,
                getpwuid_r(uid, &entry, start, space.count, &found) == 0, found != nil
            else { return "uid \(uid)" }
            return String(cString: entry.pw_name)
        }
    }

    private func forcedQuorum(without dead: [NodeName], uid: UInt32, _ time: Int64) -> TimelineEvent {
        let user: String = Self.userName(uid, isLocal: true)
        let without: String = dead.isEmpty ? "" : " without \(dead.joined(separator: ", "))"
        let message: String = "\(user) on \(name) forced quorum\(without) (haven quorum unblock or stonith confirm)"
        var event: TimelineEvent = own("unblock", .operatorAction, .warning, message, time)
        event.user = user
        event.affected = dead.isEmpty ? nil : dead
        return event
    }

    private func storage(_ fault: String?, _ context: TimelineContext) -> TimelineEvent {
        let subject: String = "storage/\(context.node.rawValue)"
        guard let fault else {
            return own(subject, .storageRecovered, .info, "\(name) can write its log again", context.time)
        }
        var event: TimelineEvent = own(subject, .storageFailed, .critical, "\(name) cannot write its log", context.time)
        event.reason = fault
        return event
    }

    private func own(
        _ subject: String,
        _ kind: EventKind,
        _ severity: TimelineEvent.Severity,
        _ message: String,
        _ time: Int64
    ) -> TimelineEvent {
        var event: TimelineEvent = TimelineEvent(
            id: EventSubject(.cluster, subject).id("\(name).\(kind).\(time)"),
            time: time,
            kind: kind,
            severity: severity,
            origin: name,
            message: message
        )
        event.node = name
        return event
    }
}
