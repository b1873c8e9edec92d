internal import LinuxIO
internal import Netlink
internal import Primitives
internal import ProbeEvidence
internal import Supervision

/// Finds other hosts that answer for an address.
struct ConflictProbes {
    let loop: EventLoop
    let prober: AddressProber

    /// The time from a start to its probe, which must not delay the takeover.
    static let firstDelay: Duration = .milliseconds(300)
    /// The number of rounds, which depends on the packet budget.
    private static let rounds: ClosedRange<Int> = 2...10
    private static let answerTimeout: Duration = .milliseconds(100)

    /// Probes an address; finds nothing without an origin, and reports nil if the probes left it undecided.
    func probe(
        _ address: IPAddress,
        from origin: ProbeOrigin?,
        round: Int = 1,
        since: Instant? = nil,
        completion: @escaping ([AddressConflict]?) -> Void
    ) {
        guard let origin, let start: Instant = prober.probe([address], for: .conflict, from: origin) else {
            return completion([])
        }
        let since: Instant = since ?? start
        loop.schedule(at: start + Self.answerTimeout) {
            switch prober.verdicts(on: [address], for: .conflict, from: origin, since: since).verdicts[address] {
            case .answered(let hosts):
                let sorted: [HardwareAddress] = hosts.sorted { $0.lexicographicallyPrecedes($1) }
                completion(sorted.map { AddressConflict(address: address, hardwareAddress: $0) })
            case .silent where round >= Self.rounds.lowerBound: completion([])
            case _ where round >= Self.rounds.upperBound: completion(nil)
            default: probe(address, from: origin, round: round + 1, since: since, completion: completion)
            }
        }
    }
}
