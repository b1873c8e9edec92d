import Arbiter
import Consensus
import LinuxIO
import Logging
import NodeCore
import Primitives

/// Probes the arbiters of a two-node cluster, and passes their replies to the core through `feed`.
final class ArbiterClient {
    private struct Schedule: Equatable {
        var addresses: [IPAddress]
        var interval: Duration
        var window: Duration
    }

    private(set) var watch: ArbiterWatch = ArbiterWatch(identifier: UInt16.random(in: .min ... .max))
    private let sockets: ArbiterDesk = ArbiterDesk()
    private let sources: EventSources
    private let log: Logger
    private var schedule: Schedule?
    /// Whether the last line logged says that this node may not continue alone.
    private var loggedVeto: Bool = false

    init(sources: EventSources, log: Logger) {
        self.sources = sources
        self.log = log
    }

    var nextDeadline: Instant? { watch.nextDeadline }

    /// Probes these addresses from now on, at the interval of the timing profile.
    func follow(_ addresses: [IPAddress], timing: ConsensusTiming, feed: (NodeInput) -> Void) {
        let new: Schedule = Schedule(
            addresses: addresses,
            interval: timing.arbiterInterval,
            window: timing.arbiterWindow
        )
        guard new != schedule else { return }
        schedule = new
        sockets.keep(only: addresses, in: &sources.poller)
        process(.ask(addresses, every: new.interval, window: new.window), feed: feed)
    }

    /// Reads the socket of a probe.
    func receive(token: UInt64, feed: (NodeInput) -> Void) {
        for input in sockets.receive(token: token) { process(input, feed: feed) }
    }

    /// Sends the probes that are due.
    func tick(now: Instant, feed: (NodeInput) -> Void) {
        if let deadline = watch.nextDeadline, deadline <= now { process(.tick, feed: feed) }
    }

    /// Logs the start and the end of the veto against continuing alone.
    func logVeto(_ isVetoed: @autoclosure () -> Bool) {
        guard loggedVeto || watch.nextDeadline != nil, isVetoed() != loggedVeto else { return }
        loggedVeto.toggle()
        if loggedVeto {
            log.warning("this node does not continue alone: no arbiter answers it, or not for long enough yet")
        } else {
            log.notice("the arbiters no longer keep this node from continuing alone")
        }
    }

    /// A warning while this node could not continue alone if the other one were lost.
    func warnings(node: NodeName) -> [String] {
        let standings: [ArbiterWatch.Standing] = watch.standings(now: Clock.monotonic())
        guard !standings.isEmpty, standings.allSatisfy({ $0.condition == .silent }) else { return [] }
        let names: [String] = standings.map { "\($0.address)" + ($0.failure.map { " (\($0))" } ?? "") }
        let verb: String = names.count == 1 ? "does" : "do"
        return [
            "arbiter \(names.joined(separator: ", ")) \(verb) not answer \(node), which therefore cannot continue "
                + "alone if the other node is lost"
        ]
    }

    private func process(_ input: ArbiterWatch.Input, feed: (NodeInput) -> Void) {
        var inputs: [ArbiterWatch.Input] = [input]
        var random: SystemRandomNumberGenerator = SystemRandomNumberGenerator()
        // This ends, because reporting an unsent probe causes no further probe.
        while let next = inputs.popLast() {
            var effects: [ArbiterWatch.Effect] = []
            watch.receive(next, now: Clock.monotonic(), using: &random, into: &effects)
            for effect in effects {
                switch effect {
                case .send(let probe):
                    guard let failure = sockets.send(probe, in: &sources.poller) else { break }
                    inputs.append(.unsent(probe.address, failure))
                case .answered(let address, let sent): feed(.arbiterAnswered(address, sent: sent))
                case .changed(let standing): logChange(standing)
                }
            }
        }
    }

    private func logChange(_ standing: ArbiterWatch.Standing) {
        switch standing.condition {
        case .asked: break
        case .answers: log.notice("arbiter \(standing.address) answers")
        case .silent:
            log.warning("arbiter \(standing.address) does not answer\(standing.failure.map { ": \($0)" } ?? "")")
        }
    }
}
