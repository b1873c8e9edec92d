internal import ClusterModel
internal import LinuxIO
internal import Primitives
internal import Recovery

/// The operations of one thread that have not ended; the end of each is reported exactly once.
final class RunningOperations {
    private struct Entry {
        let operation: Operation
        let began: Instant
        var cancel: (() -> Void)?
    }

    private let sink: @Sendable (RunnerEvent) -> Void
    private var entries: [UInt64: Entry] = [:]

    init(sink: @escaping @Sendable (RunnerEvent) -> Void) { self.sink = sink }

    /// `begin` starts the operation, and returns a closure that cancels it if that is possible.
    func run(_ operation: Operation, _ begin: (@escaping Finish) -> (() -> Void)?) {
        guard entries.count < RunnerLimits.operations, entries[operation.id] == nil else {
            let reason: String =
                "more than \(RunnerLimits.operations) concurrent operations, or an operation with this ID is "
                + "still running"
            return sink(.ended(operation.end(.failed(reason))))
        }
        // The name becomes part of file names.
        if let violation: String = NameRule.violation(operation.resource.copy?.resource ?? operation.resource.name) {
            return sink(.ended(operation.end(.failed(violation))))
        }
        entries[operation.id] = Entry(operation: operation, began: Clock.monotonic())
        let cancel: (() -> Void)? = begin { [weak self] in self?.finish(operation.id, $0, $1) }
        entries[operation.id]?.cancel = cancel
    }

    func cancel(_ number: UInt64) { entries[number]?.cancel?() }

    private func finish(_ number: UInt64, _ outcome: OperationOutcome, _ exitCode: Int32?) {
        guard let ended: Entry = entries.removeValue(forKey: number) else { return }
        sink(.ended(ended.operation.end(outcome, exitCode: exitCode, took: Clock.monotonic() - ended.began)))
    }
}
