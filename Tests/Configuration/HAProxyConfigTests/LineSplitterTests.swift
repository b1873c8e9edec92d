import RuleLanguage
import Testing

@testable import HAProxyConfig

@Suite
struct LineSplitterTests {
    @Test
    func `A backslash does not escape a tab character, as in HAProxy and in rules`() throws {
        let line: String = "a\\\tb \"c\\\td\" e\\ f \\$g \"\\$h\""
        let words: [String] = ["a\\", "b", "c\\\td", "e f", "\\$g", "$h"]
        #expect(LineSplitter.split(Array(line.utf8)[...], environment: [:]).words == words)
        #expect(try RuleText.words(line) == words)
    }
}
