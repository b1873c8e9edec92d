/// Finds secrets in text by what precedes them: `password=`, `--token`, `Bearer`, or the user in a URL.
public struct SecretScanner: Sendable {
    private typealias Bytes = ArraySlice<UInt8>

    private static let valueEnds: Set<UInt8> = Set(" \t\r\"'\\&".utf8)
    /// Keywords that take a header's name and then its value.
    private static let headerKeywords: Set<String> = [
        "set-header", "add-header", "replace-header", "replace-value", "hdr",
    ]

    /// The short options with which common clients take a password.
    private static let passwordOptions: [String: String] = [
        "mysql": "-p", "mysqladmin": "-p", "mariadb": "-p", "mariadb-admin": "-p", "redis-cli": "-a",
        "valkey-cli": "-a", "curl": "-u", "ipmitool": "-P",
    ]

    private let isGreedy: Bool

    /// Creates a scanner; a greedy one also takes the rest of a line after `token:` or a header's name in a rule.
    ///
    /// That suits a report, but would remove the cause from "cannot get a token: connection refused".
    public init(isGreedy: Bool = false) { self.isGreedy = isGreedy }

    /// The positions of the secrets, in order and without overlap.
    public func ranges(in text: ArraySlice<UInt8>) -> [Range<Int>] {
        text.split { $0 == 0x0A || $0 == 0x0D }.flatMap(ranges(inLine:))
    }

    /// The short option with which a program takes a password; nil if none is known.
    public static func passwordOption(of program: String) -> String? {
        program.split(separator: "/").last.flatMap { passwordOptions[String($0)] }
    }

    private func ranges(inLine line: Bytes) -> [Range<Int>] {
        var found: [Range<Int>] = []
        var rest: Bytes = line
        var previous: String = ""
        var option: String?
        while let start: Int = rest.firstIndex(where: Self.isNameByte) {
            let word: Bytes = rest[start...].prefix(while: Self.isNameByte)
            if rest[..<start].contains(where: "|;&".utf8.contains) { option = nil }
            rest = rest[word.endIndex...]
            let name: String = String(decoding: word, as: UTF8.self)
            let isArgument: Bool = line[..<start].last == UInt8(ascii: "(") && rest.first == UInt8(ascii: ")")
            let isInRule: Bool = isGreedy && (isArgument || Self.headerKeywords.contains(previous))
            let secret: Bytes? =
                isInRule && Secret.isNamedInResource(name)
                ? Self.remainder(of: rest.dropFirst())
                : option.flatMap { Self.value(ofOption: $0, at: line[start...]) } ?? secret(after: name, in: rest)
            if let secret, !secret.isEmpty {
                found.append(secret.indices)
                rest = rest[secret.endIndex...]
            }
            previous = name
            if rest.first == 0x20 { option = Self.passwordOptions[name] ?? option }
        }
        return found
    }

    private func secret(after name: String, in rest: Bytes) -> Bytes? {
        if rest.starts(with: "://".utf8) { return Self.password(inAuthority: rest.dropFirst(3)) }
        if name == "Bearer" || name == "Basic", rest.first == 0x20 {
            let value: Bytes = Self.value(at: rest.dropFirst())
            let isProse: Bool =
                value.dropFirst().allSatisfy { $0 >= 0x61 && $0 <= 0x7A } || value.starts(with: "realm".utf8)
            return isProse && !isGreedy ? nil : value
        }
        // A persistence cookie's name and a server's cookie value are not secrets.
        guard name != "cookie", let value: Bytes = value(of: name, in: rest) else { return nil }
        let text: String = String(decoding: value, as: UTF8.self)
        let namesFile: Bool = text.hasPrefix("@/") || text.hasPrefix("@FILE")
        return !namesFile && Secret.isValue(text, named: name) ? value : nil
    }

    /// What is assigned to a secret's name, or follows it as an option's argument.
    private func value(of name: String, in rest: Bytes) -> Bytes? {
        let separator: Bytes = rest.prefix { " \\\"'".utf8.contains($0) }
        let sign: UInt8? = rest[separator.endIndex...].first
        let isAssigned: Bool = sign == UInt8(ascii: "=") || sign == UInt8(ascii: ":")
        let isOption: Bool = name.hasPrefix("--") && rest.first == 0x20 && sign != UInt8(ascii: "-")
        guard isAssigned || isOption, Secret.isNamedInResource(name) else { return nil }
        guard isAssigned else { return Self.value(at: rest.drop { $0 == 0x20 }) }
        let start: Bytes = rest[(separator.endIndex + 1)...].drop { $0 == 0x20 }
        if start.first == 0x22 || start.first == 0x27 || start.starts(with: #"\""#.utf8) {
            return Self.value(at: start)
        }
        // In JSON only strings can be secrets, and anything else must stay valid.
        if separator.contains(0x22) { return nil }
        if sign == UInt8(ascii: "=") { return Self.value(at: start) }
        if isGreedy { return Self.remainder(of: start) }
        let header: String = name.lowercased()
        let isHeader: Bool = header.hasPrefix("x-") || header.hasSuffix("authorization") || header == "cookie"
        return isHeader ? start.prefix { !"\\\"'".utf8.contains($0) } : nil
    }

    private static func value(ofOption option: String, at text: Bytes) -> Bytes? {
        guard text.starts(with: option.utf8) else { return nil }
        // After MySQL's `-p`, a separate argument is the database.
        let found: Bytes = value(at: text.dropFirst(option.utf8.count).drop { $0 == 0x20 && option != "-p" })
        return found.first == UInt8(ascii: "$") ? nil : found
    }

    /// The content of quotes, or else the next word.
    private static func value(at text: Bytes) -> Bytes {
        let opening: Bytes = text.starts(with: #"\""#.utf8) ? text.prefix(2) : text.prefix(1)
        guard opening.last == 0x22 || opening.last == 0x27 else { return text.prefix { !valueEnds.contains($0) } }
        var end: Int = opening.endIndex
        while end < text.endIndex, !text[end...].starts(with: opening) { end += text[end] == 0x5C ? 2 : 1 }
        return text[opening.endIndex..<min(end, text.endIndex)]
    }

    /// The rest of a line, without the quote that closes its string in YAML or JSON.
    private static func remainder(of text: Bytes) -> Bytes {
        let content: Bytes = text.last == UInt8(ascii: ",") ? text.dropLast() : text
        return content.last == 0x22 ? content.dropLast() : text
    }

    /// The password in `user:password@host`; with several hosts, as in oslo's `transport_url`, all up to the last.
    private static func password(inAuthority text: Bytes) -> Bytes? {
        var authority: Bytes = text.prefix { !" \t\"/".utf8.contains($0) }
        // What follows the colon is no port, so it is a password with a slash, as base64 has.
        let afterColon: Bytes = authority.drop { $0 != UInt8(ascii: ":") }.dropFirst()
        if !authority.contains(where: "@[".utf8.contains), afterColon.contains(where: { !(0x30...0x39).contains($0) }) {
            authority = text.prefix { !" \t\"".utf8.contains($0) }
        }
        guard let end: Int = authority.lastIndex(of: UInt8(ascii: "@")) else { return nil }
        return authority[..<end].firstIndex(of: UInt8(ascii: ":")).map { authority[($0 + 1)..<end] }
    }

    private static func isNameByte(_ byte: UInt8) -> Bool { isAlphanumeric(byte) || "-_.".utf8.contains(byte) }

    static func isAlphanumeric(_ byte: UInt8) -> Bool {
        (byte >= 0x30 && byte <= 0x39) || (byte | 0x20 >= 0x61 && byte | 0x20 <= 0x7A)
    }
}
