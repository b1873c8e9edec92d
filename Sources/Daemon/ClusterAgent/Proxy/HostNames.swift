import Balancing
import Foundation
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Supervision
import Synchronization

/// Asks what the names of servers mean, on a thread of its own, since an answer may take long.
///
/// Answers are kept in a file, so that an agent that starts while nobody answers goes on with the last ones.
final class HostNames: Sendable {
    /// The least time between two queries that a failing server causes.
    private static let failureInterval: Duration = .seconds(1)

    private struct State {
        var table: NameTable
        /// When each name that is wanted is asked for next.
        var due: [String: Instant] = [:]
        var lastAnswers: [String: Instant] = [:]
        /// The shortest `resolve-interval` of each query's servers.
        var intervals: [String: Milliseconds] = [:]
        /// The query of each server that has a name.
        var queries: [ServerKey: String] = [:]
        var connectFailures: [ServerKey: UInt64] = [:]
        /// The keys in the table that each query answers.
        var keys: [String: [String]] = [:]
        /// Those of servers; the others belong to log targets, which report their own faults.
        var serverKeys: Set<String> = []
        /// Raised whenever a name means something else.
        var version = 0
        var isClosed = false
    }

    private let state: Mutex<State>
    private let worker: JobWorker
    private let path: String
    private let ask: @Sendable (String) -> HostLookup.Answer
    private let changed: @Sendable () -> Void

    /// - Parameters:
    ///   - path: The file for the answers.
    ///   - ask: What is asked.
    ///   - changed: Called on the thread when a name means something else.
    /// - Throws: when the thread cannot be started.
    init(
        path: String,
        ask: @escaping @Sendable (String) -> HostLookup.Answer = HostQuery.ask,
        changed: @escaping @Sendable () -> Void
    ) throws(SystemError) {
        (self.path, self.ask, self.changed) = (path, ask, changed)
        let known = FileManager.default.contents(atPath: path).map { String(decoding: $0, as: UTF8.self) }
        state = Mutex(State(table: NameTable(known ?? "")))
        worker = try JobWorker(name: "haven-names")
        worker.runToEnd { [self] in run($0) }
    }

    /// Raised whenever a name means something else.
    var version: Int { state.withLock { $0.version } }

    /// Names without an address, with the reason.
    var faults: [(name: String, reason: String)] {
        state.withLock { state in
            let missing: [String] = state.serverKeys.filter {
                state.table.addresses[$0] == nil && !state.table.isSpare($0)
            }
            return Set(missing.map(HostQuery.withoutSlot)).sorted().map {
                ($0, state.table.faults[$0] ?? "the resolver has not answered yet")
            }
        }
    }

    /// What a name means now; nil for nothing.
    func address(of name: String) -> IPAddress? { state.withLock { $0.table.addresses[name] } }

    func isSpare(_ key: String) -> Bool { state.withLock { $0.table.isSpare(key) } }

    /// Puts addresses in the place of names, as far as they are known, and has the others asked for.
    func complete(_ listeners: [PlannedListener]) -> [PlannedListener] {
        let serverKeys: Set<String> = Set(
            listeners.lazy.flatMap { $0.listener.servers.lazy.compactMap(HostQuery.text) }
        )
        var wanted: Set<String> = serverKeys
        for case .udp(let host, _) in listeners.flatMap(\.listener.logTargets).map(\.destination)
        where IPAddress(host) == nil {
            wanted.insert(host)
        }
        let keys: [String: [String]] = Dictionary(grouping: wanted.sorted(), by: HostQuery.withoutSlot)
        var (queries, intervals): ([ServerKey: String], [String: Milliseconds]) = ([:], [:])
        for listener in serverKeys.isEmpty ? [] : listeners.map(\.listener) {
            for server in listener.servers {
                guard let query: String = HostQuery.text(for: server).map(HostQuery.withoutSlot) else { continue }
                queries[ServerKey(listener: listener.name, server: server.name)] = query
                intervals[query] = min(
                    intervals[query] ?? .longest,
                    server.resolveInterval ?? Server.usualResolveInterval
                )
            }
        }
        let (table, isNew) = state.withLock { state in
            let isNew: Bool = keys != state.keys || intervals != state.intervals
            if isNew {
                state.due = state.due.filter {
                    keys[$0.key] == state.keys[$0.key] && intervals[$0.key] == state.intervals[$0.key]
                }
                state.lastAnswers = state.lastAnswers.filter { keys[$0.key] != nil }
                for name in keys.keys where state.due[name] == nil { state.due[name] = .zero }
                state.table.keepOnly(wanted.union(keys.keys))
            }
            (state.keys, state.serverKeys, state.queries, state.intervals) = (keys, serverKeys, queries, intervals)
            return (state.table, isNew)
        }
        if isNew { worker.wake() }
        return wanted.isEmpty ? listeners : listeners.map(table.complete)
    }

    /// Resolves the names of failing servers early, because they may have moved.
    func follow(_ reports: [ListenerStatus]) {
        let isSooner: Bool = state.withLock { state in
            let (due, former): ([String: Instant], [ServerKey: UInt64]) = (state.due, state.connectFailures)
            state.connectFailures = [:]
            for listener in state.queries.isEmpty ? [] : reports {
                for server in listener.servers {
                    let key: ServerKey = ServerKey(listener: listener.name, server: server.name)
                    guard let query: String = state.queries[key], let last: Instant = state.lastAnswers[query] else {
                        continue
                    }
                    state.connectFailures[key] = server.connectFailures
                    let isFailing: Bool =
                        server.lastCheck?.result.isPass == false || server.connectFailures > former[key] ?? 0
                    if isFailing { state.due[query] = due[query].map { min($0, last + Self.failureInterval) } }
                }
            }
            return state.due != due
        }
        if isSooner { worker.wake() }
    }

    /// Ends the thread, after the answer that it waits for.
    func shutDown() {
        state.withLock { $0.isClosed = true }
        worker.wake()
    }

    private func run(_ loop: EventLoop) {
        while true {
            let (next, isClosed) = state.withLock { state in
                (state.due.min { ($0.value, $0.key) < ($1.value, $1.key) }, state.isClosed)
            }
            if isClosed { return }
            guard let next, next.value <= Clock.monotonic() else {
                try? loop.pass(until: next?.value)
                continue
            }
            receive(ask(next.key), for: next.key)
        }
    }

    private func receive(_ answer: HostLookup.Answer, for name: String) {
        let text = state.withLock { state -> String? in
            guard state.due[name] != nil else { return nil }
            let now: Instant = Clock.monotonic()
            state.lastAnswers[name] = now
            state.due[name] = now + (state.intervals[name] ?? Server.usualResolveInterval).duration
            guard state.table.receive(answer, for: name, keys: state.keys[name]) else { return nil }
            state.version += 1
            return state.table.text
        }
        guard let text else { return }
        // Without the file the next agent has to ask first.
        _ = try? DurableFile.replace(path, content: Array(text.utf8), mode: 0o600)
        changed()
    }
}
