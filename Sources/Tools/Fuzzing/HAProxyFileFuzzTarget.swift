import Bytes
import HAProxyConfig
import ImportReport
import LoadBalancerModel
import Primitives
import RuleLanguage

/// Imports any bytes as a haproxy.cfg, which also stands for every file that its rules read.
enum HAProxyFileFuzzTarget {
    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        let text: String = String(decoding: bytes, as: UTF8.self)
        let host: HAProxyHost = HAProxyHost(environment: ["A": "1 2", "E": ""], readFile: { _ in text })
        let imported: ImportedProxies = ImportedProxies(files: [HAProxyFile(name: "f", text: text)], host: host)
        let lines: ClosedRange<Int> = 1...TextLines.split(text).count
        for finding in imported.findings {
            try BrokenPromise.unless(
                !finding.lines.isEmpty && finding.lines.allSatisfy(lines.contains),
                "a finding is not at a line of the file: \(finding)"
            )
        }
        let listed: Set<Int> = Set(imported.findings.flatMap(\.lines))
        for proxy in imported.proxies where proxy.listener == nil {
            try BrokenPromise.unless(listed.contains(proxy.line), "\(proxy.name) is left out without a finding")
        }
        let names: Set<String> = Set(imported.listeners.map(\.name))
        try BrokenPromise.unless(names.count == imported.listeners.count, "two listeners have one name")
        let hasFaults: Bool = imported.findings.contains { $0.kind == .fault }
        for listener in imported.listeners {
            try BrokenPromise.unless(NameRule.violation(listener.name) == nil, "\(listener.name) is no valid name")
            guard let rules: ListenerRules = listener.rules, !hasFaults else { continue }
            guard let parsed: ParsedRules = try? rules.parse(isHTTP: listener.mode == .http) else {
                throw BrokenPromise("the rules of \(listener.name) do not parse")
            }
            let pools: [String] = parsed.references.pools + [rules.defaultBackend].compactMap(\.self)
            try BrokenPromise.unless(names.isSuperset(of: pools), "\(listener.name) needs a pool that is left out")
        }
    }
}
