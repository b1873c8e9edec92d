import ClusterModel

/// The score of every node for every item, in one flat array, and what made it up, as a chain of terms for each item.
///
/// Going back to an earlier state of an item costs one row and one number.
struct ScoreRows {
    /// One contribution.
    struct Term {
        /// The term before it; -1 for none.
        let before: Int32
        let node: Int32
        /// Whether it is about all nodes but that one.
        let isElsewhere: Bool
        let score: Score
        let cause: ScheduleCause
    }

    /// What an item had at some moment.
    struct Memory {
        let scores: [Score]
        let last: Int32
    }

    let width: Int
    private(set) var scores: [Score] = []
    private var terms: [Term] = []
    private var last: [Int32] = []

    init(width: Int) { self.width = width }

    mutating func append(_ row: [Score]) {
        scores += row
        last.append(-1)
    }

    func row(_ item: Int) -> ArraySlice<Score> { scores[item * width..<(item + 1) * width] }

    func score(_ item: Int, _ node: Int) -> Score { scores[item * width + node] }

    mutating func add(_ score: Score, _ item: Int, _ node: Int, _ cause: ScheduleCause) {
        guard score.value != 0 else { return }
        scores[item * width + node] = scores[item * width + node] + score
        note(item, node, false, score, cause)
    }

    mutating func add(_ score: Score, _ item: Int, exceptOn node: Int, _ cause: ScheduleCause) {
        guard score.value != 0 else { return }
        for other in 0..<width where other != node {
            scores[item * width + other] = scores[item * width + other] + score
        }
        note(item, node, true, score, cause)
    }

    mutating func addEverywhere(_ score: Score, _ item: Int, _ cause: ScheduleCause) {
        add(score, item, exceptOn: -1, cause)
    }

    /// Sets what a node is worth whatever was added before, without giving a reason.
    mutating func reset(_ item: Int, _ node: Int, to score: Score) { scores[item * width + node] = score }

    private mutating func note(_ item: Int, _ node: Int, _ isElsewhere: Bool, _ score: Score, _ cause: ScheduleCause) {
        terms.append(
            Term(before: last[item], node: Int32(node), isElsewhere: isElsewhere, score: score, cause: cause)
        )
        last[item] = Int32(terms.count - 1)
    }

    func isUsable(_ item: Int) -> Bool { row(item).contains { $0.value >= 0 } }

    func memory(of item: Int) -> Memory { Memory(scores: Array(row(item)), last: last[item]) }

    mutating func restore(_ item: Int, _ memory: Memory) {
        scores.replaceSubrange(item * width..<(item + 1) * width, with: memory.scores)
        last[item] = memory.last
    }

    /// What was added to an item, the first first.
    func terms(of item: Int) -> [Term] {
        var result: [Term] = []
        var index = last[item]
        while index >= 0 {
            result.append(terms[Int(index)])
            index = terms[Int(index)].before
        }
        return result.reversed()
    }
}
