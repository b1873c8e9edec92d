import Primitives

/// What stands on a line of a corosync.conf.
enum CorosyncLine: Hashable {
    /// `totem {`
    case open(String)
    /// `}`
    case close
    /// `token: 3000`
    case setting(String, String)
    /// Anything else that is not empty and no comment.
    case unknown

    /// The longest file; each line is kept while a file is read.
    static let longest = 1 << 20

    /// The lines of a file that say something, with their numbers left to the caller: empty ones are nil.
    static func parse(_ text: some StringProtocol) -> CorosyncLine? {
        let line = trimmed(text)
        if line.isEmpty || line.hasPrefix("#") { return nil }
        if line == "}" { return .close }
        if line.hasSuffix("{") {
            let name = trimmed(line.dropLast())
            return name.isEmpty || name.contains(":") ? .unknown : .open(name)
        }
        guard let colon = line.firstIndex(of: ":"), colon != line.startIndex else { return .unknown }
        return .setting(trimmed(line[..<colon]), trimmed(line[line.index(after: colon)...]))
    }

    /// All lines that say something.
    static func all(_ text: String) -> some Sequence<CorosyncLine> {
        text.prefix(longest).split(whereSeparator: isEnd).lazy.compactMap { parse($0) }
    }

    /// Whether a line ends there.
    static func isEnd(_ character: Character) -> Bool { character == "\n" || character == "\r\n" || character == "\r" }

    /// Whether a section of that name begins.
    func opens(_ name: String) -> Bool { self == .open(name) }

    private static func trimmed(_ text: some StringProtocol) -> String {
        String(text.trimming(while: \.isWhitespace))
    }
}
