import Bytes
import Testing

@Suite
struct JSONEscapeTests {
    @Test
    func `What JSON requires is always escaped`() {
        let pieces: [String] = "a\"\\\n\t\0é\u{85}".unicodeScalars.map { JSONEscape.text(of: $0, isPrintable: true) }
        #expect(pieces.joined() == #"a\"\\\n\u0009\u0000é"# + "\u{85}")
    }

    @Test
    func `Any character can be escaped by its UTF-16 code units`() {
        #expect(JSONEscape.text(of: "\u{2028}", isPrintable: false) == #"\u2028"#)
        #expect(JSONEscape.numeric("\"") == #"\u0022"#)
        #expect(JSONEscape.numeric("\u{1D11E}") == #"\ud834\udd1e"#)
    }
}
