import AdminAPI
import Primitives

/// The output of `config log`.
enum VersionLogText {
    static func text(_ views: [VersionView]) -> String {
        TextTable.trimmedLines([["VERSION", "TIME", "BY", "CHANGES"]] + views.map(row)).joined(separator: "\n")
    }

    private static func row(_ view: VersionView) -> [String] {
        let author: String =
            view.user.map { "\($0) on \(view.node ?? "?")" } ?? (view.time == nil ? "-" : "the cluster")
        return ["\(view.version)", view.time.map(TimeText.date) ?? "-", author, changes(view)]
    }

    private static func changes(_ view: VersionView) -> String {
        guard let previous: ConfigurationVersion = view.previous, let summary: String = view.summary else {
            return "(the oldest kept version)"
        }
        let count: ConfigurationVersion = view.version - previous
        let text: String = summary.isEmpty ? "no difference" : TerminalText.escaped(summary, keepingLines: false)
        return count == 1 ? text : "\(count) changes since version \(previous), merged: \(text)"
    }
}
