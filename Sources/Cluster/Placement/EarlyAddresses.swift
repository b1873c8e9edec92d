public import ClusterModel
public import Primitives

extension ClusterConfiguration {
    /// OCF agents of servers that take their listening addresses from their own configuration files.
    private static let listeningAgents: Set<String> = ["apache", "haproxy", "nginx", "pound", "Squid", "varnish"]

    /// Whether a virtual IP that is colocated with a service starts before it, because the service may bind the address.
    ///
    /// A clone also runs on nodes without the address, and a group states its own order.
    public func startsEarly(_ dependent: ResourceName, colocatedWith primary: ResourceName) -> Bool {
        guard case .virtualIP(let virtual)? = resource(named: dependent)?.kind, let service = resource(named: primary),
            service.copy == nil, clone(of: primary) == nil, group(with: dependent)?.resources.contains(primary) != true
        else { return false }
        func namesAddress(_ text: String) -> Bool {
            text.split { !$0.isHexDigit && $0 != (virtual.address.family == .v4 ? "." : ":") }
                .contains { IPAddress(String($0)) == virtual.address }
        }
        return switch service.kind {
        case .virtualIP: false
        case .systemd: true
        case .process(let process): (process.command + process.environment.values).contains(where: namesAddress)
        case .ocf(let agent):
            Self.listeningAgents.contains(agent.type) || agent.parameters.values.contains(where: namesAddress)
        }
    }
}
