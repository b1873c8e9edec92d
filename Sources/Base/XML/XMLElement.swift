/// One element of a document, with what is inside it.
public struct XMLElement: Hashable, Sendable {
    /// Its name.
    public var name: String
    /// Its attributes.
    public var attributes: [String: String]
    /// The elements inside it, in order.
    public var children: [XMLElement]
    /// The text inside it, without that of its children, trimmed.
    public var text: String
    /// The line on which it begins, from 1.
    public var line: Int

    /// Reads a document.
    ///
    /// - Parameters:
    ///   - bytes: The document, in UTF-8.
    ///   - limits: How much of it is read, and what is refused.
    /// - Throws: Where and why reading stopped.
    public init(parsing bytes: [UInt8], limits: XMLLimits) throws(XMLError) {
        self = try XMLReader.root(of: bytes, limits)
    }

    init(name: String, line: Int) {
        self.name = name
        self.line = line
        attributes = [:]
        children = []
        text = ""
    }

    /// The first element of that name inside it.
    public func child(_ name: String) -> XMLElement? { children.first { $0.name == name } }

    /// All elements of that name inside it.
    public func children(_ name: String) -> [XMLElement] { children.filter { $0.name == name } }
}

/// How much of a document is read, and what is refused.
public struct XMLLimits: Hashable, Sendable {
    /// The longest document in bytes.
    public var longest: Int
    /// How deep elements nest.
    public var deepest: Int
    /// How many elements a document holds.
    public var mostElements: Int
    /// Whether only a well-formed document is read: without a document type, text before the first tag, or references
    /// that are unknown.
    ///
    /// Otherwise a document type is skipped and such references stay as they are written. Nothing is ever expanded or
    /// fetched.
    public var isStrict: Bool

    /// States all four.
    public init(longest: Int, deepest: Int, mostElements: Int, isStrict: Bool) {
        self.longest = longest
        self.deepest = deepest
        self.mostElements = mostElements
        self.isStrict = isStrict
    }
}

/// Why a document cannot be read.
public struct XMLError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The byte at which reading stopped.
    public var offset: Int
    /// The line of that byte, from 1.
    public var line: Int
    /// What was wrong there.
    public var reason: String

    init(offset: Int, in bytes: [UInt8], reason: String) {
        self.offset = offset
        line = 1 + bytes[..<min(offset, bytes.count)].count { $0 == UInt8(ascii: "\n") }
        self.reason = reason
    }

    /// The text form.
    public var description: String { "invalid XML at byte \(offset): \(reason)" }
}
