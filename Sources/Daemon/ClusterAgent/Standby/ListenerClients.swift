import LoadBalancerModel
import Primitives
import ProxyControl

/// Finds the latest clients of a virtual IP in the proxy's exchanges.
///
/// The kernel forgets a client whose connection ends with a reset, as many short TLS connections do.
struct ListenerClients: Sendable {
    static let query: ExchangeQuery = ExchangeQuery(listener: nil, last: 200)
    private static let longestAge: Int64 = 3_600_000

    /// The listeners whose clients all connect to the address, and are reported with their own address.
    let listeners: Set<String>
    private let family: IPAddress.Family

    init(of address: IPAddress, among all: [Listener]) {
        let direct: [Listener] = all.filter { listener in
            !listener.binds.isEmpty && listener.binds.allSatisfy { $0.address == address }
                && !listener.places.contains(where: listener.acceptsProxy(at:))
        }
        // A pool's rule can replace the address too.
        let isReplaced: Bool = all.contains { $0.isPool && $0.setsSource }
        listeners = Set(direct.filter { !isReplaced && !$0.setsSource }.map(\.name))
        family = address.family
    }

    /// The newest first.
    func addresses(in exchanges: [Exchange]) -> [IPAddress] {
        exchanges.reversed().filter { $0.ago <= Self.longestAge && $0.listener.map(listeners.contains) == true }
            .compactMap { Endpoint($0.client)?.address }.filter { $0.family == family }
    }
}
