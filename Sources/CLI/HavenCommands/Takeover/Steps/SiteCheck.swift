import ClusterModel
import ClusterSetup
import Primitives

/// Examines a site before its takeover, and changes nothing.
struct SiteCheck {
    let journal: TakeoverJournal
    private(set) var obstacles: [Obstacle] = []
    private(set) var remarks: [String] = []

    init(name: String?, nodes words: [String], shell: RemoteShell, _ host: HostAccess) throws {
        let own: NodeSurvey = try SiteNodes.askHere(.survey)
        let nodes: [Node] = try Self.nodes(words, own: own, host)
        guard let local: NodeName = nodes.first(where: { !own.addresses.isDisjoint(with: $0.addresses) })?.name else {
            throw CommandFailure(.usage, "this host is not among the nodes; name it as NODE=ADDRESS")
        }
        let site: SiteNodes = SiteNodes(nodes: nodes, local: local, shell: shell)
        var surveys: [NodeName: NodeSurvey] = try site.ask { $0 == local ? nil : .survey }
        surveys[local] = own
        let result: SiteImport = try SiteImport(surveys, local: local, resolve: host.resolve)
        let configuration: ClusterConfiguration = result.configuration
        journal = TakeoverJournal(
            name: name ?? (configuration.name.isEmpty ? "haven" : configuration.name),
            nodes: nodes,
            localNode: local,
            services: surveys.mapValues(\.services)
        )
        if let violation: String = NameRule.violation(journal.name) {
            throw CommandFailure(.usage, "cluster name: \(violation); choose another with --name")
        }
        (obstacles, remarks) = (result.obstacles, result.remarks)
        let verified: [NodeName: NodeVerification] = try site.ask { .verify(configuration, node: $0) }
        for node in nodes {
            guard let survey: NodeSurvey = surveys[node.name], let checks = verified[node.name] else { continue }
            let faults: [String] = Self.faults(of: node, survey, own: own) + checks.faults
            obstacles += faults.map { Obstacle(.fault, at: node.name, $0) }
            obstacles += checks.failures.map { Obstacle(.failure, at: node.name, $0) }
            remarks += checks.warnings.map { "\(node.name): warning: \($0)" }
            checkUnits(of: node.name, survey)
            obstacles += survey.renewals.compactMap { $0.loss(beside: configuration.listeners) }
                .map { Obstacle(.loss, at: node.name, $0) }
        }
        let needsQuorum: Bool =
            configuration.properties.lastNodeServes != true || !configuration.resources.allSatisfy(\.isAddress)
        if nodes.count == 2, needsQuorum, configuration.fenceDevices.isEmpty, configuration.properties.stonithEnabled {
            let text: String =
                "failover after the loss of one of two nodes; afterwards add fence devices or a witness, or set "
                + "stonith-enabled=false"
            obstacles.append(Obstacle(.loss, at: journal.name, text))
        }
        if own.runs(.pacemaker) { try checkPacemaker() }
    }

    private static func nodes(_ words: [String], own: NodeSurvey, _ host: HostAccess) throws -> [Node] {
        if !own.faults.isEmpty { throw CommandFailure(.failed, own.faults.joined(separator: "\n")) }
        guard own.runs(.pacemaker) || own.runs(.keepalived) else {
            let remedy: String = "run this on a node of the site, or convert its files with haven import"
            throw CommandFailure(.failed, "neither Pacemaker nor keepalived runs on this node; \(remedy)")
        }
        var members: [Node] = []
        if own.runs(.pacemaker) {
            let cluster: NodeSurvey = NodeSurvey(pacemakerInputs: own.pacemakerInputs, files: own.files)
            members = try SiteImport(["local": cluster], local: "local", resolve: host.resolve).configuration.nodes
        } else if words.isEmpty {
            throw CommandFailure(.usage, "name every node that runs keepalived: haven takeover ctl1 ctl2 ctl3")
        }
        let known: [String] = members.map(\.setupArgument)
        let roles: [NodeName: NodeRole] = Dictionary(members.map { ($0.name, $0.role) }) { $1 }
        let names: Set<NodeName> = Set(words.map { String($0.prefix { $0 != "=" }) })
        if !words.isEmpty, !members.isEmpty, names != Set(roles.keys) {
            throw CommandFailure(.usage, "name all of Pacemaker's nodes, or none: \(known.joined(separator: " "))")
        }
        let complete: [String] = OwnAddress.completing(words.isEmpty ? known : words, from: own.ownAddresses) {
            (try? PlannedNode(parsing: $0))?.addresses.first
        }
        do {
            return try PlannedNode.parse(complete, roles: roles)
        } catch {
            throw CommandFailure(.usage, "\(error)")
        }
    }

    private static func faults(of node: Node, _ survey: NodeSurvey, own: NodeSurvey) -> [String] {
        var faults: [String] = survey.faults
        if survey.isHavenNode {
            faults.append(
                "it belongs to a Haven cluster; continue a takeover on the node where it began, or remove an unused "
                    + "cluster with haven cluster destroy"
            )
        }
        if survey.runs(.pacemaker), !own.runs(.pacemaker) { faults.append("it runs Pacemaker; run the takeover there") }
        return faults
            + node.addresses.filter { !survey.addresses.contains($0) }
            .map { "it does not have the address \($0); name it as \(node.name)=ADDRESS" }
    }

    private mutating func checkUnits(of node: NodeName, _ survey: NodeSurvey) {
        for service in journal.replacedServices(on: node) where journal.has(service.program) {
            guard let (losses, warnings) = survey.units[service.unit]?.effects(on: service) else { continue }
            obstacles += losses.map { Obstacle(.loss, at: node, $0) }
            remarks += warnings.map { "\(node): warning: \($0)" }
        }
    }

    private mutating func checkPacemaker() throws {
        let status: PacemakerStatus = try PacemakerControl.status()
        if status.isInMaintenance {
            let text: String = "it is in maintenance mode, so its status may be outdated; end that first"
            obstacles.append(Obstacle(.fault, at: "Pacemaker", text))
        }
        let problems: [String] = status.membership + status.operations + (try PacemakerControl.activity(status))
        obstacles += problems.map { Obstacle(.failure, at: "Pacemaker", $0) }
    }
}

extension Node {
    /// `NODE=ADDRESS,ADDRESS`, or only the name if no address is known.
    var setupArgument: String {
        addresses.isEmpty ? name : "\(name)=\(addresses.map(\.description).joined(separator: ","))"
    }
}
