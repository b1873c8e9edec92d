import AdminIO
import ClusterModel
import Placement
import Primitives
import Testing

@testable import AdminAPI

/// Decisions in files.
@Suite
struct DecisionFileTests {
    /// A database that went to the other node, with a password among its parameters.
    static func decision() -> DecisionFile {
        let nodes = (1...2).map { Node(id: NodeID($0), name: "ctl\($0)", addresses: []) }
        var configuration = ClusterConfiguration(name: "c", nodes: nodes)
        let agent = OCFSpecification(provider: "heartbeat", type: "pgsql", parameters: ["password": "hunter2"])
        configuration.resources = [Resource(name: "db", kind: .ocf(agent))]
        let input = PlacementInput(
            configuration: configuration,
            nodes: [NodeID(1): .unavailable(.lost), NodeID(2): .available],
            current: ["db": CurrentPlace(node: NodeID(1), active: false)]
        )
        let plan = PlacementPlan(for: input)
        let entry = HistoryEntry(
            number: DecisionNumber(term: 7, place: 3),
            decidedAt: 1_795_370_645_000,
            leader: "ctl2",
            changes: [plan.change(of: "db", from: NodeID(1), to: NodeID(2))]
        )
        return DecisionFile(entry, plan)
    }

    @Test
    func `A decision is read as it was written, and decided again in the same way`() throws {
        let decision = Self.decision()
        let text = try decision.text()
        let read = try DecisionFile(text: text)
        #expect(read == decision)
        #expect(read.places == ["db": "ctl2"])
        #expect(read.replayed().differences.isEmpty)
        #expect(!text.contains("hunter2"))
        let line = try #require(text.split(separator: "\n").first)
        #expect(try DecisionFile.entry(firstLine: Array(line.utf8)) == decision.entry)
    }

    @Test
    func `What this version decides otherwise is named`() {
        var decision = Self.decision()
        decision.places = ["db": "ctl1", "gone": "ctl2"]
        #expect(
            decision.replayed().differences == [
                .init(resource: "db", then: "ctl1", now: "ctl2"), .init(resource: "gone", then: "ctl2", now: nil),
            ]
        )
    }

    @Test
    func `Files that cannot be read say why`() throws {
        let text = try Self.decision().text()
        let newer = text.replacing("\"format\":1", with: "\"format\":2", maxReplacements: 1)
        let firstLine = String(text.prefix { $0 != "\n" })
        let cases: [(String, DecisionFileError)] = [
            ("", .foreign), ("resources: []\n", .foreign), ("{}", .foreign), (newer, .newer(2)),
            ("{\"format\":1}", .damaged("its first line cannot be read")),
            (firstLine, .damaged("it is truncated after the first line")),
            (String(text.dropLast(20)), .damaged("the scheduler input cannot be read")),
        ]
        for (text, error) in cases { #expect(throws: error) { try DecisionFile(text: text) } }
    }

    @Test(arguments: ["", "7", "7.", ".3", "7.3.1", "07.3", "7.+3", "a.b", "-1.2"])
    func `What is no number of a decision is told from one`(text: String) {
        #expect(DecisionNumber(text) == nil)
        #expect(DecisionNumber("7.3") == DecisionNumber(term: 7, place: 3))
    }

    @Test
    func `A history has each decision once, in order, and no more than can be sent`() {
        func entry(_ place: UInt64, changes: Int = 1) -> HistoryEntry {
            let change = PlacementChange(resource: "a", .stopped, from: "n1", to: nil, cause: "")
            return HistoryEntry(
                number: DecisionNumber(term: 1, place: place),
                decidedAt: 0,
                leader: "n1",
                changes: Array(repeating: change, count: changes)
            )
        }
        #expect(HistoryView([entry(10), entry(9), entry(10), entry(2)]).entries == [entry(2), entry(9), entry(10)])
        let large = entry(5, changes: HistoryView.changesShown)
        #expect(HistoryView([entry(4), large, entry(6)]).entries == [large, entry(6)])
    }
}
