extension BidirectionalCollection {
    /// Without the elements at both ends that satisfy `predicate`.
    public func trimming(while predicate: (Element) -> Bool) -> SubSequence {
        var rest: SubSequence = drop(while: predicate)
        while let last: Element = rest.last, predicate(last) { rest.removeLast() }
        return rest
    }
}
