import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives

extension ResourceCommand {
    /// `resource create`.
    struct Create: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Create a resource.",
            discussion: """
                haven resource create VirtualIP IPaddr2 ip=192.168.0.30 cidr_netmask=24
                haven resource create App process command="/usr/bin/app --serve" user=app
                haven resource create Web ocf:heartbeat:nginx configfile=/etc/nginx/nginx.conf op monitor interval=10s
                haven resource create Queue systemd:rabbitmq-server --group Messaging
                haven resource create Job process command=/usr/bin/job meta requires=nothing resource-stickiness=200
                haven resource create API systemd:nova-api clone

                The resource agent on this node validates the parameters and supplies the default timeouts. haven \
                resource describe AGENT lists both.
                """
        )

        @Argument(help: "The resource name.")
        var name: String

        @Argument(help: "IPaddr2, process, systemd:UNIT, or ocf:PROVIDER:TYPE.")
        var agent: String

        @Argument(
            help: ArgumentHelp(
                "Parameters, then op OPERATION NAME=VALUE and meta NAME=VALUE; add clone or promotable to "
                    + "create a clone.",
                valueName: "name=value"
            )
        )
        var words: [String] = []

        @Option(help: "Add it to this group, which may be new.")
        var group: String?

        @Option(help: "Insert it before this member of the group (default: at the end).")
        var before: String?

        @Option(help: "Insert it after this member of the group.")
        var after: String?

        @Flag(help: "Create a clone named NAME-clone.")
        var clone: Bool = false

        @Flag(help: "Create a promotable clone named NAME-clone.")
        var promotable: Bool = false

        @Flag(help: "Create a promotable clone named NAME-master.")
        var master: Bool = false

        @Flag(help: "Do not start it yet.")
        var disabled: Bool = false

        @Flag(help: "Do not use the timeouts and the interval that the resource agent advises.")
        var noDefaultOps: Bool = false

        @Flag(
            help: """
                Proceed even if the resource agent or unit is not installed on this node, or rejects the parameters.
                """
        )
        var force: Bool = false

        @OptionGroup var script: CreateOptions

        func validate() throws {
            if before != nil, after != nil { throw ValidationError("specify --before or --after, not both") }
            if group == nil, before ?? after != nil { throw ValidationError("--before and --after require --group") }
            if [clone, promotable, master].count(where: \.self) > 1 {
                throw ValidationError("specify only one of --clone, --promotable and --master")
            }
        }

        func run(_ session: Session) throws(CommandFailure) {
            let flag: PcsResourceWords.CloneKind? = master ? .master : promotable ? .promotable : clone ? .clone : nil
            let parts: PcsResourceWords = try PcsResourceWords(words, .create(flag: flag))
            let groupName: String? = group ?? parts.group
            if let groupName, parts.cloneKind != nil {
                let remedy: String = "create it in the group, then run: haven resource clone \(groupName)"
                throw CommandFailure(.usage, "a member of a group cannot be cloned by itself; \(remedy)")
            }
            let agent: PcsAgentName = try PcsAgentName(agent, session)
            var resource: Resource = try read(agent.name, parts, operations: nil)
            let configuration: ClusterConfiguration = try session.configuration().0
            resource = try read(agent.name, parts, operations: try operations(of: resource, configuration, session))
            if disabled { resource.enabled = false }
            var edits: [ConfigurationEdit] = [.createResource(resource)]
            if let clone: ResourceClone = try parts.clone(of: name) {
                edits = [.createClone(resource, clone)]
            } else if let groupName, !configuration.resources.contains(where: { $0.name == name }) {
                let place: GroupPlace = before.map(GroupPlace.before) ?? after.map(GroupPlace.after) ?? parts.place
                edits.append(
                    .addToGroup(group: configuration.groupName(for: groupName), resources: [name], place: place)
                )
            }
            try session.edit(together: edits, force: force)
            session.note(agent.notes + parts.notes + PcsGroupConstraints.notes(on: edits, of: configuration))
        }

        /// What applies where the arguments say nothing: the agent's advice, or the defaults.
        private func operations(
            of resource: Resource,
            _ configuration: ClusterConfiguration,
            _ session: Session
        ) throws(CommandFailure) -> OperationSettings {
            var advised: OperationSettings?
            // The checks of the edit report an agent that is missing.
            if !force, case .ocf(let agent) = resource.kind {
                advised = try? session.query(.resourceAgent(agent)).operations
            }
            let usual: OperationSettings = resource.kind.defaultOperations
            var operations: OperationSettings = noDefaultOps ? usual : advised ?? usual
            operations.followDefaults(from: usual, to: configuration.properties.defaultOperations(of: resource.kind))
            return operations
        }

        private func read(
            _ agent: String,
            _ parts: PcsResourceWords,
            operations: OperationSettings?
        ) throws(CommandFailure) -> Resource {
            try Words.reading { () throws(WordProblems) in
                try ResourceWords.parse(name: name, agent: agent, words: parts.resource, advised: operations)
            }
        }
    }
}
