/// What a node has too little of for a resource.
public struct Shortage: Hashable, Sendable {
    /// What it is, such as memory.
    public var name: String
    /// How much is needed: by the resource, or by all that must run together.
    public var needed: Int
    /// How much is left.
    public var left: Int

    /// States all three.
    public init(of name: String, needed: Int, left: Int) {
        self.name = name
        self.needed = needed
        self.left = left
    }
}
