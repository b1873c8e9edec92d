import Bytes
import Testing

@Suite
struct Base64Tests {
    @Test(arguments: [
        ("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("foob", "Zm9vYg=="), ("fooba", "Zm9vYmE="),
        ("foobar", "Zm9vYmFy"),
    ])
    func `Base64 is that of RFC 4648 section 10`(text: String, expected: String) {
        #expect(Base64.encode(Array(text.utf8)) == expected)
        #expect(Base64.decode(expected.utf8.filter { $0 != UInt8(ascii: "=") }, .standard) == Array(text.utf8))
    }

    @Test(arguments: [(Base64.Alphabet.standard, "+/"), (.url, "-_")])
    func `An alphabet has its 64 digits and no others`(alphabet: Base64.Alphabet, last: String) {
        let digits: [UInt8] = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789\(last)".utf8)
        #expect((0..<64).map { Base64.digit(of: $0, alphabet) } == digits)
        for byte in UInt8.min...UInt8.max {
            #expect(Base64.value(of: byte, alphabet).map { Int($0) } == digits.firstIndex(of: byte))
        }
    }

    @Test
    func `The URL form has no padding`() {
        #expect(Base64.encode([0xFB, 0xFF], .url) == "-_8")
        #expect(Base64.decode("-_8".utf8, .url) == [0xFB, 0xFF])
        #expect(Base64.decode("-_8=".utf8, .url) == nil)
    }
}
