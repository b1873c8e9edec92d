/// A password or key that shows itself only to code that asks for it by name.
///
/// Its description is `****`. It encodes as `****` too, unless the encoder carries `Secret.reveal`, which only
/// the replicated log and the link to the node's own runner do.
public struct Secret: Hashable, Codable, Sendable, CustomStringConvertible, CustomDebugStringConvertible {
    /// The secret itself; never to be logged, put on a command line or into an error.
    public let exposed: String

    /// Wraps a secret.
    public init(_ exposed: String) { self.exposed = exposed }

    /// What stands in the place of a secret that was not to be shown; coming back, it means "the one that is stored".
    public static let masked = Secret("****")

    /// Whether a fence agent's parameter of that name holds a secret, going by the names in use among fence-agents.
    ///
    /// Files and programs that a secret is taken from are none.
    public static func isNamed(_ parameter: String) -> Bool {
        let name = parameter.lowercased().replacing("-", with: "_")
        if sources.contains(where: name.hasSuffix) { return false }
        return words.contains { name.contains($0) }
    }

    /// Whether a resource's parameter, an option or a header of that name holds a secret.
    ///
    /// This is wider than `isNamed`, which decides how a value is stored and so cannot grow.
    public static func isNamedInResource(_ parameter: String) -> Bool {
        let name: String = parameter.lowercased()
        return isNamed(name) || endings.contains(where: name.hasSuffix)
    }

    /// Whether a named value is a secret, and not a switch or the path of a file that holds one.
    public static func isValue(_ value: String, named name: String) -> Bool {
        guard !value.isEmpty, isNamedInResource(name), Bool(word: value) == nil else { return false }
        return
            !(value.hasPrefix("/")
            && ["_key", "-key", "file", "path", "dir"].contains(where: name.lowercased().hasSuffix))
    }

    private static let endings: [String] = ["cookie", "pwd", "pass", "passphrase", "_key", "-key", "authorization"]

    private static let words = ["passw", "secret", "token", "api_key", "apikey", "hexadecimal_kg", "community"]
    private static let sources = ["_file", "_path", "_script"]

    /// `****`.
    public var description: String { "****" }
    /// `****`.
    public var debugDescription: String { "****" }

    /// Set to `true` in the `userInfo` of an encoder whose output stays in files and channels that may hold secrets.
    public static let reveal: CodingUserInfoKey = {
        guard let key = CodingUserInfoKey(rawValue: "haven.secret.reveal") else { preconditionFailure("literal key") }
        return key
    }()

    /// Decodes the text.
    public init(from decoder: any Decoder) throws { exposed = try decoder.singleValueContainer().decode(String.self) }

    /// Encodes the text, or `****`.
    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(encoder.userInfo[Self.reveal] as? Bool == true ? exposed : description)
    }
}
