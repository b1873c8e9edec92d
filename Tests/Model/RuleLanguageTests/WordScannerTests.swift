import RuleLanguage
import Testing

@Suite
struct WordScannerTests {
    private func tokens(_ text: String) -> [WordScanner.Token] {
        var scanner: WordScanner = WordScanner(Array(text.utf8)[...])
        var tokens: [WordScanner.Token] = []
        while let token: WordScanner.Token = scanner.next() { tokens.append(token) }
        return tokens
    }

    @Test
    func `A byte is reported with its quoting`() {
        #expect(tokens(#"$"$'""#) == [.bare(0x24), .quote, .doubleQuoted(0x24), .doubleQuoted(0x27), .quote])
        #expect(tokens(#"'\"'"#) == [.quote, .literal(0x5C), .literal(0x22), .quote])
    }

    @Test
    func `Only HAProxy's escapes are resolved`() {
        #expect(tokens(#"\ \\\"\'\t\r\n"# + "\\#") == " \\\"'\t\r\n#".utf8.map { .literal($0) })
        #expect(tokens("\\1\\\t\\") == [.backslash, .bare(0x31), .backslash, .bare(0x09), .backslash])
        #expect(tokens(#"\xfF\x+1"#) == [.hexadecimal(0xFF), .hexadecimal(nil), .bare(0x2B), .bare(0x31)])
        #expect(tokens(#"\x"#) == [.hexadecimal(nil)])
    }
}
