import Primitives

/// All options of a model, in the order in which they are rendered.
///
/// Parsing, rendering, validation, the protocol gate, suggestions, help and the reference pages derive from it.
public struct OptionTable<Model: Sendable>: Sendable {
    /// What an option of this table is called in messages, such as "listener option".
    public let noun: String
    /// Options of HAProxy or Pacemaker that are refused, each with what to do instead.
    public let unsupported: [String: String]
    private let entries: [OptionEntry<Model>]
    /// Indices into `entries` by name and alias.
    private let indices: [String: Int]
    /// Highest protocol level first.
    private let gates: [OptionEntry<Model>.Gate]

    /// Makes a table.
    public init(_ noun: String, _ entries: [OptionEntry<Model>], unsupported: [String: String] = [:]) {
        self.noun = noun
        self.entries = entries
        self.unsupported = unsupported
        let names: [(String, Int)] = entries.enumerated().flatMap { index, entry in
            ([entry.description.name] + entry.description.aliases).map { ($0, index) }
        }
        indices = Dictionary(uniqueKeysWithValues: names)
        gates = entries.flatMap(\.gates).sorted { $0.level > $1.level }
    }

    /// The descriptions of all options.
    public var descriptions: [OptionDescription] { entries.map(\.description) }

    /// The names of all options, without aliases.
    public var names: [String] { entries.map(\.description.name) }

    /// The option with this name or alias.
    public subscript(name: String) -> OptionDescription? { indices[name].map { entries[$0].description } }

    /// Parses a setting into a model.
    public func apply(_ setting: Setting, to model: inout Model, bare: BareTime) throws(WordProblem) {
        guard let index: Int = indices[setting.name] else { throw unknown(setting.name) }
        if setting.value == entries[index].description.unsetValue { return try unset(setting.name, in: &model) }
        try entries[index].parse(setting, bare, &model)
    }

    /// Restores the default of one option.
    public func unset(_ name: String, in model: inout Model) throws(WordProblem) {
        guard let index: Int = indices[name] else { throw unknown(name) }
        guard let unset: @Sendable (inout Model) -> Void = entries[index].unset else {
            throw WordProblem(name, "\(name) cannot be unset", remedy: "set a value instead")
        }
        unset(&model)
    }

    /// The settings that `apply` turns back into this model.
    public func settings(of model: Model) -> [Setting] {
        entries.compactMap { entry in entry.render(model).map { Setting(name: entry.description.name, value: $0) } }
    }

    /// The value of one option as `settings` writes it; nil for the default, and for an unknown name.
    public func value(of name: String, in model: Model) -> String? {
        indices[name].flatMap { entries[$0].render(model) }
    }

    /// Sorts settings into the order of the table, with unknown ones last.
    public func sorted(_ settings: [Setting]) -> [Setting] {
        settings.sorted { indices[$0.name, default: .max] < indices[$1.name, default: .max] }
    }

    /// The protocol level that a model's options need, or `floor` if that is higher.
    public func level(of model: Model, atLeast floor: UInt8 = 1) -> UInt8 {
        for gate in gates {
            if gate.level <= floor { break }
            if gate.applies(model) { return gate.level }
        }
        return floor
    }

    /// The name for an alias; any other text is returned as it is.
    public func canonicalName(_ name: String) -> String { self[name]?.name ?? name }

    /// The options that the arguments of `--unset` remove: those named, and those that refine them.
    package func names(toUnset unset: [String], beside given: [String], _ gathering: inout Gathering) -> [String] {
        let named: [String] = unset.map(canonicalName)
        for name in named {
            if indices[name] == nil {
                gathering.add(unknown(name))
            } else if given.contains(name) {
                gathering.add(name, "\"\(name)\" is both set and unset", remedy: "remove one of the two")
            }
        }
        return named + descriptions.filter { $0.parent.map(named.contains) ?? false }.map(\.name)
    }

    /// One problem for each option that is refined by one of `given` but is not among them.
    public func missingParents(among given: [String]) -> [WordProblem] {
        var known: Set<String> = Set(given)
        return given.compactMap { name in
            guard let parent: String = self[name]?.parent, known.insert(parent).inserted else { return nil }
            return WordProblem(name, "\"\(name)\" requires \"\(parent)\"", remedy: "add \(parent)")
        }
    }

    /// The error for a name that is not in the table, with a suggestion.
    public func unknown(_ name: String) -> WordProblem {
        if let instead: String = unsupported[name] {
            return WordProblem(name, "\(noun) \"\(name)\" is not supported", remedy: instead)
        }
        let remedy: String = NearestName.remedy(name, among: names, what: "known")
        return WordProblem(name, "unknown \(noun) \"\(name)\"", remedy: remedy)
    }

    /// Checks the range and the condition of every option.
    package func validate(_ model: Model, at place: ConfigurationPlace, _ findings: inout Findings) {
        for index in entries.indices {
            guard let violation: String = entries[index].validate?(model) else { continue }
            let name: String = entries[index].description.name
            findings.add(place.at(name.replacing(" ", with: "-")), "\(name) \(violation)")
        }
    }
}
