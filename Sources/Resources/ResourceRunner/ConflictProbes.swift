internal import LinuxIO
internal import Netlink
internal import Primitives
internal import Supervision

/// Finds other hosts that answer for an address.
///
/// Probes that overlap share their sockets.
final class ConflictProbes {
    private let loop: EventLoop
    private let network: AddressNetwork
    /// Holds the packet sockets, apart from those of `AddressContention`.
    private let sockets: AddressNetwork = AddressNetwork()
    /// The hosts that answered, for each address that is being probed.
    private var answers: [IPAddress: Set<[UInt8]>] = [:]
    private var running: Int = 0

    /// The time from a start to its probe, which must not delay the takeover.
    static let firstDelay: Duration = .milliseconds(300)
    /// How often a probe is sent, and how long each waits for answers.
    private static let attempts: Int = 2
    private static let answerTimeout: Duration = .milliseconds(100)

    init(loop: EventLoop, network: AddressNetwork) {
        self.loop = loop
        self.network = network
    }

    /// Probes an address; finds nothing where probes cannot be sent.
    func probe(_ address: IPAddress, on link: Link, completion: @escaping ([AddressConflict]) -> Void) {
        guard link.isEthernet else { return completion([]) }
        running += 1
        answers[address] = answers[address] ?? []
        send(address, on: link, attempts: Self.attempts, completion: completion)
    }

    private func send(
        _ address: IPAddress,
        on link: Link,
        attempts: Int,
        completion: @escaping ([AddressConflict]) -> Void
    ) {
        guard attempts > 0 else { return completion(finish(address)) }
        try? sockets.askForRivals(of: address, on: link)
        loop.schedule(at: Clock.monotonic() + Self.answerTimeout) { [weak self] in
            guard let self else { return }
            for (claimed, hosts) in sockets.rivals() { answers[claimed]?.formUnion(hosts) }
            send(address, on: link, attempts: attempts - 1, completion: completion)
        }
    }

    private func finish(_ address: IPAddress) -> [AddressConflict] {
        let hosts: Set<[UInt8]> = answers.removeValue(forKey: address) ?? []
        running -= 1
        if running == 0 { sockets.endQuestions() }
        guard !hosts.isEmpty, let links = try? network.list().links else { return [] }
        // A node with two interfaces in one network may answer through the other one.
        return hosts.subtracting(links.map(\.hardwareAddress)).sorted { $0.lexicographicallyPrecedes($1) }
            .map { AddressConflict(address: address, hardwareAddress: $0) }
    }
}
