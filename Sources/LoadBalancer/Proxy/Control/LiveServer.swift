import Balancing
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl

/// A server of the current plan with its number, health and last check.
struct LiveServer {
    let id: Int32
    var configuration: Server
    /// What the cluster reports, apart from the silence of the node's agent.
    private(set) var plannedNode: NodeCondition
    /// Nil while its node is heard.
    var silence: SilenceWatch?
    /// Whether the agent of its node has left the cluster, as at a shutdown.
    private var hasNodeLeft: Bool = false
    var health: HealthMachine
    /// Whether it takes new clients despite its node's standby, because no other server of its pool can.
    var isLastResort: Bool = false
    /// See `ActiveServerWatch.Member`; set only in a pool with one server and backups.
    var isAwaited: Bool = false
    /// Whether its checks have ever found it up.
    private var hasPassedCheck: Bool = false
    /// Whether its checks want no new clients for it.
    var isStopping = false
    /// Whether its service was started and its checks have not brought it up yet.
    private(set) var isStarting: Bool = false
    /// What its agent has said.
    var agent = AgentOpinion()
    /// The last line of its agent.
    var agentText: String?
    /// The state of the server that it tracks.
    var tracked: ServerStatus?
    var lastCheck: CheckReport?
    /// Whether a check or its agent has said something, to this process or to an earlier one.
    var isKnown = false
    /// When its status last changed, in milliseconds since 1970.
    var since: Int64
    /// The status that was told last.
    private(set) var shown = ServerStatus.up
    /// Raised whenever all its connections shall end.
    var sessions: UInt32 = 0
    /// Raised whenever connections to it are made in another way.
    var way: UInt32 = 0
    /// Since when the number is its own.
    var created: Instant
    /// When it came up again, while its share still grows; nil for one that has its whole share.
    var risen: Instant?
    /// How much of its weight it has.
    var sixteenths = SlowStart.whole
    /// How connections to it are encrypted; nil where they are not, or while its files cannot be used.
    var tls: TLSContext?
    /// What is wrong with its files.
    var tlsFault: TLSFault?
    /// How its checks are encrypted, likewise; that of its connections where they agree on the same.
    var checkContext: TLSContext?
    /// What is wrong with the files of its checks, where those are others.
    var checkFault: TLSFault?
    /// Checks that failed while it was up.
    private(set) var failedChecks: Int64 = 0
    private(set) var history: AvailabilityHistory = AvailabilityHistory()

    var node: NodeCondition { silence?.isServerLost == true ? .lost : plannedNode }

    var sparesSessions: Bool { silence?.sparesSessions == true && !plannedNode.isGone }

    var condition: ServerCondition {
        var admin = agent.admin(with: configuration.state)
        var isHealthy = agent.isUp && (configuration.check == nil || health.isUp)
        switch tracked {
        case .maint: admin = .maint
        case .drain: admin = admin == .maint ? .maint : .drain
        case .down: isHealthy = false
        case .up, .stopping, nil: break
        }
        return ServerCondition(
            admin: admin,
            isHealthy: isHealthy,
            isStopping: isStopping || tracked == .stopping,
            node: isLastResort && node == .standby ? .available : node,
            weight: agent.weight(of: configuration.weight)
        )
    }

    /// Whether the cluster keeps it out of rotation or has yet to start its service, or its node is shut down or booting.
    var isTakenOut: Bool {
        let isExpectedDown: Bool =
            configuration.resource != nil || hasNodeLeft || configuration.check != nil && !hasPassedCheck
        return node != .available || isStarting || isExpectedDown && condition.status == .down
    }

    /// Its condition if its node were not in standby.
    var conditionWithoutStandby: ServerCondition {
        var result: ServerCondition = condition
        if node == .standby { result.node = .available }
        return result
    }

    /// Whether a connection that was made for the one could as well have been made for the other.
    ///
    /// Another context stands for other files, by which the server might not have been believed.
    func isReached(as other: LiveServer) -> Bool {
        let (own, others) = (configuration, other.configuration)
        return own.place == others.place && own.tls == others.tls && own.sendProxy == others.sendProxy
            && own.httpProtocol == others.httpProtocol && own.portOffset == others.portOffset && tls === other.tls
    }

    /// Whether it is in maintenance because its drain is over.
    var isDrained: Bool { configuration.state == .maint && configuration.drain != nil }

    /// How its checks are encrypted; nil for not at all.
    var checkEncryption: CheckEncryption? {
        configuration.checkTLS.map { CheckEncryption(context: checkContext, serverName: $0.serverName) }
    }

    /// What its checks send before all else: as clients' connections, unless they go to another place, as in HAProxy.
    var checkHeader: ProxyHeaderVersion? {
        guard let check = configuration.check else { return nil }
        if check.sendsProxy == true { return configuration.sendProxy ?? .v1 }
        return check.port == nil && check.address == nil ? configuration.sendProxy : nil
    }

    /// What the next process should know.
    var memory: HealthMemory? {
        guard isKnown else { return nil }
        var memory = HealthMemory(
            endpoint: configuration.endpoint,
            isUp: health.isUp,
            isStopping: isStopping,
            agent: agent,
            since: since
        )
        memory.path = configuration.path
        memory.wasTakenOut = isAwaited ? true : nil
        return memory
    }

    /// A server of a new plan, with the health that it has already; another address makes it another server.
    ///
    /// - Parameters:
    ///   - known: The server of the plan before.
    ///   - server: Its configuration.
    ///   - node: What the cluster says of its node.
    ///   - id: Its number.
    ///   - memory: What an earlier process knew.
    init(_ known: LiveServer?, _ server: Server, _ node: NodeCondition, id: Int32, memory: HealthMemory?) {
        let check = server.check ?? ServerCheck()
        let fresh = HealthMachine(rise: check.rise, fall: check.fall, initially: check.initialState)
        guard let known, known.configuration.place == server.place else {
            let created = known?.created ?? Clock.monotonic()
            self.init(id: id, configuration: server, node: node, health: fresh, created: created)
            if let memory, memory.isAbout(server) { recall(memory) }
            forgetWhatNobodySays(fresh)
            (failedChecks, history) = (known?.failedChecks ?? 0, known?.history ?? history)
            show(condition.status)
            return
        }
        self = known
        if node != .standby { isLastResort = false }
        // A node that was lost comes back as a machine that has just booted, and a service that was stopped has yet to start.
        if known.plannedNode.isGone, !node.isGone { health.distrust() }
        if known.node == .draining, node != .draining { health.requirePass() }
        let isOut: Bool = node.isGone || node == .draining
        isStarting = !isOut && (isStarting || known.plannedNode.isGone || known.node == .draining)
        configuration = server
        plannedNode = node
        health.configure(rise: check.rise, fall: check.fall)
        forgetWhatNobodySays(fresh)
        if server.slowStart == nil { growAtOnce() }
    }

    private init(
        id: Int32,
        configuration: Server,
        node: NodeCondition,
        health: HealthMachine,
        created: Instant
    ) {
        self.id = id
        self.created = created
        self.configuration = configuration
        plannedNode = node
        self.health = health
        since = Clock.wallMilliseconds()
    }

    /// Begins, continues or ends the check that the silence of its node's agent triggers.
    mutating func followSilence(in planned: PlannedListener) {
        hasNodeLeft = planned.departed?.contains(configuration.name) == true
        let wasLost: Bool = silence?.isServerLost == true
        silence = SilenceWatch(
            silence,
            lossDue: planned.lossesDue?[configuration.name],
            isNodeLost: planned.silent?[configuration.name] != nil,
            now: Clock.monotonic().nanoseconds / 1_000_000
        )
        guard wasLost, !node.isGone, configuration.activeCheck != nil, configuration.state != .maint else { return }
        // The agent may be back before the service.
        health.requirePass()
        isStarting = true
    }

    /// Its resource is started again: it takes no new clients until a check passes, and one failed check takes it down.
    mutating func noteStart() {
        guard let check = configuration.activeCheck, configuration.state != .maint else { return }
        isStarting = true
        guard health.isUp else { return }
        health = HealthMachine(rise: check.rise, fall: check.fall)
        isStopping = true
    }

    /// Records the status that is reported from now on.
    mutating func show(_ status: ServerStatus) {
        shown = status
        history.observe(isDown: status == .down || status == .maint, now: Clock.monotonic())
    }

    /// Believes what another process found out.
    mutating func recall(_ memory: HealthMemory) {
        health.restore(isUp: memory.isUp)
        if memory.isUp { hasPassedCheck = true }
        isStopping = memory.isStopping
        agent = memory.agent
        since = memory.since
        if memory.wasTakenOut == true { isAwaited = true }
        isKnown = true
    }

    /// While nothing checks it, nothing is known about it.
    private mutating func forgetWhatNobodySays(_ fresh: HealthMachine) {
        let isIdle = configuration.state == .maint
        // No check would end the wait of a starting server whose checks are paused.
        if configuration.check == nil || isIdle || (isStarting && configuration.activeCheck == nil) {
            health = fresh
            isStopping = false
            isStarting = false
        }
        if configuration.agent == nil || isIdle {
            agent = AgentOpinion()
            agentText = nil
        }
        if configuration.check?.isPaused == true, health.isUp { lastCheck = nil }
        if configuration.track == nil { tracked = nil }
        if (configuration.check == nil && configuration.agent == nil) || isIdle { isKnown = false }
    }

    /// Takes in the result of a check.
    mutating func receive(_ report: CheckReport) {
        var report = report
        // A 404 of a server that is down is no sign of life.
        if report.result == .conditionallyPassed, !health.isUp { report.result = .wrongStatus }
        if !report.result.isPass, health.isUp { failedChecks += 1 }
        lastCheck = report
        isKnown = true
        _ = health.receive(passed: report.result.isPass)
        if health.isUp { isStarting = false }
        if health.isUp, report.result.isPass { hasPassedCheck = true }
        if report.result.isPass || !health.isUp { isStopping = report.result == .conditionallyPassed }
    }

    /// Takes in what its agent says.
    mutating func receive(_ reply: AgentReply) {
        agent.take(reply)
        agentText = reply.text
        isKnown = true
    }

    /// Takes in that clients' traffic had too many errors.
    mutating func receiveErrors() {
        guard health.isUp, configuration.activeCheck != nil, let observe = configuration.observe else { return }
        let reaction = observe.onError ?? .failCheck
        if reaction != .fastinter {
            let limit = observe.errorLimit ?? Observation.usualErrorLimit
            lastCheck = CheckReport(result: .observed, milliseconds: 0, info: "\(limit) consecutive errors")
        }
        _ = health.receive(reaction)
        if !health.isUp { isStopping = false }
    }

    /// Why it is what it is, for the log.
    var reason: String {
        if silence?.isServerLost == true { return "node lost" }
        if let track = configuration.track { return "tracks \(track.listener)/\(track.server)" }
        if !agent.isUp || agent.admin != .ready { return "agent: \(agentText ?? "")" }
        guard let lastCheck else { return "not checked" }
        let status = lastCheck.httpStatus.map { ", status \($0)" } ?? ""
        let info = lastCheck.info.map { ", \($0)" } ?? ""
        return lastCheck.result.rawValue + status + info
    }
}

extension Server {
    /// Where its checks go.
    func checkedPlace(_ check: ServerCheck) -> ServerPlace {
        if check.address == nil, path != nil { return place }
        return .network(Endpoint(address: check.address ?? endpoint.address, port: check.port ?? endpoint.port))
    }
}
