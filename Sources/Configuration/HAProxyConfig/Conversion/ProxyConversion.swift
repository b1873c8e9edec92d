import ImportReport
import LoadBalancerModel
import Primitives

/// Converts all proxies, and decides which of them can be kept.
struct ProxyConversion {
    /// One for each proxy of the topology.
    let drafts: [ProxyDraft]
    /// What the report says of each proxy that is left out.
    private var omissions: [Int: ProxyKeywords.Listing] = [:]
    private let topology: Topology

    init(_ context: ImportContext) {
        topology = context.topology
        drafts = context.topology.proxies.indices.map { ProxyDraft($0, in: context) }
        let wildcards: Set<UInt16> = Set(topology.proxies.flatMap(BindConverter.wildcardPorts))
        for draft in drafts { BindConverter(draft: draft, wildcards: wildcards).convert() }
        for draft in drafts { convert(draft) }
        for draft in drafts { omissions[draft.index] = ownOmission(of: draft) }
        omitDependents()
        for draft in kept { complete(draft) }
    }

    /// The drafts that become listeners and pools.
    var kept: [ProxyDraft] { drafts.filter { omissions[$0.index] == nil } }

    func isKept(_ draft: ProxyDraft) -> Bool { omissions[draft.index] == nil }

    /// Adds the findings of the kept proxies, and lists the others with all their lines.
    func report(to report: inout Report) {
        for draft in drafts {
            guard let omission: ProxyKeywords.Listing = omissions[draft.index] else {
                report.merge(draft.report)
                continue
            }
            report.add(
                omission.kind,
                lines: draft.proxy.section.lines,
                element: draft.proxy.header.redaction.label,
                omission.explanation.reason,
                omission.explanation.remedy
            )
            if let obstacle: Obstacle = draft.obstacle, omission.explanation == Self.explanation(of: obstacle) {
                report.add(.missing, obstacle.directive, obstacle.explanation)
            }
        }
    }

    private func convert(_ draft: ProxyDraft) {
        SettingConverter(draft: draft).convert()
        LogConverter(draft: draft).convert()
        PersistenceConverter(draft: draft).convert()
        var checks: CheckConverter = CheckConverter(draft: draft)
        checks.convert()
        let ports: [UInt16] = ([draft.index] + topology.sources[draft.index]).flatMap {
            drafts[$0].listener.binds.map(\.port)
        }
        ServerConverter(draft: draft, checkOptions: checks.serverOptions, clientPorts: Set(ports)).convert()
        var rules: RuleConverter = RuleConverter(draft: draft)
        rules.convert()
        StatsConverter(draft: draft).convert(after: &rules)
        PersistenceConverter(draft: draft).convertTable()
        draft.finish()
        ServiceTraps(draft: draft).warn()
    }

    private func ownOmission(of draft: ProxyDraft) -> ProxyKeywords.Listing? {
        let proxy: ProxySection = draft.proxy
        if !proxy.isBackend, proxy.isDisabled { return (.note, Explanation("it is disabled, so it is left out")) }
        if !proxy.isBackend, !proxy.isFrontend { return (.missing, Explanation("it has no bind, so it is left out")) }
        return draft.obstacle.map { (.missing, Self.explanation(of: $0)) }
    }

    private static func explanation(of obstacle: Obstacle) -> Explanation {
        let line: String = "\(obstacle.directive.redaction.label) at line \(obstacle.directive.line.number)"
        return Explanation(
            "it is left out, because access or routing depends on \(line)",
            "change that line and import again"
        )
    }

    /// A frontend that lost a backend would send its clients to the next one.
    private mutating func omitDependents() {
        var dependents: [[Int]] = topology.sources
        for draft in drafts {
            for needed in draft.dependencies.sorted() { dependents[needed].append(draft.index) }
        }
        var queue: [Int] = omissions.keys.sorted()
        while let lost: Int = queue.popLast() {
            for index in dependents[lost] where omissions[index] == nil {
                let reason: String = "it is left out, because it needs \(drafts[lost].proxy.name), which is left out"
                omissions[index] = (.missing, Explanation(reason))
                queue.append(index)
            }
        }
    }

    /// The steps that depend on the other proxies.
    private func complete(_ draft: ProxyDraft) {
        let header: Directive = draft.proxy.header
        if draft.listener.name != draft.proxy.name {
            draft.report.add(.note, header, "it is named \(draft.listener.name) in Haven")
        }
        if draft.listener.mode != draft.proxy.mode {
            draft.report.add(.note, header, "it gets mode http, because HAProxy upgrades it for its HTTP backends")
        }
        for (position, server) in draft.listener.servers.enumerated() {
            guard let track: TrackedServer = server.track,
                let owner: Int = topology.positions[track.listener], omissions[owner] != nil
            else { continue }
            draft.listener.servers[position].track = nil
            draft.report.add(.missing, draft.serverOrigins[position], "the tracked server is left out", "add check")
        }
        if draft.listener.fullConnections == nil, draft.listener.servers.contains(where: { $0.minConnections != nil }) {
            // HAProxy's default is a tenth of the connections that may reach a backend.
            let frontends: [Int] = topology.sources[draft.index] + (draft.proxy.isFrontend ? [draft.index] : [])
            let total: Int = frontends.reduce(0) { $0 + drafts[$1].listener.maxConnections }
            if total > 0 { draft.set("fullconn", "\((total + 9) / 10)", from: header) }
        }
    }
}
