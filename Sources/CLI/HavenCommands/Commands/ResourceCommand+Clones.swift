import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema

/// Resources that run on many nodes at once.
extension ResourceCommand {
    /// `resource clone`.
    struct Clone: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Clone a resource or group: run one instance on each node.",
            discussion: """
                haven resource clone Web
                haven resource clone Web clone-max=2

                For a group, each node runs an instance of every member, in group order. For an existing clone, this \
                replaces its clone options. The resource's settings and constraints apply to all instances.
                """
        )

        @Argument(help: "The resource or group.")
        var resource: String

        @OptionGroup var options: CloneOptions

        @OptionGroup var checks: PromotionCheckOption

        @OptionGroup var script: CreateOptions

        func run(_ session: Session) throws(CommandFailure) {
            try CloneChange(resource, .clone, options.words, session).commit(force: checks.force)
        }
    }

    /// `resource promotable`.
    struct Promotable: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Create a promotable clone: one instance per node, of which one (or promoted-max) is promoted.",
            discussion: """
                haven resource promotable Redis notify=true
                haven constraint colocation add VirtualIP with Promoted Redis

                The resource agent's promotion scores decide which instance is promoted. For a service without roles, \
                use haven resource clone. With notify=true, each instance is notified of actions on the others; most \
                resource agents for replicated services need this.
                """
        )

        @Argument(help: "The resource; it must use an OCF resource agent (ocf:PROVIDER:TYPE).")
        var resource: String

        @OptionGroup var options: CloneOptions

        @OptionGroup var checks: PromotionCheckOption

        @OptionGroup var script: CreateOptions

        func run(_ session: Session) throws(CommandFailure) {
            let change: CloneChange = try CloneChange(resource, .promotable, options.words, session)
            if !checks.force { try change.checkPromotion() }
            try change.commit(force: checks.force)
            if !checks.force { change.suggestNotifications() }
        }
    }

    /// `resource master`.
    struct Master: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Create a promotable clone, in the syntax of pcs 0.9.",
            discussion: "haven resource master pgsql-ha pgsqld notify=true"
        )

        @Argument(
            help: ArgumentHelp(
                "[CLONE] RESOURCE, then clone options; the default name is RESOURCE-master.",
                valueName: "argument"
            )
        )
        var words: [String]

        @OptionGroup var checks: PromotionCheckOption

        @OptionGroup var script: CreateOptions

        func run(_ session: Session) throws(CommandFailure) {
            let names: [String] = Array(words.prefix { Setting($0) == nil && $0 != "meta" })
            guard let resource: String = names.last, names.count <= 2 else {
                throw CommandFailure(.usage, "expected [CLONE] RESOURCE, such as pgsql-ha pgsqld")
            }
            let rest: [String] = Array(names.dropLast()) + words.dropFirst(names.count)
            let change: CloneChange = try CloneChange(resource, .master, rest, session)
            if !checks.force { try change.checkPromotion() }
            try change.commit(force: checks.force)
            if !checks.force { change.suggestNotifications() }
        }
    }

    /// `resource unclone`.
    struct Unclone: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Turn a clone back into a plain resource or group.",
            discussion: "All instances are stopped before the resource starts on one node."
        )

        @Argument(help: "The resource, group or clone.")
        var name: String

        @OptionGroup var script: DeleteOptions

        func run(_ session: Session) throws(CommandFailure) { try session.edit(.uncloneResource(name)) }
    }
}

/// What is said of a clone behind its resource.
struct CloneOptions: ParsableArguments {
    static let help: OptionHelp = OptionHelp(ResourceClone.options.descriptions, page: "meta-attributes")

    @Argument(
        help: ArgumentHelp(
            "The clone name (default: RESOURCE-clone) and clone options.",
            discussion: help.text,
            valueName: "name=value"
        ),
        completion: help.settings
    )
    var words: [String] = []
}
