import AdminAPI
import ClusterModel
import Primitives

/// Decides whether an operator may start a resource outside the cluster's control.
enum DebugStart {
    /// Why the start is refused, with the next step towards it; nil if it is allowed.
    static func objection(to unit: ResourceName, asked name: ResourceName, _ view: StatusView) -> AdminFailure? {
        guard let resource = view.resources.first(where: { $0.name == unit }) else {
            let names: [ResourceName] = view.resources.map { $0.copy?.resource ?? $0.name }
            return AdminFailure(.refused, "\(EditError.unknown(.resource, name, known: names))")
        }
        guard view.quorum.isQuorate else {
            return AdminFailure(.noQuorum, "there is no quorum, so \(name) may be running on another node")
        }
        let location: String = resource.node.map { " on \($0)" } ?? ""
        if resource.enabled {
            let state: String = resource.state == .stopped ? "enabled" : "\(resource.state.rawValue)\(location)"
            let remedy: String = "stop it: haven resource disable \(name); then: haven resource unmanage \(name)"
            return AdminFailure(.refused, "the cluster manages \(name), which is \(state)", remedy: remedy)
        }
        guard resource.state == .stopped else {
            let remedy: String =
                resource.managed
                ? "wait until it has stopped" : "let the cluster stop it: haven resource manage \(name)"
            return AdminFailure(.refused, "\(name) is \(resource.state.rawValue)\(location)", remedy: remedy)
        }
        guard resource.managed else { return nil }
        let remedy: String = "make it unmanaged: haven resource unmanage \(name)"
        return AdminFailure(.refused, "the cluster manages \(name), and would stop it", remedy: remedy)
    }

    /// Refuses a resource that has no OCF agent, and names the command that starts it.
    static func refusal(without kind: ResourceKind, _ name: ResourceName) -> AdminFailure {
        let remedy: String =
            switch kind {
            case .systemd(let unit): "try systemctl start \(unit)"
            case .process(let process): "try \(process.command.joined(separator: " "))"
            case .virtualIP(let address): "try ip address add \(address.address)/\(address.prefixLength) dev INTERFACE"
            case .ocf: ""
            }
        return AdminFailure(.refused, "\(name) has no resource agent to run manually", remedy: remedy)
    }
}
