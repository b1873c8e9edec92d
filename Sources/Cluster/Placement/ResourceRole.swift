/// What an instance of a resource does on its node, in Pacemaker's words.
public enum ResourceRole: Int, Hashable, Comparable, Codable, Sendable {
    /// Nothing.
    case stopped
    /// It runs; a resource that can be promoted runs unpromoted or promoted.
    case started
    /// It runs as one of the many (formerly slave).
    case unpromoted
    /// It runs as the one, or one of the few, that lead (formerly master).
    case promoted

    /// Orders by how much is done.
    public static func < (left: ResourceRole, right: ResourceRole) -> Bool { left.rawValue < right.rawValue }
}
