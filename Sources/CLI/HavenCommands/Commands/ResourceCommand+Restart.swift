import AdminAPI
import ArgumentParser
import ClusterModel
import ConfigurationSchema
import LinuxIO
import Primitives

extension ResourceCommand {
    /// `resource restart`.
    struct Restart: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Drain and restart a resource, and wait until it runs again.",
            discussion: """
                haven resource restart Shop
                haven resource restart API-clone controller2 --wait 2m

                Clone instances restart one at a time. Resources that are ordered after the resource restart too.
                """
        )
        private static let pollInterval: Duration = .milliseconds(100)

        @Argument(help: "The resource, group or clone.")
        var name: String
        @Argument(help: "Restart only the instance on this node.")
        var node: NodeName?
        @OptionGroup var drain: DrainOption
        @Option(help: ArgumentHelp("How long to wait until it runs again; 0 does not wait.", valueName: "time"))
        var wait: String = "1h"
        @OptionGroup var script: UnstagedOptions

        func run(_ session: Session) throws(CommandFailure) {
            let range: ClosedRange<Milliseconds> = 0...ConfigurationLimits.orderTime.upperBound
            let limit: Milliseconds = try TimeOption("--wait", range, "a time up to 30d, such as 2m").read(wait)
            let cluster: ClusterConfiguration = try session.configuration().0
            var progress: RestartProgress = RestartProgress(
                of: name,
                on: node,
                in: cluster,
                before: try session.status()
            )
            drain.apply(to: .resources([name]), session)
            try session.carryOut(.restart(resource: name, node: node))
            if limit == 0 { return }
            let deadline: Instant = Clock.monotonic() + limit.duration
            while try !progress.isComplete(try session.status()) {
                guard Clock.monotonic() < deadline else {
                    let text: String = "\(name) has not restarted within \(limit); the cluster continues the restart"
                    throw CommandFailure(AdminFailure(.timeout, text, remedy: "see haven status"))
                }
                // A skip covers one stop, and the instances of a clone stop in turn.
                if progress.pending > 0 { drain.apply(to: .resources([name]), session) }
                Pause.until(Clock.monotonic() + Self.pollInterval)
            }
            session.print("\(name) successfully restarted")
        }
    }
}
