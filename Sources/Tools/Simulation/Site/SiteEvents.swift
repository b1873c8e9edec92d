import AdminAPI
import ClusterModel
import Primitives

/// Carries out the steps of a scenario, and judges what follows each.
struct SiteEvents {
    /// How long the cluster may take for what the guide guarantees; a cold start waits two minutes for a boot.
    private static let recoveryTime: Duration = .seconds(240)
    /// How long an operator watches an outage before acting.
    private static let operatorDelay: Duration = .seconds(30)
    private static let shutdownTime: Duration = .seconds(60)
    /// How long a cluster runs undisturbed before it counts as healthy.
    private static let settleTime: Duration = .seconds(6)

    private let site: SimulatedSite
    private var membership: SiteMembership
    /// Whether everything was served on a whole network when the last step ended.
    private var isSettled: Bool = false
    private var hadPrimary: Bool = false

    /// Starts the site, and takes its first snapshot.
    init(_ site: SimulatedSite) throws(SimulationFailure) {
        self.site = site
        membership = SiteMembership(site)
        try settle(after: .other)
        membership.takeSnapshots()
    }

    mutating func perform(_ step: SiteStep) throws(SimulationFailure) {
        site.cluster.note(nil, "STEP \(step)")
        let loss: SiteGuarantees.Loss = try begin(step)
        let wasSettled: Bool = exchange(&isSettled, with: false)
        guard step != .write else {
            isSettled = wasSettled
            return
        }
        guard site.random.hits(perMille: 750) else {
            try site.wait(.milliseconds(Int.random(in: 500...20_000, using: &site.random)))
            return
        }
        try settle(after: wasSettled ? loss : .other)
        if site.reachable.isEmpty || !site.random.hits(perMille: 300) { return }
        try edit()
    }

    /// Repairs everything; the whole site must then come back without an operator, and with all that it owes.
    mutating func repair() throws(SimulationFailure) {
        site.cluster.note(nil, "REPAIR")
        if site.standby != nil, Bool.random(using: &site.random) {
            try membership.endStandby()
            try site.wait(Self.settleTime)
        }
        let bootsFirst: Bool = Bool.random(using: &site.random)
        if bootsFirst { boot(site.members) }
        try restorePorts(in: SiteStep.Port.allCases.shuffled(using: &site.random))
        // A fence that was on its way may still power a node off.
        repeat {
            boot(site.members)
            try settle(after: .other)
            try membership.endStandby()
            try site.wait(.seconds(15))
        } while site.powered != site.members && site.now < Self.recoveryTime.nanoseconds * 20
        try settle(after: .other)
        guard site.powered == site.members else { throw site.cluster.failure("G4: nodes are fenced again and again") }
        try site.checkRecords()
    }

    private mutating func begin(_ step: SiteStep) throws(SimulationFailure) -> SiteGuarantees.Loss {
        switch step {
        case .shutdowns(let boots): boot(pick(boots, of: try shutDownInTurn()))
        case .powerCut(let boots):
            let order: [Int] = byRole + site.members.filter { !site.powered.contains($0) }
            let bmcsWork: Bool = Bool.random(using: &site.random)
            for index in site.members { powerOff(index, withBMC: !bmcsWork) }
            try site.wait(.seconds(5))
            boot(pick(boots, of: order))
        case .boot: boot(site.members)
        case .shutdown(let role):
            if let index: Int = host(role) { try shutDown(index) }
            return .cleanStop
        case .crash(let role), .mainsLoss(let role):
            if let index: Int = host(role) { powerOff(index, withBMC: step == .mainsLoss(role)) }
            return .oneNode
        case .reboot(let role):
            guard let index: Int = host(role) else { break }
            try shutDown(index)
            boot([index])
        case .switchRestart(let order):
            try restartSwitch(order)
            return .none
        case .blockedHeartbeats: for host in site.hosts { host.port.outage.heartbeats = ClusterSimulator.never }
        case .deadPorts(let role):
            guard let index: Int = host(role) else { break }
            site.hosts[index].port.outage.heartbeats = ClusterSimulator.never
            site.hosts[index].port.outage.service = ClusterSimulator.never
            return .oneNode
        case .pause(let role):
            guard let index: Int = host(role) else { break }
            let length: Duration = .seconds(Int.random(in: 1...12, using: &site.random))
            site.cluster.pause(site.hosts[index].id, for: length)
            try site.wait(length)
        case .snapshot(let isCold):
            if isCold { try shutDownInTurn() }
            membership.takeSnapshots()
            if isCold { boot(site.members) }
        case .revert(let role), .lostDisk(let role), .replace(let role): try exchangeDisk(of: role, step)
        case .addNode: if isSettled, site.powered == site.members { try membership.addNode() }
        case .standby(let role):
            if isSettled, site.powered == site.members, let index: Int = host(role) { try membership.standby(index) }
        case .unstandby: try membership.endStandby()
        case .maintenance: if isSettled, site.powered == site.members { try stopReplicaByHand() }
        case .edit: try edit()
        case .write: site.write()
        }
        return .other
    }

    /// Waits for what is guaranteed, and then lets an operator recover the rest.
    private mutating func settle(after loss: SiteGuarantees.Loss, needsOperator: Bool = false) throws(SimulationFailure)
    {
        let (site, hadPrimary): (SimulatedSite, Bool) = (site, hadPrimary)
        func missing() -> [SiteService] {
            let due: SiteGuarantees = SiteGuarantees(site, after: loss, hadPrimary: hadPrimary)
            return SiteService.allCases.filter {
                due.services.contains($0) && !site.serves($0, needsPrimary: due.needsPrimary)
            }
        }
        func isServed() -> Bool {
            site.services.allSatisfy { site.serves($0, needsPrimary: false) }
        }
        let before: [Int] = possibleSurvivors
        try site.wait(site.cluster.options.hardware.bootTime + .seconds(2))
        try hold(for: Self.recoveryTime) { missing().isEmpty }
        if missing() == [.database], try SimulatedOperator(site: site).repeatDiscardedEndOfMaintenance() {
            try hold(for: Self.recoveryTime) { missing().isEmpty }
        }
        if let service: SiteService = missing().first {
            throw site.cluster.failure("G4: the \(service) stays down, although no operator should be needed")
        }
        try hold(for: Self.operatorDelay, isServed)
        try checkSurvivor(of: before)
        if !isServed(), needsOperator || site.random.hits(perMille: 600) {
            try SimulatedOperator(site: site).recover(until: isServed)
            try site.wait(Self.settleTime)
        }
        isSettled = site.isWhole && isServed() && site.powered.allSatisfy(site.hasQuorum)
        self.hadPrimary = site.serves(.database, needsPrimary: true)
        guard isSettled else { return }
        site.owners.rejoined(site.powered)
        if self.hadPrimary, site.powered == site.members, site.unjoined.isEmpty { site.database.noteRecovery() }
        if site.powered.count * 2 > site.members.count { site.lastRunning.subtract(site.powered) }
    }

    /// A power-off cannot be recalled when its sender fails, so the cluster is not to blame if that leaves no node.
    private var possibleSurvivors: [Int] { site.powered.filter { site.hosts[$0].orphanedFenceEnd <= site.now } }

    private func checkSurvivor(of powered: [Int]) throws(SimulationFailure) {
        if !powered.isEmpty, site.powered.isEmpty {
            throw site.cluster.failure("G4: the cluster has powered all nodes off")
        }
    }

    /// Waits until a condition has held for a while.
    private func hold(for limit: Duration, _ condition: () -> Bool) throws(SimulationFailure) {
        var since: TrueTime = site.now
        try site.wait(limit) {
            if !condition() { since = site.now }
            return site.now - since >= Self.settleTime.nanoseconds
        }
    }

    /// The nodes that have power, the active one first.
    private var byRole: [Int] {
        let active: Int? = site.active
        return site.powered.filter { $0 == active } + site.powered.filter { $0 != active }
    }

    private func host(_ role: SiteStep.Role) -> Int? { role == .active ? byRole.first : byRole.dropFirst().last }

    private func pick(_ positions: [Int], of order: [Int]) -> [Int] {
        order.indices.filter { positions.contains(min($0, site.setup.nodes - 1)) }.map { order[$0] }
    }

    private func powerOff(_ index: Int, withBMC: Bool) {
        site.noteChanges()
        // Nodes that fence each other would both have gone off without this event.
        if site.hosts[index].isPowered, site.hosts[index].isFencedUntil <= site.now {
            for host in site.hosts where host.fencer == index { host.orphanedFenceEnd = host.isFencedUntil }
        }
        site.cluster.powerOff(site.hosts[index].id)
        guard withBMC else { return }
        site.hosts[index].isHeldDown = true
        site.hosts[index].port.outage.bmc = ClusterSimulator.never
    }

    private func boot(_ hosts: [Int]) {
        for index in hosts where !site.hosts[index].isPowered {
            site.hosts[index].isHeldDown = false
            site.hosts[index].port.outage.bmc = 0
            site.cluster.powerOn(site.hosts[index].id)
        }
    }

    private func shutDown(_ index: Int) throws(SimulationFailure) {
        let host: SimulatedHost = site.hosts[index]
        site.noteChanges()
        site.cluster.leave(host.id)
        try site.wait(Self.shutdownTime) { host.agent == nil }
        powerOff(index, withBMC: false)
        if site.hearing.count * 2 <= site.members.count { site.lastRunning.formUnion(site.powered) }
    }

    /// Returns all nodes, in the order in which they went off.
    @discardableResult
    private func shutDownInTurn() throws(SimulationFailure) -> [Int] {
        var order: [Int] = site.members.filter { !site.powered.contains($0) }
        while let index: Int = byRole.first(where: { !order.contains($0) }) {
            try shutDown(index)
            order.append(index)
            try site.wait(.seconds(Int.random(in: 4...12, using: &site.random)))
        }
        return order
    }

    private func stopReplicaByHand() throws(SimulationFailure) {
        guard site.standby == nil, let active: Int = host(.active),
            let index: Int = byRole.dropFirst().first(where: site.runsResources), let name: NodeName = site.names[index]
        else { return }
        func setMaintenance(_ isOn: Bool) throws(SimulationFailure) {
            let edit: ConfigurationEdit = .setMaintenance(nodes: [name], maintenance: isOn)
            if let failure: String = try site.request(.edit(edit, expected: nil), on: index) {
                throw site.cluster.failure("G5: maintenance cannot be set: \(failure)")
            }
            try site.wait(Self.settleTime)
        }
        try setMaintenance(true)
        site.hosts[index].active[UnitName.copy(of: SiteService.database.name, on: name)] = nil
        try site.wait(Self.settleTime)
        try shutDown(active)
        try setMaintenance(false)
    }

    private func restartSwitch(_ order: [SiteStep.Port]) throws(SimulationFailure) {
        let before: [Int] = possibleSurvivors
        for host in site.hosts {
            let never: TrueTime = ClusterSimulator.never
            host.port.outage = SwitchPorts.Outage(heartbeats: never, service: never, bmc: never)
        }
        try restorePorts(in: order)
        try site.wait(.seconds(5))
        try checkSurvivor(of: before)
    }

    private func restorePorts(in order: [SiteStep.Port]) throws(SimulationFailure) {
        guard site.hosts.contains(where: { $0.port.outage.heartbeats > site.now || $0.port.outage.service > site.now })
        else { return }
        var time: TrueTime = site.now
        for port in order {
            time += Int64.random(in: 1_000_000_000...25_000_000_000, using: &site.random)
            for host in site.hosts {
                switch port {
                case .heartbeat: host.port.outage.heartbeats = min(host.port.outage.heartbeats, time)
                case .service: host.port.outage.service = min(host.port.outage.service, time)
                case .bmc: if !host.isHeldDown { host.port.outage.bmc = min(host.port.outage.bmc, time) }
                }
            }
        }
        try site.wait(.nanoseconds(time - site.now))
    }

    private func edit() throws(SimulationFailure) {
        guard let index: Int = site.reachable.randomElement(using: &site.random) else { return }
        let attribute: String = site.changes.nextAttribute()
        site.noteChanges()
        guard try site.request(.edit(.setAttributes(node: "n1", [attribute: "1"]), expected: nil), on: index) == nil
        else { return }
        site.noteChanges()
        site.changes.acknowledge(attribute, on: index, splits: site.setup.splits, isStale: site.owners.hasStaleSide)
        site.noteChanges()
    }

    /// The guide has the other nodes serve before a node returns with another disk.
    private mutating func exchangeDisk(of role: SiteStep.Role, _ step: SiteStep) throws(SimulationFailure) {
        guard site.isWhole, let index: Int = host(role),
            site.reachable.contains(where: { $0 != index && site.runsResources($0) })
        else { return }
        let isClean: Bool = Bool.random(using: &site.random)
        if isClean { try shutDown(index) } else { powerOff(index, withBMC: false) }
        site.hosts[index].isHeldDown = true
        try settle(after: isSettled ? isClean ? .cleanStop : .oneNode : .other, needsOperator: true)
        switch step {
        case .revert:
            try SimulatedOperator(site: site).confirmIfAsked(index)
            membership.revert(index)
            boot([index])
        case .lostDisk:
            if Bool.random(using: &site.random) { try SimulatedOperator(site: site).confirmIfAsked(index) }
            try membership.rejoin(index)
            try site.wait(Self.operatorDelay)
            try SimulatedOperator(site: site).confirmIfAsked(index)
        default: if membership.isReplaceable(index) { try membership.replace(index) }
        }
    }
}
