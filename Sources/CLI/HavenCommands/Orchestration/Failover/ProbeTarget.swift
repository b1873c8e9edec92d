import Balancing
import ClusterModel
import LoadBalancerModel
import Primitives
import RuleLanguage

/// One socket that the failover test sends requests to, and the kind of request.
struct ProbeTarget: Hashable, Sendable {
    /// What counts as an answer.
    enum Request: Hashable, Sendable {
        /// An accepted or a refused connection: both come from the node that holds the address.
        case address
        /// The listener's HTTP check, or a plain request.
        case http(HTTPCheck)
        /// The same over HTTP/2, where the socket may speak nothing else.
        case http2(HTTPCheck)
        /// The listener's check in the service's own protocol.
        case service(ServiceCheck)
        /// An unknown protocol: the server's greeting, or for a silent server a connection that stays open.
        case greeting
    }

    /// The listener; nil for a virtual IP without one.
    var listener: String?
    var socket: ServerPlace
    var request: Request
    var usesTLS: Bool = false
    var sendsProxyHeader: Bool = false

    /// Any port will do where a refusal is an answer.
    private static let unusedPort: UInt16 = 1
    /// The compression flag and a length of zero.
    private static let emptyGRPCMessage: String = "\0\0\0\0\0"

    /// Every socket of every listener, and those of the moving addresses that no listener uses.
    static func all(in configuration: ClusterConfiguration, moving addresses: [IPAddress]) -> [ProbeTarget] {
        let virtual: [IPAddress] = configuration.virtualAddresses.sorted { $0.description < $1.description }
        var targets: [ProbeTarget] = []
        var used: Set<IPAddress> = []
        for var listener in configuration.listeners {
            // The default pool answers the probe, so its check tells which protocol to speak.
            if let pool: Listener = listener.rules?.defaultBackend.flatMap(configuration.listener(named:)) {
                (listener.httpCheck, listener.serviceCheck) = (pool.httpCheck, pool.serviceCheck)
                listener.servers = pool.servers
            }
            for bind in listener.binds {
                let endpoints: [Endpoint] = Self.endpoints(for: bind, virtual: virtual)
                used.formUnion(endpoints.map(\.address))
                targets += endpoints.map { ProbeTarget(listener, bind: .network(bind), at: .network($0)) }
            }
            targets += (listener.localBinds ?? []).map {
                ProbeTarget(listener, bind: .local($0.path), at: .local($0.path))
            }
        }
        for address in addresses where !used.contains(address) {
            let endpoint: Endpoint = Endpoint(address: address, port: unusedPort)
            targets.append(ProbeTarget(socket: .network(endpoint), request: .address))
        }
        return targets
    }

    /// Clients reach a wildcard bind through the virtual IPs.
    ///
    /// Without one, a connection to the wildcard stays local.
    private static func endpoints(for bind: Endpoint, virtual: [IPAddress]) -> [Endpoint] {
        let reachable: [IPAddress] = virtual.filter { $0.family == bind.address.family }
        guard bind.address.isUnspecified, !reachable.isEmpty else { return [bind] }
        return reachable.map { Endpoint(address: $0, port: bind.port) }
    }
}

extension ProbeTarget {
    private init(_ listener: Listener, bind: ListeningPlace, at socket: ServerPlace) {
        self.init(listener: listener.name, socket: socket, request: Self.request(for: listener))
        let passesTLSThrough: Bool =
            listener.mode == .tcp && Self.checksTrafficPort(listener)
            && listener.servers.contains { $0.tls == nil && $0.checkTLS != nil }
        usesTLS = listener.tls(at: bind) != nil || passesTLSThrough
        sendsProxyHeader = listener.acceptsProxy(at: bind)
        let passesHTTP2Through: Bool = listener.mode == .tcp && listener.servers.contains { $0.checkProtocol == .h2 }
        if case .http(let check) = request, listener.httpProtocol(at: bind) == .h2 || passesHTTP2Through {
            request = .http2(check)
        }
    }

    private static func request(for listener: Listener) -> Request {
        let recipe: CheckRecipe = checksTrafficPort(listener) ? CheckRecipe(listener) : .connect
        switch (recipe, listener.mode) {
        case (.http(let check), _):
            return .http(check)
        case (_, .http):
            // Any status but a server error proves that a server has answered.
            var check: HTTPCheck = HTTPCheck(method: "GET", uri: "/", expectStatus: [StatusRange(200, 499)])
            // Some gRPC servers reset any other request. To other servers, this is an unknown path.
            if listener.servers.contains(where: \.mayUseHTTP2) {
                (check.method, check.uri) = ("POST", "/grpc.health.v1.Health/Check")
                (check.headers, check.body) = ([CheckHeader("Content-Type", "application/grpc")], emptyGRPCMessage)
            }
            return .http(check)
        case (.connect, .tcp), (.agent, .tcp), (.service(.mysql(user: nil)), .tcp):
            return .greeting
        case (.service(.script(let rules)), .tcp):
            let reconnects: Bool = rules.enumerated().contains { index, rule in
                if case .connect(let port) = rule { index > 0 || port != nil } else { false }
            }
            return reconnects ? .greeting : .service(.script(rules))
        case (.service(let check), .tcp):
            return .service(check)
        }
    }

    /// A check that goes to another port, as Galera's does, says nothing about the protocol that clients speak.
    private static func checksTrafficPort(_ listener: Listener) -> Bool {
        listener.servers.allSatisfy { ($0.check?.port ?? $0.endpoint.port) == $0.endpoint.port }
    }
}
