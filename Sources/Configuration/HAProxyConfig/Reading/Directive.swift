/// A line of one of the input files.
struct SourceLine: Hashable, Comparable {
    /// The position of the file in the input.
    let file: Int
    /// From 1.
    let number: Int

    static func < (left: SourceLine, right: SourceLine) -> Bool {
        (left.file, left.number) < (right.file, right.number)
    }
}

/// A line that is neither empty nor a comment.
struct Directive {
    let line: SourceLine
    /// Never empty.
    ///
    /// Old spellings are replaced by current ones.
    var words: [String]
    /// Why the words may not be those that HAProxy sees.
    var defect: Explanation?
    /// Whether HAProxy can split the line, whatever its defect.
    let isValid: Bool
    /// What a finding may show of the line as it was written.
    let redaction: Redaction
    /// `no option …` or `default option …`; the prefix is not among the words.
    var isNegated: Bool = false
    /// Whether a proxy has it from a `defaults` section.
    var isInherited: Bool = false
    /// HAProxy evaluates `block` before `http-request`, and `req…` and `rsp…` lines after it, wherever they stand.
    var rank: Int = 0

    init(at line: SourceLine, _ split: LineSplitter.Result) {
        self.line = line
        words = split.words
        defect = split.defect
        isValid = split.isValid
        redaction = Redaction(split)
    }

    /// Such as `balance` or `timeout client`.
    var keyword: String { isOfFamily && words.count > 1 ? words[0] + " " + words[1] : words[0] }

    /// Whether its second word selects the setting.
    private var isOfFamily: Bool { words[0] == "option" || words[0] == "timeout" || words[0] == "monitor" }

    /// The words after the keyword.
    var arguments: [String] { Array(words.dropFirst(isOfFamily ? 2 : 1)) }

    /// The first argument; empty if there is none.
    var value: String { self[isOfFamily ? 2 : 1] }

    /// The words from `if` or `unless` on.
    var condition: ArraySlice<String> { words.drop { $0 != "if" && $0 != "unless" } }

    /// The word at an index; empty past the end.
    subscript(index: Int) -> String { index < words.count ? words[index] : "" }

    /// The words, and the arguments of the sample fetches and converters in them.
    var tokens: [Substring] {
        words.flatMap { word in [word[...]] + word.split { "(),[]!".contains($0) } }
    }
}

/// The keywords that open a section.
enum SectionKind: String, CaseIterable {
    case global, defaults, listen, frontend, backend, userlist
    case httpErrors = "http-errors"
    case peers, resolvers, mailers, cache, program, ring, traces, acme
    case fcgiApp = "fcgi-app"
    case logForward = "log-forward"
    case logProfile = "log-profile"
    case certificateStore = "crt-store"
}

/// A section with its lines.
struct Section {
    let kind: SectionKind
    let header: Directive
    var directives: [Directive] = []

    /// Empty if it has none.
    var name: String { kind == .defaults && header[1] == "from" && header.words.count == 3 ? "" : header[1] }

    /// The `defaults` section that it names with `from`.
    var parent: String? { header.words.dropFirst().dropLast().last == "from" ? header.words.last : nil }

    /// The header and the lines after it.
    var lines: [SourceLine] { [header.line] + directives.map(\.line) }
}
