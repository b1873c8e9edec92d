import Balancing
import LinuxIO
import LoadBalancerModel
import Primitives
import ProgramLog
import ProxyControl

/// Health: what is checked, and what follows from results.
extension Supervisor {
    /// What is to be checked from now on, for each listener of which that may have changed since the last call.
    func takeCheckTargets() -> [Int32: [CheckRunner.Key: CheckRunner.Target]] {
        var targets: [Int32: [CheckRunner.Key: CheckRunner.Target]] = [:]
        for listener in unchecked { targets[listener] = [:] }
        for live in listeners where unchecked.contains(live.id) {
            // A draining process gets the other results from its successor.
            targets[live.id] = Self.targets(live).filter { !isLeaving || $0.key.kind == .silence }
        }
        unchecked = []
        return targets
    }

    private static func targets(_ live: LiveListener) -> [CheckRunner.Key: CheckRunner.Target] {
        var targets: [CheckRunner.Key: CheckRunner.Target] = [:]
        let listener = live.planned.listener
        let recipe = CheckRecipe(listener)
        let factor = live.planned.isPassive == true ? Int64(max(1, listener.passiveCheckFactor ?? 1)) : 1
        func pace(_ time: Milliseconds) -> Milliseconds {
            Milliseconds(max(ProxyLimits.leastCheckInterval, time.count) * factor)
        }
        for server in live.servers where !server.plannedNode.isGone {
            // Also in maintenance, where sessions may remain.
            defer {
                targets[CheckRunner.Key(server: server.id, kind: .silence)] =
                    server.silenceTarget(like: targets[CheckRunner.Key(server: server.id)])
            }
            // The checks resume, at once, when the drain ends.
            if server.node == .draining || server.configuration.state == .maint { continue }
            let own = server.configuration.endpoint
            if let check = server.configuration.activeCheck {
                targets[CheckRunner.Key(server: server.id)] = CheckRunner.Target(
                    place: server.configuration.checkedPlace(check),
                    recipe: recipe,
                    encryption: server.checkEncryption,
                    header: server.checkHeader,
                    httpProtocol: server.configuration.checkProtocol,
                    lingers: check.lingers ?? recipe.lingers,
                    inter: pace(check.inter),
                    fastInter: pace(check.fastInter ?? check.inter),
                    downInter: pace(check.downInter ?? check.inter),
                    connectTimeout: listener.timeouts.connect,
                    answerTimeout: listener.timeouts.check,
                    limit: max(check.inter, ProxyLimits.leastCheckTime),
                    start: live.planned.starts?[server.configuration.name],
                    isNodeLost: live.planned.silent?[server.configuration.name] != nil
                )
            }
            if let agent = server.configuration.activeAgent {
                targets[CheckRunner.Key(server: server.id, kind: .agent)] = CheckRunner.Target(
                    place: .network(Endpoint(address: own.address, port: agent.port)),
                    recipe: .agent,
                    inter: pace(agent.inter),
                    fastInter: pace(agent.inter),
                    downInter: pace(agent.inter),
                    connectTimeout: listener.timeouts.connect,
                    answerTimeout: listener.timeouts.check,
                    limit: max(agent.inter, ProxyLimits.leastCheckTime)
                )
            }
        }
        return targets
    }

    /// Takes in check results; publishes if a server changed its state.
    func receive(_ results: [CheckRunner.Result]) {
        var changed = false
        for result in results {
            if result.key.kind == .health, let place = places[result.key.server] {
                logCheck(result.report, of: self[place], in: listeners[place.listener])
            }
            let change = update(result.key.server) { $0.receive(result) }
            if result.key.kind == .health, result.report.result.isPass { errors.clear(result.key.server) }
            if change { changed = true }
        }
        if changed { announce() }
    }

    /// Acts on servers with too many errors in clients' traffic.
    ///
    /// - Returns: Those whose next check shall come sooner.
    func takeErrors() -> [CheckRunner.Key] {
        var hastened: [CheckRunner.Key] = []
        var changed = false
        for server in observed where errors.take(server) {
            if update(server, { $0.receiveErrors() }) { changed = true }
            hastened.append(CheckRunner.Key(server: server))
        }
        if changed { announce() }
        return hastened
    }

    /// How soon the next check of a server is wanted.
    func pace(of key: CheckRunner.Key) -> HealthMachine.Pace {
        guard key.kind != .agent, let place = places[key.server] else { return .steady }
        return key.kind == .silence ? self[place].silence?.pace ?? .steady : self[place].health.pace
    }

    /// Changes a server; whether that changed who gets clients.
    private func update(_ server: Int32, _ change: (inout LiveServer) -> Void) -> Bool {
        guard let place = places[server] else { return false }
        let image = listeners[place.listener].image
        let before: (ServerCondition, Suspicion?, Bool) = self[place].routedHealth
        change(&listeners[place.listener].servers[place.server])
        if self[place].routedHealth != before { return true }
        // The loops know no more of its health than that.
        listeners[place.listener].image = image
        return false
    }

    private func announce() {
        settle(isLogged: true)
        publish()
    }

    /// Brings tracking servers in line with those that they track, and notes what changed its state.
    func settle(isLogged: Bool) {
        follow()
        if updateLastResorts() {
            follow()
            updateLastResorts()
        }
        lazy var readers: [String: [Int32]] = isLeaving ? [:] : eventReaders()
        for listener in listeners.indices {
            giveWay(at: listener)
            let pool: String = listeners[listener].planned.listener.name
            var isBack = false
            for server in listeners[listener].servers.indices {
                let status = listeners[listener].servers[server].condition.status
                guard status != listeners[listener].servers[server].shown else { continue }
                let live = listeners[listener].servers[server]
                listeners[listener].servers[server].since = Clock.wallMilliseconds()
                listeners[listener].servers[server].show(status)
                listeners[listener].servers[server].noteRise(from: live.shown, now: Clock.monotonic())
                if live.configuration.endsBackupSessions(from: live.shown, to: live.condition) { isBack = true }
                logChange(of: live, in: listeners[listener], for: readers[pool] ?? [])
                guard isLogged else { continue }
                let line: String = "server \(pool)/\(live.configuration.name) is \(status.rawValue) (\(live.reason))"
                Journal.write(line, priority: status == .down ? .warning : .notice)
            }
            if listeners[listener].noteAvailability(), let numbers: [Int32] = readers[pool] {
                logs.write(ServerEvent.outage(of: listeners[listener].planned.listener), for: numbers)
            }
            listeners[listener].followActiveServer()
            guard isBack else { continue }
            for server in listeners[listener].servers.indices
            where listeners[listener].servers[server].configuration.isBackup {
                listeners[listener].servers[server].sessions &+= 1
            }
        }
        noteGrowing()
    }

    @discardableResult
    private func updateLastResorts() -> Bool { listeners.count { $0.updateLastResorts() } > 0 }

    private func follow() {
        guard listeners.contains(where: { $0.servers.contains { $0.configuration.track != nil } }) else { return }
        var states: [TrackedServer: (shown: ServerStatus, withoutStandby: ServerStatus)] = [:]
        for listener in listeners {
            for server in listener.servers where server.configuration.track == nil {
                let name = TrackedServer(listener: listener.planned.listener.name, server: server.configuration.name)
                states[name] = (server.condition.status, server.conditionWithoutStandby.status)
            }
        }
        for listener in listeners.indices {
            for server in listeners[listener].servers.indices {
                guard let track = listeners[listener].servers[server].configuration.track else { continue }
                // Each pool decides for itself whether it can spare a server of a standby node.
                let isOnStandby: Bool = listeners[listener].servers[server].node == .standby
                let status: ServerStatus? = isOnStandby ? states[track]?.withoutStandby : states[track]?.shown
                if listeners[listener].servers[server].tracked != status {
                    listeners[listener].servers[server].tracked = status
                }
            }
        }
    }
}

extension LiveServer {
    /// The part of its health that is in the route table.
    fileprivate var routedHealth: (ServerCondition, Suspicion?, Bool) {
        (condition, silence?.suspicion, sparesSessions)
    }

    fileprivate mutating func receive(_ result: CheckRunner.Result) {
        switch result.key.kind {
        case .health: receive(result.report)
        case .silence: silence?.receive(passed: result.report.result.isPass)
        // An agent that cannot be asked says nothing about its server: that is what checks are for.
        case .agent: if let reply: AgentReply = result.agent { receive(reply) }
        }
    }

    /// The check while its node is silent: its health check, or else a connection that the server never has to accept.
    fileprivate func silenceTarget(like health: CheckRunner.Target?) -> CheckRunner.Target? {
        guard let silence else { return nil }
        let interval: Milliseconds = max(SilenceWatch.interval, silence.connectTimeout)
        return CheckRunner.Target(
            place: health?.place ?? configuration.place,
            recipe: health?.recipe ?? .connect,
            encryption: health?.encryption,
            header: health?.header,
            httpProtocol: health?.httpProtocol,
            lingers: health?.lingers ?? false,
            inter: max(interval, configuration.activeCheck?.inter ?? interval),
            fastInter: interval,
            downInter: interval,
            connectTimeout: silence.connectTimeout,
            answerTimeout: health?.answerTimeout,
            limit: health?.limit ?? interval
        )
    }
}
