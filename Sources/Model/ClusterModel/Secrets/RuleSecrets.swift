import Primitives

/// Finds the literal credentials in a rule: header values that it sets, and strings that it compares with.
///
/// Regular expressions are left alone, because `****` is not a valid one.
struct RuleSecrets {
    private static let setters: Set<String> = ["set-header", "add-header", "hdr"]
    private static let stringMatches: Set<String> = ["str", "beg", "end", "sub"]
    private static let fetches: Set<String> = Set(
        ["hdr", "req.hdr", "req.fhdr", "cook", "req.cook", "urlp", "url_param"].flatMap { name in
            [name, "\(name)_beg", "\(name)_end", "\(name)_sub"]
        }
    )

    /// The arguments as they are written, with their quotes.
    private var written: [ArraySlice<UInt8>] = []
    private let words: [String]

    init(_ line: [UInt8]) {
        var (start, index): (Int, Int) = (0, 0)
        var quote: UInt8?
        while index < line.count {
            let byte: UInt8 = line[index]
            if byte == 0x5C, quote != 0x27 {
                index += 1
            } else if byte == quote {
                quote = nil
            } else if quote == nil, byte == 0x22 || byte == 0x27 {
                quote = byte
            } else if quote == nil, byte <= 0x20 {
                if start < index { written.append(line[start..<index]) }
                start = index + 1
            }
            index += 1
        }
        if start < line.count { written.append(line[start...]) }
        words = written.map { word in String(decoding: word.filter { $0 != 0x22 && $0 != 0x27 }, as: UTF8.self) }
    }

    var ranges: [Range<Int>] {
        let whole: [Int] = words.indices.filter(isHeaderValue) + words.indices.flatMap(patterns)
        let embedded: [Range<Int>] = written.flatMap { word in
            SecretScanner().ranges(in: word).filter { !word[$0].contains(where: #"[](){}\"'"#.utf8.contains) }
        }
        return whole.map { written[$0].indices } + (embedded.isEmpty || hasRegex ? [] : embedded)
    }

    private var hasRegex: Bool {
        words.contains { $0 == "reg" || $0.hasPrefix("replace-") || $0.contains("_reg") || $0.contains("regsub(") }
    }

    private func isHeaderValue(_ index: Int) -> Bool {
        guard index >= 2, Self.setters.contains(words[index - 2]) else { return false }
        let (name, value): (String, String) = (words[index - 1], words[index])
        guard Secret.isValue(value, named: name), name.lowercased() != "set-cookie" else { return false }
        // A value that is computed from the request or a map holds no secret itself.
        return !value.contains("%[") || value.contains("%[str(")
    }

    /// The patterns that follow a fetch such as `req.hdr(x-auth-token)`.
    private func patterns(after index: Int) -> Range<Int> {
        let parts: [Substring] = words[index].split { $0 == "(" || $0 == ")" }
        guard parts.count == 2, Self.fetches.contains(String(parts[0])), parts[1].lowercased() != "cookie",
            Secret.isNamedInResource(String(parts[1]))
        else { return 0..<0 }
        var rest: ArraySlice<String> = words[(index + 1)...].prefix { $0 != "}" }
        while rest.first?.hasPrefix("-") == true, let flag: String = rest.popFirst(), flag != "--" {
            guard ["-m", "-f", "-u"].contains(flag), let argument: String = rest.popFirst() else { continue }
            if flag == "-m", !Self.stringMatches.contains(argument) { return 0..<0 }
        }
        return rest.indices
    }
}
