public import ConfigurationSchema
public import Primitives

/// A named set of options that applies to resources: a node check or a notify script.
public protocol ResourceAttachment: Hashable, Codable, Sendable {
    /// Where the configuration stores it.
    static var list: WritableKeyPath<ClusterConfiguration, [Self]?> { get }
    /// Everything but its name.
    static var options: OptionTable<Self> { get }
    /// The options of which only one can be set.
    static var exclusiveOptions: [String] { get }

    /// Its unique name.
    var name: String { get set }
    /// The resources, groups or clones that it applies to.
    var resources: [ResourceName] { get set }

    /// Makes one without options.
    init(name: String, resources: [ResourceName])
}

extension ResourceAttachment {
    /// What messages call it.
    public static var noun: EditError.Noun { ConfigurationSection.holding(Self.self).noun }

    /// Its part of the configuration, in diagnostics.
    public static var section: ConfigurationPlace.Section { ConfigurationSection.holding(Self.self).id }

    /// Its kind and name.
    public var label: String { "\(Self.noun.rawValue) \"\(name)\"" }

    /// The options that are set.
    public var settings: [Setting] { Self.options.settings(of: self) }

    /// Applies `NAME=VALUE` arguments; an empty value restores the default.
    public func applying(_ arguments: [String]) throws(WordProblems) -> Self {
        var result: Self = self
        var gathering: Gathering = Gathering()
        let given: [Setting] = arguments.compactMap { Setting($0) }
        if given.count < arguments.count {
            gathering.add("", "an argument is not NAME=VALUE", remedy: "quote a command that has arguments")
        }
        if given.contains(where: { Self.exclusiveOptions.contains($0.name) && !$0.value.isEmpty }) {
            for name in Self.exclusiveOptions { try? Self.options.unset(name, in: &result) }
        }
        var seen: Set<String> = []
        for setting in given {
            if !seen.insert(Self.options.canonicalName(setting.name)).inserted {
                gathering.add(setting.name, "\"\(setting.name)\" is given twice")
            }
            gathering.attempt { () throws(WordProblem) in try result.apply(setting) }
        }
        try gathering.finish()
        return result
    }

    /// Applies one setting; an empty value restores the default.
    public mutating func apply(_ setting: Setting) throws(WordProblem) {
        if setting.value.isEmpty { return try Self.options.unset(setting.name, in: &self) }
        try Self.options.apply(setting, to: &self, bare: .seconds)
    }
}
