import ClusterConfig
import ClusterModel
import ConfigurationSchema
import FoundationEssentials
import Primitives
import Testing

/// An option table, the commands that use it, and the properties that each of its entries must have.
struct OptionSubject<Model: Codable & Hashable & Sendable>: Sendable {
    var table: OptionTable<Model>
    /// Creates a model from command-line arguments.
    var create: @Sendable ([Setting]) throws -> Model
    /// Renders a model as command-line arguments and creates it from them.
    var recreate: @Sendable (Model) throws -> Model
    /// Unsets an option as an operator does; nil if it cannot be unset.
    var unset: @Sendable (Model, OptionDescription) throws -> Model?
    var insert: @Sendable (Model, inout ClusterConfiguration) -> Void
    /// What an option needs beside its parent, as `name=value` between spaces.
    var context: [String: String] = [:]
    /// Options that never change a new model.
    var inert: Set<String> = []
    /// The options of release aee1648 by protocol level, from its source; `name=value` overrides `name`.
    ///
    /// These lists never change. Every other option needs protocol level 3 or higher.
    var released: [UInt8: [String]]
    /// Stored fields that no option of this table sets.
    var otherFields: Set<String> = []

    /// Valid values that between them set every field of an option.
    func samples(_ option: OptionDescription) -> [Setting] {
        let values: [String] =
            switch option.values {
            case .flag: [""]
            case .boolean, .choice: option.values.keywords
            case .integer(let range): ["\(range.lowerBound)", "\(range.upperBound)"]
            case .duration(let range): ["\(range.lowerBound)", "\(range.upperBound)"]
            case .score(let lowest): ["\(lowest)", "7", "INFINITY"]
            case .name: ["first", "backup"]
            case .text(_, let examples, _), .rules(_, let examples): examples
            }
        return values.map { Setting(name: option.name, value: $0) }
    }

    func requirements(of option: OptionDescription) -> [Setting] {
        let named = [option.condition, context[option.name]].compactMap(\.self).flatMap { $0.split(separator: " ") }
        var settings = named.compactMap { Setting(String($0)) }
        // A stick table without counters requires `stick`, which is therefore not its parent.
        let parentName = option.name == "stick-table" ? "stick" : option.parent
        if let parent = parentName.flatMap({ table[$0] }), !settings.contains(where: { $0.name == parent.name }) {
            settings += requirements(of: parent) + samples(parent).prefix(1)
        }
        return settings.filter { $0.name != option.name }
    }

    private func configuration(_ model: Model) -> ClusterConfiguration {
        // Without nodes a cluster file is read but not validated, so each option can be tried alone.
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        insert(model, &configuration)
        return configuration
    }

    private func isRefused(_ model: Model, _ option: OptionDescription) -> Bool {
        configuration(model).validate().contains { problem in
            problem.text.hasPrefix("\(option.name) ") && problem.text.contains("is not within")
        }
    }

    func check(_ name: String) throws {
        let option = try #require(table[name])
        let needed = requirements(of: option)
        let models = try samples(option).map { try create(needed + [$0]) }
        let base = try? create(needed)
        #expect(models.contains { $0 != base } != inert.contains(name), "whether a value has an effect")
        #expect(option.summary.hasSuffix("."))
        for (setting, model) in zip(samples(option), models) {
            #expect(try recreate(model) == model, "command line: \(setting)")
            let whole = configuration(model)
            #expect(try ClusterDocument(yaml: ClusterYAML.text(whole)).configuration == whole, "YAML: \(setting)")
            #expect(try JSONDecoder().decode(Model.self, from: JSONEncoder().encode(model)) == model, "\(setting)")
            #expect(!isRefused(model, option), "\(setting)")
            if let restored = try unset(model, option) { #expect(restored == base, "unset: \(setting)") }
            for alias in option.aliases {
                #expect(try create(needed + [Setting(name: alias, value: setting.value)]) == model)
            }
            if model != base {
                checkLevel(of: whole, setting, option, floor: base.map { configuration($0).level } ?? 1)
            }
        }
        try checkRange(option, needed)
    }

    private func checkLevel(
        of whole: ClusterConfiguration,
        _ setting: Setting,
        _ option: OptionDescription,
        floor: UInt8
    ) {
        func listed(_ key: String) -> UInt8? { released.first { $0.value.contains(key) }?.key }
        let own = listed(option.name) ?? max(3, option.level)
        #expect(option.level == own && own <= ProtocolLevel.newest)
        let expected = listed("\(setting.name)=\(setting.value)") ?? own
        let isListed = listed("\(setting.name)=\(setting.value)") != nil
        if !isListed, option.laterSyntax.contains(where: { $0.level > 2 && $0.level == whole.level }) { return }
        #expect(whole.level == max(floor, expected), "protocol level: \(setting)")
    }

    private func checkRange(_ option: OptionDescription, _ needed: [Setting]) throws {
        var outside = ["no such value"]
        switch option.values {
        case .integer(let range):
            outside += ["\(range.lowerBound - 1)", "\(range.upperBound + 1)"].filter { $0 != option.unsetValue }
            try checkStored(range.upperBound, option, needed)
        case .duration(let range):
            outside += ["\(range.lowerBound.count - 1)ms", "\(range.upperBound.count + 1)ms"]
        case .score(let lowest): if lowest > -1_000_000 { outside.append("\(lowest - 1)") }
        case .boolean, .choice: break
        case .flag, .name, .text, .rules: return
        }
        for value in outside {
            guard let model = try? create(needed + [Setting(name: option.name, value: value)]) else { continue }
            #expect(isRefused(model, option), "\(option.name)=\(value) is accepted")
        }
    }

    /// A client of the admin socket can send a number that no parser has seen.
    private func checkStored(_ highest: Int, _ option: OptionDescription, _ needed: [Setting]) throws {
        let model = try create(needed + [Setting(name: option.name, value: "\(highest)")])
        let text = String(decoding: try JSONEncoder().encode(model), as: UTF8.self)
        let raised = [",", "}"].reduce(text) { $0.replacing(":\(highest)\($1)", with: ":\(highest + 1)\($1)") }
        guard let decoded = try? JSONDecoder().decode(Model.self, from: Data(raised.utf8)) else { return }
        #expect(isRefused(decoded, option), "a stored \(option.name) of \(highest + 1) is accepted")
    }

    /// The stored fields that have the same value whichever option is set, other than `otherFields`.
    func fieldsWithoutEntry(further: [[Setting]] = []) throws -> Set<String> {
        var values: [String: Set<String>] = [:]
        for option in table.descriptions {
            let needed = requirements(of: option)
            let models =
                try samples(option).map { try create(needed + [$0]) } + [try? create(needed)].compactMap(\.self)
            for model in models { collect(model, at: "", into: &values) }
        }
        for settings in further { collect(try create(settings), at: "", into: &values) }
        return Set(values.filter { $0.value.count == 1 }.keys).subtracting(otherFields)
    }

    private func collect(_ value: Any, at path: String, into values: inout [String: Set<String>]) {
        let mirror = Mirror(reflecting: value)
        let isStruct = { (value: Any) in
            Mirror(reflecting: value).displayStyle == .struct && !(value is any CustomStringConvertible)
        }
        if mirror.displayStyle == .optional, let wrapped = mirror.children.first?.value, isStruct(wrapped) {
            values[path, default: []].insert("present")
            collect(wrapped, at: path, into: &values)
        } else if isStruct(value), !otherFields.contains(path) {
            for child in mirror.children {
                collect(child.value, at: (path.isEmpty ? "" : path + ".") + (child.label ?? ""), into: &values)
            }
        } else {
            values[path, default: []].insert((value as? Secret)?.exposed ?? "\(value)")
        }
    }
}
