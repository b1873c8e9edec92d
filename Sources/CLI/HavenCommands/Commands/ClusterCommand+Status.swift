import AdminAPI
import ArgumentParser
import ClusterModel
import ConfigurationSchema
import Primitives

extension ClusterCommand {
    /// `cluster status`.
    struct Status: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Show the leader, quorum, warnings and the state of the nodes."
        )

        @Flag(help: "Print JSON, as haven status does.")
        var json: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            let view: StatusView = try session.status()
            if json { return try session.printJSON(view) }
            session.printStatus(StatusText.clusterText(view))
        }
    }

    /// `cluster config`.
    struct Config: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Show the cluster's name, its timing profile, and the role and addresses of each node."
        )

        private struct Document: Encodable {
            struct Member: Encodable {
                var name: NodeName
                var role: String
                var addresses: [String]
            }

            var cluster: String
            var profile: String
            var nodes: [Member]
        }

        @Flag(help: "Print JSON.")
        var json: Bool = false

        @OptionGroup var script: ShowOptions

        func run(_ session: Session) throws(CommandFailure) {
            let configuration: ClusterConfiguration = try session.configuration().0
            let document: Document = Document(
                cluster: configuration.name,
                profile: configuration.properties.profile.rawValue,
                nodes: configuration.nodes.map {
                    Document.Member(name: $0.name, role: $0.role.rawValue, addresses: $0.addresses.map(\.description))
                }
            )
            if json { return try session.printJSON(document) }
            session.print("Cluster name: \(document.cluster)\nProfile: \(document.profile)\nNodes:")
            for node in document.nodes {
                session.print("  \(node.name) (\(node.role)): \(node.addresses.joined(separator: " "))")
            }
        }
    }

    /// `cluster verify`.
    struct Verify: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Check the configuration, and check every resource and fence device against its agent here.",
            discussion: "Exits with 1 if there is an error. Warnings do not change the exit code."
        )

        private struct Document: Encodable {
            var errors: [String]
            var warnings: [String]
        }

        @Flag(help: "Print JSON.")
        var json: Bool = false

        @OptionGroup var script: ShowOptions

        func run(_ session: Session) throws(CommandFailure) {
            let configuration: ClusterConfiguration = try session.configuration().0
            let empty: ClusterConfiguration = ClusterConfiguration(name: configuration.name, nodes: configuration.nodes)
            let checks: CheckReport = try session.report(
                of: ChangeChecks(from: empty, to: configuration, newSecrets: [])
            )
            // A resource may be meant for other nodes only, so what is wrong here does not make it invalid.
            let local: [String] = (checks.errors + checks.warnings).map { "\($0.place.label): \($0.text)" }
            let document: Document = Document(
                errors: configuration.validate().map(\.description),
                warnings: local + Self.unfenced(in: configuration)
            )
            if json {
                try session.printJSON(document)
            } else {
                for warning in document.warnings { session.print("Warning: \(warning)") }
                if document.errors.isEmpty { session.print("the configuration is valid") }
            }
            if !document.errors.isEmpty { throw CommandFailure(.failed, document.errors.joined(separator: "\n")) }
        }

        private static func unfenced(in configuration: ClusterConfiguration) -> [String] {
            let properties: ClusterProperties = configuration.properties
            guard properties.stonithEnabled, properties.selfFence != .watchdog,
                !configuration.fenceDevices.contains(where: \.isAskedForHosts)
            else { return [] }
            return configuration.nodes.filter { configuration.fencingPlan(for: $0.name).isEmpty }.map {
                "no fence device can fence \($0.name); add one with haven stonith create"
            }
        }
    }
}
