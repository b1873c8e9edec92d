public import ArgumentParser
public import Lab
internal import Processes

extension Lab.PowerAction: ExpressibleByArgument {}

struct LabPower: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "power",
        abstract: "Power a host on or off; its disk is kept."
    )

    @OptionGroup var options: LabOptions
    @Argument(help: "on, off or cycle.") var action: Lab.PowerAction
    @Argument(help: "The host.") var host: String

    func run() throws { try options.open().power(action, host) }
}

struct LabLink: ParsableCommand {
    enum Direction: String, CaseIterable, ExpressibleByArgument { case up, down }

    static let configuration = CommandConfiguration(
        commandName: "link",
        abstract: "Connect or disconnect a host's service and heartbeat links; its BMC stays reachable."
    )

    @OptionGroup var options: LabOptions
    @Argument(help: "up or down.") var direction: Direction
    @Argument(help: "The host.") var host: String

    func run() throws { try options.open().setLink(of: host, up: direction == .up) }
}

struct LabPartition: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "partition",
        abstract: "Partition the network, as in: partition ctl1,ctl2/ctl3",
        discussion: """
            Hosts in different groups cannot reach each other. The client, the BMCs and hosts in no group still reach \
            all hosts.
            """
    )

    @OptionGroup var options: LabOptions
    @Argument(help: "Groups separated by slashes, hosts by commas.") var groups: String

    private var parsed: [[String]] {
        groups.split(separator: "/", omittingEmptySubsequences: false).map { $0.split(separator: ",").map(String.init) }
    }

    func validate() throws {
        let hosts = parsed.flatMap(\.self)
        guard parsed.count > 1, !parsed.contains([]), Set(hosts).count == hosts.count else {
            throw ValidationError("\"\(groups)\" is not a list of groups, such as ctl1,ctl2/ctl3")
        }
    }

    func run() throws { try options.open().partition(parsed) }
}

struct LabHeal: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "heal",
        abstract: "End a partition and reconnect all links."
    )

    @OptionGroup var options: LabOptions

    func run() throws { try options.open().heal() }
}

struct LabExec: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "exec",
        abstract: "Run a program on a host or on the client: exec HOST -- PROGRAM ARGUMENT…",
        discussion: "The program runs as root in /. Its input, output and exit code are passed through."
    )

    @OptionGroup var options: LabOptions
    @Argument(help: "The host, or “client”.") var host: String
    @Argument(parsing: .captureForPassthrough, help: "The program and its arguments.") var command: [String]

    func run() throws {
        let words = command.first == "--" ? Array(command.dropFirst()) : command
        guard !words.isEmpty else {
            throw ValidationError("specify a program, as in: haven lab exec \(host) -- ip address")
        }
        let target: LabHost = try options.open().host(host)
        try target.refreshFiles()
        try target.invocation(words).replaceThisProcess()
    }
}

struct LabInit: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Run as the init process of a host.",
        shouldDisplay: false
    )

    @OptionGroup var options: LabOptions
    @Argument var host: String

    func run() throws { try HostInit.run(host, lab: options.name) }
}

struct LabOutlets: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pdu",
        abstract: "Serve the power outlets on the management network.",
        shouldDisplay: false
    )

    @OptionGroup var options: LabOptions

    func run() throws {
        var service = try PowerService(lab: options.name)
        try service.run()
    }
}
