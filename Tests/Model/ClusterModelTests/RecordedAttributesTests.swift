import ClusterModel
import Primitives
import ReplicatedState
import Testing

@Suite
struct RecordedAttributesTests {
    private static let one = NodeID(1)
    private static let two = NodeID(2)

    private static func state() -> ClusterState {
        let nodes = [Node(id: one, name: "n1", addresses: []), Node(id: two, name: "n2", addresses: [])]
        var state = ClusterState(configuration: ClusterConfiguration(name: "c", nodes: nodes))
        for node in [one, two] { apply(.announce(node: node, incarnation: 5), to: &state) }
        return state
    }

    private static func apply(_ change: Change, to state: inout ClusterState) {
        _ = state.apply(Command(change: change, proposedAt: 0))
    }

    /// What agents of the first node say, unless another one is named.
    private static func said(
        _ number: UInt64,
        _ changes: [AttributeChange],
        by node: NodeID = one,
        life: UInt64 = 1
    ) -> Change {
        .attributes(changes, AttributeBatch(node: node, life: Random128(high: 0, low: life), number: number))
    }

    private static func score(_ text: String?, on node: NodeID = one) -> AttributeChange {
        AttributeChange(.node(node, .reboot), "master-db", text)
    }

    @Test
    func `A promotion score is read as agents write it`() {
        var state = Self.state()
        #expect(state.promotionScore(of: "db", on: Self.one) == nil)
        let words: [(String, Score?)] = [("10", Score(10)), ("-INFINITY", .minusInfinity), ("red wine", nil)]
        for (number, (text, score)) in words.enumerated() {
            Self.apply(Self.said(UInt64(number + 1), [Self.score(text)]), to: &state)
            #expect(state.promotionScore(of: "db", on: Self.one) == score)
        }
        #expect(state.promotionScore(of: "db", on: Self.two) == nil)
        // As crm_master does without a lifetime.
        let lasting = AttributeChange(.node(Self.two, .forever), "master-db", "7")
        Self.apply(Self.said(4, [lasting]), to: &state)
        #expect(state.promotionScore(of: "db", on: Self.two) == Score(7))
        Self.apply(Self.said(5, [Self.score(nil)]), to: &state)
        #expect(state.promotionScore(of: "db", on: Self.one) == nil)
    }

    @Test
    func `What an agent noted outlives a restart of havend, and not one of the machine`() {
        var state = Self.state()
        // Another node has the first word, before this one has said anything.
        Self.apply(Self.said(1, [Self.score("1")], by: Self.two), to: &state)
        let lasting = AttributeChange(.node(Self.one, .forever), "rack", "7")
        Self.apply(Self.said(1, [lasting]), to: &state)
        Self.apply(.announce(node: Self.one, incarnation: 6), to: &state)
        Self.apply(Self.said(2, []), to: &state)
        #expect(state.promotionScore(of: "db", on: Self.one) == Score(1))
        Self.apply(Self.said(1, [], life: 2), to: &state)
        #expect(state.promotionScore(of: "db", on: Self.one) == nil)
        #expect(state.attributes(of: Self.one)["rack"] == "7")
    }

    @Test
    func `A batch that comes late changes nothing`() {
        var state = Self.state()
        for (number, text) in [(2, "2"), (1, "1"), (2, "0")] as [(UInt64, String)] {
            Self.apply(Self.said(number, [Self.score(text)]), to: &state)
            #expect(state.promotionScore(of: "db", on: Self.one) == Score(2))
        }
    }

    @Test(arguments: ["left", "fenced", "confirmed"])
    func `Nothing is left of a node that is off, unless it has started anew since`(way: String) {
        func end(_ state: inout ClusterState) {
            switch way {
            case "left": Self.apply(.left(node: Self.one, incarnation: 5), to: &state)
            case "confirmed": Self.apply(.fenceConfirmed(node: Self.one, incarnation: 5), to: &state)
            default:
                Self.apply(.fenceOrdered(node: Self.one, incarnation: 5, reason: "lost"), to: &state)
                Self.apply(.fenceEnded(node: Self.one, incarnation: 5, failure: nil), to: &state)
            }
        }
        for isBack in [false, true] {
            var state = Self.state()
            Self.apply(Self.said(1, [Self.score("5"), Self.score("6", on: Self.two)]), to: &state)
            if isBack { Self.apply(.announce(node: Self.one, incarnation: 6), to: &state) }
            end(&state)
            #expect(state.promotionScore(of: "db", on: Self.one) == (isBack ? Score(5) : nil))
            #expect(state.promotionScore(of: "db", on: Self.two) == Score(6))
        }
    }

    @Test
    func `What cannot be recorded is refused with all that came with it`() {
        let limit = AttributeRule.mostPerOwner
        let many = (0...limit).map { AttributeChange(.cluster, "a\($0)", "") }
        let good = Self.score("1")
        for (number, bad) in [
            many, [AttributeChange(.cluster, "a b", "")], [AttributeChange(.cluster, "", "")],
            [AttributeChange(.cluster, "a", "line\nbreak")],
            [AttributeChange(.cluster, "a", String(repeating: "x", count: AttributeRule.longestValue + 1))],
            [AttributeChange(.node(NodeID(9), .reboot), "a", "b")],
        ].enumerated() {
            var state = Self.state()
            let origin = RequestOrigin(id: Random128(high: 0, low: UInt64(number)), node: Self.one, uid: 0)
            let change = Self.said(1, [good] + bad)
            let answer = state.apply(Command(change: change, request: origin, proposedAt: 0))
            guard case .refused? = answer else {
                Issue.record("\(bad.first?.name ?? ""): \(String(describing: answer))")
                continue
            }
            #expect(state.recorded == nil)
        }
        var state = Self.state()
        Self.apply(Self.said(1, many.dropLast() + [AttributeChange(.cluster, "a0", "again")]), to: &state)
        #expect(state.recorded?.cluster.count == limit && state.recorded?.cluster["a0"] == "again")
    }

    @Test
    func `Agents' words displace no answers to operators, and are no changes of theirs`() {
        var state = Self.state()
        let origin = RequestOrigin(id: Random128(high: 0, low: 1), node: Self.one, uid: 0)
        let change = Self.said(1, [Self.score("1")])
        #expect(state.apply(Command(change: change, request: origin, proposedAt: 0)) == .applied(0))
        #expect(state.answered.isEmpty && state.operatorChanges == nil)
        #expect(change.level == 2)
    }

    @Test
    func `A node has Pacemaker's built-in attributes, and the newest word about the others`() {
        var state = Self.state()
        let both = [
            AttributeChange(.node(Self.two, .forever), "a", "old"),
            AttributeChange(.node(Self.two, .reboot), "a", "new"),
        ]
        Self.apply(Self.said(1, both), to: &state)
        #expect(
            state.attributes(of: Self.two, leader: Self.two) == [
                "#uname": "n2", "#id": "2", "#kind": "cluster", "#is_dc": "true", "#cluster-name": "c",
                "#site-name": "c", "a": "new",
            ]
        )
        #expect(state.attributes(of: NodeID(9)).isEmpty)
    }
}
