import AdminAPI
import AdminIO
import ClusterConfig
import ClusterModel
import Primitives

/// Stands in for the cluster under `-f FILE`: edits go to the file, and no change reaches the agent.
final class StagedCluster {
    static let refusal: String =
        "this command works on the running cluster, so it cannot be staged with -f; nothing was done"

    private let path: String
    private let live: Session
    private let mayChange: Bool
    private let base: ClusterConfiguration?
    /// The file's configuration; nil if there is no file yet.
    private let saved: ClusterConfiguration?
    private var configuration: ClusterConfiguration
    private var version: ConfigurationVersion = 0

    init(path: String, mayChange: Bool, _ live: Session) throws(CommandFailure) {
        (self.path, self.mayChange, self.live) = (path, mayChange, live)
        if mayChange, path != "-", !live.host.isFile(path) {
            configuration = try live.configuration().0
            (base, saved) = (configuration, nil)
            return
        }
        let file: StagedFile = try StagedFile(path: path, live)
        (configuration, base, saved) = (file.configuration, file.base, file.configuration)
    }

    /// The session for the command.
    var session: Session {
        var session: Session = live
        session.send = { [self] request throws(AdminClientError) in try answer(request) }
        session.sendWithin = nil
        session.isStaged = true
        return session
    }

    /// Writes the file if the command has changed it; a command that fails leaves it as it was.
    func save() throws(CommandFailure) {
        guard version > 0 else {
            if saved == nil { live.printError("note: there is no file \(path); this is the running configuration") }
            return
        }
        if configuration == saved { return }
        guard path != "-" else { throw CommandFailure(.usage, "changes cannot be staged in standard input") }
        try live.writeFile(path, try StagedFile.text(configuration, base: try knownBase()))
        if saved == nil { live.printError("note: \(path) did not exist, so it starts from the running configuration") }
    }

    /// A file without a base has one only while it equals the cluster; otherwise its own changes would never be pushed.
    private func knownBase() throws(CommandFailure) -> ClusterConfiguration {
        if let base { return base }
        let current: ClusterConfiguration = try live.configuration().0
        if ConfigurationDifference.between(current, saved ?? current).isEmpty { return current }
        let remedy: String = "edit it by hand, or start from haven cluster cib FILE"
        throw CommandFailure(.failed, "\(path): not written by haven cluster cib, so it is left as it is; \(remedy)")
    }

    private func answer(_ request: AdminRequest) throws(AdminClientError) -> AdminResponse {
        switch request {
        case .configuration:
            do throws(CommandFailure) {
                return .configuration(try StagedFile.masked(configuration), version: version)
            } catch {
                return .failed(AdminFailure(.failed, error.message))
            }
        case .versions(let query) where query.subject == .configuration(nil):
            let response: AdminResponse = try answer(.configuration)
            guard case .configuration(let staged, let version) = response else { return response }
            return .versions(.configuration(staged, version: version, hasLeader: true))
        case .edit(.addNode, _), .edit(.removeNode, _): return Self.refused
        case .checkedEdit: return .failed(AdminFailure(.refused, Self.refusal).unchecked)
        case .edit(let edit, _): return mayChange ? apply(edit) : Self.refused
        case .skipDrain:
            live.printError("note: --now is not staged; the push drains as usual")
            return .done(version: version, notes: [])
        case .status:
            let response: AdminResponse = try live.send(request)
            guard case .status(let view) = response else { return response }
            return .status(view.staging(configuration))
        case .facts: return .facts(ClusterFacts(staging: configuration))
        case .fencing(.validate(let device)):
            // The agent knows only the secrets that are stored in the cluster.
            return try live.send(.fencing(.validate((try? configuration.unmasking(device)) ?? device)))
        default: return request.declaration.isChange ? Self.refused : try live.send(request)
        }
    }

    private func apply(_ edit: ConfigurationEdit) -> AdminResponse {
        do throws(EditError) {
            configuration = try configuration.applying(edit)
        } catch {
            return .failed(AdminFailure(.refused, "\(error)"))
        }
        version += 1
        return .done(version: version, notes: [])
    }

    private static var refused: AdminResponse { .failed(AdminFailure(.refused, refusal)) }
}

extension StatusView {
    /// The status with the resources and devices of a staged configuration; those that are new are stopped.
    fileprivate func staging(_ configuration: ClusterConfiguration) -> StatusView {
        let known: [ResourceName: ResourceView] = Dictionary(resources.map { ($0.name, $0) }) { first, _ in first }
        var view: StatusView = self
        view.resources = configuration.inGroupOrder(configuration.units).map { unit in
            let resource: ResourceName = unit.copy?.resource ?? unit.name
            var shown: ResourceView =
                known[unit.name] ?? ResourceView(name: unit.name, agentName: "", enabled: true, state: .stopped)
            (shown.agentName, shown.enabled, shown.managed) = (unit.kind.agentName, unit.enabled, unit.managed)
            shown.group = configuration.group(with: resource)?.name
            if case .virtualIP(let specification) = unit.kind { shown.address = specification.address }
            if let copy: ResourceCopy = unit.copy, let clone: ResourceClone = configuration.clone(of: resource) {
                let home: NodeName? = copy.node.flatMap(configuration.node)?.name
                shown.copy = ResourceView.Copy(clone: clone.name, resource: resource, home: home)
                if copy.perNode != nil { shown.copy?.number = copy.number }
            }
            return shown
        }
        view.fenceDevices = configuration.fenceDevices.map { device in
            var shown: FenceDeviceView =
                fenceDevices.first { $0.name == device.name }
                ?? FenceDeviceView(name: device.name, agent: "", targets: [])
            (shown.agent, shown.targets, shown.disabled) = (device.agent, device.targets.keys.sorted(), device.disabled)
            return shown
        }
        view.stonithEnabled = configuration.properties.stonithEnabled
        return view
    }
}

extension ClusterFacts {
    /// The configured attributes alone: what resource agents have recorded is not part of a file.
    fileprivate init(staging configuration: ClusterConfiguration) {
        let nodes: [ClusterFacts.Node] = configuration.nodes.map { node in
            var facts: ClusterFacts.Node = ClusterFacts.Node(name: node.name, id: node.id, isHeard: false)
            (facts.configured, facts.utilization) = (node.attributes ?? [:], node.utilization ?? [:])
            return facts
        }
        self.init(node: "", isQuorate: false, nodes: nodes)
    }
}
