import LoadBalancerModel
import Primitives

/// Moves binds to unused loopback addresses, which releases their ports but keeps the listeners.
///
/// A deleted listener would answer with 503 on a connection that it has accepted and whose request is still to come.
enum ParkedBinds {
    private static let network: [UInt8] = [127, 254]

    static func contains(_ bind: Endpoint) -> Bool {
        bind.address.family == .v4 && bind.address.bytes.starts(with: network)
    }

    static func park(_ listeners: [Listener]) -> [Listener] {
        let addresses: [IPAddress] = Set(listeners.flatMap(\.binds).map(\.address)).sorted()
        func parked(_ bind: Endpoint) -> Endpoint {
            let number: Int = (addresses.firstIndex(of: bind.address) ?? 0) + 1
            let host: [UInt8] = [number >> 8, number].map(UInt8.init(truncatingIfNeeded:))
            return Endpoint(address: IPAddress(bytes: network + host) ?? bind.address, port: bind.port)
        }
        return listeners.map { listener in
            var result: Listener = listener
            result.binds = listener.binds.map(parked)
            for (index, settings) in (listener.bindSettings ?? []).enumerated() {
                if case .network(let bind) = settings.place {
                    result.bindSettings?[index].place = .network(parked(bind))
                }
            }
            return result
        }
    }
}
