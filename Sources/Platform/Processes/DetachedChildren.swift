internal import CLinux
internal import Synchronization

/// Children that nobody waits for: remembered, so that they do not stay zombies for as long as this process lives.
enum DetachedChildren {
    private static let pids = Mutex<[Int32]>([])

    static func add(_ pid: Int32) {
        pids.withLock { $0.append(pid) }
    }

    /// Collects those that have ended.
    static func collect() {
        pids.withLock { known in
            known.removeAll { pid in
                var status: Int32 = 0
                return haven_wait(pid, &status) != 0
            }
        }
    }
}
