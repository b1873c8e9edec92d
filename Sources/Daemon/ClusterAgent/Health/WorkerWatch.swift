import Primitives
import ProgramLog
import ReplicatedState
import Supervision

/// Finds the agent's threads that are blocked, as on a hung mount or name service.
struct WorkerWatch {
    private static let vitalTimeout: Duration = .seconds(3)
    /// Other workers wait for disks, resolvers and programs as part of their job.
    private static let timeout: Duration = .seconds(30)

    private var timers: [ObjectIdentifier: StallTimer] = [:]
    private var stalled: [WorkerActivity] = []
    private var isLogBlocked: Bool = false

    /// Whether the node should take nothing new.
    var isImpaired: Bool { stalled.contains(where: \.isVital) }

    var findings: [Finding] {
        (Set(stalled.map(\.name)).sorted() + (isLogBlocked ? ["log"] : [])).map { name in
            Finding(.workerStalled, subject: name, "the agent's thread \(name) is blocked")
        }
    }

    func isStalled(_ worker: WorkerActivity) -> Bool { stalled.contains { $0 === worker } }

    mutating func sample(_ workers: [WorkerActivity] = WorkerActivity.all, now: Instant) {
        let former: [ObjectIdentifier: StallTimer] = exchange(&timers, with: [:])
        stalled = []
        for worker in workers {
            guard let progress: Int64 = worker.progress else { continue }
            var timer: StallTimer = former[ObjectIdentifier(worker)] ?? StallTimer()
            timer.sample(progress, now: now)
            timers[ObjectIdentifier(worker)] = timer
            if timer.elapsed >= (worker.isVital ? Self.vitalTimeout : Self.timeout) { stalled.append(worker) }
        }
        isLogBlocked = ProgramLog.isBlocked(for: Self.timeout)
    }
}
