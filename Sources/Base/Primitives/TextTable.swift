/// Columns of text.
public enum TextTable {
    /// One line per row, with left-aligned cells two spaces apart, each padded to the width of its column.
    public static func text(_ rows: [[String]]) -> String {
        let widths: [Int] = (0..<(rows.map(\.count).max() ?? 0)).map { column in
            rows.compactMap { $0.dropFirst(column).first?.count }.max() ?? 0
        }
        return rows.map { row in
            zip(row, widths).map { $0 + String(repeating: " ", count: $1 - $0.count) }.joined(separator: "  ")
        }.joined(separator: "\n")
    }
}
