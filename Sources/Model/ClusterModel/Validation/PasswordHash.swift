import Primitives
public import RuleLanguage

/// The forms of password hashes that the proxy verifies: those of libxcrypt's crypt(5), and htpasswd's `$apr1$`.
public enum PasswordHash {
    /// How to make a hash that is accepted.
    public static let remedy: String = "make one with openssl passwd -6 or htpasswd -B"

    /// The characters after the last `$`, by method.
    private static let digestLengths: [Substring: Int] = [
        "1": 22, "apr1": 22, "md5": 22, "3": 32, "5": 43, "6": 86, "7": 43, "y": 43, "gy": 43, "sha1": 28,
        "2a": 53, "2b": 53, "2x": 53, "2y": 53,
    ]
    /// The schemes of htpasswd and LDAP that are written in braces.
    private static let bracedSchemes: [String] = ["{SHA}", "{SSHA}", "{MD5}", "{SMD5}", "{CRYPT}"]

    /// Whether a text is meant as a hash, valid or not, rather than as the password itself.
    public static func resemblesHash(_ text: String) -> Bool {
        text.hasPrefix("$") && text.count { $0 == "$" } >= 3 || bracedSchemes.contains(where: text.hasPrefix)
    }

    /// Why no password can match a hash, without quoting it; nil if one can.
    public static func fault(of hash: String) -> String? {
        if let scheme: String = bracedSchemes.first(where: hash.hasPrefix) {
            return "its password hash has the scheme \(scheme), which is not supported"
        }
        guard hash.hasPrefix("$") else { return isDES(hash) ? nil : "its password is not a hash" }
        let fields: [Substring] = hash.dropFirst().split(separator: "$", omittingEmptySubsequences: false)
        let method: Substring = fields[0].hasPrefix("md5,rounds=") ? "md5" : fields[0]
        guard let length: Int = digestLengths[method] else {
            return "its password hash has a method that is not supported"
        }
        let digest: Substring = fields[fields.count - 1]
        let isWhole: Bool =
            digest.count == length && isBase64(digest) && accepts(Array(fields.dropFirst().dropLast()), for: method)
        return isWhole ? nil : "its password hash is truncated or damaged"
    }

    /// Whether the fields between method and digest are ones that hashing would reproduce.
    private static func accepts(_ settings: [Substring], for method: Substring) -> Bool {
        guard let last: Substring = settings.last else { return false }
        switch (method, settings.count) {
        case ("apr1", 1): return last.utf8.count <= 8
        case ("1", 1): return isSalt(last, longest: 8)
        case ("5", 1), ("6", 1): return isSalt(last, longest: 16) && !last.hasPrefix("rounds=")
        case ("5", 2), ("6", 2):
            let rounds: Int = Int(settings[0].dropFirst("rounds=".count)) ?? 0
            return settings[0] == "rounds=\(rounds)" && (1000...999_999_999).contains(rounds)
                && isSalt(last, longest: 16)
        case ("2a", 1), ("2b", 1), ("2x", 1), ("2y", 1):
            return last.count == 2 && isBase64(last) && (4...31).contains(Int(last) ?? 0)
        case ("3", 1): return last.isEmpty
        case ("7", 1), ("y", 2), ("gy", 2), ("sha1", 2), ("md5", 1), ("md5", 2):
            return !settings[0].isEmpty && settings.allSatisfy(isBase64)
        default: return false
        }
    }

    /// The last character holds only four bits, which tells most plain passwords of this length from a hash.
    private static func isDES(_ hash: String) -> Bool {
        let isExtended: Bool = hash.hasPrefix("_")
        return hash.count == (isExtended ? 20 : 13) && isBase64(hash.dropFirst(isExtended ? 1 : 0))
            && hash.last.map { ".26AEIMQUYcgkosw".contains($0) } == true
    }

    private static func isSalt(_ text: Substring, longest: Int) -> Bool {
        text.utf8.count <= longest && text.utf8.allSatisfy { (0x21...0x7E).contains($0) && !"!*:;\\".utf8.contains($0) }
    }

    private static func isBase64(_ text: Substring) -> Bool {
        text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "." || $0 == "/") }
    }
}

extension UserList.User {
    /// Why the user could never log in; nil also for a masked password.
    public var hashFault: String? { isHashed && password != .masked ? PasswordHash.fault(of: password.exposed) : nil }
}
