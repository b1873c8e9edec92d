import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel

/// `lb`.
struct LoadBalancerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lb",
        abstract: "Manage the load balancer, which runs on every node.",
        subcommands: [
            ListenerCommand.self, PoolCommand.self, ServerCommand.self, RuleCommand.self, RuleFileCommand.self,
            CertificateCommand.self,
            UserCommand.self, DrainCommand.self, UndrainCommand.self, Status.self,
            WhyCommand.self, AccessLogCommand.self, ExplainCommand.self, StickCommand.self,
            SyncCommand.self,
        ]
    )

    /// `lb status`.
    struct Status: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show the state of listeners, pools and servers, as seen by the holder of their virtual IP.",
            discussion: "The local node answers for a listener without a virtual IP, or whose holder does not respond."
        )

        @Argument(help: "The listener, with its pools, or the pool (default: all).")
        var listener: String?

        @Flag(help: "Query every node; each proxy runs its own checks and counts its own connections.")
        var all = false

        @OptionGroup var target: ProxyNodeOptions

        @Flag(help: "Print JSON.")
        var json = false

        func validate() throws {
            if all, target.isExplicit { throw ValidationError("--all cannot be combined with --node or --local") }
        }

        func run(_ session: Session) throws(CommandFailure) {
            let report: LoadBalancerReport = try session.query(
                .loadBalancerStatus(listener: listener, everyNode: all),
                on: target.node
            )
            guard !all, !target.isExplicit, let own: LoadBalancerView = report.nodes.first,
                own.listeners.contains(where: { $0.virtualIPs != nil })
            else {
                return json ? try session.printJSON(report) : session.printStatus(LoadBalancerText.text(report))
            }
            let answers: HolderAnswers<LoadBalancerView> = try HolderAnswers(ServingNodes(own, listener: listener)) {
                node throws(CommandFailure) in
                node == nil ? own : try session.proxyView(listener, on: node)
            }
            // Each view keeps all listeners, so that scripts still find every one in the first.
            let views: [LoadBalancerView] = answers.parts.map { part in
                var view: LoadBalancerView = part.value
                view.serves = part.listeners
                return view
            }
            if json { return try session.printJSON(LoadBalancerReport(nodes: views, silent: answers.silent)) }
            let sections: [String] = zip(views, answers.parts).map { LoadBalancerText.text($0, role: $1.role) }
            session.printStatus((sections + answers.notes).joined(separator: "\n"))
        }
    }
}

/// `--force` for the commands that can add a bind.
struct PortCheckOption: ParsableArguments {
    @Flag(help: "Do not warn if another program on this node listens on the address of a single writer.")
    var force: Bool = false
}

/// `lb listener`.
struct ListenerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "listener",
        abstract: "Manage listeners (HAProxy's listen and frontend sections).",
        subcommands: [Create.self, Set.self, Delete.self, Config.self]
    )

    static let options: OptionHelp = OptionHelp(
        Listener.options.descriptions,
        page: "listener-options",
        common: Listener.commonOptions
    )

    /// `lb listener create`.
    struct Create: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Create a listener; its options are HAProxy keywords.",
            discussion: """
                haven lb listener create horizon bind=192.168.0.30:80 mode=http \\
                    cookie='SERVERID insert indirect nocache' timeout-client=180s
                haven lb listener create glance bind=192.168.0.30:9292 mode=http \\
                    httpchk='GET /healthcheck' expect-status=200
                haven lb listener create galera bind=192.168.0.30:3306 mode=tcp stick='on dst' timeout-tunnel=8h
                haven lb listener create redis bind=192.168.0.30:6379 balance=first redis-check=master
                haven lb listener create keystone bind=192.168.0.30:5000 mode=http crt=/etc/haven/tls/public.pem
                """
        )

        @Argument(help: "The listener name.")
        var name: String

        @Argument(
            help: ArgumentHelp("The listener options.", discussion: options.text, valueName: "name=value"),
            completion: options.settings
        )
        var words: [String] = []

        @OptionGroup var checks: PortCheckOption

        @OptionGroup var script: CreateOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.createListener(name, words: words, isPool: false, force: checks.force)
        }
    }

    /// `lb listener delete`.
    struct Delete: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Delete a listener and its servers.",
            aliases: ["remove"]
        )

        @Argument(help: "The listener name.")
        var name: String

        @OptionGroup var script: DeleteOptions

        func run(_ session: Session) throws(CommandFailure) { try session.edit(.deleteListener(name)) }
    }

    /// `lb listener config`.
    struct Config: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Show the configuration of listeners and pools.")

        @Argument(help: "The listeners (default: all).")
        var names: [String] = []

        @Flag(help: "Print JSON.")
        var json = false

        @OptionGroup var script: ShowOptions

        func run(_ session: Session) throws(CommandFailure) {
            let known = try session.configuration().0.listeners
            let chosen = try Selection.choose(names, known, noun: .listener, \.name)
            if json { return try session.printJSON(ListenerJSON.all(chosen)) }
            for listener in chosen { session.print(ConfigurationText.text(listener)) }
        }
    }
}

/// `lb server`.
struct ServerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "server",
        abstract: "Manage the backend servers of listeners and pools.",
        subcommands: [Add.self, Remove.self, Set.self, Drain.self, Ready.self, Maint.self]
    )

    static let options: OptionHelp = OptionHelp(Server.options.descriptions, page: "server-options", separator: " ")

    /// `lb server add`.
    struct Add: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Add a server; its options are those of a server line in haproxy.cfg.",
            discussion: "haven lb server add horizon controller1 192.168.0.10:80 cookie controller1 check inter 1s"
        )

        @OptionGroup var server: Which

        @Argument(
            help: ArgumentHelp(
                "ADDRESS:PORT, HOST:PORT or the path of a Unix socket, then options.",
                discussion: options.text,
                valueName: "option"
            ),
            completion: options.settings
        )
        var words: [String]

        @OptionGroup var script: CreateOptions

        func run(_ session: Session) throws(CommandFailure) {
            let defaults: ServerDefaults = try defaults(session)
            let parsed = try Words.reading { () throws(WordProblems) in
                try ServerWords.parse(name: server.name, words: words, defaults: defaults)
            }
            try session.edit(.addServer(listener: server.listener, parsed))
        }

        private func defaults(_ session: Session) throws(CommandFailure) -> ServerDefaults {
            do throws(CommandFailure) {
                let listener: Listener? = try session.configuration().0.listener(named: server.listener)
                return listener.map(ServerDefaults.init(of:)) ?? ServerDefaults()
            } catch {
                // A mistyped option is a usage error even where no agent answers.
                _ = try Words.reading { () throws(WordProblems) in try ServerChange(words: Array(words.dropFirst())) }
                throw error
            }
        }
    }

    /// `lb server remove`.
    struct Remove: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Remove a server.", aliases: ["delete"])

        @OptionGroup var server: Which

        @OptionGroup var script: DeleteOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.edit(.removeServer(listener: server.listener, server: server.name))
        }
    }

    /// `lb server ready`.
    struct Ready: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Return a server to service.")

        @OptionGroup var server: Which

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) { try server.set(.ready, session) }
    }

    /// `lb server maint`.
    struct Maint: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Put a server into maintenance.")

        @OptionGroup var server: Which

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) { try server.set(.maint, session) }
    }

    /// Which server.
    struct Which: ParsableArguments {
        @Argument(help: "The listener or pool.")
        var listener: String

        @Argument(help: "The server.")
        var name: String

        func set(_ state: ServerAdminState, _ session: Session) throws(CommandFailure) {
            try session.edit(.setServer(listener: listener, server: name, weight: nil, state: state))
        }
    }
}
