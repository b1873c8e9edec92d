import Balancing

/// The retry policy of a stream's pool.
extension Routes {
    /// What follows if the server's host does not answer the current attempt.
    func stepAfterTimeout(_ stream: StreamPointer) -> RetryPolicy.Step {
        hasOtherServer(stream) ? nextStep(stream, after: .connectionFailure) : .sameServer
    }

    /// What follows if the current attempt fails for this cause.
    func nextStep(_ stream: StreamPointer, after cause: RetryCauses) -> RetryPolicy.Step {
        let pool: PoolPointer = self.pool(of: stream)
        guard pool.pointee.retryOn.contains(cause) else { return .giveUp }
        let policy: RetryPolicy = RetryPolicy(
            retries: Int(pool.pointee.retries),
            redispatches: pool.pointee.redispatches && !isPinned(stream),
            interval: Int(pool.pointee.redispatchInterval)
        )
        return policy.step(
            attempt: Int(stream.pointee.attempts),
            // A hash or a stick table binds a client to its server as a cookie does.
            followsCookie: stream.has(.followsCookie) || stream.has(.stuck) || pool.pointee.method.isByHash,
            isUsable: server(of: stream).pointee.isUsable,
            eligible: Int(pool.pointee.eligible)
        )
    }

    /// Whether a server other than the stream's takes new clients.
    private func hasOtherServer(_ stream: StreamPointer) -> Bool {
        let pool: PoolPointer = self.pool(of: stream)
        if pool.pointee.eligible != 1 { return pool.pointee.eligible > 1 }
        let row: Int = self.row(of: stream.pointee.server, in: pool)
        return row < 0 || !rows(pool)[row].isEligible
    }
}
