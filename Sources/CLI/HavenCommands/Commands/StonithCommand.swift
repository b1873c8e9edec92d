import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives

/// `stonith`.
struct StonithCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "stonith",
        abstract: "Manage fence devices and fence nodes.",
        subcommands: [
            Create.self, Update.self, Delete.self, Config.self, Enable.self, Disable.self, Level.self, List.self,
            Describe.self, Check.self, Fence.self, Confirm.self, History.self, Status.self,
        ]
    )

    /// `stonith create`.
    struct Create: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Create a fence device.",
            discussion: """
                haven stonith create ipmi-ctl1 fence_haven_ipmi ip=10.0.0.11 username=haven \\
                    password=@/root/ipmi-ctl1.password pcmk_host_list=controller1

                Secrets are not accepted on the command line: use PARAMETER=@FILE, or PARAMETER= to be prompted. The \
                fence agent on this node validates the parameters; haven stonith describe AGENT lists them. Without \
                pcmk_host_list and pcmk_host_map, the device is asked which nodes it controls.
                """
        )

        @Argument(help: "The device name.")
        var name: String

        @Argument(help: "The fence agent, such as fence_haven_ipmi.")
        var agent: String

        @Argument(
            help: ArgumentHelp(
                "The fence agent's parameters, and pcmk_host_list or pcmk_host_map.",
                valueName: "name=value"
            )
        )
        var words: [String] = []

        @Flag(help: "Proceed even if the fence agent is not installed on this node, or rejects the parameters.")
        var force = false

        @Flag(help: "Do not use it yet.")
        var disabled: Bool = false

        @OptionGroup var script: CreateOptions

        func run(_ session: Session) throws(CommandFailure) {
            try PcsFenceWords.checkAgent(agent)
            let given: PcsFenceWords = try PcsFenceWords(words)
            let draft = try Words.reading { () throws(WordProblems) in
                try FenceDeviceWords.parse(name: name, agent: agent, words: given.parameters)
            }
            var device = try draft.resolved { parameter, source throws(CommandFailure) in
                try session.readSecret(parameter, source)
            }
            if disabled || given.isEnabled == false { device.disabled = .byOperator }
            try session.edit(.createFenceDevice(device), force: force)
            session.note(given.notes)
            FirstChecks.warnOfFailedLogin(to: device, session)
        }
    }

    /// `stonith update`.
    struct Update: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Change parameters of a fence device; the others are kept.",
            discussion: "haven stonith update ipmi-ctl1 ip=10.0.0.12 password=@/root/new.password lanplus="
        )

        @Argument(help: "The device name.")
        var name: String

        @Argument(
            help: ArgumentHelp("As for create; an empty value removes a parameter.", valueName: "name=value")
        )
        var words: [String]

        @Flag(help: "Proceed even if the fence agent is not installed on this node, or rejects the parameters.")
        var force = false

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            let known = try session.configuration().0.fenceDevices
            let present = try Selection.choose([name], known, noun: .fenceDevice, \.name)[0]
            let given: PcsFenceWords = try PcsFenceWords(words)
            let draft = try Words.reading { () throws(WordProblems) in
                try FenceDeviceWords.update(present, words: given.parameters)
            }
            let device = try draft.resolved { parameter, source throws(CommandFailure) in
                try session.readSecret(parameter, source)
            }
            try session.edit(.replaceFenceDevice(device), force: force)
            if let isEnabled: Bool = given.isEnabled { try session.edit(.setFenceDevices([name], enabled: isEnabled)) }
            session.note(given.notes)
            if given.isEnabled != false { FirstChecks.warnOfFailedLogin(to: device, session) }
        }
    }

    /// `stonith enable`.
    struct Enable: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Enable fence devices, including those disabled for reporting a running node as off."
        )

        @Argument(help: "The fence devices.")
        var names: [String]

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.edit(.setFenceDevices(names, enabled: true))
        }
    }

    /// `stonith disable`.
    struct Disable: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Disable fence devices, keeping their configuration."
        )

        @Argument(help: "The fence devices.")
        var names: [String]

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.edit(.setFenceDevices(names, enabled: false))
        }
    }

    /// `stonith delete`.
    struct Delete: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Delete fence devices.", aliases: ["remove"])

        @Argument(help: "The fence devices.")
        var names: [String]

        @OptionGroup var script: DeleteOptions

        func run(_ session: Session) throws(CommandFailure) {
            for name in names { try session.edit(.deleteFenceDevice(name)) }
        }
    }

    /// `stonith config`.
    struct Config: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show the configuration of fence devices, with secrets masked."
        )

        @Argument(help: "The fence devices (default: all).")
        var names: [String] = []

        @Flag(help: "Print JSON.")
        var json = false

        @OptionGroup var script: ShowOptions

        func run(_ session: Session) throws(CommandFailure) {
            let known = try session.configuration().0.fenceDevices
            let chosen = try Selection.choose(names, known, noun: .fenceDevice, \.name)
            if json { return try session.printJSON(chosen.map(\.secretsApart)) }
            for device in chosen { session.print(ConfigurationText.text(device)) }
        }
    }

    /// `stonith fence`.
    struct Fence: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Fence a node now, and verify that it is off.")

        @Argument(help: "The node.")
        var node: NodeName

        @Flag(help: "Fence it only if it then stays off, as stonith-action or pcmk_reboot_action decide.")
        var off: Bool = false

        @Flag(help: ArgumentHelp(ServiceLoss.forceHelp))
        var force: Bool = false

        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) {
            if off {
                var configuration: ClusterConfiguration = try session.configuration().0
                if configuration.fenceDevices.contains(where: \.isAskedForHosts) {
                    configuration = configuration.resolvingFenceHosts(from: try session.status())
                }
                let plan: FencingPlan = configuration.fencingPlan(for: node)
                // Without a plan, only the property is certain.
                if plan.isEmpty ? plan.fencedNodes == .reboot : plan.levels.indices.contains(where: plan.powersOn) {
                    let remedy: String = "first run haven property set stonith-action=off, or fence it without --off"
                    throw CommandFailure(.failed, "\(node) would be powered on again, so it was not fenced; \(remedy)")
                }
            }
            if !force { try ServiceLoss(action: .fence, nodes: [node], status: try session.status()).confirm(session) }
            try session.carryOut(.fence(node: node))
        }
    }

    /// `stonith confirm`.
    struct Confirm: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Confirm manually that lost nodes are powered off.",
            discussion: """
                The cluster regains quorum if that needs no other node, and their resources start elsewhere at once. \
                What only they had may be lost. If a node is not off, its resources run twice: check the host itself \
                first.
                """
        )

        @Argument(help: ArgumentHelp("The nodes.", valueName: "node"))
        var nodes: [NodeName]

        @Flag(name: .customLong("yes"), help: "Confirm that you have verified that it is off.")
        var isSure = false

        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) {
            let status: StatusView = try session.status()
            let evidence: String = nodes.map { node in
                let view: NodeView? = status.nodes.first { $0.name == node }
                let heard: String = view?.lastHeard.map { "last heard \(TimeText.duration($0)) ago" } ?? "never heard"
                return "\(node) is \(view?.state.rawValue ?? "unknown"), \(heard)"
            }.joined(separator: "; ")
            // Also with --yes, because the operator may have named the wrong node.
            for node in nodes {
                if let newest = try? session.query(.fenceHistory(node: node)).first {
                    session.print(FencingText.line(newest))
                }
            }
            guard isSure else {
                let command: String = QuorumView.confirmation(of: nodes)
                throw CommandFailure(.usage, "\(evidence); after you have verified that it is off, run: \(command)")
            }
            session.print(evidence)
            // The last node that the quorum needs may restart the agent, so the others go first.
            let needed: [NodeName] = status.quorum.confirmable ?? []
            let ordered: [NodeName] = nodes.filter { !needed.contains($0) } + nodes.filter(needed.contains)
            for node in ordered {
                let notes: [String] = try session.perform(.confirmOff(node: node))
                // Without a quorum, an earlier note only asks for the later nodes.
                if status.quorum.isQuorate || node == ordered.last { notes.forEach(session.print) }
            }
            session.print("confirmed as off: \(nodes.joined(separator: ", "))")
            if status.quorum.isQuorate { return }
            let isIncomplete: Bool = status.quorum.confirmable?.allSatisfy(nodes.contains) == false
            QuorumWait(session: session).report(after: nodes, isIncomplete: isIncomplete)
        }
    }
}
