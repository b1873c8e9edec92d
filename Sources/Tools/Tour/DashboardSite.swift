internal import AdminAPI
internal import FoundationEssentials
public import Lab
internal import LoadBalancerModel
public import Primitives
internal import RuleLanguage

/// Where the cluster in a lab serves its dashboard.
public struct DashboardSite: Hashable, Sendable {
    /// The listener's address in the lab.
    public let endpoint: Endpoint
    private let scheme: String
    private let path: String

    /// The port of a listener that has to be created, unless another listener has it.
    public static let defaultPort: UInt16 = 8404
    private static let listenerName: String = "dashboard"

    /// The page's URL behind a forwarded port.
    public func url(through local: Endpoint) -> String { "\(scheme)://\(local)\(path)" }

    /// Finds the listener that serves the dashboard, or creates one on the first virtual IP.
    public static func prepare(in lab: Lab, tell: @escaping (String) -> Void) throws -> DashboardSite {
        let stage: Stage = Stage(lab: lab, tell: tell, isInterrupted: { false })
        let answers: [(host: String, status: StatusView)] = stage.hosts.compactMap { host in
            stage.status(seenBy: host).map { (host, $0) }
        }
        guard let (host, status) = answers.first(where: \.status.quorum.isQuorate) ?? answers.first else {
            throw TourError(
                "no cluster runs in the lab: set one up with “haven cluster setup”, or run “haven lab tour --keep”"
            )
        }
        let json: String = try stage.run(["haven", "lb", "listener", "config", "--json"], on: host)
        let listeners: [Listener] = try JSONDecoder().decode([Listener].self, from: Data(json.utf8))
        let virtualIPs: [IPAddress] = status.resources.filter(\.enabled).compactMap(\.address)
        if let site: DashboardSite = existing(among: listeners, virtualIPs: virtualIPs) { return site }
        guard let address: IPAddress = virtualIPs.first else {
            throw TourError(
                "the cluster has no virtual IP: create one with “haven lab exec \(host) -- haven resource create "
                    + "VirtualIP IPaddr2 ip=10.99.0.30 cidr_netmask=24”"
            )
        }
        let (name, port): (String, UInt16) = unusedNameAndPort(among: listeners)
        let endpoint: Endpoint = Endpoint(address: address, port: port)
        try stage.type(["haven", "lb", "listener", "create", name, "bind=\(endpoint)", "service=dashboard"], on: host)
        return DashboardSite(endpoint: endpoint, scheme: "http", path: "/")
    }

    /// The first listener that serves the page on a virtual IP, or else on any address that the client can reach.
    static func existing(among listeners: [Listener], virtualIPs: [IPAddress]) -> DashboardSite? {
        let sites: [DashboardSite] = listeners.flatMap { (listener: Listener) -> [DashboardSite] in
            guard let rules: ListenerRules = listener.rules,
                let path: String = rules.service == .dashboard ? rules.statsURI ?? "/" : rules.statsPrefix
            else { return [] }
            return listener.binds.compactMap { bind in
                let isWildcard: Bool = bind.address.isUnspecified
                let address: IPAddress? =
                    isWildcard ? virtualIPs.first { $0.family == bind.address.family } : bind.address
                guard let address, address.bytes.first != 127, address.description != "::1" else { return nil }
                return DashboardSite(
                    endpoint: Endpoint(address: address, port: bind.port),
                    scheme: listener.tls == nil ? "http" : "https",
                    path: path
                )
            }
        }
        return sites.first { virtualIPs.contains($0.endpoint.address) } ?? sites.first
    }

    static func unusedNameAndPort(among listeners: [Listener]) -> (String, UInt16) {
        var name: String = listenerName
        while listeners.contains(where: { $0.name == name }) { name = "lab-" + name }
        let ports: Set<UInt16> = Set(listeners.flatMap(\.binds).map(\.port))
        return (name, (defaultPort...).first { !ports.contains($0) } ?? defaultPort)
    }
}
