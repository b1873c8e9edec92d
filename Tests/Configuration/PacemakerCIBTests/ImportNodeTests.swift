import ClusterModel
import ImportReport
import PacemakerCIB
import Primitives
import Testing

@Suite
struct ImportNodeTests {
    private static let nodes = """
        <cib><configuration><nodes>
        <node id="2" uname="n2"><instance_attributes id="i">\(ImportText.pair("standby", "on"))\
        \(ImportText.pair("rack", "1"))</instance_attributes></node>
        <node id="1" uname="n1" type="normal"/>
        <node id="9" uname="gone"/>
        <node id="r" uname="guest" type="remote"/>
        </nodes><resources/><constraints/></configuration></cib>
        """

    @Test
    func `Nodes have their order and the addresses of their links from corosync.conf, by name or by number`() throws {
        for text in [
            ImportText.corosync, ImportText.corosync.replacing("name: n", with: "# name: n"),
            ImportText.corosync.replacing("name: n", with: "name: host-n"),
        ] {
            let cluster = try ImportText.imported(Self.nodes, text)
            #expect(cluster.configuration.name == "shop")
            #expect(cluster.configuration.nodes.allSatisfy { !$0.addresses.isEmpty })
            #expect(cluster.configuration.nodes.map(\.name) == ["n1", "n2"])
            #expect(cluster.configuration.nodes.map(\.id) == [NodeID(1), NodeID(2)])
            #expect(cluster.configuration.nodes.map(\.standby) == [false, true])
            #expect(
                cluster.configuration.nodes.map { $0.addresses.map(\.description) } == [
                    ["10.0.0.1", "10.1.0.1"], ["10.0.0.2", "10.1.0.2"],
                ]
            )
            #expect(cluster.configuration.nodes.map(\.attributes) == [nil, ["rack": "1"]])
            #expect(cluster.lost.map(\.element) == ["node \"guest\""])
            #expect(cluster.findings.contains { $0.element == "node \"gone\"" && $0.kind == .note })
        }
    }

    @Test
    func `Without addresses the file leaves nodes out, and what was said of them is told`() throws {
        let hostNames = ImportText.corosync.replacing("10.0.0.", with: "n").replacing("10.1.0.", with: "m")
        for text in [nil, hostNames] {
            let cluster = try ImportText.imported(Self.nodes, text)
            #expect(cluster.configuration.nodes.contains { $0.addresses.isEmpty })
            #expect(cluster.lost.contains { $0.remedy == "run haven node standby n2 after the cluster is set up" })
            #expect(cluster.lost.contains { $0.remedy.contains("haven node attribute n2 rack=1") })
            #expect(!cluster.findings.contains { $0.kind == .fault })
        }
    }

    @Test
    func `Nodes that one document does not know are told`() throws {
        let other = ImportText.corosync.replacing("name: n2", with: "name: n3").replacing(
            "nodeid: 2",
            with: "nodeid: 3"
        )
        let cluster = try ImportText.imported(ImportText.cib(""), other)
        #expect(cluster.configuration.nodes.map(\.name) == ["n1"])
        #expect(cluster.specific.map(\.element) == ["node \"n2\"", "node \"n3\" of corosync.conf"])
        #expect(cluster.specific.map(\.kind) == [.note, .missing])
    }

    @Test
    func `A corosync.conf alone names the cluster and its nodes`() throws {
        let cluster = try ImportedCluster(cib: nil, corosync: ImportText.corosync)
        #expect(cluster.configuration.nodes.map(\.name) == ["n1", "n2"] && cluster.configuration.name == "shop")
        #expect(cluster.specific == [])
    }

    @Test
    func `What Corosync was told beside that is listed by line`() throws {
        let text = """
            totem {
              cluster_name: old
              token: 10000
              key: c2VjcmV0
              interface {
                ringnumber: 0
                bindnetaddr: 10.0.0.0
              }
            }
            quorum {
              provider: corosync_votequorum
              two_node: 1
              device {
                model: net
                net {
                  host: q1
                }
              }
            }
            logging {
              to_syslog: yes
            }
            """
        let cluster = try ImportedCluster(cib: nil, corosync: text)
        #expect(cluster.lost.map { "\($0.lines) \($0.element)" } == ["[3] token: 10000", "[13] quorum device"])
        let notes = cluster.findings.filter { $0.kind == .note }.map { "\($0.lines) \($0.element)" }
        #expect(
            notes == ["[1] nodes", "[4] key", "[6, 7, 20] ringnumber, bindnetaddr, section logging", "[12] two_node"]
        )
        #expect(!cluster.findings.contains { "\($0)".contains("c2VjcmV0") })
    }

    @Test(arguments: [
        ("totem {\n", 2, "the section \"totem\" is not closed"),
        ("totem {\n}\n}\n", 3, "\"}\" without a matching section"),
        ("totem {\nsecret words\n}", 2, "neither a section nor a setting; expected NAME { or KEY: VALUE"),
        (String(repeating: "a {\n", count: 100_000), 9, "sections are nested too deeply"),
        (String(repeating: "#", count: 2_000_000), 1, "it is longer than 1048576 bytes"),
    ])
    func `A file that cannot be read is refused at its line`(text: String, line: Int, reason: String) {
        #expect(throws: ImportFailure(source: .corosync, line: line, reason: reason)) {
            try ImportedCluster(cib: nil, corosync: text)
        }
    }
}
