/// What applies while an optional field is nil.
public enum OptionDefault<Value: Sendable>: Sendable {
    /// This value. Setting it explicitly stores it.
    case value(Value)
    /// This value. Setting it explicitly stores nil, so it needs no new protocol level.
    case omitted(Value)
    /// Something that is described rather than stated, such as another option or "none".
    case text(String)
}

/// A state of the model that an option requires, such as HTTP mode.
public struct OptionCondition<Model>: Sendable {
    let text: String
    let holds: @Sendable (Model) -> Bool

    /// Defines a condition; `text` is the setting that satisfies it.
    public init(_ text: String, holds: @escaping @Sendable (Model) -> Bool) {
        self.text = text
        self.holds = holds
    }
}

/// One option of a model: its description, and how it is parsed, rendered, validated and gated.
///
/// Use `optional` for a new option, because older stored values lack its field.
public struct OptionEntry<Model: Sendable>: Sendable {
    /// Applies a setting to a model.
    public typealias Parser = @Sendable (Setting, BareTime, inout Model) throws(WordProblem) -> Void
    /// A test of a model.
    public typealias Predicate = @Sendable (Model) -> Bool
    /// A protocol level, and whether a model needs it.
    typealias Gate = (level: UInt8, applies: Predicate)

    /// What is shown of the option.
    public var description: OptionDescription
    var parse: Parser
    /// The value of the setting, or nil if the option is not written.
    var render: @Sendable (Model) -> String?
    /// Must not allocate: validation and the protocol gate call it for every server.
    var isSet: Predicate
    var validate: (@Sendable (Model) -> String?)?
    var unset: (@Sendable (inout Model) -> Void)?
    var gates: [Gate]

    @usableFromInline
    init(
        _ description: OptionDescription,
        parse: @escaping Parser,
        render: @escaping @Sendable (Model) -> String?,
        isSet: @escaping Predicate,
        validate: (@Sendable (Model) -> String?)?,
        unset: (@Sendable (inout Model) -> Void)?
    ) {
        self.description = description
        self.parse = parse
        self.render = render
        self.isSet = isSet
        self.validate = validate
        self.unset = unset
        gates = description.level > 1 ? [(description.level, isSet)] : []
    }

    /// An option whose field is nil until it is set.
    ///
    /// Inlinable, so that the optimizer can turn the key path into a direct access.
    @inlinable
    public static func optional<Value>(
        _ name: String,
        _ field: any WritableKeyPath<Model, Value?> & Sendable,
        _ type: OptionType<Value>,
        default fallback: OptionDefault<Value>,
        level: UInt8,
        help: String
    ) -> OptionEntry {
        let (defaultText, omitted): (String, Value?) =
            switch fallback {
            case .value(let value): (type.render(value), nil)
            case .omitted(let value): (type.render(value), value)
            case .text(let text): (text, nil)
            }
        return OptionEntry(
            OptionDescription(name: name, values: type.values, defaultText: defaultText, level: level, help: help),
            parse: { setting, bare, model throws(WordProblem) in
                let value: Value = try type.parse(setting, bare)
                model[keyPath: field] = value == omitted ? nil : value
            },
            render: { $0[keyPath: field].map(type.render) },
            isSet: { $0[keyPath: field] != nil },
            validate: { model in type.validate.flatMap { model[keyPath: field].flatMap($0) } },
            unset: { $0[keyPath: field] = nil }
        )
    }

    /// An option whose field always has a value, and so is as old as its model.
    ///
    /// - Parameters:
    ///   - name: The option's name.
    ///   - field: Where its value is stored.
    ///   - type: Its type and range.
    ///   - fallback: The initial value of the field; nil if it has none that holds for every model.
    ///   - alwaysWritten: Whether the default is rendered too.
    ///   - help: See ``OptionDescription/help``.
    /// - Returns: The entry.
    public static func plain<Value>(
        _ name: String,
        _ field: any WritableKeyPath<Model, Value> & Sendable,
        _ type: OptionType<Value>,
        default fallback: Value?,
        alwaysWritten: Bool = false,
        help: String
    ) -> OptionEntry {
        let defaultText: String = fallback.map(type.render) ?? ""
        var entry: OptionEntry = OptionEntry(
            OptionDescription(name: name, values: type.values, defaultText: defaultText, level: 1, help: help),
            parse: { setting, bare, model throws(WordProblem) in model[keyPath: field] = try type.parse(setting, bare)
            },
            render: { alwaysWritten || $0[keyPath: field] != fallback ? type.render($0[keyPath: field]) : nil },
            isSet: { $0[keyPath: field] != fallback },
            validate: { type.validate?($0[keyPath: field]) },
            unset: nil
        )
        if let fallback { entry.unset = { $0[keyPath: field] = fallback } }
        return entry
    }

    /// An option that spans several fields, or shares one with other options.
    ///
    /// - Parameters:
    ///   - name: The option's name.
    ///   - values: Its syntax.
    ///   - defaultText: What applies without it.
    ///   - level: Its protocol level, which applies while `isSet` holds.
    ///   - help: See ``OptionDescription/help``.
    ///   - isSet: Whether the option is written; it must be cheap.
    ///   - parse: Applies a setting.
    ///   - render: The value of a model for which `isSet` holds.
    /// - Returns: The entry.
    public static func custom(
        _ name: String,
        _ values: OptionValues,
        default defaultText: String,
        level: UInt8,
        help: String,
        isSet: @escaping Predicate,
        parse: @escaping Parser,
        render: @escaping @Sendable (Model) -> String? = { _ in "" }
    ) -> OptionEntry {
        OptionEntry(
            OptionDescription(name: name, values: values, defaultText: defaultText, level: level, help: help),
            parse: parse,
            render: { isSet($0) ? render($0) : nil },
            isSet: isSet,
            validate: nil,
            unset: nil
        )
    }
}

extension OptionEntry {
    /// Lists the option under a heading in `--help`.
    public func under(_ heading: String) -> OptionEntry { changed { $0.description.heading = heading } }

    /// Accepts further values, for which `apply` returns true after it has set the options that they stand for.
    public func shorthand(_ apply: @escaping @Sendable (Setting, inout Model) -> Bool) -> OptionEntry {
        changed { [parse] entry in
            entry.parse = { setting, bare, model throws(WordProblem) in
                if !apply(setting, &model) { try parse(setting, bare, &model) }
            }
        }
    }

    /// Accepts other names too.
    public func alias(_ names: String...) -> OptionEntry { changed { $0.description.aliases += names } }

    /// Makes the option a detail of another: it is refused without that one, and unset with it.
    public func refining(_ parent: String) -> OptionEntry { changed { $0.description.parent = parent } }

    /// Describes a default that depends on the rest of the model.
    public func defaulting(to text: String) -> OptionEntry { changed { $0.description.defaultText = text } }

    /// Makes a value unset the option, with `action` if that takes more than clearing the field.
    public func unset(by value: String, _ action: (@Sendable (inout Model) -> Void)? = nil) -> OptionEntry {
        changed { entry in
            entry.description.unsetValue = value
            entry.unset = action ?? unset
        }
    }

    /// Makes validation refuse the option unless a condition holds.
    public func requiring(_ condition: OptionCondition<Model>) -> OptionEntry {
        changed { entry in
            entry.description.condition = condition.text
            entry.validate = { model in
                validate?(model) ?? (isSet(model) && !condition.holds(model) ? "requires \(condition.text)" : nil)
            }
        }
    }

    /// Gates a part of the option's syntax at a higher protocol level.
    public func level(_ level: UInt8, for syntax: String, when applies: @escaping Predicate) -> OptionEntry {
        changed { entry in
            entry.description.laterSyntax.append((level, syntax))
            entry.gates.append((level, applies))
        }
    }

    private func changed(_ change: (inout OptionEntry) -> Void) -> OptionEntry {
        var entry: OptionEntry = self
        change(&entry)
        return entry
    }
}
