import Bytes

/// Removes the invisible characters that a file collects on its way from a web page, an old editor or `cat`.
enum PastedText {
    private static let noBreakSpace: [UInt8] = [0xC2, 0xA0]
    /// Ctrl-Z, with which DOS tools end a file.
    private static let endOfFile: UInt8 = 0x1A

    /// The text with ordinary indentation, and without byte order marks before a line or a final Ctrl-Z.
    static func cleaned(_ text: String) -> String {
        let lines: [[UInt8]] = TextLines.split(text).map { line in
            var rest: ArraySlice<UInt8> = ByteOrderMark.removed(from: Array(line))
            var indentation: Int = 0
            while rest.first == 0x20 || rest.first == 0x09 || rest.starts(with: noBreakSpace) {
                rest = rest.dropFirst(rest.starts(with: noBreakSpace) ? noBreakSpace.count : 1)
                indentation += 1
            }
            return [UInt8](repeating: 0x20, count: indentation) + rest
        }
        var bytes: [UInt8] = Array(lines.joined(separator: [0x0A]))
        if bytes.last == endOfFile { bytes.removeLast() }
        return String(decoding: bytes, as: UTF8.self)
    }
}
