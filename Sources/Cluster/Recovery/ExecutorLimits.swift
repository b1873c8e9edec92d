/// Bounds of a node's executor.
public enum ExecutorLimits {
    /// How many probes and monitors run at once.
    public static let concurrentChecks = 16
    /// How many starts run at once; those that a virtual IP waits for are counted separately.
    public static let concurrentStarts = 32
    /// How many planned stops run at once, apart from those that a virtual IP waits for.
    public static let concurrentStops: Int = 16
}
