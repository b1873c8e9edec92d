import CTLS

/// htpasswd's default hash, which crypt(3) does not know: md5crypt with another prefix.
enum ApacheMD5 {
    static let prefix: String = "$apr1$"

    private static let rounds: Int = 1000
    private static let longestSalt: Int = 8
    private static let alphabet: [UInt8] = Array(
        "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz".utf8
    )
    /// The bytes of the digest that are encoded together, most significant first.
    private static let groups: [[Int]] = [[0, 6, 12], [1, 7, 13], [2, 8, 14], [3, 9, 15], [4, 10, 5], [11]]

    /// Hashes a password with the salt of an existing hash; nil if the system forbids MD5.
    static func hash(_ password: [UInt8], like setting: String) -> [UInt8]? {
        let dollar: UInt8 = UInt8(ascii: "$")
        let salt: [UInt8] = Array(setting.utf8.dropFirst(prefix.count).prefix { $0 != dollar }.prefix(longestSalt))
        guard let alternate: [UInt8] = md5(password + salt + password) else { return nil }
        var input: [UInt8] = password + Array(prefix.utf8) + salt
        input += password.indices.map { alternate[$0 % alternate.count] }
        for bit in 0..<(Int.bitWidth - password.count.leadingZeroBitCount) {
            input.append((password.count >> bit) & 1 == 1 ? 0 : password[0])
        }
        guard var digest: [UInt8] = md5(input) else { return nil }
        for round in 0..<rounds {
            let isEven: Bool = round.isMultiple(of: 2)
            input = isEven ? digest : password
            if !round.isMultiple(of: 3) { input += salt }
            if !round.isMultiple(of: 7) { input += password }
            input += isEven ? password : digest
            guard let next: [UInt8] = md5(input) else { return nil }
            digest = next
        }
        return Array(prefix.utf8) + salt + [dollar] + encode(digest)
    }

    private static func encode(_ digest: [UInt8]) -> [UInt8] {
        groups.flatMap { (group: [Int]) -> [UInt8] in
            let value: Int = group.reduce(0) { $0 << 8 | Int(digest[$1]) }
            return (0...group.count).map { (position: Int) in alphabet[(value >> (6 * position)) & 63] }
        }
    }

    private static func md5(_ bytes: [UInt8]) -> [UInt8]? {
        var digest: [UInt8] = [UInt8](repeating: 0, count: 16)
        return EVP_Digest(bytes, bytes.count, &digest, nil, EVP_md5(), nil) == 1 ? digest : nil
    }
}
