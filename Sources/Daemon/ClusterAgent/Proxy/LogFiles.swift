import LinuxIO
import Primitives
import ProxyControl
import Supervision
import Synchronization

/// Keeps the access log files open, and reopens them after rotation.
///
/// It has its own thread, because a file system may hang, and the proxy's plans must not wait for it.
final class LogFiles: Sendable {
    private struct State {
        var wanted: Set<String> = []
        var open: [LogFile] = []
        var isClosed: Bool = false
    }

    /// The time between checks for rotation.
    private static let checkInterval: Duration = .milliseconds(250)

    private let state: Mutex<State> = Mutex(State())
    private let worker: JobWorker
    private let changed: @Sendable () -> Void

    /// `changed` is called when there is a new file to pass on.
    init(changed: @escaping @Sendable () -> Void) throws(SystemError) {
        self.changed = changed
        worker = try JobWorker(name: "haven-logfiles")
        worker.runToEnd { [self] in run($0) }
    }

    /// The files as they were opened last.
    var current: [LogFile] { state.withLock { $0.open } }

    /// Sets the paths to keep open; returns at once.
    func keep(_ paths: Set<String>) {
        if state.withLock({ exchange(&$0.wanted, with: paths) != paths }) { worker.wake() }
    }

    /// Closes the files and ends the thread; returns at once.
    func shutDown() {
        state.withLock { ($0.wanted, $0.isClosed) = ([], true) }
        worker.wake()
    }

    private func run(_ loop: EventLoop) {
        var files: [String: LogFile] = [:]
        while true {
            let (wanted, isClosed): (Set<String>, Bool) = state.withLock { ($0.wanted, $0.isClosed) }
            files = files.filter { wanted.contains($0.key) }
            var isChanged: Bool = false
            for path in wanted where files[path]?.isCurrent != true {
                let fresh: LogFile = LogFile(path: path)
                if fresh.descriptor == nil, fresh.offer == files[path]?.offer { continue }
                (files[path], isChanged) = (fresh, true)
            }
            // The former files are closed outside of the lock.
            _ = state.withLock { exchange(&$0.open, with: Array(files.values)) }
            if isClosed { return }
            if isChanged { changed() }
            try? loop.pass(until: files.isEmpty ? nil : Clock.monotonic() + Self.checkInterval)
        }
    }
}
