/// Translates the keywords of HAProxy 1.x into their current form.
enum OldSpellings {
    private static let renamed: [String: [String]] = [
        "contimeout": ["timeout", "connect"], "clitimeout": ["timeout", "client"], "srvtimeout": ["timeout", "server"],
        "timeout contimeout": ["timeout", "connect"], "timeout clitimeout": ["timeout", "client"],
        "timeout srvtimeout": ["timeout", "server"], "redisp": ["option", "redispatch"],
        "redispatch": ["option", "redispatch"], "option forceclose": ["option", "httpclose"],
        "option accept-unsafe-violations-in-http-response": ["option", "accept-invalid-http-response"],
        "option accept-unsafe-violations-in-http-request": ["option", "accept-invalid-http-request"],
        "dispatch": ["server", "dispatch"],
    ]

    /// The line in current words, or unchanged if it has no exact equivalent.
    static func translate(_ original: Directive) -> Directive {
        var directive: Directive = original
        if ["no", "default"].contains(directive[0]), directive.words.count > 1 {
            directive.words.removeFirst()
            directive.isNegated = true
        }
        let keyword: String = directive.keyword
        let arguments: [String] = directive.arguments
        if let current: [String] = renamed[keyword] {
            directive.words = current + arguments
        } else if keyword == "block" {
            (directive.words, directive.rank) = (["http-request", "deny"] + arguments, -1)
        } else if keyword == "option originalto", arguments.isEmpty, !directive.isNegated {
            (directive.words, directive.rank) = (["http-request", "add-header", "X-Original-To", "%[dst]"], 3)
        } else if keyword == "http-error", arguments.count == 4, arguments[0] == "status", arguments[2] == "errorfile" {
            directive.words = ["errorfile", arguments[1], arguments[3]]
        } else if keyword == "http-request", directive[1] == "replace-uri",
            let action: [String] = PrefixRewrite.action(uri: directive[2], directive[3])
        {
            directive.words = [keyword] + action + arguments.dropFirst(3)
        } else if keyword.hasPrefix("req") || keyword.hasPrefix("rsp"), let action: [String] = headerAction(directive) {
            directive.words = [keyword.hasPrefix("req") ? "http-request" : "http-response"] + action
            directive.rank = action[0] == "add-header" ? 2 : 1
        }
        return directive
    }

    /// Whether a translated line deleted only the header lines with a certain value, which `del-header` cannot do.
    static func deletesByValue(_ directive: Directive) -> Bool {
        directive.rank == 1 && directive.value == "del-header"
            && directive.words.contains { $0.hasSuffix(".fhdr(\(directive[2]))") }
    }

    /// The action for `reqadd`, `reqidel`, `rspirep` and so on, which work on whole header lines.
    private static func headerAction(_ directive: Directive) -> [String]? {
        let operation: Substring = directive[0].dropFirst(3)
        let condition: [String] = Array(directive.words.dropFirst(operation.hasSuffix("rep") ? 3 : 2))
        if operation == "add" {
            guard let (name, value): (String, String) = header(directive[1][...]) else { return nil }
            return ["add-header", name, value.replacing("%", with: "%%")] + condition
        }
        guard directive[1].hasPrefix("^") else { return nil }
        let pattern: Substring = directive[1].dropFirst()
        let flags: String = operation.hasPrefix("i") ? "(?i)" : ""
        switch (operation, header(pattern)) {
        case ("del", nil), ("idel", nil):
            let start: Substring = pattern.hasSuffix(".*") ? pattern.dropLast(2) : pattern
            return isName(start) ? ["del-header", String(start), "-m", "beg"] + condition : nil
        case ("del", let (name, value)?), ("idel", let (name, value)?):
            if ["", ".*", ".*$", "(.*)", "(.*)$"].contains(value) { return ["del-header", name] + condition }
            return ["del-header", name] + valueTest(name, "\(flags)^\(value)", directive[0], condition)
        case ("rep", let (name, value)?), ("irep", let (name, value)?):
            guard let (other, replacement): (String, String) = header(directive[2][...]),
                other.lowercased() == name.lowercased()
            else { return nil }
            return ["replace-header", name, "\(flags)^\(value)", replacement.replacing("%", with: "%%")] + condition
        case ("rep", nil), ("irep", nil):
            if let action: [String] = appending(directive[2], to: pattern) { return action + condition }
            guard directive[0].hasPrefix("req") else { return nil }
            return PrefixRewrite.action(requestLine: directive[1], directive[2], flags: flags).map { $0 + condition }
        case ("deny", let (name, value)?), ("ideny", let (name, value)?):
            return ["deny"] + valueTest(name, "\(flags)^\(value)", directive[0], condition)
        default: return nil
        }
    }

    /// The action for `(Name:.*)` and `\1TEXT`, which add text to the end of a header.
    private static func appending(_ replacement: String, to pattern: Substring) -> [String]? {
        guard pattern.hasPrefix("("), let (name, value): (String, String) = header(pattern.dropFirst()),
            value == ".*)" || value == ".*)$", replacement.hasPrefix("\\1"), !replacement.dropFirst().contains("\\")
        else { return nil }
        return ["replace-header", name, "(.*)", replacement.replacing("%", with: "%%")]
    }

    /// A condition that holds if a header's value matches and the line's own condition holds.
    private static func valueTest(_ name: String, _ regex: String, _ keyword: String, _ own: [String]) -> [String] {
        let test: [String] = [
            "{", "\(keyword.hasPrefix("req") ? "req" : "res").fhdr(\(name))", "-m", "reg", regex, "}",
        ]
        if own.first == "unless" { return own + ["||", "!"] + test }
        return ["if"] + test + own.dropFirst().flatMap { $0 == "or" || $0 == "||" ? [$0] + test : [$0] }
    }

    /// The parts of `Name: value`.
    private static func header(_ line: Substring) -> (String, String)? {
        guard let colon: Substring.Index = line.firstIndex(of: ":"), isName(line[..<colon]) else { return nil }
        var value: Substring = line[colon...].dropFirst()
        if let blank: String = [" *", " +", "\\s*", "\\s+", "\\s"].first(where: value.hasPrefix) {
            value = value.dropFirst(blank.count)
        }
        return (String(line[..<colon]), String(value.drop { $0 == " " }))
    }

    private static func isName(_ text: Substring) -> Bool {
        !text.isEmpty && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-" || $0 == "_") }
    }
}

extension OldSpellings {
    /// The arguments without each `%` before punctuation; nil unless exactly one word before the condition has any.
    static func withoutStrayPercent(_ rule: Directive) -> [String]? {
        let action: [String] = rule.arguments.dropLast(rule.condition.count)
        let cleaned: [String] = action.map { word in
            var text: String = ""
            var isAfterPercent: Bool = false
            for character in word {
                if isAfterPercent, !"%[{( \t".contains(character), !character.isLetter, !character.isNumber {
                    text.removeLast()
                }
                text.append(character)
                isAfterPercent = character == "%" && !isAfterPercent
            }
            return text
        }
        return zip(action, cleaned).count(where: !=) == 1 ? cleaned + rule.condition : nil
    }
}
