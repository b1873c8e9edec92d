/// A manual page in the man macros of roff.
struct ManPage {
    let name: String
    private var lines: [String]

    var text: String { lines.joined(separator: "\n") + "\n" }

    init(name: String, summary: String, section: String, version: String) {
        self.name = name
        lines = [
            ".TH \(Self.escaped(name.uppercased())) \(section) \"\" \"Haven \(version)\" \"Haven Manual\"",
            // Hyphenating or stretching a command line makes it hard to copy.
            ".nh", ".ad l", ".SH NAME", "\(Self.escaped(name)) \\- \(Self.escaped(summary))",
        ]
    }

    mutating func heading(_ title: String) { lines.append(".SH \"\(Self.escaped(title))\"") }

    mutating func subheading(_ title: String) { lines.append(".SS \"\(Self.escaped(title))\"") }

    /// Keeps the line breaks of the text, which separate its examples.
    mutating func paragraphs(_ text: String?) {
        for paragraph in (text ?? "").split(separator: "\n\n") {
            lines.append(".PP")
            lines.append(paragraph.split(separator: "\n").map { Self.escaped(String($0)) }.joined(separator: "\n.br\n"))
        }
    }

    mutating func synopsis(command: String, arguments: [String]) {
        lines += [".PP", (["\\fB\(Self.escaped(command))\\fR"] + arguments.map(Self.escaped)).joined(separator: " ")]
    }

    mutating func item(_ term: String, _ text: String) {
        lines +=
            [".TP", "\\fB\(Self.escaped(term))\\fR"] + text.split(separator: "\n").map { Self.escaped(String($0)) }
    }

    /// Text that roff prints as it is, so that examples can be copied.
    private static func escaped(_ text: String) -> String {
        let pieces: [String] = text.unicodeScalars.map { scalar in
            switch scalar {
            case "\\": return "\\e"
            case "-": return "\\-"
            case "'": return "\\(aq"
            case "\"": return "\\(dq"
            case "`": return "\\(ga"
            case "^": return "\\(ha"
            case "~": return "\\(ti"
            case _ where scalar.isASCII: return String(scalar)
            default:
                let digits: String = String(scalar.value, radix: 16, uppercase: true)
                return "\\[u\(String(repeating: "0", count: max(0, 4 - digits.count)))\(digits)]"
            }
        }
        return (text.hasPrefix(".") ? "\\&" : "") + pieces.joined()
    }
}
