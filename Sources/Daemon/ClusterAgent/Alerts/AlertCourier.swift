import AdminAPI
import AdminIO
import Alerting
import ClusterModel
import Foundation
import LinuxIO
import OCF
import Primitives
import Processes
import Supervision
import Timeline

/// Makes single delivery attempts as child processes: an alert agent, or `curl` for a webhook.
final class AlertCourier {
    /// A program that writes more than this is killed.
    private static let floodLimit: Int = 1 << 20
    /// The bytes of each output that are kept for an error message.
    private static let keptOutput: Int = 4096
    /// The default accounts in order of preference; the last is for a host without Haven's package.
    private static let defaultUsers: [String] = ["hacluster", "haven-alert", "nobody"]

    private let loop: EventLoop
    private let tools: AlertTools?
    private var sequence: UInt64 = 0
    private var runs: [UInt64: ProgramRun] = [:]
    private var lastRun: UInt64 = 0

    init(loop: EventLoop, tools: AlertTools?) {
        self.loop = loop
        self.tools = tools
    }

    /// Starts an attempt; `completion` is called once, and never before this returns.
    func deliver(
        _ notification: AlertNotification,
        to route: AlertRoute,
        from node: NodeName,
        configuration: ClusterConfiguration,
        timeout: Duration,
        completion: @escaping (DeliveryOutcome) -> Void
    ) {
        if route.isAlertmanager {
            return publish(
                [AlertmanagerAlert(notification)],
                to: route,
                cluster: configuration.name,
                timeout: timeout,
                completion: completion
            )
        }
        run(route, timeout: timeout, completion: completion) {
            if route.path == MailAlert.path {
                return try mail(
                    notification.summary(cluster: configuration.name),
                    at: notification.event.time,
                    to: route,
                    from: node
                )
            }
            if let path: String = route.path { return agent(path, notification, route, configuration) }
            let time: String = Self.timestamp(notification.event.time)
            return try post(
                WebhookPayload(notification, cluster: configuration.name, sender: node, time: time),
                to: route
            )
        }
    }

    /// Starts a request to an Alertmanager; `completion` is called as for `deliver`.
    func publish(
        _ alerts: [AlertmanagerAlert],
        to route: AlertRoute,
        cluster: String,
        timeout: Duration,
        completion: @escaping (DeliveryOutcome) -> Void
    ) {
        let now: Int64 = Clock.wallMilliseconds()
        run(route, timeout: timeout, completion: completion) {
            try post(alerts.map { $0.payload(cluster: cluster, wallClock: now, format: Self.timestamp) }, to: route)
        }
    }

    private func run(
        _ route: AlertRoute,
        timeout: Duration,
        completion: @escaping (DeliveryOutcome) -> Void,
        program: () throws -> Invocation
    ) {
        var invocation: Invocation
        do {
            invocation = try program()
        } catch {
            loop.schedule(at: Clock.monotonic()) { completion(.failed("\(error)")) }
            return
        }
        guard let (user, identity) = Self.account(route.meta.user) else {
            let reason: String = "there is no user \(route.meta.user ?? "haven-alert")"
            loop.schedule(at: Clock.monotonic()) { completion(.failed(reason)) }
            return
        }
        (invocation.identity, invocation.directory) = (geteuid() == 0 ? identity : nil, "/")
        invocation.output = .capture(limit: Self.keptOutput)
        invocation.errors = .capture(limit: Self.keptOutput)
        lastRun += 1
        let number: UInt64 = lastRun
        runs[number] = ProgramRun.start(invocation, on: loop, deadline: Clock.monotonic() + timeout) { [self] end in
            runs[number] = nil
            completion(Self.outcome(end, route, user: user, timeout: timeout))
        }
        runs[number]?.floodLimit = Self.floodLimit
    }

    /// Finds out whether `curl` can send mail; `completion` gets the reason why not, and is called as for `deliver`.
    func checkMail(of route: AlertRoute, completion: @escaping (String?) -> Void) {
        guard var invocation: Invocation = try? curl(MailRequest.versionArguments, reading: "") else {
            loop.schedule(at: Clock.monotonic()) { completion(MailRequest.fault(ofCurl: nil)) }
            return
        }
        invocation.identity = geteuid() == 0 ? Self.account(route.meta.user)?.identity : nil
        (invocation.directory, invocation.output) = ("/", .capture(limit: Self.keptOutput))
        lastRun += 1
        let number: UInt64 = lastRun
        runs[number] = ProgramRun.start(invocation, on: loop, deadline: Clock.monotonic() + route.timeout) {
            [self] end in
            runs[number] = nil
            guard case .ended(_, let output, _) = end else { return completion("curl --version did not run") }
            completion(MailRequest.fault(ofCurl: output.text))
        }
    }

    /// Kills what still runs, because no timeout would after the agent's exit.
    func cancelAll() { for run in runs.values { run.cancel() } }

    private func agent(
        _ path: String,
        _ notification: AlertNotification,
        _ route: AlertRoute,
        _ configuration: ClusterConfiguration
    ) -> Invocation {
        sequence += 1
        let variables: [String: String] = AgentEnvironment(configuration: configuration, sequence: sequence)
            .variables(for: notification, to: route) { Self.format($0, seconds: $1, inUTC: false) }
        let search: String = ([tools?.install(), Invocation.searchPath].compactMap(\.self)).joined(separator: ":")
        var invocation: Invocation = Invocation(path)
        invocation.environment = ["PATH": search].merging(variables) { $1 }
        return invocation
    }

    private func post(_ payload: some Encodable, to route: AlertRoute) throws -> Invocation {
        let request: String = CurlRequest.configuration(posting: try AdminCodec.line(payload), to: route)
        return try curl(CurlRequest.arguments, reading: request)
    }

    private func mail(_ text: String, at time: Int64, to route: AlertRoute, from node: NodeName) throws -> Invocation {
        let date: String = Self.format("%a, %d %b %Y %H:%M:%S %z", seconds: time / 1000, inUTC: false)
        guard let request: MailRequest = MailRequest(text: text, to: route, from: node, date: date) else {
            throw AgentFailure("it has no recipient; use haven alert recipient add")
        }
        return try curl(request.arguments, reading: request.message)
    }

    private func curl(_ arguments: [String], reading request: String) throws -> Invocation {
        guard let curl: String = Invocation.find("curl") else { throw AgentFailure("curl is not installed") }
        var invocation: Invocation = Invocation(curl, arguments)
        (invocation.environment, invocation.input) = ([:], .bytes(Array(request.utf8)))
        return invocation
    }

    private static func account(_ configured: String?) -> (name: String, identity: UserIdentity)? {
        for name in configured.map({ [$0] }) ?? defaultUsers {
            if let identity: UserIdentity = try? UserIdentity(named: name) { return (name, identity) }
        }
        return nil
    }

    private static func outcome(
        _ end: ProgramOutcome,
        _ route: AlertRoute,
        user: String,
        timeout: Duration
    ) -> DeliveryOutcome {
        switch end {
        case .notStarted(let error):
            return .failed("cannot run \(route.path ?? "curl") as user \(user): \(error.reason)")
        case .timedOut: return .failed("timed out after \(Milliseconds(timeout.milliseconds))")
        case .cancelled: return .refused("the agent was killed after more than \(floodLimit >> 20) MiB of output")
        case .ended(let exit, let output, _) where route.path == nil:
            return CurlRequest.outcome(
                exitCode: exit.shellCode,
                output: output.text,
                hasProxy: route.secrets[Alert.proxyKey] != nil
            )
        case .ended(let exit, _, _) where exit.isSuccess: return .delivered
        case .ended(let exit, let output, let errors):
            let captured: CapturedOutput = errors.bytes.isEmpty ? output : errors
            // A line that was cut may end in a part of a secret, which the mask would miss.
            let end: Int = captured.dropped == 0 ? captured.bytes.count : captured.bytes.lastIndex(of: 0x0A) ?? 0
            let text: String = Redactor(secrets: route.secrets.values.map(\.exposed)).summary(
                Array(captured.bytes[..<end])
            )
            if route.path == MailAlert.path { return .failed("the mail was not sent: \(text)") }
            return .failed("the agent failed as user \(user) (\(exit))\(text.isEmpty ? "" : ": \(text)")")
        }
    }

    /// RFC 3339 in UTC.
    private static func timestamp(_ time: Int64) -> String {
        let milliseconds: Int64 = max(0, time)
        return format("%Y-%m-%dT%H:%M:%S.", seconds: milliseconds / 1000, inUTC: true)
            + String(1000 + milliseconds % 1000).dropFirst() + "Z"
    }

    private static func format(_ format: String, seconds: Int64, inUTC: Bool) -> String {
        var (time, parts): (time_t, tm) = (time_t(seconds), tm())
        guard (inUTC ? gmtime_r(&time, &parts) : localtime_r(&time, &parts)) != nil else { return "" }
        var buffer: [CChar] = [CChar](repeating: 0, count: 1024)
        let count: Int = strftime(&buffer, buffer.count, format, &parts)
        return String(decoding: buffer[..<count].map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
}

/// Puts `crm_attribute` on the agents' path, with which Pacemaker's mail agent reads the cluster's name.
///
/// The directory of the resource agents' tools is closed to unprivileged users.
struct AlertTools: Sendable {
    /// `haven`, which acts by the name under which it is called.
    let program: String
    let directory: String

    /// Returns the directory; nil if it cannot be made.
    func install() -> String? {
        let link: String = directory + "/crm_attribute"
        if (try? FileManager.default.destinationOfSymbolicLink(atPath: link)) == program { return directory }
        mkdir(directory, 0o755)
        unlink(link)
        return chmod(directory, 0o755) == 0 && symlink(program, link) == 0 ? directory : nil
    }
}
