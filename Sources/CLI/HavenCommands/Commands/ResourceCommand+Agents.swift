import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema

/// What resources can be.
extension ResourceCommand {
    /// `resource list`.
    struct List: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the resource agents on this node; for a systemd unit, use systemd:UNIT."
        )

        @Argument(help: "List only names that contain this text.")
        var filter: String = ""

        @Flag(help: "Print JSON.")
        var json: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            let names: [String] = try session.query(.resourceAgents)
            let remedy: String =
                ["systemd", "service", "lsb"].contains(where: filter.hasPrefix)
                ? "; any unit that systemctl list-unit-files shows can be used as systemd:UNIT"
                : names.isEmpty ? "; on Debian: apt install resource-agents" : ""
            try session.list(
                ResourceCommand.builtIn.map(\.name) + names,
                containing: filter,
                json: json,
                otherwise: "no resource agent on this node has \"\(filter)\" in its name\(remedy)"
            )
        }
    }

    /// `resource describe`.
    struct Describe: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Describe a resource agent and its parameters.")

        @Argument(help: "The resource agent, such as ocf:heartbeat:nginx, nginx or IPaddr2.")
        var agent: String

        @Flag(help: "For IPaddr2: describe the distribution's agent, which native=false runs.")
        var ocf: Bool = false

        @Flag(help: "Print JSON.")
        var json: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            let agent: String = try PcsAgentName(self.agent, session).name
            var specification = try Words.reading { () throws(WordProblems) in
                try ResourceWords.specification(of: agent)
            }
            if ocf, specification == nil, agent.hasSuffix("IPaddr2") {
                specification = OCFSpecification(provider: "heartbeat", type: "IPaddr2")
            }
            if let specification {
                let view: AgentDescription = try session.query(.resourceAgent(specification))
                return json ? try session.printJSON(AgentJSON(view)) : session.print(AgentText.text(view))
            }
            let type = agent.split(separator: ":").last ?? ""
            let known = ResourceCommand.builtIn.first { $0.name == type } ?? ResourceCommand.systemd
            if json { return try session.printJSON(AgentJSON(known)) }
            session.print(AgentText.text(known))
        }
    }

    private static let builtIn = [
        AgentDescription(
            name: "IPaddr2",
            summary: "A virtual IP address, managed by havend itself",
            parameters: [
                .init(name: "ip", required: true, summary: "The IPv4 or IPv6 address"),
                .init(name: "cidr_netmask", summary: "Prefix length or dotted netmask; by default the subnet's"),
                .init(name: "nic", summary: "The interface, or INTERFACE:LABEL; by default the one on the subnet"),
                .init(name: "iflabel", summary: "IPv4: the label is INTERFACE:IFLABEL"),
                .init(name: "label", summary: "IPv4: the whole label, instead of iflabel"),
                .init(name: "broadcast", summary: "IPv4: the broadcast address, + (highest) or - (lowest)"),
                .init(name: "preferred_lft", summary: "IPv6: the preferred lifetime in seconds, or forever"),
                .init(name: "noprefixroute", summary: "If true, no route is added for the subnet"),
                .init(name: "nodad", summary: "IPv6: false runs duplicate address detection"),
                .init(name: "arp_interval", summary: "Milliseconds between announcements"),
                .init(name: "arp_count", summary: "The number of announcements after a start"),
                .init(name: "arp_count_refresh", summary: "The number of announcements at each monitor"),
                .init(name: "arp_bg", summary: "If false, a start waits for its last announcement"),
                .init(
                    name: "native",
                    defaultValue: "true",
                    summary: "If false, the distribution's agent runs instead: all its parameters, but no kernel lease"
                ),
            ],
            actions: ["start", "stop", "monitor"]
        ),
        AgentDescription(
            name: "process",
            summary: "A process that havend starts and supervises; its exit is detected immediately",
            parameters: [
                .init(
                    name: "command",
                    required: true,
                    summary: "The program's path and arguments; no shell interprets them"
                ),
                .init(name: "directory", defaultValue: "/", summary: "The working directory"),
                .init(name: "user", defaultValue: "root", summary: "The user to run as"),
                .init(name: "env.NAME", summary: "An environment variable"),
            ],
            actions: ["start", "stop", "monitor"]
        ),
    ]

    private static let systemd = AgentDescription(
        name: "systemd:UNIT",
        summary: "A systemd unit; disable it in systemd, so that only the cluster starts it",
        parameters: [],
        actions: ["start", "stop", "monitor"]
    )
}

extension ResourceCommand {
    /// `resource debug-start`.
    struct DebugStart: AgentCommand {
        static let configuration = CommandConfiguration(
            commandName: "debug-start",
            abstract:
                "Start a resource on this node outside cluster control, and show the resource agent's output.",
            discussion: """
                haven resource disable Database
                haven resource unmanage Database
                haven resource debug-start Database

                The resource must be stopped and unmanaged. After haven resource manage, the cluster stops it again.
                """
        )

        @Argument(help: "The resource.")
        var name: String

        func run(_ session: Session) throws(CommandFailure) {
            let clones: [ResourceClone] = (try? session.configuration().0.clones) ?? []
            let name: String = clones.first { $0.name == self.name }?.resource ?? self.name
            let view: AgentRunView = try session.query(.debugStart(name))
            session.print(AgentText.text(view, of: name))
            if view.exitCode != 0 { throw CommandFailure(.failed, "\(name) was not started") }
            session.print("the resource stays unmanaged until you run: haven resource manage \(name)")
        }
    }
}
