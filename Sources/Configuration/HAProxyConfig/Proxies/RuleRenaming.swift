/// Puts Haven's names of backends, stick tables and servers into the words of a rule.
struct RuleRenaming {
    private static let tableReaders: [String] = ["sc_", "sc0_", "sc1_", "sc2_", "src_", "table_", "in_table"]

    let topology: Topology
    /// The proxy that has the rule.
    let owner: Int

    func apply(to words: [String]) -> [String] {
        words.indices.map { index in
            let namesTable: Bool = index >= 3 && words[index - 1] == "table" && words[index - 3].hasPrefix("track-sc")
            return namesTable ? table(words[index]) : renameArguments(in: words[index])
        }
    }

    /// Haven's name for a server of a proxy.
    func server(_ name: String, of proxy: Int) -> String {
        ServerConverter.names(in: topology.proxies[proxy]).first { $0.old == name }?.new ?? name
    }

    /// A frontend and a backend may share a name, but only one of them can have a table.
    private func table(_ name: String) -> String {
        topology.proxies.firstIndex { $0.name == name && !$0["stick-table"].isEmpty }.map { topology.names[$0] } ?? name
    }

    private func renameArguments(in word: String) -> String {
        var result: String = ""
        var rest: Substring = word[...]
        while let open: Substring.Index = rest.firstIndex(of: "("),
            let close: Substring.Index = rest[open...].firstIndex(of: ")")
        {
            let function: String = String(rest[..<open].reversed().prefix { !",[!".contains($0) }.reversed())
            result += rest[...open] + renamed(String(rest[open..<close].dropFirst()), of: function) + ")"
            rest = rest[close...].dropFirst()
        }
        return result + rest
    }

    private func renamed(_ arguments: String, of function: String) -> String {
        if function == "nbsrv" { return topology.renamed[arguments] ?? arguments }
        if function == "srv_is_up" {
            let parts: [String] = arguments.split(separator: "/", maxSplits: 1).map(String.init)
            guard parts.count == 2 else { return server(arguments, of: owner) }
            return topology.backend(named: parts[0]).map { "\(topology.names[$0])/\(server(parts[1], of: $0))" }
                ?? arguments
        }
        guard Self.tableReaders.contains(where: function.hasPrefix) else { return arguments }
        var parts: [String] = arguments.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
        let position: Int = function.hasPrefix("sc_") ? 1 : 0
        if position < parts.count { parts[position] = table(parts[position]) }
        return parts.joined(separator: ",")
    }
}
