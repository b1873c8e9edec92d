public import ClusterModel
public import ConfigurationSchema
import Primitives

extension ResourceWords {
    /// Words cut at `op` and `meta`.
    struct Sections {
        var parameters: [Setting] = []
        var operations: [(name: String, settings: [Setting])] = []
        var meta: [Setting] = []

        /// What follows a word that is no `name=value`.
        private enum Part {
            case parameters
            case operations
            case meta
        }

        init(_ words: [String], _ gathering: inout Gathering) {
            var part = Part.parameters
            for word in words {
                switch word {
                case "op": part = .operations
                case "meta": part = .meta
                case "params": part = .parameters
                case "clone", "promotable", "group", "--group":
                    let remedy = "afterwards, run: haven resource \(word.hasSuffix("group") ? "group add" : word)"
                    gathering.add(word, "\"\(word)\" is not accepted among a resource's arguments", remedy: remedy)
                case "master", "bundle", "ms":
                    gathering.add(
                        word,
                        "\"\(word)\" resources are not supported",
                        remedy: "see docs/guide/resources.md"
                    )
                default: add(word, part, &gathering)
                }
            }
        }

        private mutating func add(_ word: String, _ part: Part, _ gathering: inout Gathering) {
            if let setting = Setting(word) {
                switch part {
                case .parameters: parameters.append(setting)
                case .meta: meta.append(setting)
                case .operations where operations.isEmpty:
                    gathering.add(word, "\"\(word)\" must follow an operation name", remedy: "use op monitor \(word)")
                case .operations: operations[operations.count - 1].settings.append(setting)
                }
            } else if part == .operations {
                operations.append((word, []))
            } else {
                gathering.add(word, "\"\(word)\" is not a parameter", remedy: "use NAME=VALUE")
            }
        }
    }

    /// The parameters as `parse` reads them back.
    public static func parameters(_ kind: ResourceKind) -> [Setting] {
        switch kind {
        case .virtualIP(let specification): VirtualIPWords.settings(specification)
        case .process(let specification):
            [Setting(name: "command", value: CommandWords.join(specification.command))]
                + (specification.directory.map { [Setting(name: "directory", value: $0)] } ?? [])
                + (specification.user.map { [Setting(name: "user", value: $0)] } ?? [])
                + sorted(specification.environment).map { Setting(name: "env." + $0.name, value: $0.value) }
        case .ocf(let specification) where VirtualIPWords.isDistributionAgent(specification):
            sorted(specification.parameters) + [Setting(name: VirtualIPWords.native, value: "false")]
        case .ocf(let specification): sorted(specification.parameters)
        case .systemd: []
        }
    }

    /// The attributes that differ from the defaults.
    public static func meta(_ resource: Resource) -> [Setting] { Resource.metaAttributes.settings(of: resource) }

    /// The meta attributes that a group passes on to its members.
    public static func meta(_ group: ResourceGroup) -> [Setting] { sorted(group.meta ?? [:]) }

    static func sorted(_ values: [String: String]) -> [Setting] {
        values.sorted { $0.key < $1.key }.map { Setting(name: $0.key, value: $0.value) }
    }
}
