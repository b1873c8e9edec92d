import Bytes
import Glibc
import ImportReport
import KeepalivedConfig

/// Finds the files that haproxy.cfg and keepalived.conf refer to, also in a copy of another host's `/etc`.
///
/// Only regular files are read, so that a reference to a pipe or a device cannot block the import.
struct ReferencedFiles {
    let host: HostAccess
    /// The directory that stands for `/`; nil for this host's own.
    let root: String?

    /// The most patterns that the braces of one `include` expand to, and the most files that one pattern matches.
    private static let maximumMatches: Int = 4096

    /// A map, pattern list or error page.
    ///
    /// HAProxy resolves a relative path in its working directory, which is unknown. This tries the import's own, then
    /// the directory of the configuration.
    func text(_ path: String, besides configuration: String, isPerNode: Bool = false) -> String? {
        // Each node's files may be in their own copy of /etc, which one --root cannot express.
        let copy: Substring? = configuration.ranges(of: "/etc/").last.map { configuration[..<$0.lowerBound] }
        let roots: [String] = (isPerNode ? [copy.map(String.init)].compactMap(\.self) : []) + [root ?? ""]
        let candidates: [String] =
            path.hasPrefix("/") ? roots.map { $0 + path } : ["./" + path, Self.directory(of: configuration) + path]
        guard let found: String = candidates.first(where: host.isFile), let bytes: [UInt8] = try? host.read(found)
        else {
            return nil
        }
        let decoded: DecodedText = DecodedText(bytes)
        return decoded.isValid ? decoded.text : nil
    }

    /// The files of an `include` line of keepalived.
    func included(_ pattern: String, parent: String, main: String) -> [KeepalivedFile] {
        // Each node's files may be in their own copy of /etc, which one --root cannot express.
        let copy: Substring? = main.ranges(of: "/etc/keepalived/").last.map { main[..<$0.lowerBound] }
        let ownRoot: String? = copy.flatMap { $0.isEmpty || $0 == "/usr/local" ? nil : String($0) }
        return Self.expandingBraces(pattern).flatMap { pattern in
            let start: String = pattern.hasPrefix("/") ? (ownRoot ?? root ?? "") + "/" : Self.directory(of: parent)
            return matches(of: pattern, in: start).compactMap { path in
                (try? host.read(path == "-" ? "./-" : path)).map {
                    KeepalivedFile(name: path, text: InputText($0).text)
                }
            }
        }
    }

    /// The directory of a path, ending in a slash; empty for the working directory.
    private static func directory(of path: String) -> String {
        path.lastIndex(of: "/").map { String(path[...$0]) } ?? ""
    }

    private func matches(of pattern: String, in start: String) -> [String] {
        var paths: [String] = [start]
        for (index, component) in pattern.split(separator: "/").map(String.init).enumerated() {
            paths = paths.prefix(Self.maximumMatches).flatMap { (path: String) -> [String] in
                let directory: String = index == 0 ? path : path + "/"
                guard component.contains(where: "*?[".contains) else { return [directory + component] }
                let names: [String] = host.entries(directory.isEmpty ? "." : directory) ?? []
                return names.filter { fnmatch(component, $0, FNM_PERIOD) == 0 }.sorted().map { directory + $0 }
            }
        }
        return paths.filter(host.isFile)
    }

    /// Expands `{a,b}`, innermost braces first.
    private static func expandingBraces(_ pattern: String) -> [String] {
        var results: [String] = []
        var pending: [String] = [pattern]
        for _ in 0..<maximumMatches {
            guard let next: String = pending.popLast() else { break }
            guard let close: String.Index = next.firstIndex(of: "}"),
                let open: String.Index = next[..<close].lastIndex(of: "{")
            else {
                if !results.contains(next) { results.append(next) }
                continue
            }
            let choices: [Substring] = next[open..<close].dropFirst().split(
                separator: ",",
                omittingEmptySubsequences: false
            )
            pending += choices.prefix(maximumMatches - min(pending.count, maximumMatches)).reversed().map { choice in
                String(next[..<open] + choice + next[close...].dropFirst())
            }
        }
        return results
    }
}
