import Primitives
import Testing

@Suite
struct ZeroPaddingTests {
    @Test
    func `Numbers are padded, and never cut`() {
        #expect([0, 7, 42, 2026].map { $0.zeroPadded(to: 2) } == ["00", "07", "42", "2026"])
        #expect(UInt64(0xAB).zeroPadded(to: 16, radix: 16) == "00000000000000ab")
        #expect(UInt8(10).zeroPadded(to: 2, radix: 16, uppercase: true) == "0A")
    }
}
