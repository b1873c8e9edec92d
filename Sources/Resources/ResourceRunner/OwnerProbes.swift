internal import ClusterModel
internal import LinuxIO
internal import Netlink
internal import Primitives
internal import Supervision

/// Finds out, round by round, which virtual IPs another host answers for.
final class OwnerProbes {
    /// How long a probe waits for answers; later ones count in the next round.
    private static let answerTimeout: Duration = .milliseconds(40)
    /// The sockets are closed after this long without a round, so that old answers do not count.
    private static let idleTimeout: Duration = .seconds(1)

    private let addresses: AddressOperations
    private let sockets: AddressNetwork = AddressNetwork()
    private var isWaiting: Bool = false
    private var idleTimer: EventLoop.Token?

    init(_ addresses: AddressOperations) { self.addresses = addresses }

    /// Probes the virtual IPs that have a working link with ARP or NDP, and reports `NetworkEvent.probed`.
    func probe(_ resources: [Resource]) {
        guard !isWaiting, let snapshot: NetworkSnapshot = try? sockets.list() else { return }
        var asked: [ResourceName: IPAddress] = [:]
        for resource in resources {
            guard case .virtualIP(let virtual) = resource.kind, case .usable(let binding) = snapshot.choose(virtual),
                binding.link.isEthernet
            else { continue }
            // A solicitation without a source would fail the duplicate address detection of a starting owner.
            let own: [IPAddress] = snapshot.addresses.filter { $0.link == binding.link.index }.map(\.address)
            let source: IPAddress? = own.first { $0.family == .v6 && !addresses.allVirtual.contains($0) }
            let sender: IPAddress? = virtual.address.family == .v6 ? source : nil
            if (try? sockets.askForRivals(of: virtual.address, from: sender, on: binding.link)) != nil {
                asked[resource.name] = virtual.address
            }
        }
        isWaiting = true
        let (loop, now): (EventLoop, Instant) = (addresses.loop, Clock.monotonic())
        loop.schedule(at: now + Self.answerTimeout) { [self] in
            finish(asked, own: snapshot.links.map(\.hardwareAddress))
        }
        loop.remove(idleTimer)
        idleTimer = loop.schedule(at: now + Self.idleTimeout) { [sockets] in sockets.endQuestions() }
    }

    private func finish(_ asked: [ResourceName: IPAddress], own: [[UInt8]]) {
        isWaiting = false
        let hosts: [IPAddress: Set<[UInt8]>] = sockets.rivals()
        let answers: [ResourceName: Bool] = asked.mapValues { hosts[$0]?.subtracting(own).isEmpty == false }
        for (name, entry) in addresses.held where answers[name] == true && entry.finishStart == nil {
            // One of the two yields. If this one stays, the neighbours must return to it.
            addresses.announce(entry, after: entry.virtual.announcements.map { $0 + Self.answerTimeout * 3 })
        }
        addresses.sink(.network(.probed(answers)))
    }
}
