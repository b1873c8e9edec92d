import Primitives

/// A condition on a node's attributes.
public indirect enum NodeRule: Hashable, Codable, Sendable {
    /// All of them.
    case all([NodeRule])
    /// One of them.
    case any([NodeRule])
    /// The attribute exists.
    case defined(String)
    /// The attribute does not exist.
    case undefined(String)
    /// The attribute compares so with a value.
    case compares(String, Comparison, Value, as: Kind)
    /// The time is as wanted, which `settled(by:)` has to say first.
    case date(DateRule)
    /// What is known beforehand, such as what cannot be read.
    case constant(Bool)

    /// How two values compare.
    public enum Comparison: String, Hashable, Codable, Sendable, CaseIterable {
        /// Less.
        case less = "lt"
        /// Less or equal.
        case notGreater = "lte"
        /// Equal.
        case equal = "eq"
        /// Not equal; also for a node without the attribute.
        case notEqual = "ne"
        /// Greater or equal.
        case notLess = "gte"
        /// Greater.
        case greater = "gt"
    }

    /// What an attribute is compared with.
    public enum Value: Hashable, Codable, Sendable {
        /// A text.
        case text(String)
        /// Another attribute of the same node.
        case attribute(String)
    }

    /// As what two values are compared.
    public enum Kind: String, Hashable, Codable, Sendable, CaseIterable {
        /// As texts, without regard to case.
        case string
        /// As whole numbers; what follows a decimal point is cut off.
        case integer
        /// As decimal numbers.
        case number
        /// As versions: runs of digits and of others in turn.
        case version
    }

    /// Whether a node matches.
    ///
    /// - Parameter attributes: Those of the node.
    /// - Returns: False too for values that are not of the kind as which they are to be compared.
    public func matches(_ attributes: [String: String]) -> Bool {
        switch self {
        case .all(let rules): return rules.allSatisfy { $0.matches(attributes) }
        case .any(let rules): return rules.contains { $0.matches(attributes) }
        case .defined(let name): return attributes[name] != nil
        case .undefined(let name): return attributes[name] == nil
        case .constant(let value): return value
        case .date: return false
        case .compares(let name, let comparison, let value, let kind):
            let wanted: String? =
                switch value {
                case .text(let text): text
                case .attribute(let other): attributes[other]
                }
            guard let held = attributes[name], let wanted else { return comparison == .notEqual }
            guard let order = kind.compare(held, wanted) else { return false }
            return comparison.accepts(order)
        }
    }
}

extension NodeRule {
    /// Adds the names of the attributes that it looks at.
    package func addNames(to names: inout Set<String>) {
        switch self {
        case .all(let rules), .any(let rules): for rule in rules { rule.addNames(to: &names) }
        case .defined(let name), .undefined(let name), .compares(let name, _, .text, _): names.insert(name)
        case .compares(let name, _, .attribute(let other), _): names.formUnion([name, other])
        case .constant, .date: break
        }
    }

    /// The conditions on the time in it.
    var dates: [DateRule] {
        switch self {
        case .all(let rules), .any(let rules): rules.flatMap(\.dates)
        case .date(let date): [date]
        case .defined, .undefined, .compares, .constant: []
        }
    }

    /// The same rule at a moment at which just these conditions on the time hold.
    public func settled(by dates: Set<DateRule>) -> NodeRule {
        switch self {
        case .all(let rules): .all(rules.map { $0.settled(by: dates) })
        case .any(let rules): .any(rules.map { $0.settled(by: dates) })
        case .date(let date): .constant(dates.contains(date))
        case .defined, .undefined, .compares, .constant: self
        }
    }
}

extension NodeRule.Comparison {
    /// Whether an order of two values, negative for less, fits.
    func accepts(_ order: Int) -> Bool {
        switch self {
        case .less: order < 0
        case .notGreater: order <= 0
        case .equal: order == 0
        case .notEqual: order != 0
        case .notLess: order >= 0
        case .greater: order > 0
        }
    }
}

extension NodeRule.Kind {
    /// Negative, zero or positive, like the difference of the two; nil where one is not of this kind.
    func compare(_ left: String, _ right: String) -> Int? {
        func order<Value: Comparable>(_ one: Value?, _ other: Value?) -> Int? {
            guard let one, let other else { return nil }
            return one == other ? 0 : one < other ? -1 : 1
        }
        func whole(_ text: String) -> Int? { Double(text).flatMap { Int(exactly: $0.rounded(.towardZero)) } }
        switch self {
        case .string: return order(left.lowercased(), right.lowercased())
        case .integer: return order(whole(left), whole(right))
        case .number: return order(Double(left), Double(right))
        case .version:
            let parts = (left.split(separator: "."), right.split(separator: "."))
            for index in 0..<max(parts.0.count, parts.1.count) {
                let one = index < parts.0.count ? parts.0[index] : "0"
                let other = index < parts.1.count ? parts.1[index] : "0"
                let result = order(Int(one), Int(other)) ?? order(one, other) ?? 0
                if result != 0 { return result }
            }
            return 0
        }
    }
}
