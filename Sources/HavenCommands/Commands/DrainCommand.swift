import ArgumentParser
import ClusterModel

/// `lb drain`.
struct DrainCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain",
        abstract: "Sends a server no new clients, behind all listeners that have it at once.",
        discussion: """
            haven lb drain controller1 --within 10m

            Clients with its cookie stay. \(DrainEnd.explanation) A server that is in maintenance stays there. \
            haven lb undrain brings it back.
            """
    )

    @OptionGroup var server: DrainedName
    @OptionGroup var end: DrainEnd

    func run(_ session: Session) throws(CommandFailure) {
        try session.edit(.drainServers(named: server.name, listeners: server.listeners, try end.drain()))
    }
}

/// `lb undrain`.
struct UndrainCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "undrain",
        abstract: "Calls the drains of a server off, before their end or after it.",
        discussion: "A server that was put into maintenance by hand stays there: haven lb server ready brings it back."
    )

    @OptionGroup var server: DrainedName

    func run(_ session: Session) throws(CommandFailure) {
        try session.edit(.undrainServers(named: server.name, listeners: server.listeners))
    }
}

/// Which server, wherever it is.
struct DrainedName: ParsableArguments {
    @Argument(help: "The server, by its name behind the listeners or by its node option.")
    var name: String

    @Option(
        name: .customLong("listener"),
        help: ArgumentHelp("Only behind this listener; may be given several times.", valueName: "listener")
    )
    var listeners: [String] = []
}

/// How a drain ends.
struct DrainEnd: ParsableArguments {
    static let explanation = """
        With --within the drain ends by itself: after that time the server is in maintenance, on all nodes at once. \
        Requests under way end normally, and the next one of each client goes to another server.
        """

    @Option(help: ArgumentHelp("How long clients may stay, such as 10m.", valueName: "time"))
    var within: String?

    @Flag(help: "Then also end connections that only pass bytes on: those of TCP mode, and WebSockets.")
    var cut = false

    /// Nil for a drain that lasts until it is called off.
    func drain() throws(CommandFailure) -> ServerDrain? {
        guard let within else {
            if cut { throw CommandFailure(.usage, "--cut says what happens after a time; add --within TIME") }
            return nil
        }
        guard let time = Milliseconds(within, bare: .seconds), ConfigurationLimits.drainTime.contains(time) else {
            let remedy = "give a time from 1s to 30d, such as 10m"
            throw CommandFailure(.usage, "--within cannot be \"\(within)\"; \(remedy)")
        }
        return ServerDrain(within: time, cuts: cut)
    }
}

extension ServerCommand {
    /// `lb server drain`.
    struct Drain: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Sends a server no new clients, behind one listener; those with its cookie stay.",
            discussion: """
                haven lb server drain horizon controller1 --within 10m

                \(DrainEnd.explanation) haven lb drain does it behind all listeners.
                """
        )

        @OptionGroup var server: Which
        @OptionGroup var end: DrainEnd

        func run(_ session: Session) throws(CommandFailure) {
            guard let drain = try end.drain() else { return try server.set(.drain, session) }
            try session.edit(.drainServer(listener: server.listener, server: server.name, drain))
        }
    }
}
