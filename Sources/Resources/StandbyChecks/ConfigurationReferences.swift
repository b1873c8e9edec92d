public import Primitives

/// The paths and accounts that a configuration file, a command line or a list of parameters names.
///
/// It knows no program's syntax. A word that is mistaken for a path exists on neither node, and so is no difference.
public struct ConfigurationReferences: Hashable, Sendable {
    /// A path, which may end in a pattern.
    public struct Path: Hashable, Sendable {
        /// It is absolute, and has no empty component.
        public let text: String
        /// Whether it is on a line that includes other files.
        public let isIncluded: Bool
    }

    /// The endings of configuration files.
    public static let suffixes: [String] = [".conf", ".cf", ".cfg", ".cnf", ".ini"]

    private static let separators: Set<UInt8> = Set(" \t\r\"'`=,;:<>(){}|&".utf8)
    private static let longestWord: Int = 255

    /// In the order of the text.
    public private(set) var paths: [Path] = []
    /// The words that follow a keyword such as `user` or `uid`.
    public private(set) var users: Set<String> = []
    /// The IPv4 addresses.
    public private(set) var addresses: Set<IPAddress> = []

    /// Reads a text; included paths may be relative to `directory`.
    public init(in text: [UInt8], directory: String? = nil) {
        // A script's first line names its interpreter.
        for line in text.trimmingPrefix("#!".utf8).split(separator: UInt8(ascii: "\n"))
        where line.first != UInt8(ascii: ";") {
            let words: [String] = line.prefix { $0 != UInt8(ascii: "#") }.split(
                whereSeparator: Self.separators.contains
            )
            .filter { $0.count <= Self.longestWord }.map { String(decoding: $0, as: UTF8.self) }
            let keyword: String = words.first?.lowercased() ?? ""
            let isIncluded: Bool = keyword.contains("include") || keyword == "." || keyword == "source"
            for (index, word) in words.enumerated() where !word.contains("$") && !word.hasPrefix("//") {
                if word.hasPrefix("/") {
                    add(word, isIncluded: isIncluded)
                } else if isIncluded, index == 1, let directory {
                    add("\(directory)/\(word)", isIncluded: true)
                } else if index > 0, Self.introducesUser(words[index - 1].lowercased()) {
                    users.insert(word)
                } else if word.first?.isNumber == true, let address: IPAddress = IPAddress(word) {
                    addresses.insert(address)
                }
            }
        }
    }

    /// Whether a program that is given only the directory would usually read this file.
    public static func isConventional(_ path: String) -> Bool {
        let parts: [Substring] = path.split(separator: "/").suffix(2)
        guard parts.count == 2 else { return false }
        return parts[0].hasSuffix(".d") || [parts[0], "main", "master"].contains(parts[1].prefix { $0 != "." })
    }

    private static func introducesUser(_ word: String) -> Bool {
        ["user", "username", "uid", "owner"].contains { word.hasSuffix($0) }
    }

    private mutating func add(_ path: String, isIncluded: Bool) {
        let normal: String = AbsolutePath.normalized(path)
        // Messages quote paths, so they must not be able to drive a terminal.
        let isPlain: Bool = normal.unicodeScalars.allSatisfy { $0.properties.generalCategory != .control }
        if normal != "/", isPlain { paths.append(Path(text: normal, isIncluded: isIncluded)) }
    }
}
