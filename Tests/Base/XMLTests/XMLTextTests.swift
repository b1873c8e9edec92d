import Testing
import XML

@Suite
struct XMLTextTests {
    @Test
    func `Markup is escaped`() {
        #expect(XMLText.escaped("<a b=\"c\">&'é") == "&lt;a b=&quot;c&quot;&gt;&amp;'é")
    }

    @Test(arguments: ["a&amp;<b>", "\"\u{301}", "<\u{338}"])
    func `An attribute is read back, even with a combining mark after markup`(value: String) throws {
        let limits: XMLLimits = XMLLimits(longest: 100, deepest: 2, mostElements: 2, isStrict: true)
        let document: String = "<a b=\"\(XMLText.escaped(value))\"/>"
        #expect(try XMLElement(parsing: Array(document.utf8), limits: limits).attributes["b"] == value)
    }
}
