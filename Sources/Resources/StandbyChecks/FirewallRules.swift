public import Primitives

/// The rules of a host's firewall, as far as they decide what a probe of its own address proves.
public struct FirewallRules: Sendable {
    /// The words of each rule.
    private var rules: [[Substring]] = []

    /// Reads the output of `nft list ruleset` or `iptables-save`, without Haven's own tables.
    public init(_ text: String) {
        var isOwn: Bool = false
        for line in text.split(separator: "\n") {
            let words: [Substring] = line.split(whereSeparator: " \t,{}/".contains)
            if line.hasPrefix("table ") { isOwn = words.dropFirst(2).first == "haven" }
            if !isOwn { rules.append(words) }
            if line == "}" { isOwn = false }
        }
    }

    /// Whether a rule treats this address specially.
    public func names(_ address: IPAddress) -> Bool {
        let text: Substring = address.description[...]
        return rules.contains { $0.contains(text) }
    }

    /// Whether a rule may answer a connection to this port with a reset, as a closed port does.
    public func mayReset(_ port: UInt16) -> Bool {
        rules.contains { words in
            guard words.contains("tcp-reset") || words.firstRange(of: ["tcp", "reset"]) != nil else { return false }
            guard let index: Int = words.firstIndex(where: { $0.contains("dport") }) else { return true }
            // A negation, a range or a named set may cover any port.
            let ports: [UInt16] = words[(index + 1)...].lazy.map { UInt16($0) }.prefix { $0 != nil }.compactMap(\.self)
            return ports.isEmpty || ports.contains(port) || words.contains("!")
        }
    }
}
