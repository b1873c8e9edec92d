/// Decides whether an ambiguous path has been routed around a pool that would have refused the request.
enum RouteGuard {
    /// `chosen` is the pool for the path as it was sent.
    static func isBypassed(
        _ routing: [CompiledRule],
        of listener: RuleOwner,
        chosen: RuleOwner,
        fallback: RuleOwner,
        _ evaluator: inout Evaluator
    ) -> Bool {
        defer { evaluator.sampler.reading = -1 }
        for reading in PathReading.all.indices {
            evaluator.sampler.reading = reading
            evaluator.sampler.owner = listener.number
            guard let pools: [RuleOwner] = pools(routing, fallback: fallback, &evaluator) else { return true }
            for pool in pools where pool.number != chosen.number {
                // The listener's own rules have passed the request.
                if !pool.hasServers || pool.number != listener.number && refuses(pool, &evaluator) { return true }
            }
        }
        return false
    }

    /// The pools that the current reading may lead to; nil for any.
    private static func pools(
        _ routing: [CompiledRule],
        fallback: RuleOwner,
        _ evaluator: inout Evaluator
    )
        -> [RuleOwner]?
    {
        var result: [RuleOwner] = []
        for rule in routing {
            guard case .end(.usePool(let name)) = rule.step else { continue }
            let isCertain: Bool = !evaluator.isInDoubt(rule.condition?.expressions ?? [])
            if isCertain, let condition: CompiledCondition = rule.condition, !evaluator.test(condition) { continue }
            if evaluator.isInDoubt(rule.values) { return nil }
            result.append(evaluator.pool(name) ?? fallback)
            if isCertain { return result }
        }
        return result + [fallback]
    }

    /// The pool's edits and effects are not carried out, so a restriction that tests their results counts as refusing.
    private static func refuses(_ pool: RuleOwner, _ evaluator: inout Evaluator) -> Bool {
        guard let rules: CompiledRules = pool.rules else { return false }
        let before: PathDoubts = evaluator.doubts
        defer { evaluator.doubts = before }
        evaluator.sampler.owner = pool.number
        var setsVariables: Bool = false
        for list in [rules.content, rules.request, rules.redirects] {
            for rule in list {
                guard rule.restrictsAccess else {
                    evaluator.doubts.add(rule.step)
                    setsVariables = setsVariables || rule.step.variable != nil
                    continue
                }
                let isCertain: Bool =
                    !evaluator.isInDoubt(rule.condition?.expressions ?? [])
                    && !(setsVariables && rule.condition?.inputs.contains(.variables) == true)
                if isCertain, let condition: CompiledCondition = rule.condition, !evaluator.test(condition) { continue }
                if !rule.step.isAllow { return true }
                if isCertain { break }
            }
        }
        return false
    }
}
