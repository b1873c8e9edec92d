import AdminAPI
import ClusterModel
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import ReplicatedState
import RuntimeAPI
import Statistics
import Supervision

/// Runs the commands of the stats socket, on its thread.
final class StatsCommandRunner {
    /// The core thread's response to the request with this number.
    typealias Response = (number: UInt64, response: AdminResponse)
    /// Takes a command's output.
    typealias Completion = ([UInt8]) -> Void

    /// A change of one server, with the user who asked for it.
    private struct Change {
        let listener: String
        let server: String
        let uid: UInt32
        let done: Completion
    }

    private let proxySocket: String
    private let inbox: Mailbox<AgentNews>
    private let responses: Mailbox<Response>
    private let loop: EventLoop
    private var pending: [UInt64: (AdminResponse) -> Void] = [:]
    private var transactions: CertificateTransactions = CertificateTransactions()
    private var drains: DrainDisplay = DrainDisplay()
    private var nextNumber: UInt64 = 0
    private var responseWatch: EventLoop.Token?

    init(proxySocket: String, inbox: Mailbox<AgentNews>, responses: Mailbox<Response>, loop: EventLoop) {
        (self.proxySocket, self.inbox, self.responses, self.loop) = (proxySocket, inbox, responses, loop)
        responseWatch = try? loop.watch(responses.wakeUp.descriptor.number, .read) { [self] _ in
            for (number, response) in responses.takeAll() { pending.removeValue(forKey: number)?(response) }
        }
    }

    /// Calls `done` exactly once, at once or later; `progress` takes output that must not wait for that.
    func run(_ command: RuntimeCommand, uid: UInt32, progress: @escaping Completion, done: @escaping Completion) {
        func change(_ server: ServerReference) throws(RuntimeError) -> Change {
            let (listener, row): (String, StatisticsRow) = try server.resolve(in: snapshot())
            return Change(listener: listener, server: row.name, uid: uid, done: done)
        }
        do throws(RuntimeError) {
            switch command {
            case .show(.statistics(let proxy, let filter, let format)):
                try showStatistics(.statistics(proxy: proxy, filter, format), uid: uid, done: done)
            case .show(let query): done(try query.answer(from: snapshot()))
            case .setState(let server, let state):
                let target: Change = try change(server)
                requireQuorum(uid: uid, done: done) { [self] in setState(state, target) }
            case .setWeight(let server, let weight):
                let target: Change = try change(server)
                requireQuorum(uid: uid, done: done) { [self] in setWeight(weight, target) }
            case .switchCheck(let server, let checks):
                let target: Change = try change(server)
                requireQuorum(uid: uid, done: done) { [self] in switchCheck(checks, target) }
            case .shutDownSessions(let server): try shutDownSessions(change(server))
            case .certificate(let command): runCertificate(command, uid: uid, progress: progress, done: done)
            case .table(let query): try tableRunner(uid: uid, done: done).run(query)
            case .reply(let text): done(Self.line(text))
            case .setTimeout, .prompt, .quit: done([])
            }
        } catch { done(Self.line(error.message)) }
    }

    private static func line(_ text: String) -> [UInt8] { Array("\(text)\n".utf8) }

    // MARK: This node's proxy

    private func snapshot() throws(RuntimeError) -> ProxyStatistics {
        try askProxy { (proxy, deadline) throws(ProxyControlError) in try proxy.statistics(deadline: deadline) }
    }

    /// The response to a peer's `peerSessions`.
    func ownSessions() -> AdminResponse {
        do throws(RuntimeError) { return .serverSessions(try snapshot().serverSessions) } catch {
            return .failed(AdminFailure(.failed, error.message))
        }
    }

    private func showStatistics(_ query: RuntimeQuery, uid: UInt32, done: @escaping Completion) throws(RuntimeError) {
        let own: ProxyStatistics = try snapshot()
        drains.follow(own)
        guard drains.hasDrains(in: own) else { return done(try query.answer(from: own)) }
        submit(.peerSessions, uid: uid) { [self] response in
            var elsewhere: [TrackedServer: Int64]?
            if case .serverSessions(let sessions) = response { elsewhere = sessions }
            do throws(RuntimeError) { done(try query.answer(from: drains.adjusted(own, elsewhere: elsewhere))) } catch {
                done(Self.line(error.message))
            }
        }
    }

    private func shutDownSessions(_ change: Change) throws(RuntimeError) {
        let request: SessionShutdown = SessionShutdown(listener: change.listener, server: change.server)
        let output: [UInt8] = try askProxy { (proxy, deadline) throws(ProxyControlError) -> [UInt8]? in
            for (_, path) in ProxyHandover.leavingSockets(beside: proxySocket) {
                // One that does not answer has ended, or is about to be killed.
                _ = try? ProxyClient(path: path, deadline: deadline).shutDownSessions(request, deadline: deadline)
            }
            return try proxy.shutDownSessions(request, deadline: deadline) ? [] : nil
        }
        change.done(output)
    }

    private func tableRunner(uid: UInt32, done: @escaping Completion) -> TableCommandRunner {
        TableCommandRunner(
            askProxy: { [self] query throws(RuntimeError) in
                try askProxy { (proxy, deadline) throws(ProxyControlError) in try proxy.table(query, deadline: deadline)
                }
            },
            askAgent: { [self] in submit($0, uid: uid, then: $1) },
            done: { done($0.flatMap(Self.line)) }
        )
    }

    /// Connects for each request: a lasting connection would stay with the old process after a handover.
    private func askProxy<Answer>(
        _ request: (ProxyClient, Instant) throws(ProxyControlError) -> Answer?
    ) throws(RuntimeError) -> Answer {
        let deadline: Instant = Clock.monotonic() + StatsSocketLimits.proxyTimeout
        let answer: Answer?
        do throws(ProxyControlError) {
            answer = try request(ProxyClient(path: proxySocket, deadline: deadline), deadline)
        } catch { throw RuntimeError("The proxy of this node is not available: \(error). See 'haven status'.") }
        guard let answer else { throw RuntimeError("The proxy of this node is being upgraded. Try again shortly.") }
        return answer
    }

    // MARK: Certificates

    private func runCertificate(
        _ command: SSLCertCommand,
        uid: UInt32,
        progress: @escaping Completion,
        done: @escaping Completion
    ) {
        submit(.certificates, uid: uid) { [self] response in
            guard case .certificates(let known) = response else {
                return done(Self.line("The agent is overloaded. Try again."))
            }
            switch transactions.run(command, known: known, now: Clock.wallMilliseconds() / 1000) {
            case .reply(let text): done(Self.line(text))
            case .commit(let certificate):
                requireQuorum(uid: uid, done: done) { [self] in
                    commit(certificate, uid: uid, progress: progress, done: done)
                }
            }
        }
    }

    /// Prints dots as HAProxy does, which keeps `socat` waiting for the result.
    private func commit(
        _ certificate: StoredCertificate,
        uid: UInt32,
        progress: @escaping Completion,
        done: @escaping Completion
    ) {
        var timer: EventLoop.Token?
        func tick() {
            progress(Array(".".utf8))
            timer = loop.schedule(at: Clock.monotonic() + StatsSocketLimits.progressInterval) { tick() }
        }
        progress(Array("Committing \(certificate.path)".utf8))
        tick()
        submit(.storeCertificate(certificate), uid: uid) { [self] response in
            loop.remove(timer)
            if case .failed(let failure) = response { return done(Self.line("\n\(Self.text(of: failure))\nFailed!")) }
            transactions.finish(certificate)
            done(Self.line("\nSuccess!"))
        }
    }

    // MARK: Changes for the cluster

    /// Refuses a change at once in a minority or after a failed fence; during an election it waits for the leader.
    ///
    /// `socat` gives up after half a second, and to a script no output means success.
    private func requireQuorum(uid: UInt32, done: @escaping Completion, then proceed: @escaping () -> Void) {
        submit(.quorumStatus, uid: uid) { response in
            guard case .quorum(let view) = response, !view.isQuorate, view.isLastOfPair != true,
                view.leader == nil || view.fencingFailure != nil || view.isPeerServing == true,
                view.voters.filter({ $0.isHeard }).count < view.needed
            else { return proceed() }
            done(Self.line("The change failed: this node has no quorum; see haven quorum status."))
        }
    }

    private func setState(_ state: ServerAdminState, _ change: Change) {
        let edit: ConfigurationEdit = .setServer(
            listener: change.listener,
            server: change.server,
            weight: nil,
            state: state
        )
        submit(.edit(edit, expected: nil), uid: change.uid) { [self] in
            let server: TrackedServer = TrackedServer(listener: change.listener, server: change.server)
            if $0.failureKind == nil { drains.note(state, of: server) }
            finish(change, after: $0) { $0.configuredState == state }
        }
    }

    private func setWeight(_ weight: WeightChange, _ change: Change) {
        revise(change, by: weight.applied) { [self] changed, response in
            let isShown: (ServerDetails) -> Bool = { Int($0.configuredWeight) == changed.weight }
            // During an upgrade the cluster cannot store the initial weight yet, which only percentages need.
            guard response.failureKind == .refused, case .absolute(let value) = weight else {
                return finish(change, after: response, isShown)
            }
            let plain: ConfigurationEdit = .setServer(
                listener: change.listener,
                server: change.server,
                weight: value,
                state: nil
            )
            submit(.edit(plain, expected: nil), uid: change.uid) { [self] in finish(change, after: $0, isShown) }
        }
    }

    private func switchCheck(_ checks: CheckSwitch, _ change: Change) {
        revise(change, by: checks.applied) { [self] changed, response in
            finish(change, after: response) {
                $0.isCheckPaused == (changed.check?.isPaused == true)
                    && $0.isAgentPaused == (changed.agent?.isPaused == true)
            }
        }
    }

    /// Replaces a server by a function of its current configuration, and passes on the new server and the response.
    private func revise(
        _ change: Change,
        attempt: Int = 1,
        by revision: @escaping (Server) throws(RuntimeError) -> Server,
        then handle: @escaping (Server, AdminResponse) -> Void
    ) {
        submit(.configuration, uid: change.uid) { [self] response in
            guard case .configuration(let configuration, let version) = response else {
                return finish(change, after: response) { _ in true }
            }
            let servers: [Server] = configuration.listener(named: change.listener)?.servers ?? []
            guard let server: Server = servers.first(where: { $0.name == change.server }) else {
                return change.done(Self.line(RuntimeError.noServer.message))
            }
            let changed: Server
            do throws(RuntimeError) { changed = try revision(server) } catch {
                return change.done(Self.line(error.message))
            }
            // Also if nothing differs: only the leader knows whether an earlier change is still undecided.
            let edit: ConfigurationEdit = .replaceServer(listener: change.listener, changed)
            submit(.edit(edit, expected: version), uid: change.uid) { [self] response in
                guard response.failureKind == .conflict, attempt < StatsSocketLimits.conflictAttempts else {
                    return handle(changed, response)
                }
                revise(change, attempt: attempt + 1, by: revision, then: handle)
            }
        }
    }

    private func submit(_ request: AdminRequest, uid: UInt32, then handle: @escaping (AdminResponse) -> Void) {
        nextNumber += 1
        let number: UInt64 = nextNumber
        let reply: AdminReply = { [responses] in responses.deliver((number, $0)) }
        guard responseWatch != nil, inbox.put(.request(request, uid: uid, reply: reply)) else {
            return handle(.failed(AdminFailure(.failed, "the agent is overloaded", remedy: "try again")))
        }
        pending[number] = handle
    }

    private func finish(_ change: Change, after response: AdminResponse, _ isShown: @escaping (ServerDetails) -> Bool) {
        guard case .failed(let failure) = response else { return awaitProxy(change, until: isShown) }
        change.done(Self.line(Self.text(of: failure)))
    }

    private static func text(of failure: AdminFailure) -> String {
        let verdict: String = failure.kind == .timeout ? "The change is unconfirmed" : "The change failed"
        return "\(verdict): \(failure.message)\(failure.remedy.isEmpty ? "" : "; \(failure.remedy)")."
    }

    /// Delays the reply until `show stat` has the change, because scripts read it back at once.
    ///
    /// The change is committed, so the reply is a success even if it never shows: a later one may have replaced it.
    private func awaitProxy(
        _ change: Change,
        pause: Duration = .milliseconds(2),
        deadline: Instant = Clock.monotonic() + StatsSocketLimits.visibilityTimeout,
        until isShown: @escaping (ServerDetails) -> Bool
    ) {
        let listener: ListenerStatistics? = (try? snapshot())?.listeners.first { $0.name == change.listener }
        let details: ServerDetails? = listener?.servers.first { $0.name == change.server }?.details
        let now: Instant = Clock.monotonic()
        if details.map(isShown) == true || now >= deadline { return change.done([]) }
        loop.schedule(at: min(deadline, now + pause)) { [self] in
            awaitProxy(change, pause: pause * 2, deadline: deadline, until: isShown)
        }
    }
}

extension AdminResponse {
    fileprivate var failureKind: AdminFailure.Kind? {
        if case .failed(let failure) = self { failure.kind } else { nil }
    }
}
