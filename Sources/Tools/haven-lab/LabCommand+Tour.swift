public import ArgumentParser
public import ClusterModel
internal import FoundationEssentials
internal import Glibc
internal import Lab
internal import LinuxIO
public import Primitives
internal import Tour

struct LabTour: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tour",
        abstract: "Build a lab cluster, inject faults and measure what clients see.",
        discussion: "The lab is removed afterwards, also after Ctrl-C. Exits with 1 if a check fails."
    )

    @OptionGroup var options: LabOptions

    @Option(help: "How many times to run all steps.")
    var runs = 1

    @Flag(help: "Leave the lab running.")
    var keep = false

    @Option(help: "The cluster's timing profile: fast, lan or wan.")
    var profile = TimingProfile.lan

    @Option(help: "Write the measurements to this file as JSON.")
    var report: String?

    @Flag(help: "Print the times beside their targets, but fail only on safety and correctness.")
    var safetyOnly: Bool = false

    func validate() throws {
        guard (1...Tour.mostRuns).contains(runs) else { throw ValidationError("--runs must be 1 to \(Tour.mostRuns)") }
    }

    func run() throws {
        var settings = Tour.Settings(specification: try options.specification())
        settings.runs = runs
        settings.keeps = keep
        settings.profile = profile
        settings.report = report
        settings.enforcesTimes = !safetyOnly
        let interruption = try Interruption()
        let tour = Tour(settings, isInterrupted: { interruption.isThere }, tell: LabUp.tell)
        if try !tour.run() { throw ExitCode.failure }
    }
}

/// A signal that asked for the end, remembered.
final class Interruption {
    private let signals: SignalInput
    private var isKnown = false

    init() throws { signals = try SignalInput([SIGINT, SIGTERM, SIGHUP]) }

    var isThere: Bool {
        if signals.next() != nil { isKnown = true }
        return isKnown
    }
}

struct LabProbe: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "probe",
        abstract: "Send requests to a service continuously, and print a line per attempt.",
        shouldDisplay: false
    )

    @Argument(help: "ADDRESS:PORT.") var endpoint: Endpoint
    @Option(help: "How many sessions to keep; 0 sends requests without a session.") var sessions = 0

    func run() throws {
        var settings = ConnectionProbe.Settings(endpoint: endpoint)
        settings.sessions = max(0, sessions)
        var probe = try ConnectionProbe(settings, write: Self.write)
        try probe.run()
    }

    static func write(_ lines: String) {
        print(lines, terminator: "")
        fflush(nil)
    }
}

struct LabOwners: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "owners",
        abstract: "Send ARP requests for an address continuously, and print a line per request.",
        shouldDisplay: false
    )

    @Argument(help: "An IPv4 address on the service network.") var address: IPAddress

    func run() throws {
        let question = try OwnerQuestion(address, interface: LabNetwork.service.interface)
        try question.run(write: LabProbe.write)
    }
}

extension TimingProfile: ExpressibleByArgument {}

extension IPAddress: ExpressibleByArgument {
    /// Reads the text form.
    public init?(argument: String) { self.init(argument) }
}

extension Endpoint: ExpressibleByArgument {
    /// Reads the text form.
    public init?(argument: String) { self.init(argument) }
}
