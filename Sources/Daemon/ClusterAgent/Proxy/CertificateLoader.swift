import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import ReplicatedState
import Supervision
import Synchronization

/// Reads the TLS files of a plan on another thread, and remembers them for as long as their file system hangs.
///
/// A reader that hangs is abandoned, and a new one continues with the other files.
final class CertificateLoader: Sendable {
    typealias Read = @Sendable (TLSUse, inout CertificateFiles) -> TLSUse.Content

    private struct Request: Equatable {
        var uses: Set<TLSUse> = []
        var sources: CertificateSources = CertificateSources()
    }

    private struct State {
        var request: Request = Request()
        /// When the request changed; nil once a pass has answered it.
        var pendingSince: Instant?
        var contents: [TLSUse: TLSUse.Content] = [:]
        var hasChanged: Bool = false
        var reader: JobWorker?
        var reading: TLSUse?
        var stall: StallTimer = StallTimer()
        /// What the abandoned readers wait for.
        var hung: Set<TLSUse> = []
    }

    private static let hangTimeout: Duration = .seconds(1)
    /// How long a plan waits for files that are slow but do not hang.
    private static let slowTimeout: Duration = .seconds(10)
    private static let mostHungReaders: Int = 32

    private let state: Mutex<State> = Mutex(State())
    private let read: Read
    private let changed: @Sendable () -> Void

    /// `changed` is called on the reader's thread when `poll` has something to report.
    init(read: @escaping Read = { $1.content(of: $0) }, changed: @escaping @Sendable () -> Void) {
        (self.read, self.changed) = (read, changed)
    }

    var findings: [Finding] {
        Set(state.withLock { $0.hung.intersection($0.request.uses) }.map { $0.paths.listed() }).sorted().map {
            Finding(.certificateUnusable, "reading \($0) hangs", remedy: "check the file system")
        }
    }

    /// Fills in the files as they were last read; nil while the first read of new ones is worth waiting for.
    func complete(_ view: ProxyView, ticketKeys: [Secret], now: Instant) -> [PlannedListener]? {
        let request: Request = Request(uses: TLSUse.all(in: view.listeners), sources: view.certificates)
        let contents: [TLSUse: TLSUse.Content]? = state.withLock { state in
            if exchange(&state.request, with: request) != request {
                state.contents = state.contents.filter { request.uses.contains($0.key) }
                state.pendingSince = request.uses.isEmpty ? nil : state.pendingSince ?? now
                state.reader?.wake()
            }
            startReader(&state)
            let timeout: Duration = state.hung.isEmpty ? Self.slowTimeout : Self.hangTimeout
            return state.pendingSince.map { now < $0 + timeout } == true ? nil : state.contents
        }
        guard let contents else { return nil }
        return TLSUse.fill(view.listeners, ticketKeys: ticketKeys) { contents[$0] ?? $0.unread }
    }

    /// Replaces a reader that hangs; returns whether a file has changed since the last call.
    func poll(now: Instant) -> Bool {
        state.withLock { state in
            state.stall.sample(state.reader?.activity.progress, now: now)
            if state.stall.elapsed >= Self.hangTimeout, let use: TLSUse = state.reading.take() {
                state.hung.insert(use)
                state.reader = nil
            }
            startReader(&state)
            return exchange(&state.hasChanged, with: false)
        }
    }

    /// Reads the files now instead of at the next interval.
    func readAgain() { state.withLock { $0.reader }?.wake() }

    func shutDown() { state.withLock { $0.reader.take() }?.wake() }

    private func startReader(_ state: inout State) {
        guard state.reader == nil, !state.request.uses.isEmpty, state.hung.count < Self.mostHungReaders,
            let reader: JobWorker = try? JobWorker(name: "certificates", isVital: true)
        else { return }
        state.reader = reader
        reader.runToEnd { [self] loop in
            var files: CertificateFiles = CertificateFiles()
            while readAll(as: reader, &files) {
                try? loop.pass(until: Clock.monotonic() + CertificateFiles.lookInterval)
            }
        }
    }

    /// Returns false if the reader has been replaced.
    private func readAll(as reader: JobWorker, _ files: inout CertificateFiles) -> Bool {
        let (request, hung): (Request, Set<TLSUse>) = state.withLock { ($0.request, $0.hung) }
        files.use(request.sources)
        files.beginPass()
        for use in request.uses.subtracting(hung) {
            state.withLock { if $0.reader === reader { $0.reading = use } }
            let content: TLSUse.Content = read(use, &files)
            let isCurrent: Bool = state.withLock { state in
                if state.request.uses.contains(use), state.contents.updateValue(content, forKey: use) != content {
                    state.hasChanged = true
                }
                state.hung.remove(use)
                if state.reader === reader { state.reading = nil }
                return state.reader === reader
            }
            guard isCurrent else { return false }
        }
        let (hasChanged, isCurrent): (Bool, Bool) = state.withLock { state in
            if state.request == request, state.pendingSince.take() != nil { state.hasChanged = true }
            return (state.hasChanged, state.reader === reader)
        }
        if hasChanged { changed() }
        return isCurrent
    }
}
