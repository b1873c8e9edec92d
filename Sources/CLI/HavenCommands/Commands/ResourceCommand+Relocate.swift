import AdminAPI
import ArgumentParser
import ClusterModel
import Primitives

extension ResourceCommand {
    /// `resource relocate`.
    struct Relocate: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Move resources to the nodes that they would prefer without stickiness.",
            subcommands: [Run.self, DryRun.self]
        )

        /// `resource relocate run`.
        struct Run: AgentCommand {
            static let configuration: CommandConfiguration = CommandConfiguration(
                abstract: "Make those moves one after the other, leaving no constraint behind."
            )

            @Argument(help: "The resources, groups or clones (default: all).")
            var names: [String] = []

            @OptionGroup var script: ActionOptions

            func run(_ session: Session) throws(CommandFailure) {
                let relocation: Relocation = try Relocation(of: names, session)
                if relocation.moves.isEmpty { return session.print(Relocation.nothing) }
                for move in relocation.moves where !relocation.followsAnother(move) {
                    session.print("moving \(move.resource) from \(move.from) to \(move.to)")
                    try session.move(move.resource, to: move.to, within: script.wait ?? .usual)
                }
            }
        }

        /// `resource relocate dry-run`.
        struct DryRun: AgentCommand {
            static let configuration: CommandConfiguration = CommandConfiguration(
                commandName: "dry-run",
                abstract: "Show those moves without making them.",
                aliases: ["show"]
            )

            @Argument(help: "The resources, groups or clones (default: all).")
            var names: [String] = []

            @Flag(help: "Print JSON.")
            var json: Bool = false

            func run(_ session: Session) throws(CommandFailure) {
                let moves: [Relocation.Move] = try Relocation(of: names, session).moves
                if json { return try session.printJSON(moves) }
                if moves.isEmpty { session.print(Relocation.nothing) }
                for move in moves { session.print("\(move.resource) would move from \(move.from) to \(move.to)") }
            }
        }
    }
}

/// The moves that only stickiness prevents.
private struct Relocation {
    struct Move: Encodable {
        /// A resource, or the promoted role of a clone.
        var resource: ResourceName
        var from: NodeName
        var to: NodeName
    }

    static let nothing: String = "all resources run on their preferred nodes"

    let moves: [Move]
    private let configuration: ClusterConfiguration

    init(of names: [String], _ session: Session) throws(CommandFailure) {
        let configuration: ClusterConfiguration = try session.configuration().0
        let chosen: Set<ResourceName> = Set(try configuration.resources(named: names).map(\.name))
        var supposed: ClusterConfiguration = configuration
        for index in supposed.resources.indices where chosen.contains(supposed.resources[index].name) {
            supposed.resources[index].stickiness = Score(0)
        }
        let forecast: Forecast = try session.query(.forecast(Supposition(configuration: supposed)))
        self.configuration = configuration
        moves = forecast.moves.compactMap { move in
            guard let from: NodeName = move.from, let to: NodeName = move.to, from != to else { return nil }
            return Move(resource: move.resource, from: from, to: to)
        }
    }

    /// Whether a move happens by itself, because the resource must run with another one that moves.
    func followsAnother(_ move: Move) -> Bool {
        let moving: Set<ResourceName> = Set(moves.map { UnitName.resource(ofCopy: $0.resource) ?? $0.resource })
        return configuration.allColocations.contains {
            $0.score == .infinity && $0.resource == move.resource && moving.contains($0.with)
        }
    }
}
