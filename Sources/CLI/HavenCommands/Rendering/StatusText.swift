import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState

/// `haven status` as text: the facts of `pcs status`, and those of the load balancer.
enum StatusText {
    /// With `facts`, the text is that of `--full`.
    static func text(
        _ view: StatusView,
        health: ClusterHealth? = nil,
        facts: ClusterFacts? = nil,
        hidesInactive: Bool = false
    ) -> String {
        let listed: [ResourceView] = view.resources.filter { !hidesInactive || $0.state != .stopped }
        let sections = [
            head(view), warnings(view.warnings), nodes(view), links(view, all: facts != nil), resources(listed),
            attributes(facts?.nodes ?? []), failures(view.resources), orders(view.resources),
            fencing(view), listeners(view), health.map(HealthText.lines) ?? [],
        ]
        return joined(sections)
    }

    /// `haven status --brief`: at most 40 lines.
    static func briefText(_ view: StatusView, health: ClusterHealth) -> String {
        let mostLines: Int = 40
        let top: [String] = Array(head(view).prefix(2)) + nodes(view, withDetails: false)
        let verdict: [String] = HealthText.lines(health)
        var totals: [String] = health.problems.isEmpty ? [] : [health.counts?.summary ?? ""]
        let advice: Int = view.warnings.count - (view.faults?.count ?? 0)
        if advice > 0 { totals.append("haven status has \(count(advice, "further warning"))") }
        let single: [ResourceView] =
            view.resources.filter { $0.address != nil }
            + view.resources.filter { $0.address == nil && $0.copy?.home == nil }
        // Two blank lines, and one for what is left out.
        let space: Int = mostLines - top.count - verdict.count - totals.count - 3
        let more: [String] = single.count > space ? ["and \(single.count - space) more"] : []
        return joined([top, single.prefix(space).map(line) + more + totals, verdict])
    }

    /// `haven cluster status`.
    static func clusterText(_ view: StatusView) -> String {
        joined([head(view), warnings(view.warnings), nodes(view)])
    }

    /// `haven node status`: the four lists of pcs, which scripts search, are printed even when they are empty.
    static func nodeText(_ view: StatusView) -> String {
        let titles: [String] = view.nodes.map { node in
            guard node.state == .online || node.state == .suspect else { return "Offline" }
            return node.maintenance ? "Maintenance" : node.standby ? "Standby" : "Online"
        }
        let lists: [String] = ["Online", "Standby", "Maintenance", "Offline"].map { title in
            let indices: [Int] = titles.indices.filter { titles[$0] == title }
            return " \(title):" + indices.map { " \(view.nodes[$0].name)" }.joined()
        }
        return joined([quorumWarning(view), ["Nodes:"] + lists])
    }

    private static func attributes(_ nodes: [ClusterFacts.Node]) -> [String] {
        let lines: [String] = nodes.filter { !$0.attributes.isEmpty }.flatMap { node in
            let values: [String] = node.attributes.sorted { $0.key < $1.key }.map { "    \($0.key): \($0.value)" }
            return ["  \(node.name):"] + values
        }
        return lines.isEmpty ? [] : ["Node attributes:"] + lines
    }

    /// `haven resource status`.
    static func resourceText(_ view: StatusView) -> String {
        let list: [String] = view.resources.isEmpty ? ["NO resources configured"] : resources(view.resources)
        return joined([quorumWarning(view), list, failures(view.resources), orders(view.resources)])
    }

    /// `haven stonith status`.
    static func fencingText(_ view: StatusView) -> String {
        let none: [String] = view.fenceDevices.isEmpty ? ["NO fence devices configured"] : []
        let disabled: [String] = view.stonithEnabled ? [] : ["stonith-enabled=false: lost nodes are not fenced"]
        return joined([quorumWarning(view), disabled + none + fencing(view)])
    }

    private static func quorumWarning(_ view: StatusView) -> [String] {
        view.quorum.knowsResources ? [] : ["\(view.answeredBy) is in a partition WITHOUT quorum"]
    }

    private static func joined(_ sections: [[String]]) -> String {
        sections.filter { !$0.isEmpty }.map(TerminalText.joined).joined(separator: "\n\n")
    }

    /// Why a node is not online, in the words of crm_mon; nil where its list says it all.
    static func cause(_ node: NodeView) -> String? {
        if node.isUnclean == true { return "UNCLEAN (\(node.isOffline ? "offline" : "online"))" }
        return node.isStopped == true ? "stopped cleanly" : nil
    }

    private static func head(_ view: StatusView) -> [String] {
        let quorum = view.quorum.isQuorate ? "partition with quorum" : "partition WITHOUT quorum"
        return [
            "Cluster name: \(view.cluster)",
            "Current DC: \(view.quorum.leader ?? "NONE") (term \(view.quorum.term)) - \(quorum)",
            "Configuration: version \(view.version), digest \(view.digest), seen by \(view.answeredBy)",
            "\(count(view.nodes.count, "node")) configured",
            "\(count(view.resources.count, "resource")) configured",
        ]
    }

    private static func warnings(_ warnings: [String]) -> [String] {
        warnings.isEmpty ? [] : ["WARNINGS:"] + warnings.map { "  \($0)" }
    }

    private static func nodes(_ view: StatusView, withDetails: Bool = true) -> [String] {
        var lines: [String] = []
        func list(_ title: String, _ nodes: [NodeView]) {
            let names = nodes.map { node in
                guard let role = node.role, role != .member else { return node.name }
                return "\(node.name) (\(role.rawValue))"
            }
            if !nodes.isEmpty { lines.append("\(title): [ \(names.joined(separator: " ")) ]") }
        }
        list("Online", view.nodes.filter { $0.state == .online && !$0.standby && !$0.maintenance })
        list("Standby", view.nodes.filter { $0.state == .online && $0.standby && !$0.maintenance })
        list("Maintenance", view.nodes.filter { $0.state == .online && $0.maintenance })
        list("Suspect", view.nodes.filter { $0.state == .suspect })
        list("OFFLINE", view.nodes.filter(\.isOffline))
        list("Being fenced", view.nodes.filter { $0.state == .fencing })
        list("Fenced", view.nodes.filter { $0.state == .fenced })
        list("Pending", view.nodes.filter { $0.state == .pending })
        for node in view.nodes where withDetails {
            var facts: [String] = cause(node).map { [$0] } ?? []
            if node.state != .online, node.standby { facts.append("in standby") }
            if node.state != .online, node.maintenance { facts.append("in maintenance") }
            if let heard = node.lastHeard, node.state != .online {
                facts.append("last heard \(TimeText.duration(heard)) ago")
            }
            if let digest = node.digest, digest != view.digest, !node.isOffline {
                facts.append("has a different configuration (\(digest))")
            }
            if let level = node.level, !isOfOneLevel(view) { facts.append("protocol level \(level)") }
            if node.name == view.answeredBy {
                let limit: String = view.quorum.claimed == nil ? "may run nothing" : "serves without a quorum"
                facts.append(node.leaseRemaining.map { "lease for \($0)" } ?? "NO LEASE: \(limit)")
            }
            if let agent = view.agent, agent.node == node.name, agent.stallCount > 0 {
                let longest = TimeText.duration(agent.longestStall)
                facts.append("its agent stalled \(count(agent.stallCount, "time")), the longest for \(longest)")
            }
            if !facts.isEmpty { lines.append("  \(node.name): \(facts.joined(separator: ", "))") }
        }
        return lines
    }

    /// Whether all nodes that are known to speak a level speak that of the cluster.
    private static func isOfOneLevel(_ view: StatusView) -> Bool {
        guard let level = view.level else { return true }
        return view.nodes.allSatisfy { $0.level ?? level == level }
    }

    /// Told where there is more than one to a node, or something to be told; the rest is for `haven link status`.
    private static func links(_ view: StatusView, all: Bool) -> [String] {
        let links = view.links ?? []
        guard links.contains(where: { all || $0.link > 0 || $0.lossInPerMille > 0 || $0.lossOutPerMille > 0 }) else {
            return []
        }
        return ["Links of \(view.localNode):"] + links.map { "  \(LinkText.line($0))" }
    }

    private static func resources(_ resources: [ResourceView]) -> [String] {
        if resources.isEmpty { return [] }
        var lines = ["Full list of resources:"]
        var groups: Set<ResourceName> = []
        for resource in resources {
            if let copy = resource.copy {
                guard groups.insert(copy.clone).inserted else { continue }
                lines += CloneText.lines(copy, resources.filter { $0.copy?.clone == copy.clone })
                continue
            }
            guard let group = resource.group else {
                lines.append("  " + line(resource))
                continue
            }
            // Members stand together, where the first of them was created.
            guard groups.insert(group).inserted else { continue }
            lines.append("  Resource group \(group):")
            lines += resources.filter { $0.group == group }.map { "    " + line($0) }
        }
        return lines
    }

    static func line(_ resource: ResourceView) -> String {
        // After a reason, a bare address would read as part of it.
        let hasReason: Bool = !resource.reason.isEmpty || resource.disabledDependency != nil
        let address = resource.address.map { hasReason ? " (\($0))" : " \($0)" } ?? ""
        let care = resource.managed ? "" : " (unmanaged)"
        return "\(resource.name) (\(resource.agentName)): \(state(resource))\(address)\(care)"
    }

    private static func state(_ resource: ResourceView) -> String {
        let place = resource.node.map { " \($0)" } ?? ""
        let needed: String = resource.disabledDependency.map { " - needs \($0), which is disabled" } ?? ""
        let reason = resource.reason.isEmpty ? needed : " - \(resource.reason)"
        switch resource.state {
        case .started: return "Started\(place)\(reason)"
        case .starting: return "Starting\(place)\(reason)"
        case .stopping: return "Stopping\(place)\(reason)"
        case .stopped: return "Stopped\(resource.enabled ? "" : " (disabled)")\(reason)"
        case .blocked where resource.isUnconfirmed == true: return "UNKNOWN\(reason)"
        case .blocked: return "Stopped (blocked)\(reason)"
        case .failed: return "FAILED\(place)\(reason)"
        }
    }

    private static func failures(_ resources: [ResourceView]) -> [String] {
        let lines = resources.flatMap { resource in
            resource.failures.map { failure in
                let result = failure.response.map { " - \(text($0))" } ?? ""
                return "  \(resource.name) on \(failure.node): \(count(failure.count, "failure")), "
                    + "the newest: \(failure.reason)\(result)"
            }
        }
        return lines.isEmpty ? [] : ["Failed actions (haven resource cleanup clears them):"] + lines
    }

    /// What holds until somebody remembers it is shown until then.
    private static func orders(_ resources: [ResourceView]) -> [String] {
        let lines = resources.flatMap { resource in
            (resource.orders ?? []).map { order in
                let rest =
                    order.left.map { " for \(TimeText.duration($0)) more" }
                    ?? order.awaited.map { " until \($0) is back" } ?? ""
                let verb = order.kind == .ban ? "is banned from" : "is kept on"
                return "  \(order.group ?? resource.name) \(verb) \(order.node)\(rest)"
            }
        }
        return lines.isEmpty ? [] : ["Bans and temporary moves (haven resource clear RESOURCE ends them):"] + lines
    }

    private static func text(_ response: FailureResponse) -> String {
        switch response {
        case .ignored: "ignored"
        case .fatalStart: "it will not start there again"
        case .blocked: "it is blocked"
        case .stopped: "it stays stopped"
        case .standby: "the node is in standby"
        case .fence: "the node must be fenced"
        }
    }

    private static func fencing(_ view: StatusView) -> [String] {
        var lines: [String] = []
        if !view.fenceDevices.isEmpty {
            lines.append("Fence devices:")
            for device in view.fenceDevices {
                let source: String = device.hostsQueried == true && !device.targets.isEmpty ? " (queried)" : ""
                let targets = (device.targets.isEmpty ? "no node" : device.targets.joined(separator: " ")) + source
                lines.append("  \(device.name) (\(device.agent)) for \(targets): \(health(device))")
            }
        }
        if !view.fences.isEmpty {
            lines.append("Fencing history:")
            for fence in view.fences { lines.append("  \(FencingText.line(fence))") }
        }
        return lines
    }

    /// What the nodes that ask a device for real said last, failures first: one that can be used from one node alone is
    /// no good device.
    private static func health(_ device: FenceDeviceView) -> String {
        switch device.disabled {
        case .byOperator: return "disabled"
        case .disproved(let node): return "DISABLED: it reported \(node) as off while \(node) was running"
        case nil: break
        }
        if let reason: String = device.failure, device.remedy != nil { return "FAILED - \(reason)" }
        if let reason = device.hostsFailure { return device.failure == nil ? reason : "FAILED - \(reason)" }
        guard let checks = device.checks else { return device.failure.map { "FAILED - \($0)" } ?? "ok" }
        let failed = checks.filter { $0.failure != nil }
        if let first = failed.first {
            let nodes = failed.map(\.node).joined(separator: " ")
            return "FAILED from \(nodes) \(ago(first.ago)) - \(first.failure ?? "")"
        }
        guard let newest = checks.map(\.ago).min() else { return "not checked yet" }
        return "ok from \(checks.map(\.node).joined(separator: " ")), \(ago(newest))"
    }

    private static func ago(_ time: Milliseconds) -> String { "\(TimeText.duration(time)) ago" }

    private static func listeners(_ view: StatusView) -> [String] {
        if view.listeners.isEmpty { return [] }
        return ["Listeners, as \(view.answeredBy) sees them:"] + LoadBalancerText.lines(view.listeners)
    }

    /// `1 node`, `2 nodes`.
    static func count(_ number: Int, _ noun: String) -> String { "\(number) \(noun)\(number == 1 ? "" : "s")" }
}
