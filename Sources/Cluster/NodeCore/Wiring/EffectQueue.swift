/// The effects of a core, in the order in which it produced them.
///
/// Executing one effect may give that core another input; the resulting effects go behind those that still wait.
package struct EffectQueue<Effect: Sendable>: Sendable {
    /// New ones are appended.
    package var effects: [Effect] = []
    /// How many of them were handed out.
    private var done = 0
    private var isUnderWay = false

    /// Makes an empty queue.
    package init() {}

    /// Whether the caller has to carry them out; nobody else does until it has got them all.
    package mutating func begin() -> Bool {
        if isUnderWay { return false }
        isUnderWay = true
        return true
    }

    /// Hands out the next one; nil when there is none left, which ends what `begin` began.
    package mutating func next() -> Effect? {
        guard done < effects.count else {
            forget()
            isUnderWay = false
            return nil
        }
        done += 1
        return effects[done - 1]
    }

    /// Nobody wants them any more.
    mutating func forget() {
        if !effects.isEmpty { effects.removeAll(keepingCapacity: true) }
        done = 0
    }
}
