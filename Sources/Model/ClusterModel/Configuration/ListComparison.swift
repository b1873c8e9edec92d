/// Two versions of a list, matched by name: the difference that a plan and the timeline render.
package struct ListComparison<Element> {
    /// The elements that only the old list has, in its order.
    package let removed: [Element]
    /// Each element of the new list with its old version, which is nil if it was added.
    package let pairs: [(old: Element?, new: Element)]

    package init(from old: [Element], to new: [Element], name: (Element) -> String) {
        let earlier: [String: Element] = Dictionary(old.map { (name($0), $0) }) { first, _ in first }
        let kept: Set<String> = Set(new.map(name))
        removed = old.filter { !kept.contains(name($0)) }
        pairs = new.map { (earlier[name($0)], $0) }
    }
}
