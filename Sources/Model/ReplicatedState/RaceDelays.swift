import ClusterModel

/// The site's delays, in milliseconds, before each half of an even split fences the other.
public struct RaceDelays: Sendable {
    private let one: ClosedRange<Int64>
    private let other: ClosedRange<Int64>

    /// Takes them in any order.
    public init(_ one: ClosedRange<Int64>, _ other: ClosedRange<Int64>) { (self.one, self.other) = (one, other) }

    /// The longest of them.
    public var longest: Int64 { max(one.upperBound, other.upperBound) }
    /// How far apart they can be.
    public var spread: Int64 { longest - min(one.lowerBound, other.lowerBound) }
    /// Whether they put one half first, and so replace the default order.
    public var decideOrder: Bool {
        one != other && (one.upperBound <= other.lowerBound || other.upperBound <= one.lowerBound)
    }

    /// The wait for each rank of the default order, which random delays must not use up.
    public var addedGap: Duration { decideOrder ? .zero : FencingPlan.defaultRaceGap + .milliseconds(spread) }
}
