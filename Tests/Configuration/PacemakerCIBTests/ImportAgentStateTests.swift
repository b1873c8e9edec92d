import ClusterConfig
import ClusterModel
import PacemakerCIB
import Primitives
import ReplicatedState
import Testing

/// The attributes of resource agents, from a CIB through the cluster file into the replicated state.
@Suite
struct ImportAgentStateTests {
    private let node = NodeID(2)
    private let cluster: ImportedCluster
    private let file: ClusterDocument
    private var state: ClusterState

    init() throws {
        func set(_ pairs: KeyValuePairs<String, String>) -> String {
            "<instance_attributes id=\"a\">\(pairs.map { ImportText.pair($0.key, $0.value) }.joined())</instance_attributes>"
        }
        let status = """
            <status><node_state id="2" uname="n2" crmd="online"><transient_attributes id="2">
            \(set(["master-db": "1000", "fail-count-db": "1", "#feature-set": "3"]))
            </transient_attributes></node_state></status>
            """
        cluster = try ImportText.imported(
            ImportText.cib(ImportText.dummy("db"), properties: ImportText.pair("db_REPL_INFO", "n2"))
                .replacing("uname=\"n2\"/>", with: "uname=\"n2\">\(set(["db-data-status": "LATEST"]))</node>")
                .replacing("<status/>", with: status)
        )
        file = try ClusterDocument(yaml: ClusterYAML.text(cluster.configuration) + ClusterYAML.text(cluster.agentState))
        state = ClusterState(configuration: ClusterConfiguration(name: "shop", nodes: file.configuration.nodes))
        applyFile()
    }

    private mutating func apply(_ change: Change) { _ = state.apply(Command(change: change, proposedAt: 0)) }

    private mutating func applyFile() {
        apply(.seedAttributes(file.agentState, resources: ["db"]))
        apply(.configure(expected: state.version, file.configuration))
    }

    @Test
    func `The attributes of agents come along, and those of Pacemaker do not`() {
        #expect(cluster.lost.isEmpty)
        #expect(state.recorded?.cluster == ["db_REPL_INFO": "n2"])
        #expect(state.recorded?.lasting == [node: ["db-data-status": "LATEST"]])
        #expect(state.recorded?.transient == [node: ["master-db": "1000"]])
    }

    @Test
    mutating func `An old file restores nothing that an agent has changed or deleted`() {
        let changes = [
            AttributeChange(.cluster, "db_REPL_INFO", "n1"), AttributeChange(.node(node, .reboot), "master-db", nil),
        ]
        apply(.attributes(changes, AttributeBatch(node: node, life: Random128(high: 0, low: 1), number: 1)))
        applyFile()
        #expect(state.recorded?.cluster == ["db_REPL_INFO": "n1"] && state.promotionScores(of: "db").isEmpty)
        state.configuration.resources = []
        applyFile()
        #expect(state.recorded?.cluster == ["db_REPL_INFO": "n1"])
    }

    @Test
    mutating func `A fresh start drops the imported transient attributes`() {
        apply(.announce(node: NodeID(1), incarnation: 1))
        apply(.assign([NewAssignment(resource: "db", node: NodeID(1), incarnation: 1)]))
        #expect(state.promotionScores(of: "db").isEmpty)
        #expect(state.recorded?.lasting == [node: ["db-data-status": "LATEST"]])
    }
}
