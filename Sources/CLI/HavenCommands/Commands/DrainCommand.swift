import ArgumentParser
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives

/// `lb drain`.
struct DrainCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain",
        abstract: "Drain a server in all listeners that use it.",
        discussion: """
            haven lb drain controller1 --within 10m

            The server gets no new clients; clients with its cookie stay. \(DrainEnd.explanation) A server that is \
            already in maintenance stays in maintenance. haven lb undrain ends the drain.
            """
    )

    @OptionGroup var server: DrainedName
    @OptionGroup var end: DrainEnd

    @OptionGroup var script: EditOptions

    func run(_ session: Session) throws(CommandFailure) {
        try session.edit(.drainServers(named: server.name, listeners: server.listeners, try end.drain()))
    }
}

/// `lb undrain`.
struct UndrainCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "undrain",
        abstract: "Return a draining or drained server to service.",
        discussion: "A server that was put into maintenance manually stays in maintenance; use haven lb server ready."
    )

    @OptionGroup var server: DrainedName

    @OptionGroup var script: EditOptions

    func run(_ session: Session) throws(CommandFailure) {
        try session.edit(.undrainServers(named: server.name, listeners: server.listeners))
    }
}

/// Which server, wherever it is.
struct DrainedName: ParsableArguments {
    @Argument(help: "The server's name in its listeners, or the value of its node option.")
    var name: String

    @Option(
        name: .customLong("listener"),
        help: ArgumentHelp("Only in this listener; can be repeated.", valueName: "listener")
    )
    var listeners: [String] = []
}

/// How a drain ends.
struct DrainEnd: ParsableArguments {
    static let explanation = """
        With --within, the server enters maintenance after that time, on all nodes at once. Requests in flight finish \
        normally, and each client's next request goes to another server.
        """

    @Option(help: ArgumentHelp("How long existing clients may stay, such as 10m.", valueName: "time"))
    var within: String?

    @Flag(help: "After that time, also close tunnels: TCP-mode connections and WebSockets.")
    var cut = false

    /// Nil for a drain that lasts until it is called off.
    func drain() throws(CommandFailure) -> ServerDrain? {
        guard let within else {
            if cut { throw CommandFailure(.usage, "--cut requires --within TIME") }
            return nil
        }
        let option: TimeOption =
            TimeOption("--within", ConfigurationLimits.drainTime, "a time from 1s to 30d, such as 10m")
        return ServerDrain(within: try option.read(within), cuts: cut)
    }
}

extension ServerCommand {
    /// `lb server drain`.
    struct Drain: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Drain a server in one listener.",
            discussion: """
                haven lb server drain horizon controller1 --within 10m

                The server gets no new clients; clients with its cookie stay. \(DrainEnd.explanation) haven lb drain \
                does the same in all listeners.
                """
        )

        @OptionGroup var server: Which
        @OptionGroup var end: DrainEnd

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            guard let drain = try end.drain() else { return try server.set(.drain, session) }
            try session.edit(.drainServer(listener: server.listener, server: server.name, drain))
        }
    }
}
