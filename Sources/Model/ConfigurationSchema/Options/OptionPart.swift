/// An optional struct inside a model that has options of its own, such as the TLS settings of a listener.
public struct OptionPart<Model: Sendable, Part: Equatable & Sendable>: Sendable {
    private let field: any WritableKeyPath<Model, Part?> & Sendable
    private let initial: Part
    private let level: UInt8
    private let isDroppedWhenEmpty: Bool

    /// Describes a part.
    ///
    /// - Parameters:
    ///   - field: Where the part is stored.
    ///   - initial: What the first of its options starts from.
    ///   - level: The protocol level that its presence needs.
    ///   - isDroppedWhenEmpty: Whether a part equal to `initial` is stored as nil.
    public init(
        _ field: any WritableKeyPath<Model, Part?> & Sendable,
        initial: Part,
        level: UInt8,
        isDroppedWhenEmpty: Bool = false
    ) {
        self.field = field
        self.initial = initial
        self.level = level
        self.isDroppedWhenEmpty = isDroppedWhenEmpty
    }

    /// Turns entries of the part into entries of the model.
    public func entries(_ entries: [OptionEntry<Part>]) -> [OptionEntry<Model>] {
        var lifted: [OptionEntry<Model>] = entries.map(lift)
        // One gate for the part stands for all gates of its options up to that level.
        if level > 1, !lifted.isEmpty { lifted[0].gates.append((level, { $0[keyPath: field] != nil })) }
        return lifted
    }

    private func lift(_ entry: OptionEntry<Part>) -> OptionEntry<Model> {
        var lifted: OptionEntry<Model> = OptionEntry(
            entry.description,
            parse: { setting, bare, model throws(WordProblem) in
                var part: Part = model[keyPath: field] ?? initial
                try entry.parse(setting, bare, &part)
                store(part, in: &model)
            },
            render: { $0[keyPath: field].flatMap(entry.render) },
            isSet: lift(entry.isSet),
            validate: { model in entry.validate.flatMap { model[keyPath: field].flatMap($0) } },
            unset: nil
        )
        if let unset: @Sendable (inout Part) -> Void = entry.unset {
            lifted.unset = { model in
                guard var part: Part = model[keyPath: field] else { return }
                unset(&part)
                store(part, in: &model)
            }
        }
        lifted.description.level = max(level, entry.description.level)
        lifted.gates = entry.gates.filter { $0.level > level }.map { ($0.level, lift($0.applies)) }
        return lifted
    }

    private func lift(_ predicate: @escaping OptionEntry<Part>.Predicate) -> OptionEntry<Model>.Predicate {
        { $0[keyPath: field].map(predicate) ?? false }
    }

    private func store(_ part: Part, in model: inout Model) {
        model[keyPath: field] = isDroppedWhenEmpty && part == initial ? nil : part
    }
}
