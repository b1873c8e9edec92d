/// The escapes of a JSON string (RFC 8259 §7), which YAML's double quotes share.
public enum JSONEscape {
    /// The form `\u001b`, which any character can take.
    public static func numeric(_ scalar: Unicode.Scalar) -> String {
        scalar.utf16.map { "\\u" + Hex.encode([UInt8($0 >> 8), UInt8($0 & 0xFF)]) }.joined()
    }

    /// A character as it is written between the quotes.
    ///
    /// Without `isPrintable`, it is escaped even where JSON does not require that.
    public static func text(of scalar: Unicode.Scalar, isPrintable: Bool) -> String {
        switch scalar {
        case "\"", "\\": "\\\(scalar)"
        case "\n": "\\n"
        default: isPrintable && scalar.value >= 0x20 ? String(scalar) : numeric(scalar)
        }
    }
}
