/// A certificate, key or CA file that does not exist on a node.
public struct MissingFile: Hashable, Codable, Sendable {
    /// Where it should be.
    public let path: String
    /// Whether it is a system path whose link may lead to a disk that is not mounted.
    public let isBehindLink: Bool

    /// Names the file.
    public init(_ path: String, isBehindLink: Bool) { (self.path, self.isBehindLink) = (path, isBehindLink) }
}
