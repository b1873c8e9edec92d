internal import AdminAPI
internal import ClusterModel
internal import Lab
internal import LinuxIO
internal import Primitives
internal import ReplicatedState

/// Does to the cluster what the steps say, and waits until it has recovered from each.
struct Itinerary {
    let stage: Stage
    let clients: Clients
    /// When the step before ended.
    var previousEnd: Instant
    /// Who lost its power in the step before.
    private var offline: String?

    /// How long a fence, and then the return of the fenced node, may take.
    private static let fencePatience = Duration.seconds(90)
    /// Earlier steps make nodes flap, and such a node gets resources only once it is steady.
    private static let moveTimeout: Duration = .seconds(120)

    init(stage: Stage, clients: Clients, previousEnd: Instant) {
        self.stage = stage
        self.clients = clients
        self.previousEnd = previousEnd
    }

    /// Performs one step.
    mutating func perform(_ step: StepName) throws -> StepResult {
        switch step {
        case .standby: try standby()
        case .processDeath: try processDeath()
        case .carrierLoss: try carrierLoss()
        case .switchReboot: try switchReboot()
        case .idleLeaderLoss: try idleLeaderLoss()
        case .serverLoss: try serverLoss()
        case .proxyLoss: try proxyLoss()
        case .powerOff: try powerOff()
        case .return: try nodeReturns()
        case .linkDown: try linkDown()
        case .hang: try hang()
        case .blip: try blip()
        }
    }

    private mutating func processDeath() throws -> StepResult {
        let before = try stage.waitUntilHealthy()
        guard let active = stage.place(of: Stage.soloResource, in: before) else {
            throw TourError("\(Stage.soloResource) is not running")
        }
        let fault = Clock.monotonic()
        try stage.type(["sh", "-c", "kill -KILL $(cat \(Stage.soloProcessFile))"], on: active)
        try waitUntilAnswered(after: fault)
        let after = try stage.waitUntilHealthy()
        try stage.type(["haven", "resource", "cleanup", Stage.soloResource], on: active)
        return try conclude(.processDeath, fault, before, after, victims: [])
    }

    /// How long a node may be silent until the cluster gives it up, in any profile.
    private static let lossPatience = Duration.seconds(20)

    private mutating func serverLoss() throws -> StepResult {
        let before = try activeIsLeader()
        let active = try activeHost()
        guard let victim = stage.hosts.first(where: { $0 != active }) else {
            throw TourError("the lab has only one host")
        }
        stage.tell("cutting the power of \(victim); \(active) keeps the virtual IP")
        let fault = Clock.monotonic()
        let wall = Clock.wallMilliseconds()
        try stage.lab.power(.off, victim)
        let watch = LossWatch(host: try stage.lab.host(active), listener: Stage.webListener, server: victim)
        let loss = try watch.run(patience: Self.lossPatience, check: stage.checkInterruption)
        if let loss { stage.tell("\(active) sent \(victim) " + loss.text) }
        try waitUntilAnswered(after: fault)
        let fence = try waitForFence(of: victim, since: wall)
        var result = try concludeFenced(.serverLoss, fault, before, victim, fence)
        result.loss = loss
        return result
    }

    private mutating func powerOff() throws -> StepResult {
        let before = try activeIsLeader()
        let active = try activeHost()
        let waiting: ProbeLog = try startWaitingClient(avoiding: active)
        defer { waiting.end() }
        stage.tell("cutting the power of \(active) while clients wait for responses")
        let fault = Clock.monotonic()
        let wall = Clock.wallMilliseconds()
        try stage.lab.power(.off, active)
        let poweredOff: Instant = Clock.monotonic()
        offline = active
        try waitUntilAnswered(after: fault)
        let fence = try waitForFence(of: active, since: wall)
        let after = stage.status(without: active)
        let reset: Double? = try resetDelay(of: waiting, poweredOff: poweredOff)
        var result: StepResult = try conclude(.powerOff, fault, before, after, victims: [active], fence: fence)
        result.figures[.resetAfterTakeover] = reset
        return result
    }

    /// The cluster's fence has switched the node on again, or does so now; where it has not, somebody walks there.
    private mutating func nodeReturns() throws -> StepResult {
        let fault = Clock.monotonic()
        let before = stage.status(without: offline)
        if let offline {
            if try !stage.lab.host(offline).isOn {
                stage.tell("powering on \(offline)")
                try stage.lab.power(.on, offline)
            }
            stage.tell("\(offline) is booting")
        }
        let after = try stage.waitUntilHealthy()
        if let offline {
            let seconds = Double((Clock.monotonic() - fault).milliseconds / 100) / 10
            stage.tell("\(offline) rejoined after \(seconds) s; the cluster is healthy")
        }
        try clients.waitUntilAnswered(clients.serving, after: Clock.monotonic())
        // Its server was dead until it booted; sessions that still try it may find out late.
        let victims: [String] = offline.map { [$0] } ?? []
        offline = nil
        return try conclude(.return, fault, before, after, victims: victims)
    }

    private mutating func linkDown() throws -> StepResult {
        let before = try activeIsLeader()
        let active = try activeHost()
        stage.tell("disconnecting the links of \(active)")
        let fault = Clock.monotonic()
        let wall = Clock.wallMilliseconds()
        try stage.lab.setLink(of: active, up: false)
        try waitUntilAnswered(after: fault)
        let fence = try waitForFence(of: active, since: wall)
        stage.tell("reconnecting the links of \(active)")
        try stage.lab.setLink(of: active, up: true)
        return try concludeFenced(.linkDown, fault, before, active, fence)
    }

    private mutating func hang() throws -> StepResult {
        let before = try activeIsLeader()
        let active = try activeHost()
        let fault = Clock.monotonic()
        let wall = Clock.wallMilliseconds()
        stage.tell("sending SIGSTOP to the agent and proxy of \(active)")
        try stage.run(["sh", "-s"], on: active, input: stopScript)
        try waitUntilAnswered(after: fault)
        let fence = try waitForFence(of: active, since: wall)
        for host in stage.hosts where host != active { try tellOfRivals(seenBy: host) }
        return try concludeFenced(.hang, fault, before, active, fence)
    }

    /// What an agent said of others who answered for its addresses.
    private func tellOfRivals(seenBy host: String) throws {
        let lines = try stage.run(["sh", "-c", "grep 'another host (' /var/log/haven/havend.log || true"], on: host)
        for line in lines.split(separator: "\n").suffix(1) {
            stage.tell("\(host) logged: \(line.split(separator: "havend: ", maxSplits: 1).last ?? "")")
        }
    }

    /// By process id, inside the host's own process space.
    private var stopScript: String {
        """
        agent=$(command -v havend) proxy=$(command -v haven-proxy)
        for process in /proc/[0-9]*; do
          for program in "$agent" "$proxy"; do
            if [ "$process/exe" -ef "$program" ]; then kill -STOP "${process#/proc/}"; fi
          done
        done

        """
    }

    /// The end of a step after which the node comes back by itself.
    mutating func concludeFenced(
        _ step: StepName,
        _ fault: Instant,
        _ before: StatusView,
        _ victim: String,
        _ fence: Double
    ) throws -> StepResult {
        let after = stage.status(without: victim)
        if try !stage.lab.host(victim).isOn { try stage.lab.power(.on, victim) }
        _ = try stage.waitUntilHealthy()
        stage.tell("\(victim) rejoined; the cluster is healthy")
        return try conclude(step, fault, before, after, victims: [victim], fence: fence)
    }

    mutating func conclude(
        _ step: StepName,
        _ fault: Instant,
        _ before: StatusView?,
        _ after: StatusView?,
        victims: [String],
        fence: Double? = nil
    ) throws -> StepResult {
        let end = Clock.monotonic()
        try clients.read()
        var result = clients.result(step, start: previousEnd, fault: fault, end: end, victims: victims)
        previousEnd = end
        result.fence = fence
        for resource in [
            Stage.addressResource, Stage.soloResource, Stage.storageResource, Stage.promotedRole, Stage.redisMaster,
        ] {
            let (from, to) = (stage.place(of: resource, in: before), stage.place(of: resource, in: after))
            if from != to { result.moved.append("\(resource) \(from ?? "-") -> \(to ?? "-")") }
        }
        let figure = TourReport.figure
        stage.tell(
            "outage: \(figure(result.web)) ms over HTTP, \(figure(result.stream)) ms over TCP, "
                + "\(figure(result.solo)) ms for the process resource"
                + (fence.map { "; fenced after \(figure($0)) ms" } ?? "")
        )
        let services = TourService.allCases.map { "\(figure(result.services[$0])) ms for \($0.rawValue)" }
        stage.tell("service outages: \(services.joined(separator: ", "))")
        // Shorter ones are an attempt or two that fell into the longest.
        let further = result.further.filter { $0 >= 100 }
        if !further.isEmpty {
            stage.tell("further gaps over HTTP: " + further.map { "\(figure($0)) ms" }.joined(separator: ", "))
        }
        stage.tell(
            "owner of \(Stage.address): \(clients.watch.owners.joined(separator: " and ")), by ARP "
                + "\(clients.newestAnswer); two owners for \(figure(result.doubleOwner)) ms"
        )
        if !result.moved.isEmpty { stage.tell("moved: " + result.moved.joined(separator: ", ")) }
        if !result.wrong.isEmpty { stage.tell("WRONG ANSWERS: " + result.wrong.prefix(10).joined(separator: ", ")) }
        return result
    }

    func activeHost() throws -> String {
        guard let place = stage.place(of: Stage.addressResource, in: try stage.waitUntilHealthy()) else {
            throw TourError("\(Stage.addressResource) is not running")
        }
        return place
    }

    /// Makes the leader the active host, so that one fault meets both.
    func activeIsLeader() throws -> StatusView {
        var view = try stage.waitUntilHealthy()
        guard let leader = view.quorum.leader else { throw TourError("the cluster has no leader") }
        for unit in [Stage.addressResource, Stage.redisMaster] where stage.place(of: unit, in: view) != leader {
            view = try move(unit, to: leader)
        }
        try stage.waitForRedisReplicas()
        return view
    }

    /// Moves a resource or a promoted role, and returns the status once all clients are answered again.
    func move(_ unit: String, to host: String) throws -> StatusView {
        try stage.type(["haven", "resource", "move", UnitName.resource(ofCopy: unit) ?? unit, host], on: host)
        let moment: Instant = Clock.monotonic()
        try stage.wait(for: "\(unit) moves to \(host)", patience: Self.moveTimeout) {
            stage.place(of: unit, in: try stage.waitUntilHealthy()) == host
        }
        try clients.waitUntilAnswered(clients.serving, after: moment)
        return try stage.waitUntilHealthy()
    }

    func waitUntilAnswered(after fault: Instant) throws {
        try clients.waitUntilAnswered([clients.web, clients.stream], after: fault)
        let hosts = clients.hostsThatAnswered(after: fault).joined(separator: ", ")
        stage.tell(
            "clients get responses from the servers on \(hosts); \(clients.watch.owners.joined()) has the virtual IP"
        )
        try clients.waitUntilAnswered([clients.solo] + clients.services, after: fault)
    }

    /// Milliseconds from a wall-clock time to the verified end of the fence that followed it.
    func waitForFence(of host: String, since wall: Int64) throws -> Double {
        var fenced: Double?
        try stage.wait(for: "\(host) is fenced", patience: Self.fencePatience) {
            for fence in stage.status(without: host)?.fences ?? [] where fence.node == host {
                if case .verified = fence.record.outcome, let end = fence.record.endedAt, end >= wall {
                    fenced = Double(end - wall)
                }
            }
            return fenced != nil
        }
        stage.tell("\(host) is fenced and verified off, \(TourReport.figure(fenced)) ms after the fault")
        return fenced ?? 0
    }
}
