import Primitives
import Testing

@Suite
struct TextTableTests {
    @Test
    func `Columns are as wide as their longest cell`() {
        #expect(TextTable.text([["host", "a", "note"], ["é", "long", "x"]]) == "host  a     note\né     long  x   ")
    }

    @Test
    func `Rows may be short or missing`() {
        #expect(TextTable.text([["a"], [], ["bb", "c"]]) == "a \n\nbb  c")
        #expect(TextTable.text([]).isEmpty)
    }
}
