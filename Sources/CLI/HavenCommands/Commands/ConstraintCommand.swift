import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema

/// `constraint`.
struct ConstraintCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "constraint",
        abstract: "Manage location, colocation and order constraints.",
        subcommands: [Location.self, Colocation.self, Order.self, Config.self, Delete.self, References.self, Rule.self]
    )

    /// `constraint location`.
    struct Location: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Manage location constraints: RESOURCE prefers|avoids NODE, or RESOURCE rule EXPRESSION.",
            subcommands: [Add.self, Config.self, Delete.self, Prefers.self],
            defaultSubcommand: Prefers.self
        )

        /// `constraint location add`.
        struct Add: AgentCommand {
            static let configuration = CommandConfiguration(
                abstract: "Add a location constraint.",
                discussion: """
                    haven constraint location add VirtualIP controller1 score=50
                    haven constraint location add my-id VirtualIP controller1 INFINITY
                    haven constraint location add Database controller3 -INFINITY resource-discovery=never

                    resource-discovery=never: the resource is not probed on the node and cannot run there.
                    resource-discovery=exclusive: the resource is probed, and can run, only on nodes with such a \
                    constraint.
                    """
            )

            // "-INFINITY" is a word like the others.
            @Argument(
                parsing: .allUnrecognized,
                help: ArgumentHelp(
                    "[ID] RESOURCE NODE SCORE [resource-discovery=always|never|exclusive].",
                    valueName: "argument"
                )
            )
            var words: [String]

            @OptionGroup var script: CreateOptions

            func run(_ session: Session) throws(CommandFailure) {
                let usage = CommandFailure(
                    .usage,
                    "expected [ID] RESOURCE NODE SCORE, such as VirtualIP controller1 score=50"
                )
                var bare: [String] = []
                var score: Score?
                var id: String?
                var discovery: ResourceDiscovery?
                for word in words {
                    switch Setting(word) {
                    case .some(let setting) where setting.name == "score": score = try Words.score(setting.value)
                    case .some(let setting) where setting.name == "id": id = setting.value
                    case .some(let setting) where setting.name == "resource-discovery":
                        discovery = try Words.discovery(setting.value)
                    case .some: throw usage
                    case .none: bare.append(word)
                    }
                }
                if score == nil, bare.count >= 3, let last = bare.popLast() { score = try Words.score(last) }
                if bare.count == 3, id == nil { id = bare.removeFirst() }
                guard bare.count == 2, let score else { throw usage }
                if try PcsConstraints(session).skipsFenceDevice(among: [bare[0]]) { return }
                let edit = ConfigurationEdit.addLocation(
                    resource: bare[0],
                    node: bare[1],
                    score: score,
                    id: id,
                    discovery: discovery
                )
                try session.edit(edit)
            }
        }

        /// `constraint location RESOURCE prefers NODE[=SCORE] …` and `constraint location RESOURCE rule …`, pcs's other forms.
        struct Prefers: AgentCommand {
            static let configuration = CommandConfiguration(
                commandName: "of",
                abstract: "RESOURCE prefers|avoids NODE[=SCORE] …, RESOURCE rule [score=SCORE] EXPRESSION",
                shouldDisplay: false
            )

            @Argument(help: "The resource, or regexp%PATTERN for all existing resources whose names match.")
            var resource: String

            @Argument(help: "prefers, avoids or rule.")
            var verb: String

            @Argument(help: "NODE[=SCORE] (default score: INFINITY). For a rule, its score and expression.")
            var nodes: [String]

            @OptionGroup var script: CreateOptions

            func run(_ session: Session) throws(CommandFailure) {
                let resources = try Words.resources(resource, session)
                guard ["prefers", "avoids", "rule"].contains(verb) else {
                    throw CommandFailure(.usage, "unknown keyword \"\(verb)\"; expected prefers, avoids or rule")
                }
                let constraints: PcsConstraints = try PcsConstraints(session)
                if constraints.skipsFenceDevice(among: resources) { return }
                if verb == "rule" {
                    for resource in resources { try constraints.add(try Self.rule(resource, nodes)) }
                    return
                }
                var edits: [ConfigurationEdit] = []
                for word in nodes {
                    let setting = Setting(word) ?? Setting(name: word, value: "INFINITY")
                    var score = try Words.score(setting.value)
                    if verb == "avoids" { score = Score(-Int(score.value)) }
                    edits += resources.map {
                        ConfigurationEdit.addLocation(resource: $0, node: setting.name, score: score, id: nil)
                    }
                }
                for edit in edits { try session.edit(edit) }
            }

            /// `[id=ID] [score=SCORE | score-attribute=ATTRIBUTE] EXPRESSION`.
            static func rule(_ resource: String, _ words: [String]) throws(CommandFailure) -> LocationRule {
                var result = LocationRule(id: "", resource: resource, rule: .constant(false), score: .infinity)
                var rest = words[...]
                while let setting = rest.first.flatMap({ Setting($0) }), !setting.name.contains(" ") {
                    rest.removeFirst()
                    switch setting.name {
                    case "id", "constraint-id": result.id = setting.value
                    case "score": result.score = try Words.score(setting.value)
                    case "score-attribute": result.scoreAttribute = setting.value
                    case "role":
                        guard let role = ConstraintRole(word: setting.value) else {
                            let text =
                                "role cannot be \"\(setting.value)\"; use Promoted, or omit the role for all instances"
                            throw CommandFailure(.usage, text)
                        }
                        result.role = role
                    case "resource-discovery": result.discovery = try Words.discovery(setting.value)
                    default:
                        let known = "id=, score=, score-attribute=, role= or resource-discovery="
                        throw CommandFailure(.usage, "unknown rule option \"\(setting.name)\"; expected \(known)")
                    }
                }
                if result.scoreAttribute != nil { result.score = Score(0) }
                result.rule = try Words.rule(Array(rest))
                return result
            }
        }

        /// `constraint location config`.
        struct Config: AgentCommand {
            static let configuration = CommandConfiguration(abstract: "Show location constraints.")

            @Flag(help: "Print JSON.")
            var json = false

            @Argument(help: ArgumentHelp("resources RESOURCE … or nodes NODE … (default: all).", valueName: "filter"))
            var words: [String] = []

            @OptionGroup var script: ShowOptions

            func run(_ session: Session) throws(CommandFailure) {
                let configuration = try session.configurationWithMoves().selectingLocations(words)
                if json { return try session.printJSON(ListedLocation.all(of: configuration)) }
                session.print(ConfigurationText.locations(configuration))
                if words.isEmpty { session.noteBans() }
            }
        }
    }

    /// `constraint colocation`.
    struct Colocation: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Manage colocation constraints.",
            subcommands: [Add.self, Apart.self, Sets.self, Config.self, Delete.self]
        )

        /// `constraint colocation add`.
        struct Add: AgentCommand {
            static let configuration = CommandConfiguration(
                abstract: "Add a colocation constraint.",
                discussion: """
                    haven constraint colocation add VirtualIP with HAProxy score=INFINITY
                    haven constraint colocation add VirtualIP with Promoted Redis
                    haven constraint colocation add Backup with Unpromoted Database
                    haven constraint colocation add Promoted Database with Storage
                    haven constraint colocation add Backup with Database influence=false

                    The first resource is the dependent, the second the primary. For a promotable clone, Promoted \
                    means the promoted instance and Unpromoted any other running instance.

                    influence=false: the dependent does not affect where the primary runs. If it cannot run there, it \
                    is stopped.
                    """
            )

            // "-INFINITY" is a word like the others.
            @Argument(
                parsing: .allUnrecognized,
                help: ArgumentHelp(
                    "[ROLE] RESOURCE with [ROLE] RESOURCE [score=SCORE] [influence=false] [id=ID].",
                    valueName: "argument"
                )
            )
            var words: [String]

            @OptionGroup var script: CreateOptions

            func run(_ session: Session) throws(CommandFailure) {
                var bare: [String] = []
                var score: Score?
                var id: String?
                var influence: Bool?
                for word in words {
                    switch Setting(word) {
                    case .some(let setting) where setting.name == "score": score = try Words.score(setting.value)
                    case .some(let setting) where setting.name == "id": id = setting.value
                    case .some(let setting) where setting.name == "influence":
                        influence = try Words.boolean(setting.name, setting.value)
                    case .some(let setting):
                        let known = "score=, influence= or id="
                        throw CommandFailure(.usage, "unknown colocation option \"\(setting.name)\"; expected \(known)")
                    case .none: bare.append(word)
                    }
                }
                // "with" is the second word after a resource alone, and the third after one with its role.
                var role: ConstraintRole?
                if bare.count > 3, bare[2] == "with", bare[1] != "with" {
                    let word = bare.removeFirst()
                    role = ConstraintRole(word: word)
                    if role == nil {
                        let text = "the dependent's role cannot be \"\(word)\"; use Promoted or omit the role"
                        throw CommandFailure(.usage, text)
                    }
                }
                var withRole: FollowedRole?
                if bare.count > 3, Score(bare[3]) == nil, let word = FollowedRole(word: bare[2]) {
                    withRole = word
                    bare.remove(at: 2)
                }
                // Older pcs takes the score as the last word.
                if score == nil, bare.count == 4, let last = bare.popLast() { score = try Words.score(last) }
                guard bare.count == 3, bare[1] == "with" else {
                    let example = "VirtualIP with HAProxy score=INFINITY"
                    throw CommandFailure(.usage, "expected RESOURCE with RESOURCE [score=SCORE], such as \(example)")
                }
                let constraints: PcsConstraints = try PcsConstraints(session)
                (bare[0], bare[2]) = constraints.colocated(bare[0], with: bare[2], score: score ?? .infinity)
                let edit = ConfigurationEdit.addColocation(
                    resource: bare[0],
                    with: bare[2],
                    score: score ?? .infinity,
                    id: id,
                    withRole: withRole,
                    influence: influence,
                    role: role
                )
                if constraints.skipsFenceDevice(among: [bare[0], bare[2]]) { return }
                guard score ?? .infinity == .infinity, role == nil else { return try session.edit(edit) }
                try constraints.add(mandatory: edit, of: bare[0], with: bare[2])
            }
        }

        /// `constraint colocation config`.
        struct Config: AgentCommand {
            static let configuration = CommandConfiguration(abstract: "Show colocation constraints.")

            @Flag(help: "Print JSON.")
            var json = false

            @OptionGroup var script: ShowOptions

            func run(_ session: Session) throws(CommandFailure) {
                let configuration = try session.configuration().0
                if json { return try session.printJSON(ListedColocation.all(of: configuration)) }
                session.print(ConfigurationText.colocations(configuration))
            }
        }
    }

    /// `constraint config`.
    struct Config: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Show all constraints.", aliases: ["list"])

        @Flag(help: "Print JSON.")
        var json: Bool = false

        @OptionGroup var script: ShowOptions

        func run(_ session: Session) throws(CommandFailure) {
            let configuration = try session.configurationWithMoves()
            if json { return try session.printJSON(ConstraintsJSON(configuration)) }
            session.print(ConfigurationText.locations(configuration))
            session.print(ConfigurationText.colocations(configuration))
            session.print(ConfigurationText.orders(configuration))
            session.noteBans()
        }
    }
}
