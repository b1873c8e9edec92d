import ClusterModel
import PacemakerCIB
import Testing

@Suite
struct IgnoredQuorumTests {
    @Test(arguments: [true, false])
    func `The last node serves where an unfenced site ignored quorum`(fencing: Bool) throws {
        let cib = """
            <cib><configuration><crm_config><cluster_property_set id="s">
            <nvpair id="a" name="no-quorum-policy" value="ignore"/>
            <nvpair id="b" name="stonith-enabled" value="\(fencing)"/>
            </cluster_property_set></crm_config>
            <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources/></configuration></cib>
            """
        let imported = try ImportedCluster(cib: Array(cib.utf8), corosync: nil)
        #expect(imported.configuration.properties.lastNodeServes == (fencing ? nil : true))
    }
}
