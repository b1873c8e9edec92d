internal import CLinux

/// A thread that is never joined, runs under the normal scheduling policy, and takes no signals from outside.
public enum DetachedThread {
    private final class Body {
        let name: String
        let run: () -> Void

        init(name: String, run: @escaping () -> Void) { (self.name, self.run) = (name, run) }
    }

    /// The signals that a thread raises by crashing.
    public static let crashSignals: [Int32] = [SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV]

    /// Starts one; `ps -L` shows the first 15 bytes of its name.
    public static func start(name: String, _ run: sending @escaping () -> Void) throws(SystemError) {
        let boxed: Unmanaged<Body> = Unmanaged.passRetained(Body(name: name, run: run))
        let result: Int = haven_thread_start_detached({ DetachedThread.enter($0) }, boxed.toOpaque())
        guard result == 0 else {
            boxed.release()
            throw SystemError(call: "pthread_create", subject: name, code: Int32(-result))
        }
    }

    private static func enter(_ pointer: UnsafeMutableRawPointer?) -> UnsafeMutableRawPointer? {
        guard let pointer else { return nil }
        let body: Body = Unmanaged<Body>.fromOpaque(pointer).takeRetainedValue()
        // Signals belong to the thread that reads them as input; one that arrived here would end the process.
        haven_thread_become_worker(body.name)
        // The kernel skips the handler of a crash signal that is blocked.
        var crashes: sigset_t = sigset_t()
        for number in crashSignals { sigaddset(&crashes, number) }
        pthread_sigmask(SIG_UNBLOCK, &crashes, nil)
        body.run()
        return nil
    }
}
