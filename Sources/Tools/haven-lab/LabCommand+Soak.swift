internal import ArgumentParser
internal import FoundationEssentials
internal import Lab
internal import Tour

struct LabSoak: ParsableCommand {
    enum Priorities: String, CaseIterable, ExpressibleByArgument {
        case realtime, normal, both

        var all: [SoakPriority] {
            switch self {
            case .realtime: [.realtime]
            case .normal: [.normal]
            case .both: [.realtime, .normal]
            }
        }
    }

    static let configuration = CommandConfiguration(
        commandName: "soak",
        abstract: "Run a lab cluster under full CPU load and check for false failovers.",
        discussion: """
            The resource use of idle agents and proxies is measured first. Exits with 1 if a live peer was declared \
            lost, the leader changed, a lease expired, a resource moved, or idle programs used too much. The lab is \
            removed afterwards.
            """
    )

    @OptionGroup var options: LabOptions

    @Option(help: "How long to keep the CPUs busy, for each priority.")
    var minutes = 10.0

    @Option(help: "The agents' scheduling priority: realtime, normal, or both in turn.")
    var priority = Priorities.both

    @Flag(help: "Also pause each agent at random, for up to 80% of the time after which a node is declared lost.")
    var pauses = false

    @Option(help: "The random seed for the pauses.")
    var seed: UInt64 = 1

    func validate() throws {
        guard minutes > 0, minutes <= Soak.mostMinutes else {
            throw ValidationError("--minutes must be more than 0 and at most \(Int(Soak.mostMinutes))")
        }
    }

    func run() throws {
        var settings = Soak.Settings(specification: try options.specification())
        settings.minutes = minutes
        settings.priorities = priority.all
        settings.pauses = pauses
        settings.seed = seed
        let interruption = try Interruption()
        let soak = Soak(settings, isInterrupted: { interruption.isThere }, tell: LabUp.tell)
        if try !soak.run() { throw ExitCode.failure }
    }
}

struct LabBurn: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "burn",
        abstract: "Keep a CPU busy.",
        shouldDisplay: false
    )

    @Option(help: "How long to run.") var seconds: Int

    func run() throws {
        if Burner.run(seconds: seconds) == 0 { throw ExitCode.failure }
    }
}
