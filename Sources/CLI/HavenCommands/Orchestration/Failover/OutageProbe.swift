import CLinux
import CTLS
import Dispatch
import Foundation
import LinuxIO
import Primitives
import Synchronization

/// Sends requests to targets on a thread of its own, and counts what becomes of them.
final class OutageProbe: Sendable {
    /// With many targets the interval grows, so that all together get at most this many requests a second.
    static let highestRate: Int = 500
    /// A request fails after this long.
    ///
    /// With `highestRate` it bounds the open connections.
    static let requestTimeout: Duration = .seconds(10)
    /// How long the connection to a server that sends no greeting must stay open.
    static let silentHold: Duration = .milliseconds(200)

    private struct State {
        var tallies: [RequestTally]
        var excluded: Set<Int> = []
        var isEnded: Bool = false
        var fault: String?
        var pacer: ProbePacer = ProbePacer()
        var longestInterval: Duration = .zero
    }

    let targets: [ProbeTarget]
    private let shortestInterval: Duration
    private let isPaced: Bool
    private let state: Mutex<State>
    private let running: DispatchGroup = DispatchGroup()

    /// Without an interval, it adapts to the load.
    init(_ targets: [ProbeTarget], interval: Duration?) {
        self.targets = targets
        isPaced = interval == nil
        shortestInterval = max(interval ?? ProbePacer.shortestInterval, .seconds(targets.count) / Self.highestRate)
        let start: Instant = Clock.monotonic()
        state = Mutex(State(tallies: targets.map { _ in RequestTally(start: start) }))
    }

    /// The time between two requests to a target that responds promptly.
    var interval: Duration { max(shortestInterval, state.withLock { $0.pacer.affordable }) }

    /// The highest `interval` so far, which is the resolution of the gaps.
    var longestInterval: Duration { max(shortestInterval, state.withLock { $0.longestInterval }) }

    func begin() {
        _ = haven_raise_descriptor_limit()
        running.enter()
        Thread { [self] in
            do throws(SystemError) { try run() } catch { state.withLock { $0.fault = "\(error)" } }
            OPENSSL_thread_stop()
            running.leave()
        }.start()
    }

    /// Waits for the thread, which would crash if it still used OpenSSL while the process exits.
    func end() {
        state.withLock { $0.isEnded = true }
        running.wait()
    }

    /// Sends no more requests to a target.
    func exclude(_ index: Int) { state.withLock { _ = $0.excluded.insert(index) } }

    /// The tallies in the order of the targets; with `reset`, counting starts again.
    func tallies(reset: Bool = false) throws(CommandFailure) -> [RequestTally] {
        let before: State = state.withLock { state in
            let before: State = state
            if reset { state.tallies = targets.map { _ in RequestTally(start: Clock.monotonic()) } }
            return before
        }
        if let fault = before.fault { throw CommandFailure(.failed, "cannot send requests: \(fault)") }
        return before.tallies
    }

    private func run() throws(SystemError) {
        // Certificates are not verified: the requests carry no secret, and only their timing is used.
        guard let context = SSL_CTX_new(TLS_client_method()) else { throw SystemError(call: "TLS", code: ENOMEM) }
        defer { SSL_CTX_free(context) }
        haven_tls_believe_ends(context)
        var poller: Poller = try Poller()
        var open: [UInt64: ProbeConnection] = [:]
        var greeting: Set<Int> = []
        var events: [Poller.Event] = []
        var next: Instant = Clock.monotonic()
        var nextExpiry: Instant = next
        while !state.withLock({ $0.isEnded }) {
            var now: Instant = Clock.monotonic()
            if now >= next {
                next = max(next + nextInterval(now: now), now)
                connectToAll(context, poller, &open, now)
            }
            // A slow pace must not prolong the hold of silent connections.
            if now >= nextExpiry {
                nextExpiry = now + ProbePacer.shortestInterval
                expire(&open, greeting: greeting, now)
            }
            events.removeAll(keepingCapacity: true)
            try poller.wait(until: min(next, nextExpiry), now: now, into: &events)
            for event in events {
                now = Clock.monotonic()
                guard let connection = open[event.token], let outcome = connection.advance(now: now) else { continue }
                if connection.exchange.hasReceived { greeting.insert(connection.index) }
                note(outcome, connection.index, took: now - connection.began, now)
                open[event.token] = nil
            }
        }
    }

    private func nextInterval(now: Instant) -> Duration {
        guard isPaced else { return shortestInterval }
        return state.withLock { state in
            let paced: Duration = state.pacer.nextInterval(now: now) {
                let bytes: [UInt8] = (try? Descriptor.open("/proc/stat", O_RDONLY).read(upTo: 256)) ?? []
                let own: Duration = .nanoseconds(Clock.threadCPUNanoseconds())
                return ProbePacer.Usage(statistics: String(decoding: bytes, as: UTF8.self), own: own)
            }
            state.longestInterval = max(state.longestInterval, state.pacer.affordable)
            return max(shortestInterval, paced)
        }
    }

    private func connectToAll(
        _ context: OpaquePointer,
        _ poller: borrowing Poller,
        _ open: inout [UInt64: ProbeConnection],
        _ now: Instant
    ) {
        let excluded: Set<Int> = state.withLock { $0.excluded }
        for (index, target) in targets.enumerated() where !excluded.contains(index) {
            do throws(SystemError) {
                let connection: ProbeConnection = try ProbeConnection(target, index: index, context: context, now: now)
                try poller.add(connection.descriptor, [.read, .write, .edge], token: UInt64(connection.descriptor))
                open[UInt64(connection.descriptor)] = connection
            } catch {
                note(ProbeConnection.outcome(ofConnectError: error.code, to: target), index, took: .zero, now)
            }
        }
    }

    /// Ends the requests whose time is over.
    ///
    /// `greeting` holds the targets whose servers are known to speak first.
    private func expire(_ open: inout [UInt64: ProbeConnection], greeting: Set<Int>, _ now: Instant) {
        var oldest: [Int: Instant] = [:]
        for (token, connection) in open {
            let index: Int = connection.index
            let isSilent: Bool = targets[index].request == .greeting && !greeting.contains(index)
            if isSilent, !connection.exchange.hasReceived, let opened = connection.opened,
                now - opened >= Self.silentHold
            {
                note(.answered, index, took: opened - connection.began, now)
            } else if now - connection.began >= Self.requestTimeout {
                note(.failed("timeout"), index, took: .zero, now)
            } else {
                oldest[index] = min(oldest[index] ?? now, connection.began)
                continue
            }
            open[token] = nil
        }
        state.withLock { for index in targets.indices { $0.tallies[index].oldestInFlight = oldest[index] } }
    }

    private func note(_ outcome: ProbeConnection.Outcome, _ index: Int, took: Duration, _ now: Instant) {
        state.withLock { state in
            switch outcome {
            case .answered:
                state.tallies[index].noteAnswer(took: took, now: now)
                state.pacer.noteAnswer(took: took, now: now)
            case .failed(let reason): state.tallies[index].noteFailure(reason, now: now)
            }
        }
    }
}
