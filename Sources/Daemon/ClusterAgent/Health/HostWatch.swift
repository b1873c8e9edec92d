import ClusterModel
import ClusterSetup
import LinuxIO
import LoadBalancerModel
import Primitives
import ReplicatedState
import Supervision
import Synchronization

/// Checks in the background for rivals on listeners' ports, an interrupted takeover, discarded changes and DRBD's handlers.
final class HostWatch: Sendable {
    private struct Scan {
        var owners: PortOwners = PortOwners()
        var due: Instant = .zero
        var handlersDue: Instant = .zero
        var last: [Finding] = []
        /// Those of two scans in a row; a single scan can miss the owner of a socket that is opening or closing.
        var confirmed: [Finding] = []
    }

    private static let scanInterval: Duration = .seconds(3)
    /// A second load balancer has every port, and must not displace the node's other findings.
    private static let mostPortFindings: Int = 4

    private let worker: JobWorker
    private let marks: TakeoverMarks
    /// Only the worker locks it.
    private let scan: Mutex<Scan> = Mutex(Scan())
    private let discarded: Mutex<DiscardedChanges>
    private let results: Mutex<[Finding]> = Mutex([])

    init(paths: AgentPaths) throws(SystemError) {
        discarded = Mutex(DiscardedChanges(paths))
        marks = TakeoverMarks(paths)
        worker = try JobWorker(name: "host-watch", isBackground: true)
    }

    var findings: [Finding] { results.withLock { $0 } }

    /// Updates `findings` in the background, unless an update is waiting; `state` is nil while it may be outdated.
    func refresh(_ listeners: [Listener], node: NodeName, state: ClusterState? = nil) {
        _ = worker.offer { [self] in
            var found: [Finding] = sharedPorts(listeners)
            if let command: String = marks.interruptedCommand {
                let remedy: String = "resume it with \(command) on \(node)"
                found.append(Finding(.takeoverInterrupted, subject: node, "\(command) was interrupted", remedy: remedy))
            }
            if let state {
                found += discarded.withLock { $0.review(against: state, node: node) }
                found += handlers(state.configuration)
            } else {
                found += findings.filter { $0.code == .changesDiscarded || $0.code == .drbdHandler }
            }
            results.withLock { [found] in $0 = found }
        }
    }

    private func handlers(_ configuration: ClusterConfiguration) -> [Finding] {
        scan.withLock { scan in
            guard Clock.monotonic() >= scan.handlersDue else { return findings.filter { $0.code == .drbdHandler } }
            scan.handlersDue = Clock.monotonic() + Self.scanInterval
            return DRBDHandlerCheck.findings(for: configuration)
        }
    }

    private func sharedPorts(_ listeners: [Listener]) -> [Finding] {
        scan.withLock { scan in
            guard Clock.monotonic() >= scan.due else { return scan.confirmed }
            scan.due = Clock.monotonic() + Self.scanInterval
            let ports: Set<UInt16> = marks.isSharingPorts ? [] : Set(listeners.flatMap(\.binds).map(\.port))
            guard let sockets = try? scan.owners.read(ports: ports) else { return scan.confirmed }
            let contested: Set<UInt16> = Set(sockets.filter { $0.owner != .haven }.map(\.local.port))
            let found: [Finding] = listeners.compactMap { listener in
                for bind in listener.binds where contested.contains(bind.port) {
                    guard let rival: String = PortOwners.rivals(at: bind, among: sockets).min() else { continue }
                    return Finding(
                        .portShared,
                        subject: listener.name,
                        "\(rival) listens on \(bind) of listener \(listener.name)"
                    )
                }
                return nil
            }
            let before: Set<String> = Set(exchange(&scan.last, with: found).map(\.id))
            scan.confirmed = Array(found.filter { before.contains($0.id) }.prefix(Self.mostPortFindings))
            return scan.confirmed
        }
    }
}
