import AdminAPI
import Balancing
import ClusterModel
import LoadBalancerModel
import Primitives
import ProxyControl
import ReplicatedState
import RequestCore
import Timeline

/// Reports the servers of those listeners whose clients this node serves.
///
/// That is the holder of the first virtual IP that leads to a listener or pool, and the leader if there is none.
struct ServerSamples {
    /// How long, in milliseconds, a server that is down may await its first checks or the event of a loss.
    private static let settleTime: Int64 = 10_000
    /// How long, in milliseconds, a change waits for servers whose checks have begun to show the same.
    private static let groupTime: Int64 = 4000

    private var watch: ServerWatch = ServerWatch()
    /// When the cluster last kept each server out of rotation, by listener and server.
    private var withdrawnAt: [[String]: Int64] = [:]
    private var index: RuleIndex = RuleIndex()
    private var version: ConfigurationVersion?
    /// Each listener that has servers, with the virtual IP through which its clients come.
    private var listeners: [String: (listener: Listener, servers: [String: Server], virtualIP: ResourceName?)] = [:]
    /// The pools whose servers come and go by design.
    private var optional: Set<String> = []

    mutating func events(
        _ status: [ListenerStatus],
        _ context: TimelineContext,
        log: EventLog,
        causes: CauseTracker,
        origin: NodeName
    ) -> [TimelineEvent] {
        follow(context.state)
        var samples: [ServerWatch.Sample] = []
        var turning: Set<Bool> = []
        withdrawnAt = withdrawnAt.filter { abs(context.time - $0.value) < Self.settleTime }
        for listener in status {
            guard let known = listeners[listener.name] else { continue }
            for report in listener.servers where report.node != .available {
                withdrawnAt[[listener.name, report.name]] = context.time
            }
            let holder: NodeID? = known.virtualIP.flatMap { context.state.holders(of: $0).first }
            guard context.isQuorate, (holder ?? context.leader) == context.node else { continue }
            let outage: String? = Self.outage(of: listener, context, log: log)
            for report in listener.servers {
                guard let server: Server = known.servers[report.name], let isUp: Bool = Self.isUp(server, report)
                else { continue }
                if report.node == .available, report.lastCheck?.result.isPass == !isUp { turning.insert(!isUp) }
                var sample: ServerWatch.Sample = .init(
                    listener: listener.name,
                    server: report.name,
                    isUp: isUp,
                    since: report.since
                )
                let isExplained: Bool = context.state.protocolLevel >= TimelineEvent.causeLevel
                sample.isPlanned =
                    optional.contains(listener.name) || report.hasOtherRole(as: server, in: known.listener)
                if sample.isPlanned || !isExplained || explain(&sample, server, report.node, context, causes) {
                    if !sample.isPlanned { sample.cause = sample.cause ?? outage }
                    samples.append(sample)
                }
            }
        }
        // The checks of one outage fail at different times; its events become one alert if they are recorded together.
        samples.removeAll {
            $0.cause == nil && turning.contains($0.isUp) && abs(context.time - $0.since) < Self.groupTime
        }
        return watch.events(for: samples, log: log, origin: origin, wallClock: context.time) { [listeners] sample in
            let report: ServerReport? = status.first { $0.name == sample.listener }?.servers
                .first { $0.name == sample.server }
            guard let server: Server = listeners[sample.listener]?.servers[sample.server] else { return nil }
            let reason: String = ServerView(server, report, now: context.time).reason
            return reason.isEmpty ? nil : reason
        }
    }

    /// The `no-server-up` problem that stands for the failures of a pool's last servers.
    private static func outage(of pool: ListenerStatus, _ context: TimelineContext, log: EventLog) -> String? {
        // A node of protocol level 5 would send no `server-up` for a failure with this cause.
        guard context.state.protocolLevel >= 6, pool.servers.allSatisfy({ $0.status == .down || $0.status == .maint })
        else { return nil }
        let isNew: Bool = pool.servers.contains { abs(context.time - $0.since) < settleTime }
        return ProblemWatch.eventID(of: Finding(.noServerUp, subject: pool.name, "").id, isExpected: isNew, log: log)
    }

    /// Sets the node and the cause of a sample; false if it is too early to report it.
    private func explain(
        _ sample: inout ServerWatch.Sample,
        _ server: Server,
        _ condition: NodeCondition,
        _ context: TimelineContext,
        _ causes: CauseTracker
    ) -> Bool {
        let node: Node? = server.clusterNode(in: context.state)
        sample.node = node?.name
        // A withdrawn server is not checked.
        if condition == .draining { return false }
        if sample.isUp {
            let move: String? = server.resource == nil ? nil : causes.current(at: context.time)
            sample.cause = move ?? sample.node.flatMap { causes.comeback(of: $0, at: context.time) }
            return true
        }
        let units: [ResourceName] = server.resource.map(context.state.configuration.unitNames) ?? []
        let hasFailed: Bool = units.contains {
            context.state.failures[$0]?.keys.contains { $0 == node?.id ?? $0 } == true
        }
        sample.isPlanned = node?.standby == true || condition == .stopped && !hasFailed
        let hasLasted: Bool = abs(context.time - sample.since) >= Self.settleTime
        if condition == .lost, let node, !causes.hasLeft(node.name) {
            sample.cause = causes.loss(of: node.name)
            return sample.cause != nil || hasLasted
        }
        if sample.isPlanned {
            sample.cause = sample.node.flatMap(causes.standby(of:)) ?? causes.current(at: context.time)
            // After its drain, a healthy server is down until its next check.
            return condition != .standby || hasLasted
        }
        return condition.isGone || withdrawnAt[[sample.listener, sample.server]] == nil
    }

    /// Nil while the proxy knows nothing of the server's health, or an operator has taken it out.
    private static func isUp(_ server: Server, _ report: ServerReport) -> Bool? {
        switch report.status {
        case .down: false
        case .maint: server.state == .maint ? nil : false
        // A new proxy takes a server for up until its first check.
        case .up, .drain, .stopping: server.activeCheck != nil && report.lastCheck == nil ? nil : true
        }
    }

    private mutating func follow(_ state: ClusterState) {
        guard version != state.version else { return }
        version = state.version
        index.follow(state.configuration)
        var owners: [IPAddress: ResourceName] = [:]
        for resource in state.configuration.resources {
            if case .virtualIP(let virtual) = resource.kind { owners[virtual.address] = resource.name }
        }
        listeners = [:]
        optional = Set(state.configuration.listeners.filter(index.isOptional).map(\.name))
        for listener in state.configuration.listeners where !listener.servers.isEmpty {
            let binds: [Endpoint] = index.entrances(to: listener).flatMap(\.binds)
            let servers: [String: Server] = Dictionary(listener.servers.map { ($0.name, $0) }) { first, _ in first }
            listeners[listener.name] = (listener, servers, binds.compactMap { owners[$0.address] }.first)
        }
    }
}
