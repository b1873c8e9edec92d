import Bytes
public import Primitives

/// One configuration file of HAProxy.
public struct HAProxyFile: Hashable, Sendable {
    /// The name by which findings refer to it.
    public var name: String
    /// The content; a byte order mark and CRLF line ends are accepted.
    public var text: String

    /// Describes a file.
    public init(name: String, text: String) {
        self.name = name
        self.text = text
    }

    /// Whether a text has a line that opens a section of haproxy.cfg.
    public static func recognizes(_ text: String) -> Bool {
        TextLines.split(text).contains { line in
            let words: [String] = LineSplitter.split(line, environment: [:]).words
            // The braces of other formats, such as nginx's `http {`, are no part of a section line.
            return words.first.flatMap(SectionKind.init) != nil && !words.contains { $0.hasSuffix("{") }
        }
    }
}

/// What HAProxy would learn from the host when it starts.
public struct HAProxyHost {
    let environment: [String: String]
    let readFile: (String) -> String?
    let resolve: (String) -> IPAddress?
    /// Whether a server's Unix socket is at its path as written, although `chroot` puts it elsewhere.
    public var ignoresChroot: (_ written: String, _ belowChroot: String) -> Bool = { _, _ in false }
    /// The cluster's protocol level while older nodes keep it down; lines that need a higher one are losses.
    public var protocolLevel: UInt8 = .max

    /// Describes a host.
    ///
    /// - Parameters:
    ///   - environment: The variables for `"${NAME}"`.
    ///   - readFile: The UTF-8 content at a path as a rule names it; nil if it cannot be read.
    ///   - resolve: The address of a host name in a `bind` line; nil if it has none.
    public init(
        environment: [String: String] = [:],
        readFile: @escaping (String) -> String? = { _ in nil },
        resolve: @escaping (String) -> IPAddress? = { _ in nil }
    ) {
        self.environment = environment
        self.readFile = readFile
        self.resolve = resolve
    }
}

/// The limits of an input, which keep the work of an import proportional to its size.
enum ImportLimits {
    /// Bytes of a line after its variables are expanded.
    static let lineBytes: Int = 65_536
    /// Bytes by which variables may lengthen all lines together.
    static let expandedBytes: Int = 16 << 20
    /// Sections of all files.
    static let sections: Int = 4096
    /// Lines of one section.
    static let sectionLines: Int = 16_384
    /// Lines of a `defaults` section with those that it inherits.
    static let defaultsLines: Int = 256
    /// Servers of one `server-template`, which is as many addresses as an answer yields.
    static let templateServers: Int = 64
    /// Nested parentheses and negations in an `.if` condition.
    static let conditionDepth: Int = 32
}
