import AdminAPI
import Primitives

/// The table of `haven failover check`.
enum SurvivalText {
    static func text(_ view: SurvivalView) -> String {
        var rows: [[String]] = [["LOSS OF", "SERVICE", "DETAILS"]]
        for scenario in view.scenarios {
            let details: [String] = scenario.gaps.flatMap { gap in
                ["\(gap.summary): \(gap.reason)"] + (gap.remedy.map { ["-> \($0)"] } ?? [])
            }
            rows.append([
                scenario.title, scenario.continues ? "continues" : "ENDS", details.first ?? scenario.note ?? "",
            ])
            rows += details.dropFirst().map { ["", "", $0] }
        }
        let widths: [Int] = (0..<2).map { column in rows.map(\.[column].count).max() ?? 0 }
        var lines: [String] = rows.map { row in
            let cells: [String] = zip(row, widths).map { $0 + String(repeating: " ", count: $1 + 2 - $0.count) }
            return row[2].isEmpty ? cells[0] + row[1] : cells.joined() + row[2]
        }
        if !view.notRunning.isEmpty {
            lines.append("Not running now, even without a loss: \(view.notRunning.joined(separator: ", "))")
        }
        for (title, checks) in [("Could not start:", view.unprepared), ("Not verified:", view.notVerified)] {
            guard let checks else { continue }
            lines += [title] + checks.map { "  \($0.subject) on \($0.node): \($0.reason)" }
        }
        return TerminalText.joined(lines)
    }
}
