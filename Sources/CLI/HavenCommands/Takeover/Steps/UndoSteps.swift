import AdminAPI
import ClusterModel
import ClusterSetup
import Primitives

/// The steps that give the resources of a site back to the former cluster manager.
struct UndoSteps {
    let context: TakeoverContext

    private var session: Session { context.session }
    private var journal: TakeoverJournal { context.journal }

    func obstacles() throws -> [Obstacle] {
        // Fails now, and not half-way, if a node cannot be reached.
        _ = try context.site.addresses()
        guard let loaded: ClusterConfiguration = journal.loaded else { return [] }
        let status: StatusView = try session.status()
        let failures: [String] =
            status.nodes.filter { $0.state != .online }.map { "node \($0.name) is \($0.state)" }
            + status.resources.filter { $0.state == .failed }.map { "\($0.name) has failed: \($0.reason)" }
        let current: ClusterConfiguration = try session.configuration().0
        let base: ClusterConfiguration = FormerFiles.base(loaded: loaded, current: current)
        let files: [NodeName: FormerFiles] = try context.site.ask { .formerFiles(base: base, node: $0) }
        return FormerFiles.losses(files, loaded: loaded, current: current)
            + failures.map { Obstacle(.failure, at: "Haven", $0) }
    }

    func releaseHaven() throws {
        try context.edit(.setProperty(.maintenanceMode(true)))
        try Polling.wait(TakeoverLimits.settling, context.havenActivity)
    }

    /// Its CIB still has the maintenance mode of the takeover, so it probes and does nothing else.
    func startPacemaker() throws {
        try context.change(.corosync) { .start(unit: $0) }
        try context.site.change { node in
            guard let corosync: FormerService = journal.service(.corosync, on: node), corosync.wasRunning else {
                return nil
            }
            // An earlier release did not record which of them ran.
            return corosync.dependents == nil
                ? .startOthers(units: UnitSurvey.corosyncHelpers, ifEnabled: true)
                : .startOthers(units: corosync.helpers.map(\.unit), ifEnabled: false)
        }
        try context.change(.pacemaker) { .start(unit: $0) }
        try Polling.wait(TakeoverLimits.settling) {
            let status: PacemakerStatus = try PacemakerControl.status()
            let absent: [NodeName] = journal.nodes(running: .pacemaker).filter { !status.online.contains($0) }
            return absent.map { "\($0) has not joined Pacemaker" } + (try PacemakerControl.activity(status))
        }
        try PacemakerControl.store(try session.query(.facts))
        // A Pacemaker that was never stopped has not seen what happened under Haven.
        if !journal.finished.contains(.retire) { try SystemProgram.run("crm_resource", ["--refresh"]) }
        try PacemakerControl.waitUntilIdle()
        let devices: Set<String> = Set(journal.loaded?.fenceDevices.map(\.name) ?? [])
        let actions: [String] = try Polling.remainder(after: TakeoverLimits.reaction) {
            try PacemakerControl.forecast().filter { !devices.contains(PacemakerForecast.resource(of: $0)) }
        }
        try context.enforce(actions.map { Obstacle(.move, at: "Pacemaker", $0) })
    }

    func stopHaven() throws {
        let agent: AgentService = AgentService(paths: .standard)
        // The command fails while the stop of an interrupted undo is still under way.
        try Polling.wait(TakeoverLimits.reaction) {
            if agent.isRunning {
                try SystemProgram.run(SystemProgram.haven, ["cluster", "stop", "--all", "--leave-running"])
            }
            return []
        }
        try context.site.change { _ in .disableHaven }
    }

    func startKeepalived() throws {
        let virtual: Set<IPAddress> = journal.vrrpAddresses
        if journal.heldAddresses == nil {
            context.journal.heldAddresses = virtual.intersection(try context.site.addresses().values.joined())
            try context.save()
        }
        let held: Set<IPAddress> = journal.heldAddresses ?? []
        try context.change(.keepalived, on: journal.nodes.map(\.name)) { .startKeepalivedOnHolder(unit: $0, held) }
        try Polling.wait(TakeoverLimits.settling) {
            held.subtracting(try context.site.addresses().values.joined()).sorted()
                .map { "keepalived has not taken \($0), which stays on its holder's loopback interface; see its log" }
        }
        try context.site.change { _ in .removeFromLoopback(held) }
        try context.change(.keepalived) { .start(unit: $0) }
    }

    /// Starts the units that have stopped with a former program or its stand-in.
    func startDependents() throws {
        var managed: Set<String> = Set(journal.services.values.joined().map(\.unit))
        for case .systemd(let unit) in journal.loaded?.resources.map(\.kind) ?? [] {
            managed.formUnion([unit.name, unit.name + ".service"])
        }
        // One that is not enabled may follow keepalived's notify scripts to another node.
        for isManager in [true, false] {
            try context.site.change { node in
                let units: [String] = (journal.services[node] ?? [])
                    .filter { [.pacemaker, .corosync].contains($0.program) == isManager }
                    .flatMap { $0.dependents ?? [] }.filter { !managed.contains($0) }
                return units.isEmpty ? nil : .startOthers(units: units, ifEnabled: !isManager)
            }
        }
    }
}
