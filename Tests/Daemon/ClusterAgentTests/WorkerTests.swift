import Dispatch
import Glibc
import LinuxIO
import Primitives
import Store
import Supervision
import Synchronization
import Testing

@testable import ClusterAgent
@testable import Consensus

@Suite
struct WorkerTests {
    /// What a worker's thread has done, in order.
    private final class Trace: Sendable {
        private let lines = Mutex<[String]>([])
        private let added = DispatchSemaphore(value: 0)

        func add(_ line: String) {
            lines.withLock { $0.append(line) }
            added.signal()
        }

        func next(_ count: Int) -> [String] {
            (0..<count).prefix { _ in added.wait(timeout: .now() + 30) == .success }
                .map { _ in lines.withLock { $0.removeFirst() } }
        }
    }

    private let trace = Trace()
    private let gate = DispatchSemaphore(value: 0)

    @Test
    func `A worker that is behind gets few large messages, and more once it has caught up`() throws {
        let worker = try JobWorker(name: "test", limit: 1000)
        func post(_ version: Int) -> Bool { worker.post({ _ in trace.add("\(version)") }, isLarge: true) }
        worker.run {
            trace.add("blocked")
            gate.wait()
        }
        #expect(trace.next(1) == ["blocked"])
        #expect((1...100).filter(post) == Array(1...16))
        #expect(worker.offer { trace.add("small") })
        gate.signal()
        #expect(trace.next(17).suffix(2) == ["16", "small"])
        #expect(post(100))
        #expect(trace.next(1) == ["100"])
    }

    @Test
    func `A full worker refuses an offer, and runs the other jobs in order`() throws {
        let worker = try JobWorker(name: "test", limit: 1)
        worker.run {
            trace.add("blocked")
            gate.wait()
        }
        try #require(trace.next(1) == ["blocked"])
        let offers = ["offered", "refused"].map { line in worker.offer { trace.add(line) } }
        worker.run(at: .zero) { trace.add("timer") }
        worker.run { trace.add("run") }
        gate.signal()
        #expect(offers == [true, false])
        #expect(trace.next(3) == ["offered", "run", "timer"])
    }

    @Test
    func `A wake-up that precedes the wait is not lost`() throws {
        let worker = try JobWorker(name: "test")
        worker.runToEnd { loop in
            trace.add("started")
            gate.wait()
            try? loop.pass(until: nil)
            trace.add("woken")
        }
        try #require(trace.next(1) == ["started"])
        worker.wake()
        worker.wake()
        gate.signal()
        #expect(trace.next(1) == ["woken"])
    }

    @Test(arguments: [false, true])
    func `Only a background worker has a lower priority`(isBackground: Bool) throws {
        let own = nice(0)
        try JobWorker(name: "test", isBackground: isBackground).run { trace.add("\(nice(0))") }
        #expect(trace.next(1) == ["\(isBackground ? min(own + 2, 19) : own)"])
        #expect(nice(0) == own)
    }

    @Test
    func `Batches that wait share a sync, and are retried while the disk takes no write`() throws {
        let attempts = Atomic<Int>(0)
        let disk = try DiskWorker(
            commit: { batches in
                trace.add("\(batches.map(\.id))")
                switch attempts.add(1, ordering: .relaxed).newValue {
                case 1: gate.wait()
                case 2: throw StoreError.diskFull(path: "db")
                case 4: throw StoreError.unwritable(path: "db")
                case 5...: throw StoreError.failed(path: "db", detail: "I/O error")
                default: break
                }
            },
            isWritable: { attempts.load(ordering: .relaxed) != 5 },
            report: { outcome in
                switch outcome {
                case .written(let receipt): trace.add("written \(receipt.id)")
                case .failing: trace.add("failing")
                case .broken: trace.add("broken")
                }
            }
        )
        func write(_ id: PersistID) { disk.write(PersistBatch(writes: DurableWrites(), id: id)) }
        write(1)
        try #require(trace.next(1) == ["[1]"])
        write(2)
        write(3)
        gate.signal()
        #expect(trace.next(5) == ["written 1", "[2, 3]", "failing", "[2, 3]", "written 3"])
        write(4)
        #expect(trace.next(6) == ["[4]", "failing", "[4]", "failing", "[4]", "broken"])
    }
}
