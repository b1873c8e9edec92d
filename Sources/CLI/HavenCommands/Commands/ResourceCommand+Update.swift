import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema

extension ResourceCommand {
    /// `resource update`.
    struct Update: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Change parameters, operations or meta attributes of a resource; the others are kept.",
            discussion: """
                haven resource update VirtualIP ip=192.168.0.31
                haven resource update App op monitor interval=5s meta resource-stickiness=200 priority=
                """
        )

        @Argument(help: "The resource; for meta attributes, also a group or clone.")
        var name: String

        @Argument(
            help: ArgumentHelp(
                "As for create; an empty value removes a parameter or meta attribute.",
                valueName: "name=value"
            )
        )
        var words: [String]

        @Flag(
            help: """
                Proceed even if the resource agent or unit is not installed on this node, or rejects the parameters.
                """
        )
        var force = false

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            let configuration: ClusterConfiguration = try session.configuration().0
            let parts: PcsResourceWords = try PcsResourceWords(words, updating: name, in: configuration)
            let members: [Resource] =
                parts.describesPrimitive
                ? [try configuration.primitive(named: name)] : try configuration.resources(named: [name])
            let changed: [Resource] = try members.map(parts.updating)
            let clone: ResourceClone? = try parts.changed(configuration.clone(addressedBy: name))
            try session.edit(
                clone == nil && changed.count == 1 ? .replaceResource(changed[0]) : .replaceResources(changed, clone),
                force: force
            )
            try session.setOrdered(parts.isGroupOrdered, ofGroup: name)
            session.note(parts.notes)
        }
    }

    /// `resource meta`.
    struct Meta: AgentCommand {
        static let options: OptionHelp = OptionHelp(
            Resource.metaAttributes.descriptions + ResourceClone.options.descriptions,
            page: "meta-attributes"
        )
        static let configuration = CommandConfiguration(
            abstract: "Set meta attributes of a resource, group or clone; an empty value removes one.",
            discussion: """
                haven resource meta App resource-stickiness=200 priority=
                haven resource meta Redis-clone clone-max=2 notify=true

                An attribute set on a group applies to each member; one set on a clone applies to the cloned resource. \
                ordered=false lets the members of a group restart or be disabled without the later ones.
                """
        )

        @Argument(help: "The resource, group or clone.")
        var name: String

        @Argument(
            help: ArgumentHelp("The meta attributes.", discussion: options.text, valueName: "name=value"),
            completion: options.settings
        )
        var words: [String]

        @OptionGroup var checks: PromotionCheckOption

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            let configuration: ClusterConfiguration = try session.configuration().0
            _ = try configuration.resources(named: [name])
            _ = try Words.settings(words.filter { $0 != "meta" }, example: "resource-stickiness=200")
            let parts: PcsResourceWords = try PcsResourceWords(["meta"] + words, updating: name, in: configuration)
            let attributes: [String] = parts.meta + parts.cloneChanges(to: configuration.clone(addressedBy: name))
            let edit = try Words.reading { () throws(WordProblems) in
                try ResourceWords.update(metaOf: name, in: configuration, words: attributes)
            }
            try session.edit(edit, force: checks.force)
            try session.setOrdered(parts.isGroupOrdered, ofGroup: name)
            session.note(parts.notes)
        }
    }
}
