import Bytes

/// Repairs what editors and export tools do to PEM files, so that OpenSSL finds every block.
public enum PEMText {
    /// The text of a file, with LF line ends and without byte order marks or indentation.
    ///
    /// Text outside the blocks may be in any encoding, such as the Latin-1 names that `openssl pkcs12` writes.
    public static func decode(_ bytes: [UInt8]) -> String {
        let text: String = DecodedText(bytes).text
        var output: [UInt8] = []
        output.reserveCapacity(text.utf8.count)
        var previous: UInt8 = 0
        for byte in text.utf8 {
            defer { previous = byte }
            switch byte {
            case 0x0D: output.append(0x0A)
            case 0x0A where previous == 0x0D: break
            case 0x20, 0x09: if let last: UInt8 = output.last, last != 0x0A { output.append(byte) }
            // Concatenated files have a byte order mark in the middle, and may lack the line end between two blocks.
            case 0xBF where output.suffix(2) == [0xEF, 0xBB]: output.removeLast(2)
            case UInt8(ascii: "B") where previous == dash && output.suffix(10) == joinedBoundaries:
                output.insert(0x0A, at: output.count - 5)
                output.append(byte)
            default: output.append(byte)
            }
        }
        return String(decoding: output, as: UTF8.self)
    }

    /// Why a file cannot be PEM text; nil if it can.
    public static func formatFault(_ bytes: some Sequence<UInt8>) -> String? {
        // DER and PKCS #12 start with a SEQUENCE of more than 255 bytes.
        bytes.starts(with: [0x30, 0x82]) ? "it is not in PEM format; convert it with openssl x509 or pkcs12" : nil
    }

    /// Whether the text has a private key block.
    public static func holdsKey(_ text: String) -> Bool { text.contains("PRIVATE KEY-----") }

    /// Whether the text has a certificate block.
    public static func holdsCertificate(_ text: String) -> Bool { text.contains("CERTIFICATE-----") }

    private static let dash: UInt8 = UInt8(ascii: "-")
    private static let joinedBoundaries: ArraySlice<UInt8> = ArraySlice(repeating: dash, count: 10)
}
