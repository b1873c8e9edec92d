extension Optional where Wrapped: RangeReplaceableCollection {
    /// Appends in place to a list that is nil while empty; a copy for each element would make long input quadratic.
    mutating func add(_ element: Wrapped.Element) {
        if case .none = self { self = Wrapped() }
        self?.append(element)
    }
}
