/// The headers that options add to a request.
enum ProxyHeaders {
    private static let forwardedFor: HeaderName = HeaderName("X-Forwarded-For")

    /// Adds the unique ID and the client's address, which follow all rules.
    ///
    /// - Returns: False if they do not fit.
    static func add(
        _ listener: RuleOwner,
        _ pool: RuleOwner,
        _ evaluator: inout Evaluator,
        _ decision: inout Decision
    ) -> Bool {
        if evaluator.uniqueID != nil, let id: Text = evaluator.id(),
            let name: HeaderName = listener.rules?.uniqueIDHeader
        {
            guard MessageEditor.add(name, id, &evaluator.sampler) else { return false }
        }
        if let forwarded: ForwardedHeader = pool.rules?.forwarded, !forwarded.add(&evaluator) { return false }
        guard listener.forwardsFor || pool.forwardsFor else { return true }
        // The options of a side without `forwardfor` do not count.
        let front: CompiledRules? = listener.forwardsFor ? listener.rules : nil
        let back: CompiledRules? = pool.forwardsFor ? pool.rules : nil
        if isExcepted(by: front, evaluator.sampler.host) || isExcepted(by: back, evaluator.sampler.host) { return true }
        let custom: HeaderName? = pool.forwardsFor ? back?.forwardForHeader : front?.forwardForHeader
        let isAlways: Bool =
            (listener.forwardsFor && front?.forwardsForIfNone != true)
            || (pool.forwardsFor && back?.forwardsForIfNone != true)
        if !isAlways, evaluator.sampler.firstHeader((custom ?? Self.forwardedFor).lowercase) != nil { return true }
        guard let custom else {
            decision.addsForwardedFor = true
            return true
        }
        guard let source: ConnectionEnd = evaluator.sampler.host.source else { return true }
        let value: Text = Sample.address(source.address).text(in: &evaluator.sampler.arena)
        return MessageEditor.add(custom, value, &evaluator.sampler) && !evaluator.sampler.arena.isOverflowed
    }

    private static func isExcepted(by rules: CompiledRules?, _ host: any RuleHost) -> Bool {
        guard let networks: PatternSet = rules?.forwardForExcept, let source: ConnectionEnd = host.source
        else { return false }
        return networks.position(ofAddress: source.address) != nil
    }
}
