import ClusterModel
import ConfigurationSchema
import ImportReport
import Primitives

/// Turns the tracked scripts and notify scripts of address groups into those of Haven, which all nodes share.
struct ScriptBuilder {
    /// One node's version of a script.
    struct Variant<Attachment: ResourceAttachment> {
        let value: Attachment
        let router: Int
        let origin: Origin
        let element: String
    }

    private(set) var checks: [NodeCheck] = []
    private(set) var notifyScripts: [NotifyScript] = []
    private let routers: [Router]
    private let replacesHAProxy: Bool
    private let read: KeepalivedIncludes

    init(routers: [Router], replacesHAProxy: Bool, read: @escaping KeepalivedIncludes) {
        (self.routers, self.replacesHAProxy, self.read) = (routers, replacesHAProxy, read)
    }

    /// The checks of a group, still without resources.
    func checks(of group: AddressGroup, _ report: inout Report) -> [Variant<NodeCheck>] {
        let variants: [Variant<NodeCheck>] = group.members.flatMap { member in
            member.instance.scripts.compactMap { check($0, of: member, &report) }
        }
        return Self.byName(variants).compactMap { versions in
            let first: Variant<NodeCheck> = versions[0]
            if versions.contains(where: { $0.value.command != first.value.command }) {
                return Self.refuse(first, &report)
            }
            if !Self.isUniform(versions, in: group) {
                report.add(
                    .warning,
                    first.origin,
                    first.element,
                    "other nodes lack it or have other options; all now use these"
                )
            }
            return first
        }
    }

    /// Attaches a group's checks and notify scripts to the resource or group that it has become.
    mutating func add(
        _ found: [Variant<NodeCheck>],
        of group: AddressGroup,
        to target: ResourceName,
        _ report: inout Report
    ) {
        for check in found {
            let shared: Int? = checks.firstIndex { known in
                var bare: NodeCheck = known
                bare.resources = []
                return bare == check.value
            }
            if let shared {
                checks[shared].resources.append(target)
            } else {
                Self.append(check, target, to: &checks, &report)
            }
        }
        var variants: [Variant<NotifyScript>] = group.members.flatMap { member in
            member.instance.notifications.compactMap { notifyScript($0, router: member.router, &report) }
        }
        for router in routers.indices {
            let routes: [VirtualRoute] = group.members.filter { $0.router == router }.flatMap(\.instance.routes)
            guard let origin: Origin = routes.first?.origin else { continue }
            let script: NotifyScript = VirtualRoute.script(named: "\(target)-routes", for: routes)
            variants.append(Variant(value: script, router: router, origin: origin, element: "virtual_routes"))
        }
        for isGroup in [false, true] {
            for versions in Self.byName(variants.filter { ($0.value.type == .group) == isGroup }) {
                let script: Variant<NotifyScript>? =
                    Self.isUniform(versions, in: group) ? versions[0] : Self.refuse(versions[0], &report)
                if let script { Self.append(script, target, to: &notifyScripts, &report) }
            }
        }
    }

    private func check(
        _ script: TrackedScript,
        of member: AddressGroup.Member,
        _ report: inout Report
    ) -> Variant<NodeCheck>? {
        func add(_ kind: ImportFinding.Kind, _ reason: String, _ remedy: String = "") {
            report.add(kind, script.entry.origin, script.element, reason, remedy)
        }
        let router: Router = routers[member.router]
        guard let line: Statement = script.line else {
            add(.warning, "its vrrp_script has no script")
            return nil
        }
        guard let command: ScriptCommand = ScriptCommand(line, main: router.file, read: read, report: &report) else {
            return nil
        }
        var check: NodeCheck = script.check(command, user: router.globals.scriptUser, &report)
        if check.weight != nil, member.instance.ignoresWeights {
            add(
                .warning,
                "keepalived ignores a script with a weight at priority 255, and in a sync group without "
                    + "sync_group_tracking_weight; so does the import"
            )
            return nil
        }
        switch command.haproxyUse(name: check.name) {
        case _ where command.words == ["/check_alive.sh"]:
            let remedy: String =
                "install it on the nodes, or replace it with tcp=ADDRESS:PORT of ProxySQL; without ProxySQL, delete the node check"
            add(.warning, "kolla's script also checks ProxySQL, but exists only in the keepalived container", remedy)
        case .unrelated: break
        case _ where !replacesHAProxy:
            add(.warning, "it checks the HAProxy process", "delete the node check when Haven replaces HAProxy")
        case _ where check.reverse == true:
            add(.missing, "it prefers nodes on which HAProxy does not run")
            return nil
        case .only:
            report.omitsHAProxyCheck = true
            add(.note, "it checks HAProxy; \(Trackers.replacement)")
            return nil
        case .partly:
            report.omitsHAProxyCheck = true
            add(
                .warning,
                "it is left out as a check of HAProxy; \(Trackers.replacement)",
                "if it checks more, use haven node check create"
            )
            return nil
        }
        switch KeepalivedUse(command) {
        case .unrelated: break
        case .controls:
            let remedy: String = "let it exit with 1 instead, and remove its weight"
            add(.missing, "the script stops or restarts keepalived, which will no longer move the address", remedy)
        case .stops(let setsExitCode):
            // With a weight, the status of a script's last command may be non-zero on every healthy node.
            check.failOn = check.weight == nil || setsExitCode ? .either : .keepalivedStop
            if check.failOn == .keepalivedStop { check.reverse = nil }
            check.weight = nil
            add(.warning, "the script stops keepalived; that command now fails the check, which has no weight")
        }
        return Variant(value: check, router: member.router, origin: script.entry.origin, element: script.element)
    }

    private func notifyScript(_ source: NotifyLines, router: Int, _ report: inout Report) -> Variant<NotifyScript>? {
        var script: NotifyScript = NotifyScript(name: source.name, resources: [])
        script.type = source.isGroup ? .group : nil
        for line in source.lines {
            guard let field: WritableKeyPath<NotifyScript, [String]?> = NotifyLines.fields[line.keyword],
                let command: ScriptCommand = ScriptCommand(
                    line,
                    main: routers[router].file,
                    read: read,
                    report: &report
                )
            else { continue }
            let user: String? =
                ScriptCommand.user(line.arguments.dropFirst(), line, &report) ?? routers[router].globals.scriptUser
            if replacesHAProxy, command.haproxyUse(name: "") != .unrelated {
                let remedy: String = "remove that part, and add the rest with haven resource notify create"
                report.add(.missing, line.origin, line.keyword, "it may start HAProxy, which Haven replaces", remedy)
            } else if script[keyPath: field] != nil {
                report.add(.warning, line.origin, line.keyword, "it is repeated, and the first one applies")
            } else if !script.commands.isEmpty, user != script.user {
                let remedy: String = "add it with haven resource notify create"
                report.add(
                    .missing,
                    line.origin,
                    line.keyword,
                    "its user differs from that of the other scripts",
                    remedy
                )
            } else {
                if replacesHAProxy, command.siteContent == nil {
                    report.add(
                        .warning,
                        line.origin,
                        line.keyword,
                        "the script was not read",
                        "make sure that it does not start HAProxy"
                    )
                }
                script[keyPath: field] = command.words
                script.user = user
            }
        }
        if script.commands.isEmpty { return nil }
        return Variant(
            value: script,
            router: router,
            origin: source.lines[0].origin,
            element: "notify scripts of \(source.name)"
        )
    }

    private static func byName<Attachment>(_ variants: [Variant<Attachment>]) -> [[Variant<Attachment>]] {
        Dictionary(grouping: variants, by: \.value.name).sorted { $0.key < $1.key }.map(\.value)
    }

    private static func isUniform<Attachment>(_ versions: [Variant<Attachment>], in group: AddressGroup) -> Bool {
        Set(versions.map(\.value)).count == 1 && Set(versions.map(\.router)) == Set(group.members.map(\.router))
    }

    /// One node's arguments, such as the address of its peer, could do harm on another.
    private static func refuse<Attachment>(
        _ variant: Variant<Attachment>,
        _ report: inout Report
    ) -> Variant<Attachment>? {
        let remedy: String = "use the same command on all nodes, and move the differences into each node's script"
        report.add(.missing, variant.origin, variant.element, "the nodes do not have the same commands", remedy)
        return nil
    }

    private static func append<Attachment>(
        _ variant: Variant<Attachment>,
        _ target: ResourceName,
        to list: inout [Attachment],
        _ report: inout Report
    ) {
        let noun: String = Attachment.noun.rawValue
        guard list.count < ConfigurationLimits.attachments else {
            return report.add(.missing, variant.origin, variant.element, "a cluster has at most \(list.count) \(noun)s")
        }
        var (value, used): (Attachment, Set<String>) = (variant.value, Set(list.map(\.name)))
        value.name = ResourceBuilder.claim(value.name, suffix: "", among: &used)
        value.resources = [target]
        list.append(value)
        report.add(
            value.name == variant.value.name ? .note : .warning,
            variant.origin,
            variant.element,
            "it is now the \(value.label)"
        )
    }
}
