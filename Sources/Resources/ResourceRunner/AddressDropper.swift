public import LinuxIO
internal import Netlink
public import Primitives
import Synchronization

/// Takes virtual IPs from this node's interfaces at once, from the thread that calls it, while the runner's own thread
/// may be busy: for the end of a lease.
///
/// It has a netlink socket of its own. A start that the runner has under way at that moment is undone by the runner.
public struct AddressDropper: ~Copyable {
    private var route: RouteSocket

    /// Opens the socket; make one before it is needed.
    public init() throws(SystemError) { route = try RouteSocket() }

    /// The addresses on this node's interfaces; nil if they cannot be listed.
    public mutating func present() -> Set<IPAddress>? { (try? route.addresses()).map { Set($0.map(\.address)) } }

    /// Removes addresses that the gate bars; returns the failures.
    public mutating func remove(_ addresses: Set<IPAddress>, onlyFromLoopback: Bool = false) -> [SystemError] {
        var failures: [SystemError] = []
        do throws(SystemError) {
            for held in try route.addresses()
            where addresses.contains(held.address) && (held.isOnLoopback || !onlyFromLoopback) {
                do throws(SystemError) { try route.remove(held) } catch { failures.append(error) }
            }
        } catch { failures.append(error) }
        return failures
    }
}

/// Tells the runner's thread which addresses must not be started.
///
/// A start checks again after it has added the address: either it is barred by then and removes the address itself, or
/// the removal comes later and finds the address.
public final class AddressGate: Sendable {
    private let barred: Mutex<Set<IPAddress>> = Mutex([])

    /// Replaces the barred addresses.
    public func bar(_ addresses: Set<IPAddress>) { barred.withLock { $0 = addresses } }

    func allows(_ address: IPAddress) -> Bool { barred.withLock { !$0.contains(address) } }
}
