import Bytes
import Cryptography
import Testing

/// What sessions with management controllers are made of.
@Suite
struct ControllerCipherTests {
    private static func bytes(_ hex: String) throws -> [UInt8] { try #require(Hex.decode(hex)) }

    /// RFC 2202 case 1 and 3, RFC 4231 case 1 and 3.
    static let codes: [(HMACCode.Hash, key: String, message: String, code: String)] = [
        (
            .sha1, String(repeating: "0b", count: 20), "4869205468657265",
            "b617318655057264e28bc0b6fb378c8ef146be00"
        ),
        (
            .sha1, String(repeating: "aa", count: 20), String(repeating: "dd", count: 50),
            "125d7342b9ac11cd91a39af48aa17b4f63f175d3"
        ),
        (
            .sha256, String(repeating: "0b", count: 20), "4869205468657265",
            "b0344c61d8db38535ca8afceaf0bf12b881dc200c9833da726e9376c2e32cff7"
        ),
        (
            .sha256, String(repeating: "aa", count: 20), String(repeating: "dd", count: 50),
            "773ea91e36800e46854db8ebd09181a72959098b3ef8c122d9635514ced565fe"
        ),
    ]

    @Test(arguments: 0..<4)
    func `Codes are those of the standards`(index: Int) throws {
        let vector = Self.codes[index]
        let code = try HMACCode.code(vector.0, of: Self.bytes(vector.message), key: Self.bytes(vector.key))
        #expect(Hex.encode(code) == vector.code)
        #expect(code.count == vector.0.size)
    }

    @Test
    func `An empty key is one of zeros`() throws {
        let message = Array("x".utf8)
        #expect(
            try HMACCode.code(.sha1, of: message, key: [])
                == HMACCode.code(.sha1, of: message, key: [UInt8](repeating: 0, count: 20))
        )
    }

    @Test
    func `Blocks are chained as in SP 800-38A F.2.1, and back`() throws {
        let key = try Self.bytes("2b7e151628aed2a6abf7158809cf4f3c")
        let vector = try Self.bytes("000102030405060708090a0b0c0d0e0f")
        let text = try Self.bytes("6bc1bee22e409f96e93d7e117393172aae2d8a571e03ac9c9eb76fac45af8e51")
        let sealed = try AESCBC.encrypt(text, key: key, vector: vector)
        #expect(Hex.encode(sealed) == "7649abac8119b246cee98e9b12e9197d5086cb9b507219ee95db113a917678b2")
        #expect(try AESCBC.decrypt(sealed, key: key, vector: vector) == text)
    }

    @Test
    func `Sizes that are none of the algorithm's are refused`() {
        let block = [UInt8](repeating: 0, count: 16)
        for (text, key, vector) in [(15, 16, 16), (16, 15, 16), (16, 32, 16), (16, 16, 12)] {
            #expect(throws: CryptographyError.invalidSize) {
                try AESCBC.encrypt(
                    Array(repeating: 0, count: text),
                    key: Array(repeating: 0, count: key),
                    vector: Array(repeating: 0, count: vector)
                )
            }
        }
        #expect(throws: Never.self) { try AESCBC.decrypt([], key: block, vector: block) }
    }
}
