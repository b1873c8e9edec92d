import AdminAPI
import ClusterModel
import LinuxIO
import Logging
import NodeCore
import Primitives
import ReplicatedState
import ResourceRunner

extension AgentLoop {
    /// Has a resource's agent start it here without the cluster, if the cluster has nothing to do with it.
    ///
    /// What comes of it is looked at like all that nobody ordered: as long as it runs here the cluster starts it nowhere else,
    /// and it is stopped when the cluster looks after it again.
    func debugStart(
        _ name: ResourceName,
        _ status: AdminResponse,
        _ reply: @escaping @Sendable (AdminResponse) -> Void
    ) {
        guard case .status(let view) = status else { return reply(status) }
        let configuration = core.state.configuration
        let unit = configuration.unit(of: name, on: core.id)
        if let failure = DebugStart.objection(to: unit, asked: name, view) { return reply(.failed(failure)) }
        guard let resource = configuration.resource(named: unit) else {
            let text = "this node does not know \(name) yet"
            return reply(.failed(AdminFailure(.failed, text, remedy: "try again in a moment")))
        }
        guard case .ocf(let agent) = resource.kind else {
            return reply(.failed(DebugStart.refusal(without: resource.kind, name)))
        }
        log.notice("an operator has \(unit) started here without the cluster")
        let (node, agentName) = (self.name(of: core.id), resource.kind.agentName)
        operations.runner.start(resource, by: agent) { [inbox] run in
            inbox.put(.touched(unit))
            reply(
                .agentRun(
                    AgentRunView(
                        agentName: agentName,
                        node: node,
                        exitCode: run.exitCode,
                        result: run.result,
                        output: run.output,
                        errors: run.errors
                    )
                )
            )
        }
    }
}

/// When an operator may start something without the cluster.
enum DebugStart {
    /// What speaks against it, and the next step towards it; nil for nothing.
    static func objection(to unit: ResourceName, asked name: ResourceName, _ view: StatusView) -> AdminFailure? {
        guard let resource = view.resources.first(where: { $0.name == unit }) else {
            let names = view.resources.map { $0.copy?.resource ?? $0.name }
            return AdminFailure(.refused, "\(EditError.unknown(.resource, name, known: names))")
        }
        guard view.quorum.isQuorate else {
            return AdminFailure(.noQuorum, "there is no quorum, so nobody knows whether \(name) runs elsewhere")
        }
        let place = resource.node.map { " on \($0)" } ?? ""
        if resource.enabled {
            let state = resource.state == .stopped ? "is to run" : "is \(resource.state.rawValue)\(place)"
            let remedy = "stop it: haven resource disable \(name); then: haven resource unmanage \(name)"
            return AdminFailure(.refused, "the cluster looks after \(name), which \(state)", remedy: remedy)
        }
        guard resource.state == .stopped else {
            let text = "\(name) is \(resource.state.rawValue)\(place)"
            let remedy = resource.managed ? "wait until it has stopped" : "haven resource manage \(name) has it stopped"
            return AdminFailure(.refused, text, remedy: remedy)
        }
        guard resource.managed else { return nil }
        let remedy = "leave it to yourself: haven resource unmanage \(name)"
        return AdminFailure(.refused, "the cluster looks after \(name), and would stop it", remedy: remedy)
    }

    /// What is no agent's to start is started by what an operator has anyway.
    static func refusal(without kind: ResourceKind, _ name: ResourceName) -> AdminFailure {
        let remedy =
            switch kind {
            case .systemd(let unit): "try systemctl start \(unit)"
            case .process(let process): "try \(process.command.joined(separator: " "))"
            case .virtualIP(let address): "try ip address add \(address.address)/\(address.prefixLength) dev INTERFACE"
            case .ocf: ""
            }
        return AdminFailure(.refused, "\(name) has no agent that could be called by hand", remedy: remedy)
    }
}
