import AdminAPI
import AdminIO
public import ClusterSetup
import Foundation
import LinuxIO
public import Logging
import NodeCore
import Primitives

/// How an agent shall run.
public struct AgentOptions: Sendable {
    /// Where its files are.
    public var paths = AgentPaths.standard
    /// Whether it asks for real-time priority and locked memory.
    public var realtime = true
    /// Whether it runs in a container, which ends all of its processes at once and cannot manage the host's services.
    public var isContainer: Bool = false
    /// Where fence agents are looked for, in order.
    public var fenceAgentPath: [String] = ["/usr/sbin", "/usr/lib/haven/fence-agents"]
    /// The data plane's program; nil runs none.
    public var proxyProgram: String?
    /// The guard's program; nil runs none.
    public var guardProgram: String?
    /// The program that OCF agents find under the names of Pacemaker's; nil for none.
    public var toolProgram: String?

    /// Above every ordinary process and below the kernel's own threads.
    static let realtimePriority: Int32 = 20

    /// The standard places.
    public init() {}
}

/// An agent: one node's part of the cluster, until it is asked to leave.
public enum Agent {
    /// How long the end waits until operators have their answers.
    private static let deliveryPatience = Duration.milliseconds(500)
    /// How long a failed start delays its exit under systemd, which retries at once and without a limit.
    private static let retryDelay: Duration = .seconds(2)

    /// Runs it on the calling thread, which becomes its core thread.
    ///
    /// - Throws: what keeps it from starting, or makes it stop; each says what to do.
    public static func run(_ options: AgentOptions, log: Logger) throws {
        let notifier: ServiceNotifier = ServiceNotifier.takeFromEnvironment()
        var isReady: Bool = false
        do {
            try run(options, notifier: notifier, isReady: &isReady, log: log)
        } catch {
            notifier.failed("\(error)")
            if notifier.isConnected, !isReady, !(error is AgentRefusal) { Pause.until(Clock.monotonic() + retryDelay) }
            throw error
        }
    }

    private static func run(
        _ options: AgentOptions,
        notifier: ServiceNotifier,
        isReady: inout Bool,
        log: Logger
    ) throws {
        // Blocked before any thread starts, so that these signals come to the loop alone.
        let signals = try SignalInput([SIGTERM, SIGINT])
        _ = signals.descriptor.number
        let loop = try AgentLoop(try AgentParts(options: options, log: log), notifier: notifier)
        let server = try AdminServer(path: options.paths.socket) { [inbox = loop.inbox] request, uid in
            await withCheckedContinuation { continuation in
                let answered = Answered(continuation)
                let taken = inbox.put(.request(request, uid: uid) { answered.give($0) })
                if !taken { answered.give(.failed(AdminFailure(.refused, "the agent is overloaded; try again"))) }
            }
        }
        let serving = Task.detached(priority: .medium) {
            do {
                try await server.run()
            } catch {
                if Task.isCancelled { return }
                log.error("the admin socket is no longer served: \(error)")
            }
        }
        notifier.ready()
        isReady = true
        let exit: AgentExit = try loop.run()
        // Who asked this agent to end is still to be told so.
        let deadline = Clock.monotonic() + Self.deliveryPatience
        while server.unansweredRequests > 0, Clock.monotonic() < deadline {
            Pause.until(Clock.monotonic() + .milliseconds(5))
        }
        serving.cancel()
        switch exit {
        case .left: break
        // Another start of the same version would end in the same way.
        case .fault(let reason) where loop.core.isTooOld: throw AgentRefusal(reason)
        case .restart(let reason), .fault(let reason): throw AgentFailure(reason)
        }
    }
}
