/// What a proxy counts as in flight during a drain, in milliseconds.
public enum DrainLimits {
    /// How long a new connection is expected to send its first request.
    public static let freshConnection: Int64 = 1000
    /// How long after a response a keep-alive client is expected to send another request.
    public static let activeKeepAlive: Int64 = 250
    /// How long a TCP client that sent last is taken to wait for an answer.
    public static let answerWait: Int64 = 5000
    /// How long after any activity a TCP session is taken to be between two steps of one transaction.
    public static let activeSession: Int64 = 100
    /// How long a query stays in force, so that an agent that hangs cannot keep clients out.
    public static let queryLifetime: Int64 = 3000
    /// How long a writer's listener accepts nothing at most.
    public static let writerPause: Int64 = 1000

    /// How long a session must have been quiet to count as between transactions, after waiting so long for that.
    ///
    /// It shrinks to nothing over `writerPause`. Under steady load the wait then ends in one of the longer gaps, not
    /// at a random moment.
    public static func requiredQuiet(after waited: Int64) -> Int64 {
        activeSession * max(0, writerPause - waited) / writerPause
    }
}
