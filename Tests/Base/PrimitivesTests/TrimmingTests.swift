import Primitives
import Testing

@Suite
struct TrimmingTests {
    @Test(arguments: [("", ""), (" \t ", ""), ("a", "a"), ("  a b\n", "a b")])
    func `Only the ends are trimmed`(text: String, expected: String) {
        #expect(text.trimming(while: \.isWhitespace) == expected)
    }

    @Test
    func `A slice keeps its indices`() {
        #expect([0, 0, 1, 0, 2, 0].trimming { $0 == 0 }.indices == 2..<5)
    }
}
