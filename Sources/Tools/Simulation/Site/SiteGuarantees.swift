/// G4: what must run without an operator, by the table in the quorum guide.
///
/// It reads only what a person at the site could see: power, cables, and whether clients were served.
struct SiteGuarantees {
    /// What a step did to a site that was serving everything on a whole network.
    enum Loss {
        /// The site was not in that state, or lost more than one node.
        case other
        /// A disturbance has passed.
        case none
        case cleanStop
        /// One node crashed or was cut off.
        case oneNode
    }

    /// The services that must run, and whether the database's agents must have a candidate.
    let services: Set<SiteService>
    let needsPrimary: Bool

    init(_ site: SimulatedSite, after loss: Loss, hadPrimary: Bool) {
        let (members, powered): ([Int], [Int]) = (site.members, site.powered)
        let connected: [Int] = powered.filter { site.hosts[$0].isOnNetwork(at: site.now) }
        let hearing: [Int] = connected.filter { site.hosts[$0].port.heartbeatsFrom <= site.now }
        let isComplete: Bool = hearing == members
        let hasMajority: Bool = isComplete || hearing.count { !site.outdated.contains($0) } * 2 > members.count
        let canFence: Bool =
            site.setup.fencing == .devices && members.allSatisfy { site.hosts[$0].port.outage.bmc <= site.now }
        var expected: Set<SiteService> = []
        let current: [Int] = hearing.filter { !site.owners.isStale($0) && !site.unjoined.contains($0) }
        let needsNoFence: Bool = site.setup.fencing != .devices && site.lastRunning.isSubset(of: hearing)
        if current.count * 2 > members.count && (loss != .other || needsNoFence) { expected = [.address] }
        let hasConfiguration: Bool = connected.contains {
            site.isCandidate($0) && site.cluster.knowsItsPast(site.hosts[$0].id)
        }
        if site.setup.lastNodeServes, hasConfiguration { expected = [.address] }
        if hasMajority && canFence { expected = [.address, .application] }
        let recovers: Bool =
            switch loss {
            case .other: false
            case .none: site.isWhole
            case .cleanStop: hasMajority || members.count == 2 || canFence
            case .oneNode:
                (hasMajority || site.isWhole) && (canFence || site.setup.fencing == .disabled && members.count == 2)
            }
        if isComplete || recovers { expected = site.services }
        // A node in standby may be the one that stopped last.
        if site.standby != nil, loss == .other { expected.remove(.database) }
        services = connected.contains(where: site.isCandidate) ? expected.intersection(site.services) : []
        // Like galera's, this agent waits for the position of every node, and one in standby publishes none.
        let canElect: Bool = site.standby == nil || site.database.agent != .positions
        needsPrimary = isComplete && canElect && !site.database.hasForfeited || hadPrimary && loss == .cleanStop
    }
}
