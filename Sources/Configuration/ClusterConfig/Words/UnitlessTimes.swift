import ConfigurationSchema
import LoadBalancerModel
import Primitives

/// Finds the load balancer's times that mean milliseconds, as in HAProxy, but look like seconds.
public enum UnitlessTimes {
    /// Options whose bare numbers are seconds have a minimum of one second.
    private static let options: Set<String> = Set(
        (Listener.options.descriptions + Server.options.descriptions).flatMap { option -> [String] in
            guard case .duration(let range) = option.values, range.lowerBound < 1000 else { return [] }
            return [option.name] + option.aliases
        }
    )

    /// A warning for each such time in options, a server line or a rule.
    public static func warnings(in text: String) -> [String] { problems(in: text).map { "\($0); \($1)" } }

    /// The same for the listeners and pools of a cluster file.
    static func diagnostics(in root: SyntaxNode) -> [Diagnostic] {
        guard case .mapping(let entries) = root.content else { return [] }
        return entries.filter { ["listeners", "pools"].contains($0.key) }.flatMap { diagnostics(below: $0.value) }
    }

    /// `keyword` is the item before this one, because a server line can be a list.
    private static func diagnostics(below node: SyntaxNode, after keyword: String = "") -> [Diagnostic] {
        switch node.content {
        case .empty: []
        case .scalar(let text): problems(in: "\(keyword) \(text)").map { Diagnostic(node.position, $0, remedy: $1) }
        case .mapping(let entries): entries.flatMap { diagnostics(below: $0.value) }
        case .sequence(let items):
            items.indices.flatMap { index -> [Diagnostic] in
                guard index > 0, case .scalar(let before) = items[index - 1].content, options.contains(before) else {
                    return diagnostics(below: items[index])
                }
                return diagnostics(below: items[index], after: before)
            }
        }
    }

    private static func problems(in text: String) -> [(text: String, remedy: String)] {
        let words: [Substring] = text.utf8.split(whereSeparator: isSeparator).map { Substring($0) }
        return words.indices.dropFirst().compactMap { index in
            guard let number: Int = Int(words[index]), looksLikeSeconds(number) else { return nil }
            var name: String = String(words[index - 1])
            // Checks a few times a second are common, and checks minutes apart are not.
            if name.hasSuffix("inter"), number >= 100 { return nil }
            if index > 1, ["timeout", "set-timeout"].contains(words[index - 2]) {
                name = "\(words[index - 2]) \(name)"
            } else {
                let isOfTable: Bool = words.contains("stick-table") && (name == "expire" || name.hasSuffix("_rate"))
                guard isOfTable || options.contains(name) else { return nil }
            }
            return ("\(name) \(number) has no unit, so it means \(number) ms", "write \(number)s or \(number)ms")
        }
    }

    private static func isSeparator(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "=", ";", ",", "(", ")": true
        default: byte <= 0x20
        }
    }

    /// Below 1000, or whole minutes up to two hours that are not round as milliseconds, such as 3600.
    private static func looksLikeSeconds(_ number: Int) -> Bool {
        (1..<1000).contains(number)
            || (1000...7200).contains(number) && number.isMultiple(of: 60) && !number.isMultiple(of: 500)
    }
}
