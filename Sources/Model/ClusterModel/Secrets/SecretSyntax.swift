import Primitives

/// How to find the secrets in a field that is stored as plain text.
///
/// The field stays valid with `****` in their place, so that an export can be read back.
enum SecretSyntax: Hashable {
    case text
    /// The value of a parameter, an option or a header of this name.
    case value(of: String)
    /// One argument of a command.
    case argument
    /// An argument that is secret from this byte on.
    case suffix(from: Int)
    /// What a health check sends.
    case payload
    /// A line of haproxy.cfg without its keyword.
    case rule

    /// The commands with which Redis, SMTP, FTP, POP3 and IMAP log in.
    private static let logins: Set<String> = ["AUTH", "PASS", "LOGIN"]

    func secrets(in text: String) -> [String] {
        let bytes: [UInt8] = Array(text.utf8)
        return ranges(in: bytes).map { String(decoding: bytes[$0], as: UTF8.self) }
    }

    func masking(_ text: String) -> String {
        let bytes: [UInt8] = Array(text.utf8)
        return String(decoding: Redactor.masking(ranges(in: bytes), in: bytes), as: UTF8.self)
    }

    private func ranges(in bytes: [UInt8]) -> [Range<Int>] {
        switch self {
        case .text: break
        case .value(let name):
            if Secret.isValue(String(decoding: bytes, as: UTF8.self), named: name) { return [bytes.indices] }
        case .argument:
            // The value of `--password=` is the rest of the argument, with any spaces and quotes.
            let name: ArraySlice<UInt8> = bytes.prefix { $0 != UInt8(ascii: "=") }
            let value: ArraySlice<UInt8> = bytes.dropFirst(name.count + 1)
            if name.first == UInt8(ascii: "-"),
                Secret.isValue(String(decoding: value, as: UTF8.self), named: String(decoding: name, as: UTF8.self))
            {
                return [value.indices]
            }
        case .suffix(let start): return bytes.count > start ? [start..<bytes.count] : []
        case .payload: return Self.credentials(in: bytes) + SecretScanner().ranges(in: bytes[...])
        case .rule: return RuleSecrets(bytes).ranges
        }
        return SecretScanner().ranges(in: bytes[...])
    }

    /// The last argument of each login command, or in Redis's array form the lines after it.
    private static func credentials(in bytes: [UInt8]) -> [Range<Int>] {
        var found: [Range<Int>] = []
        var isInArray: Bool = false
        for line in bytes.split(whereSeparator: { $0 == 0x0A || $0 == 0x0D }) {
            let words: [ArraySlice<UInt8>] = line.split(separator: 0x20)
            if isInArray {
                found.append(line.indices)
            } else if let command: Int = words.firstIndex(where: isLogin) {
                let arguments: ArraySlice<ArraySlice<UInt8>> = words[(command + 1)...]
                let password: ArraySlice<UInt8>? =
                    arguments.first { $0.first == 0x22 || $0.first == 0x27 } ?? arguments.last
                if let password { found.append(password.startIndex..<line.endIndex) }
                isInArray = words.count == 1
            }
        }
        return found
    }

    private static func isLogin(_ word: ArraySlice<UInt8>) -> Bool {
        logins.contains(String(decoding: word, as: UTF8.self).uppercased())
    }
}
