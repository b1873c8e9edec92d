import Primitives

extension TextTable {
    /// The lines without trailing spaces, which would wrap in a terminal when one last cell is long.
    static func trimmedLines(_ rows: [[String]]) -> [String] {
        text(rows).split(separator: "\n").map { String($0.trimming { $0 == " " }) }
    }
}
