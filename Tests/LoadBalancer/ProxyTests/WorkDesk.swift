import CLinux
import Synchronization
import TestSupport

/// What an origin does for requests that take a while: it counts how many there are at once, and lets the test decide when
/// each ends.
final class WorkDesk: Sendable {
    private let busy = Atomic<Int>(0)
    private let most = Atomic<Int>(0)
    private let seen = Mutex<[String]>([])
    /// A byte for each request that may end.
    private let ends: (read: Int32, write: Int32)

    init() {
        var pair: (Int32, Int32) = (-1, -1)
        let result = withUnsafeMutableBytes(of: &pair) { raw in
            haven_pipe(raw.bindMemory(to: Int32.self).baseAddress, Int32(O_NONBLOCK))
        }
        precondition(result >= 0)
        ends = pair
    }

    deinit {
        _ = haven_close(ends.read)
        _ = haven_close(ends.write)
    }

    /// The most requests at once.
    var peak: Int { most.load(ordering: .relaxed) }
    /// Requests that are served now.
    var present: Int { busy.load(ordering: .relaxed) }
    /// What came after the question marks, in the order of coming.
    var order: [String] { seen.withLock { $0 } }

    /// Lets so many `/hold` requests end.
    func release(_ count: Int = 1) {
        let bytes = [UInt8](repeating: 0, count: count)
        _ = haven_write(ends.write, bytes, count)
    }

    func serve(_ path: String) {
        let now = busy.add(1, ordering: .relaxed).newValue
        most.max(now, ordering: .relaxed)
        seen.withLock { $0.append(String(path.drop { $0 != "?" }.dropFirst())) }
        if path.hasPrefix("/hold") { waitForEnd() } else { letTimePass(.milliseconds(1)) }
        busy.subtract(1, ordering: .relaxed)
    }

    private func waitForEnd() {
        var byte: UInt8 = 0
        while haven_read(ends.read, &byte, 1) != 1 {
            guard haven_poll_one(ends.read, Int16(POLLIN), 30_000) > 0 else { return }
        }
    }
}
