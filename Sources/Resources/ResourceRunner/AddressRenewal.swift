internal import ClusterModel
internal import LinuxIO
internal import Netlink
internal import Primitives
internal import Supervision

/// Renews the lifetimes of held addresses, where they have one.
///
/// A killed container takes the guard with it. A silent address would then stay on the host, and keep that from reaching
/// the new holder.
final class AddressRenewal {
    /// In seconds; less `interval`, it outlasts the pause of an agent that the rule `silence` tolerates.
    static let lifetime: UInt32 = 5
    private static let interval: Duration = .seconds(1)

    private unowned let operations: AddressOperations
    private var timer: EventLoop.Token?

    init(_ operations: AddressOperations) { self.operations = operations }

    /// Renews at once, because an adopted address may be about to expire, and then for as long as any is held.
    func begin() {
        if operations.network.lifetime != nil { schedule(after: .zero) }
    }

    /// For an address that is to outlast its resource.
    func makePermanent(_ entry: HeldAddress) throws(SystemError) {
        guard operations.network.lifetime != nil else { return }
        let snapshot: NetworkSnapshot = try operations.network.list()
        guard let binding: NetworkSnapshot.Binding = snapshot.binding(of: entry.virtual.address) else { return }
        var settings: AddressSettings = operations.settings(for: entry.virtual, at: binding, in: snapshot)
        settings.lifetime = nil
        try operations.network.renew(binding.address, settings)
    }

    private func schedule(after delay: Duration) {
        operations.loop.remove(timer)
        timer = operations.loop.schedule(at: Clock.monotonic() + delay) { [weak self] in self?.renew() }
    }

    private func renew() {
        timer = nil
        guard !operations.held.isEmpty else { return }
        schedule(after: Self.interval)
        do throws(SystemError) {
            let snapshot: NetworkSnapshot = try operations.network.list()
            for entry in operations.held.values {
                guard let binding: NetworkSnapshot.Binding = snapshot.binding(of: entry.virtual.address) else {
                    continue
                }
                let settings: AddressSettings = operations.settings(for: entry.virtual, at: binding, in: snapshot)
                try operations.network.renew(binding.address, settings)
                // The core thread or the guard may have withdrawn it since the listing.
                if binding.link.isLoopback, !operations.isActive(entry) {
                    try operations.network.remove(binding.address)
                }
            }
        } catch { operations.sink(.network(.warning("cannot renew the lifetime of a virtual IP: \(error)"))) }
    }
}
