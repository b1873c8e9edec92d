import HTTP1
import Testing

/// Heads are read eight bytes at a time: what is forbidden must be found wherever it stands, and nothing else.
@Suite
struct BytePlaceTests {
    private static let every = UInt8.min...UInt8.max
    /// Longer than two steps of eight bytes, and as long as no field that counts.
    private static let places = 0..<19

    /// A request with one byte of a piece replaced.
    private func isTaken(_ before: String, _ after: String, _ byte: UInt8, at place: Int) -> Bool {
        var piece = [UInt8](repeating: UInt8(ascii: "a"), count: Self.places.count)
        piece[place] = byte
        let bytes = Array(before.utf8) + piece + Array(after.utf8)
        return HeadReading.request(bytes).progress == .complete(end: bytes.count)
    }

    @Test
    func `A name has token characters only, in every place`() {
        let letters = Array("!#$%&'*+-.^_`|~0123456789".utf8)
        for byte in Self.every where byte != UInt8(ascii: ":") {
            let isLetter = (0x41...0x5A).contains(byte) || (0x61...0x7A).contains(byte)
            for place in Self.places {
                let taken = isTaken("GET / HTTP/1.1\r\nHost: a\r\n", ": x\r\n\r\n", byte, at: place)
                #expect(taken == (isLetter || letters.contains(byte)), "byte \(byte) at \(place)")
            }
        }
    }

    @Test
    func `A value has no control characters but tabs, in any place`() {
        for byte in Self.every {
            for place in Self.places {
                let taken = isTaken("GET / HTTP/1.1\r\nHost: a\r\nX-Y: ", "\r\n\r\n", byte, at: place)
                #expect(taken == (byte == 0x09 || (byte >= 0x20 && byte != 0x7F)), "byte \(byte) at \(place)")
            }
        }
    }

    @Test
    func `A target has neither blanks nor fragments nor bytes beyond ASCII, in any place`() {
        for byte in Self.every {
            for place in Self.places {
                let taken = isTaken("GET /", " HTTP/1.1\r\nHost: a\r\n\r\n", byte, at: place)
                let isAllowed = byte > 0x20 && byte < 0x7F && byte != UInt8(ascii: "#")
                #expect(taken == isAllowed, "byte \(byte) at \(place)")
            }
        }
    }

    @Test(arguments: ["Content-Length", "Transfer-Encoding"])
    func `A framing field is known in any case, and only with all of its letters`(name: String) {
        let value = name == "Content-Length" ? "5" : "chunked"
        for place in 0..<name.utf8.count {
            var bytes = Array(name.utf8)
            let letter = bytes[place]
            for byte in Self.every {
                bytes[place] = byte
                let text = Array("POST / HTTP/1.1\r\nHost: a\r\n".utf8) + bytes + Array(": \(value)\r\n\r\n".utf8)
                let read = HeadReading.request(text)
                guard read.progress == .complete(end: text.count) else { continue }
                let isSame = byte == letter || (letter != UInt8(ascii: "-") && byte == letter ^ 0x20)
                #expect((read.head.framing != .none) == isSame, "byte \(byte) at \(place)")
            }
        }
    }

    @Test
    func `A cookie is found behind others of any length`() {
        for count in 1...40 {
            let other = "x=" + String(repeating: "y", count: count)
            let text = "GET / HTTP/1.1\r\nHost: a\r\nCookie: \(other); SRV=B; z=1\r\n\r\n"
            let seen = HeadReading.forwarded(text, cookie: "SRV")
            #expect(seen?.contains("Cookie: \(other); z=1\r\n") == true)
        }
    }
}
