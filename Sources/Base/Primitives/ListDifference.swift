/// How a list comes from an earlier one: pieces of that one and new elements, in their order.
///
/// What did not change takes no room, wherever it stands by now.
public struct ListDifference<Element: Hashable & Codable & Sendable>: Hashable, Codable, Sendable {
    /// A piece of the earlier list, and what follows it.
    private struct Piece: Hashable, Codable, Sendable {
        /// Where it starts in the earlier list.
        var from: Int
        /// How many elements it has; may be none.
        var count: Int
        /// New elements behind them.
        var new: [Element] = []
    }

    private var pieces: [Piece] = []

    /// Compares two lists.
    ///
    /// - Parameters:
    ///   - earlier: The list that both sides have.
    ///   - later: The list that one side has.
    ///   - name: What an element keeps when it changes.
    public init(from earlier: [Element], to later: [Element], name: (Element) -> String) {
        // Where the next element is expected: most lists keep their order.
        var next = 0
        var places: [String: Int]?
        for element in later {
            if next < earlier.count, earlier[next] == element {
                keep(next)
                next += 1
                continue
            }
            if places == nil {
                places = Dictionary(
                    earlier.enumerated().map { (name($1), $0) },
                    uniquingKeysWith: { first, _ in first }
                )
            }
            guard let place = places?[name(element)] else {
                add(element)
                continue
            }
            if earlier[place] == element { keep(place) } else { add(element) }
            next = place + 1
        }
    }

    /// Changes the new elements, in their order.
    public mutating func changeNew(_ body: (inout Element) -> Void) {
        for piece in pieces.indices {
            for index in pieces[piece].new.indices { body(&pieces[piece].new[index]) }
        }
    }

    private mutating func keep(_ place: Int) {
        if let last = pieces.last, last.new.isEmpty, last.from + last.count == place {
            pieces[pieces.count - 1].count += 1
        } else {
            pieces.append(Piece(from: place, count: 1))
        }
    }

    private mutating func add(_ element: Element) {
        if pieces.isEmpty { pieces.append(Piece(from: 0, count: 0)) }
        pieces[pieces.count - 1].new.append(element)
    }

    /// Puts the later list together.
    ///
    /// - Parameters:
    ///   - earlier: The list that both sides have.
    ///   - most: More elements are no list of ours, whatever the pieces say.
    /// - Returns: The later list; nil if this is no difference from that earlier one.
    public func applied(to earlier: [Element], most: Int) -> [Element]? {
        var later: [Element] = []
        for piece in pieces {
            let (end, isTooFar) = piece.from.addingReportingOverflow(piece.count)
            guard piece.from >= 0, piece.count >= 0, !isTooFar, end <= earlier.count,
                later.count + piece.count + piece.new.count <= most
            else { return nil }
            later += earlier[piece.from..<end]
            later += piece.new
        }
        return later
    }

    /// The elements that the earlier list did not have; a key path would be instantiated at every call.
    public var new: [Element] { pieces.flatMap { $0.new } }
}
