import FoundationEssentials
import HAProxyConfig
import ImportReport
import TestSupport
import Testing

/// Removes each line and each option of the sample files in turn: the result or the report must change.
@Suite
struct SilentLossTests {
    /// An option with its arguments has at most this many words, like `hdr NAME VALUE`.
    private static let longestOption = 3
    /// What restates a default, or has no effect in HAProxy either, as `KEYWORD: WORDS`.
    private static let withoutEffect: Set<String> = ["balance: roundrobin", "bind: v4v6", "stick-table: type ip"]
    /// The sample files have these options only where they restate a default, or where HAProxy ignores them.
    private static let supplement = """
        global
          ssl-server-verify none
        defaults
          mode http
        listen a
          bind 192.0.2.1:80
          option httpchk
          http-check send hdr User-Agent "probe" meth HEAD
          server a 192.0.2.2:443 check ssl verify required ca-file /etc/ca.pem
          server b 192.0.2.3:443 ssl ca-file /etc/ca.pem
        listen b
          bind 192.0.2.1:81
          default-server ssl verify required ca-file /etc/ca.pem
          server a 192.0.2.2:443
        """

    private struct Sample {
        let folder: String
        let lines: [[String]]

        init(_ text: String, in folder: String) {
            self.folder = folder
            lines = text.split(separator: "\n")
                .map { $0.split(whereSeparator: \.isWhitespace).map(String.init).prefix { !$0.hasPrefix("#") } }
                .filter { !$0.isEmpty }.map(Array.init)
        }

        /// With other words in one line, which keeps its number.
        func imported(line: Int = 0, as words: [String]? = nil) -> [AnyHashable] {
            var changed = lines
            changed[line] = words ?? lines[line]
            let text = changed.map { $0.joined(separator: " ") + "\n" }.joined()
            let host = HAProxyHost(readFile: { try? String(contentsOfFile: "\(folder)/\($0)", encoding: .utf8) })
            let result = ImportedProxies(files: [HAProxyFile(name: "haproxy.cfg", text: text)], host: host)
            return [
                result.listeners, result.userLists, result.statsSockets, result.threads, result.hardStopAfter,
                result.findings.map(\.reportLine),
            ]
        }

        /// The whole line, and each run of words that may be an option.
        func removals(in line: Int) -> [Range<Int>] {
            let words = lines[line]
            let starts = words.indices.dropFirst().filter { words[$0].wholeMatch(of: /[a-z][a-z0-9-]*/) != nil }
            let hasOptions = [
                "server", "default-server", "bind", "http-check", "tcp-check", "cookie", "stick-table", "option", "log",
                "balance", "hash-type",
            ]
            guard hasOptions.contains(words[0]) else { return [words.indices] }
            return [words.indices]
                + starts.filter { $0 > 1 || !["server", "option"].contains(words[0]) }.flatMap { start in
                    (1...min(longestOption, words.count - start)).map { start..<(start + $0) }
                }
        }

        /// Lines that differ only in numbers and addresses are of one kind.
        func kind(of removal: Range<Int>, in line: Int) -> String {
            let words = lines[line]
            let removed =
                removal.lowerBound == 0
                ? words.prefix(words[0] == "option" || words[0] == "timeout" ? 2 : 1) : words[removal]
            return "\(words[0]): " + removed.map { $0.first?.isLetter == true ? $0 : "N" }.joined(separator: " ")
        }
    }

    private static func silentKinds(in folders: [String]) throws -> Set<String> {
        let files = try folders.flatMap { folder in
            try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0.hasSuffix(".cfg") }.sorted()
                .map { Sample(try String(contentsOfFile: "\(folder)/\($0)", encoding: .utf8), in: folder) }
        }
        let samples = files + [Sample(supplement, in: "/")]
        var (all, effective) = (Set<String>(), Set<String>())
        for sample in samples.sorted(by: { $0.lines.count < $1.lines.count }) {
            let original = sample.imported()
            var tried = Set<[String]>()
            for line in sample.lines.indices {
                for removal in sample.removals(in: line) {
                    let kind = sample.kind(of: removal, in: line)
                    guard !effective.contains(kind), !withoutEffect.contains(kind),
                        tried.insert([kind] + sample.lines[line][removal]).inserted
                    else { continue }
                    all.insert(kind)
                    var words = sample.lines[line]
                    words.removeSubrange(removal)
                    if sample.imported(line: line, as: words) != original { effective.insert(kind) }
                }
            }
        }
        try #require(effective.count > 100)
        return all.subtracting(effective)
    }

    @Test
    func `Nothing in the sample files is dropped in silence`() throws {
        let shared = ["real-configs", "more-configs"].map { Checkout.shared + "/data/haproxy/" + $0 }
        let folders = ["/Tests/Corpus/haproxy", "/Tests/Differential/files"].map { Checkout.root + $0 }
        let silent = try Self.silentKinds(in: folders + shared.filter { FileManager.default.fileExists(atPath: $0) })
        #expect(silent.sorted() == [])
    }
}
