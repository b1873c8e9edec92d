import CLinux
import ClusterModel
import LinuxIO
import Primitives
import Processes
import Recovery
import Synchronization
import TestSupport

@testable import ResourceRunner

extension TemporaryDirectory {
    /// A name that no other test uses, because processes are found by it.
    func resource(_ name: String) -> ResourceName { "\(name)-\(path.suffix(24))" }
}

/// A runner with its events, and one operation after the other.
final class Stand: Sendable {
    let runner: ResourceRunner
    let events: AsyncStream<RunnerEvent>
    private let log = EventLog()
    private let numbers = Atomic<UInt64>(1)

    init(
        _ scratch: TemporaryDirectory,
        ocfRoot: String? = nil,
        cgroups: ResourceCgroups = ResourceCgroups(),
        keeper: AddressKeeper? = nil,
        systemd: (systemctl: String, directory: String)? = nil
    ) throws {
        var settings = RunnerSettings(node: "n1", nodeNumber: NodeID(1))
        settings.stateDirectory = "\(scratch.path)/run/resources"
        settings.logDirectory = "\(scratch.path)/log"
        (settings.cgroups, settings.environmentFile) = (cgroups, "\(scratch.path)/environment")
        if let ocfRoot { settings.ocfRoot = ocfRoot }
        if let systemd { (settings.systemctl, settings.systemdDirectory) = systemd }
        let (stream, feed) = AsyncStream.makeStream(of: RunnerEvent.self)
        events = stream
        runner = try ResourceRunner(settings: settings, keeper: keeper) { [log] event in
            log.events.withLock { $0.append(event) }
            if case .network = event { return }
            feed.yield(event)
        }
    }

    private final class EventLog: Sendable {
        let events = Mutex<[RunnerEvent]>([])
    }

    /// Every event so far; network events appear only here.
    var history: [RunnerEvent] { log.events.withLock { $0 } }

    /// Waits for a network event, and clears the history up to it.
    func sees(_ wanted: NetworkEvent) async throws -> Bool { try await sees { $0 == wanted } }

    func sees(where isWanted: (NetworkEvent) -> Bool) async throws -> Bool {
        try await eventually {
            log.events.withLock { events in
                let index = events.firstIndex { if case .network(let event) = $0 { isWanted(event) } else { false } }
                if let index { events.removeSubrange(...index) }
                return index != nil
            }
        }
    }

    /// Resumes a virtual IP.
    func resume(_ resource: Resource) async throws -> OperationOutcome {
        let number = numbers.wrappingAdd(1, ordering: .relaxed).oldValue
        var operation = Operation(id: number, kind: .start, resource: resource, timeout: .seconds(20))
        operation.resumes = true
        runner.run(operation)
        return try await end(of: number).outcome
    }

    deinit { runner.shutDown() }

    /// Gives an operation to the runner and returns its number.
    func begin(_ kind: OperationKind, _ resource: Resource, within timeout: Duration = .seconds(20)) -> UInt64 {
        let number = numbers.wrappingAdd(1, ordering: .relaxed).oldValue
        runner.run(Operation(id: number, kind: kind, resource: resource, timeout: timeout))
        return number
    }

    /// The end of that operation; a death that is told meanwhile is an error of the test.
    func end(of number: UInt64) async throws -> OperationEnd {
        for await event in events {
            if case .ended(let end) = event, end.operation == number { return end }
            if case .warning(let text) = event, text.hasSuffix("remove that ordering") { continue }
            if case .warning(let text) = event, text.contains("its stop left running") { continue }
            throw Unexpected(event: event)
        }
        throw CancellationError()
    }

    /// Runs an operation to its end.
    @discardableResult
    func run(
        _ kind: OperationKind,
        _ resource: Resource,
        within timeout: Duration = .seconds(20)
    ) async throws -> OperationOutcome {
        try await end(of: begin(kind, resource, within: timeout)).outcome
    }

    /// The next event.
    func next() async -> RunnerEvent? {
        for await event in events { return event }
        return nil
    }

    struct Unexpected: Error { let event: RunnerEvent }
}

/// Whether a process is gone, or dead and only waits to be collected.
func isGone(_ pid: Int32) -> Bool { ProcessFacts(of: pid)?.isDead ?? true }

func process(
    _ name: ResourceName,
    _ command: [String],
    _ change: (inout ProcessSpecification) -> Void = { _ in }
)
    -> Resource
{
    var specification = ProcessSpecification(command: command)
    change(&specification)
    return Resource(name: name, kind: .process(specification))
}

func shell(_ name: ResourceName, _ script: String) -> Resource { process(name, ["/bin/sh", "-c", script]) }

func ocf(_ name: ResourceName, _ provider: String, _ type: String, _ parameters: [String: String] = [:]) -> Resource {
    Resource(name: name, kind: .ocf(OCFSpecification(provider: provider, type: type, parameters: parameters)))
}
