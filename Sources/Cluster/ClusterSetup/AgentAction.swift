public import ClusterModel
import Dispatch
import Foundation
import Processes
import Synchronization

/// What `haven cluster` does to the agent of a node; the raw value is the subcommand.
public enum AgentAction: String, Sendable {
    case start
    case stop
    case enable
    case disable

    /// The exit code of `haven` for a command that it does not know.
    private static let usageExit: ProcessExit = .exited(code: 2)
    /// The exit code of `haven` when its agent does not run.
    private static let agentDownExit: ProcessExit = .exited(code: 3)

    /// How a report says that it is done.
    public var participle: String {
        switch self {
        case .start: "started"
        case .stop: "stopped"
        case .enable: "enabled at boot"
        case .disable: "disabled at boot"
        }
    }

    /// Longer than the remote command takes to report its own timeout; a start waits for a leave in progress.
    private var timeout: Duration {
        let leave: Duration = self == .start || self == .stop ? AgentService.stopPatience : .zero
        return leave + AgentService.systemctlTimeout + RemoteShell.timeout
    }

    /// Runs the action on several nodes at once, so that an unreachable node delays no other.
    ///
    /// - Parameters:
    ///   - nodes: The other nodes.
    ///   - shell: How to reach them.
    ///   - force: Whether to pass `--force`.
    ///   - meanwhile: Runs on the calling thread while they work.
    /// - Returns: A line of the report or an error for each node, in the order of `nodes`.
    public func run(
        on nodes: [Node],
        over shell: RemoteShell,
        force: Bool = false,
        meanwhile: () -> Void
    ) -> [Result<String, SetupError>] {
        let results: Mutex<[Int: Result<String, SetupError>]> = Mutex([:])
        let group: DispatchGroup = DispatchGroup()
        for (index, node) in nodes.enumerated() {
            group.enter()
            Thread {
                let result: Result<String, SetupError> = Result { () throws(SetupError) in
                    try run(on: node, shell, force: force)
                }
                results.withLock { $0[index] = result }
                group.leave()
            }.start()
        }
        meanwhile()
        group.wait()
        return results.withLock { $0.sorted { $0.key < $1.key }.map(\.value) }
    }

    private func run(on node: Node, _ shell: RemoteShell, force: Bool) throws(SetupError) -> String {
        let command: [String] = ["haven", "cluster", rawValue] + (force ? ["--force"] : [])
        let result: RunResult = try shell.call(command, on: node, step: rawValue, timeout: timeout)
        // A release without the flag refuses nothing.
        if force, result.exit == Self.usageExit { return try run(on: node, shell, force: false) }
        if result.isSuccess {
            // The first release prints nothing.
            let line: Substring? = result.output.text.split(separator: "\n").last { $0.hasPrefix("\(node.name): ") }
            return line.map(String.init) ?? "\(node.name): \(participle)"
        }
        if self == .stop, result.exit == Self.agentDownExit { return "\(node.name): already stopped" }
        var reason: String = RemoteShell.reason(result, timeout: timeout)
        if self == .enable || self == .disable, result.exit == Self.usageExit {
            reason = "its version of Haven lacks this command; run on that node: systemctl \(rawValue) havend"
        }
        throw .step(node: node.name, step: rawValue, reason: reason)
    }
}
