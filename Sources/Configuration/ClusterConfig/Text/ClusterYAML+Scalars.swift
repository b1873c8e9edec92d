internal import Bytes
internal import Yams

/// Strings as YAML.
extension ClusterYAML {
    /// A string without quotes where every YAML reader gives back the same text, and quoted otherwise.
    static func scalar(_ text: String) -> String { isPlain(text) ? text : quoted(text) }

    /// A string in double quotes, on one line.
    static func quoted(_ text: String) -> String {
        var quoted: String = "\""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\t": quoted += "\\t"
            case "\r": quoted += "\\r"
            default: quoted += JSONEscape.text(of: scalar, isPrintable: isPrintable(scalar))
            }
        }
        return quoted + "\""
    }

    /// YAML 1.1 cannot print controls and the last three of this list (§5.1), and breaks lines at U+2028 and U+2029.
    static func isPrintable(_ scalar: Unicode.Scalar) -> Bool {
        scalar.value >= 0x20 && !(0x7F...0x9F).contains(scalar.value)
            && ![0x2028, 0x2029, 0xFEFF, 0xFFFE, 0xFFFF].contains(scalar.value)
    }

    private static func isPlain(_ text: String) -> Bool {
        func startsPlainly(_ byte: UInt8) -> Bool {
            (0x2F...0x39).contains(byte) || (0x61...0x7A).contains(byte | 0x20)
        }
        guard let first: UInt8 = text.utf8.first, startsPlainly(first), !text.hasSuffix(":"),
            text.utf8.allSatisfy({ startsPlainly($0) || "._-:".utf8.contains($0) })
        else { return false }
        if text == "true" || text == "false" || Int(text)?.description == text { return true }
        // Ansible and other tools that rewrite the file would turn `yes` into `true`, and `0x10` into `16`.
        let mayHaveType: Bool = (0x30...0x39).contains(first) || text.utf8.count <= "false".utf8.count
        return !mayHaveType || Resolver.default.resolveTag(of: Node(text)) == .str
    }
}
