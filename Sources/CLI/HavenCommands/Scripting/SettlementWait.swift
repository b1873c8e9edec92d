import AdminAPI
import AdminIO
import ArgumentParser
import ClusterConfig
import ClusterModel
import Glibc
import LinuxIO
import Primitives
import ReplicatedState

/// `--wait`: reads the cluster before a change, and afterwards until `SettlementWatch` has a verdict.
final class SettlementWait {
    private static let shortestInterval: Duration = .milliseconds(100)
    private static let longestInterval: Duration = .seconds(1)
    /// The reasons shown on a timeout; a large change can have thousands.
    private static let mostReasons: Int = 10
    private static let healthTimeout: Duration = .seconds(3)

    private let began: Instant = Clock.monotonic()
    private let limit: Duration
    private let session: Session
    private let lifecycle: (any AgentLifecycleCommand)?
    private var before: (reading: SettlementReading, configuration: ClusterConfiguration)?
    private var changes: [AdminRequest] = []
    private var isRefused: Bool = false
    /// The IDs of the findings before the change.
    private var knownFindings: Set<String> = []
    /// The last answer of `heldByOperator`, which costs the leader a forecast.
    private var held: (stalled: Set<ResourceName>, version: ConfigurationVersion, result: Set<ResourceName>)?

    /// Reads the cluster as it is before the command.
    init(limit: Duration, command: (any ParsableCommand)?, _ session: Session) throws(CommandFailure) {
        self.limit = limit
        self.session = session
        lifecycle = command as? any AgentLifecycleCommand
        guard command != nil else { return }
        // Without an agent or a leader, the command itself either fails or is the one that brings them.
        guard let response: AdminResponse = try? session.send(.settlement) else { return }
        if case .failed(let failure) = response, [.refused, .malformed].contains(failure.kind) {
            throw Self.tooOld("; nothing was changed")
        }
        guard case .settlement(let view) = response, view.isLeading,
            let configuration: ClusterConfiguration = try? session.configuration().0
        else { return }
        before = (reading(of: view), configuration)
        knownFindings = Set(servingFindings().map(\.id))
    }

    /// The session for the command; it notes what the command changes.
    var recording: Session {
        var wrapped: Session = session
        wrapped.send = { [self] request throws(AdminClientError) in
            if request.declaration.isChange { changes.append(request) }
            return try session.send(request)
        }
        return wrapped
    }

    /// Returns when the cluster has settled, and throws the reason why it cannot.
    func finish() throws(CommandFailure) {
        // Output to a pipe is buffered, and the wait can be long.
        fflush(nil)
        let start: Instant = Clock.monotonic()
        let isStopping: Bool = lifecycle.map { $0.startedNodes(among: []) == nil } ?? false
        var watch: SettlementWatch?
        var reasons: [String] = []
        while true {
            do throws(CommandFailure) {
                if watch == nil { watch = try makeWatch() }
                let view: SettlementView = try settlement()
                // The nodes that are left have nothing to settle.
                if isStopping, !view.isLeading { return }
                var reading: SettlementReading = reading(of: view)
                reading.heldByOperator = heldByOperator(view)
                switch watch?.observe(reading, now: Clock.monotonic()) {
                case .pending(let pending): reasons = pending
                case .settled(let warnings):
                    for warning in warnings + newFaults() { session.printError("Warning: \(warning)") }
                    return
                case .failed(let faults): throw CommandFailure(.failed, Self.text(faults, "the cluster cannot settle"))
                case .noQuorum, nil: throw isRefused ? Self.tooOld("") : Self.noQuorum
                }
            } catch {
                if isStopping, error.code == .unreachable { return }
                throw error
            }
            let now: Instant = Clock.monotonic()
            // A cluster that is at rest gets the moment that confirms it.
            guard now < start + limit || (reasons.isEmpty && now < start + limit + .seconds(1)) else {
                let title: String = "the cluster has not settled within \(Milliseconds(limit.milliseconds))"
                throw CommandFailure(.failed, Self.text(reasons, title))
            }
            Pause.until(now + min(max((now - start) / 20, Self.shortestInterval), Self.longestInterval))
        }
    }

    /// What the change has broken for clients, although the cluster has settled.
    private func newFaults() -> [String] {
        var faults: [String] = []
        if let before, !changes.isEmpty, let after: ClusterConfiguration = try? session.configuration().0 {
            faults = FirstChecks.failedServers(from: before.configuration, to: after, since: began, session)
        }
        let findings: [Finding] = servingFindings().filter { !knownFindings.contains($0.id) }
        return (findings.map { HealthText.sentence($0) } + faults).prefix(Self.mostReasons)
            .map { TerminalText.escaped($0) }
    }

    /// The findings about clients that a settled cluster does not serve, or would not after a failover.
    private func servingFindings() -> [Finding] {
        let codes: Set<Finding.Code> = [
            .notListening, .addressUnassigned, .noServerUp, .nodeNotReady, .nodeCheckFailing,
        ]
        return StatusReading(session, timeout: Self.healthTimeout).health.findings.filter { codes.contains($0.code) }
    }

    private func heldByOperator(_ view: SettlementView) -> Set<ResourceName> {
        let stalled: Set<ResourceName> = view.stalled
        guard !stalled.isEmpty, view.isPlanned, !view.units.contains(where: { $0.activity == .changing }) else {
            return []
        }
        if let held, held.stalled == stalled, held.version == view.version { return held.result }
        guard let configuration: ClusterConfiguration = try? session.configuration().0 else { return [] }
        let free: ClusterConfiguration = OperatorState.removed(from: configuration)
        var result: Set<ResourceName> = []
        if free.nodes != configuration.nodes || free.resources != configuration.resources {
            // The forecast also starts what only waits for something else, so it is compared with that of the present.
            guard let freed: Set<ResourceName> = starting(under: free),
                let present: Set<ResourceName> = starting(under: configuration)
            else { return [] }
            result = stalled.intersection(freed).subtracting(present)
        }
        held = (stalled, view.version, result)
        return result
    }

    private func starting(under configuration: ClusterConfiguration) -> Set<ResourceName>? {
        let forecast: Forecast? = try? session.query(.forecast(Supposition(configuration: configuration)))
        return forecast.map { Set($0.moves.filter { $0.to != nil }.map { UnitName.configured($0.resource) }) }
    }

    private func makeWatch() throws(CommandFailure) -> SettlementWatch {
        let (after, version): (ClusterConfiguration, ConfigurationVersion) = try session.configuration()
        return SettlementWatch(
            before: before?.reading,
            version: version,
            subjects: ChangeSubjects.of(changes, before: before?.configuration, after: after),
            goals: ChangeGoal.of(changes, in: after),
            awaited: lifecycle?.startedNodes(among: after.nodes.map(\.name)) ?? []
        )
    }

    private func settlement() throws(CommandFailure) -> SettlementView {
        let response: AdminResponse
        do throws(AdminClientError) {
            response = try session.send(.settlement)
        } catch {
            throw CommandFailure(error)
        }
        switch response {
        case .settlement(let view):
            isRefused = false
            return view
        case .failed(let failure) where [.timeout, .noQuorum].contains(failure.kind):
            return SettlementView(version: 0, isLeading: false)
        case .failed:
            // An agent that has just started learns the cluster's protocol level from the log.
            isRefused = true
            guard lifecycle != nil else { throw Self.tooOld("") }
            return SettlementView(version: 0, isLeading: false)
        default: throw Session.unexpected
        }
    }

    private func reading(of view: SettlementView) -> SettlementReading {
        var reading: SettlementReading = SettlementReading(cluster: view)
        for node in view.online {
            switch try? session.send(.onNode(node, .nodeProgress)) {
            case .nodeProgress(let progress): reading.nodes[node] = progress
            // An older node cannot tell, so its report to the leader has to do.
            case .failed(let failure) where failure.kind == .refused:
                reading.nodes[node] = NodeProgress(version: view.version)
            default: break
            }
        }
        return reading
    }

    private static var noQuorum: CommandFailure {
        CommandFailure(.unreachable, "the cluster cannot settle without quorum; see haven quorum status")
    }

    private static func tooOld(_ result: String) -> CommandFailure {
        let remedy: String = "upgrade every node first, or run the command on an upgraded leader"
        return CommandFailure(.failed, "the leader may run a version that cannot wait for changes\(result); \(remedy)")
    }

    private static func text(_ reasons: [String], _ title: String) -> String {
        let more: [String] = reasons.count > mostReasons ? ["and \(reasons.count - mostReasons) more"] : []
        return (reasons.prefix(mostReasons) + more + ["\(title); nothing is undone, see haven status"])
            .joined(separator: "\n")
    }
}

/// `status wait`.
struct StatusWaitCommand: AgentCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "wait",
        abstract: "Wait until the cluster has settled.",
        discussion: """
            Returns when no start, stop, move or fence is pending and every proxy has the configuration. A resource \
            that runs nowhere is a warning. A blocked resource, a timeout and lost quorum are failures.
            """
    )

    @Argument(help: "The longest wait, in seconds or as a time such as 5m.")
    var time: WaitTime = .usual

    func run(_ session: Session) throws(CommandFailure) {
        try SettlementWait(limit: time.limit, command: nil, session).finish()
    }
}
