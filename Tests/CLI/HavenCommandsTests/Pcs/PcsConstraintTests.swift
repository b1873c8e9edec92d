import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState
import Testing

@Suite
struct PcsConstraintTests {
    private let cluster = CommandLineHarness.forPcs()

    init() {
        cluster.script(
            """
            resource create data drbd drbd_resource=r0
            resource master DataClone data master-max=1 master-node-max=1 clone-max=2 clone-node-max=1 notify=true
            resource create fs Filesystem --group nfs
            resource create server systemd:nfs-server --group nfs
            resource create vip IPaddr2 ip=198.51.100.3
            resource create haproxy systemd:haproxy --clone
            stonith create ipmi1 fence_ipmilan ip=192.0.2.1 pcmk_host_list=ctl1
            """
        )
    }

    @Test(arguments: [
        ("colocation add nfs with DataClone INFINITY with-rsc-role=Master", "nfs with Promoted data (score:INFINITY)"),
        ("colocation add vip nfs", "vip with nfs (score:INFINITY)"),
        ("colocation add vip nfs -100", "vip with nfs (score:-100)"),
        ("colocation add started vip with started nfs 50 --force", "vip with nfs (score:50)"),
        ("colocation add DataClone with vip rsc-role=Master", "Promoted data with vip (score:INFINITY)"),
        ("colocation set vip nfs role=Started setoptions kind=Mandatory", "set vip nfs (score:INFINITY)"),
        ("order promote DataClone then start nfs", "promote data then start nfs (kind:Mandatory)"),
        ("order vip then nfs INFINITY setoptions kind=Serialize", "start vip then start nfs (kind:Serialize)"),
        ("order vip then nfs score=0", "start vip then start nfs (kind:Optional)"),
        ("order set vip haproxy-clone setoptions score=INFINITY", "set vip haproxy (kind:Mandatory)"),
        (
            "location DataClone rule resource-discovery=never score=-INFINITY #uname eq ctl3",
            "data avoids ctl3 (score:-INFINITY) (resource-discovery:never)"
        ),
        ("location nfs rule role=Started score=50 rack eq 1", "nfs rule rack eq 1 (score:50)"),
    ])
    func `Older spellings give the same constraints`(line: String, expected: String) {
        cluster.script("constraint \(line)")
        #expect(cluster.constraintIDs.count == 1)
        #expect(cluster.script("constraint").contains("\n  \(expected) (id:"))
    }

    @Test
    func `Constraints are found and deleted by resources and by the ids of pcs`() {
        cluster.script(
            """
            constraint location nfs prefers ctl1=50
            constraint location vip avoids ctl2
            constraint location DataClone rule score=10 rack eq 1
            constraint colocation add nfs with master DataClone
            constraint colocation add vip with nfs
            constraint order promote DataClone then start nfs
            constraint order nfs then vip
            constraint order set haproxy-clone nfs vip setoptions id=chain
            """
        )
        #expect(
            cluster.script("constraint ref vip") == """
                Resource: vip
                  location-vip-ctl2--INFINITY
                  colocation-vip-server-INFINITY
                  order-server-vip-mandatory
                  chain
                """
        )
        let byNode = cluster.script("constraint location show nodes ctl2 --full")
        #expect(byNode.contains("vip avoids") && !byNode.contains("fs prefers"))
        #expect(cluster.script("constraint location show resources nfs").split(separator: "\n").count == 2)
        cluster.script(
            """
            constraint remove location-nfs-ctl1-50 location-DataClone order-DataClone-nfs-mandatory
            constraint colocation remove nfs DataClone
            constraint order remove vip
            constraint rule add location-vip-ctl2--INFINITY score=-INFINITY not_defined pingd
            """
        )
        #expect(cluster.constraintIDs == ["chain", "colocation-vip-server-INFINITY", "location-vip-ctl2--INFINITY"])
        #expect(cluster.configuration.orderSets?.first?.sets.first?.resources == ["haproxy", "fs", "server"])
        #expect(cluster.configuration.locations.isEmpty && cluster.configuration.locationRules?.count == 1)
        cluster.refuses("constraint colocation remove nfs DataClone", advising: "no colocation between")
        cluster.script("constraint remove cli-ban-DataClone-on-ctl2")
        #expect(cluster.requests.last == .clearOnNode(resource: "DataClone", node: "ctl2"))
    }

    @Test(arguments: ["location ipmi1 avoids ctl1=INFINITY", "location add x ipmi1 ctl2 100", "order ipmi1 then vip"])
    func `A constraint on a fence device is not stored, and the note says so`(line: String) {
        #expect(cluster.script("constraint \(line)").contains("not needed and not stored"))
        #expect(cluster.constraintIDs.isEmpty)
    }

    @Test(arguments: [false, true])
    func `A colocation wins over the opposite optional order`(isOrderFirst: Bool) {
        let lines = ["order start vip then haproxy-clone kind=Optional", "colocation add vip with haproxy-clone"]
        let notes = (isOrderFirst ? lines : lines.reversed()).map { cluster.script("constraint \($0)") }
        #expect(notes[1].contains(isOrderFirst ? "order-vip-haproxy-optional is deleted" : "order is not stored"))
        #expect(cluster.constraintIDs == ["colocation-vip-haproxy-INFINITY"])
        cluster.refuses("constraint order vip then haproxy-clone", advising: "does not need the order")
    }

    @Test
    func `An order against a colocation says how to reverse it`() {
        cluster.script("constraint colocation add vip with nfs")
        cluster.refuses("constraint order vip then nfs", advising: "colocation add nfs with vip")
    }

    @Test
    func `A change of members names the constraints that do not follow the group`() {
        cluster.script("constraint location fs prefers ctl1=50\nconstraint order server then vip")
        #expect(cluster.script("resource create middle Dummy --group nfs --after fs").isEmpty)
        #expect(cluster.script("resource create last Dummy --group nfs").contains("nfs: order-server-vip-mandatory;"))
        #expect(cluster.script("resource delete fs").contains("nfs: location-fs-ctl1-50;"))
    }

    @Test
    func `The name of a clone stands for its group`() {
        cluster.script(
            """
            resource clone nfs
            resource create a Dummy --group nfs-clone
            resource create b Dummy
            resource group add nfs-clone b
            resource group remove nfs-clone fs
            """
        )
        #expect(cluster.configuration.members(of: "nfs") == ["server", "a", "b"])
    }

    @Test
    func `The list of constraints points to bans`() {
        var status = exampleStatus()
        for index in status.resources.indices { status.resources[index].orders = nil }
        cluster.answer = { $0 == .status ? .status(status) : nil }
        #expect(cluster.run("constraint --full").errors.isEmpty)
        status.resources[0].orders = [.init(node: "ctl1", kind: .ban, left: nil)]
        #expect(cluster.run("constraint --full").errors.contains("also apply to \(status.resources[0].name);"))
    }
}
