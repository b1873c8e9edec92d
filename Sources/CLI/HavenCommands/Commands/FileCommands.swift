import AdminAPI
import ArgumentParser

/// `plan`.
struct PlanCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan",
        abstract: "Preview the effect of a change or a node failure (dry run).",
        discussion: """
            Shows what apply would change in the configuration, then which resources would start, stop, move, restart \
            or reload, and which connections would end. A file that apply would refuse is refused. The cluster is not \
            changed.

            haven plan -f cluster.yaml
            haven plan --standby controller1
            haven plan --lost controller1 --lost controller2
            """
    )

    @Option(name: [.short, .long], help: "The cluster file to preview; - for standard input.")
    var file: String?

    @Option(parsing: .singleValue, help: "Assume that this node is in standby; can be repeated.")
    var standby: [String] = []

    @Option(parsing: .singleValue, help: "Assume that this node loses power; can be repeated.")
    var lost: [String] = []

    @OptionGroup var checks: CheckOption

    @Flag(help: "Print the differences and the forecast as JSON.")
    var json = false

    @Flag(help: "Exit with 5 if anything would change, with 0 if nothing would, and with 1 if apply would be refused.")
    var detailedExitcode: Bool = false

    func validate() throws {
        guard file != nil || !standby.isEmpty || !lost.isEmpty else {
            throw ValidationError("nothing to plan; specify --file, --standby or --lost")
        }
    }

    func run(_ session: Session) throws(CommandFailure) {
        let events: Supposition = Supposition(standby: standby, lost: lost)
        let hasEvents: Bool = !standby.isEmpty || !lost.isEmpty
        let plan: ChangePlan =
            if let file {
                try Proposal(file: file, session).preview(assuming: events, force: checks.force, session)
            } else {
                try ChangePlan([], forecasting: events, session)
            }
        let changes: Bool = !plan.differences.isEmpty || hasEvents && plan.removesOrStops
        if json {
            try session.printJSON(PlanDocument(plan: plan, changed: changes))
        } else {
            for difference in plan.differences { session.print("\(difference)") }
            if file != nil, plan.differences.isEmpty { session.print("nothing would change") }
            if changes || hasEvents { for line in ForecastText.lines(plan) { session.print(line) } }
        }
        if file != nil, !plan.isComplete {
            session.printError("note: the leader runs an older version, which forecasts only starts, stops and moves")
        }
        // Before a migration the former cluster manager holds the virtual IP, and the plan is still good.
        if !plan.differences.isEmpty, let refusal: AdminFailure = plan.forecast?.refusal,
            detailedExitcode || plan.forecast?.awaitsHandover != true
        {
            throw CommandFailure(refusal)
        }
        if detailedExitcode, changes { throw CommandFailure(.changesPending, "") }
    }
}

/// `apply`.
struct ApplyCommand: AgentCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply",
        abstract: "Replace the configuration with a cluster file, atomically.",
        discussion: """
            A file with merge: true adds to the configuration instead, and deletes nothing. New and changed resources \
            and fence devices are checked as by create. On a terminal, apply shows the plan and asks before it removes \
            or stops anything.
            """
    )

    @Option(name: [.short, .long], help: "The cluster file; - for standard input.")
    var file: String

    @OptionGroup var options: ProposalOptions

    @OptionGroup var script: WaitOptions

    func run(_ session: Session) throws(CommandFailure) {
        try session.awaitPendingChanges()
        try Proposal(file: file, session).commit(options, session)
    }
}
