import ClusterSetup
import Cryptography
import LoadBalancerModel
import Synchronization

/// Digests of listeners, kept until these change: a change of one server is no reason to write thousands of others anew.
final class ListenerDigests: Sendable {
    private struct Known {
        var listener: Listener
        var digest: [UInt8]
    }

    private let known = Mutex<[String: Known]>([:])

    /// One after the other, in the order of the listeners.
    func digests(of listeners: [Listener]) -> [UInt8] {
        known.withLock { known in
            let former = known
            known = [:]
            var digests: [UInt8] = []
            for listener in listeners {
                let entry =
                    former[listener.name].flatMap { $0.listener == listener ? $0 : nil }
                    ?? Known(listener: listener, digest: WireCodec.hash(WireCodec.encode(listener)))
                known[listener.name] = entry
                digests += entry.digest
            }
            return digests
        }
    }
}
