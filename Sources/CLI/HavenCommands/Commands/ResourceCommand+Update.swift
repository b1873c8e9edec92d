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
            let subject: String = parts.describesPrimitive ? try configuration.primitive(named: name).name : name
            let change: MetaChange = MetaChange(name: subject, words: parts.meta, session: session)
            try change.commit(force: force, in: configuration) { present throws(CommandFailure) in
                let changed: [Resource] = try present.resources(named: [subject]).map(parts.updating)
                let clone: ResourceClone? = try parts.changed(present.clone(addressedBy: name))
                return clone == nil && changed.count == 1
                    ? .replaceResource(changed[0]) : .replaceResources(changed, clone)
            }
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

                The members of a group inherit its attributes, unless they have their own. An attribute set on a clone \
                applies to the cloned resource. ordered=false lets the members of a group restart or be disabled \
                without the later ones.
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
            let change: MetaChange = MetaChange(name: name, words: parts.meta, session: session)
            try change.commit(force: checks.force, in: configuration) { present throws(CommandFailure) in
                try Words.reading { () throws(WordProblems) in
                    try ResourceWords.update(metaOf: name, in: present, words: attributes)
                }
            }
            try session.setOrdered(parts.isGroupOrdered, ofGroup: name)
            session.note(parts.notes)
        }
    }
}
