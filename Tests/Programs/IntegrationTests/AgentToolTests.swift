import AdminAPI
import Glibc
import Lab
import Primitives
import Processes
import Testing

extension IntegrationTests {
    /// What OCF agents ask and say with Pacemaker's programs, and what follows from it.
    @Suite(.serialized, .lab("ittools"))
    struct AgentToolTests {
        /// An agent in the manner of resource-agents: it calls each program at its start.
        private static let agent = """
            #!/bin/sh
            . ${OCF_ROOT}/lib/heartbeat/ocf-shellfuncs
            node=$(ocf_local_nodename)
            case $1 in
              start)
                {
                  echo "node $node $(crm_node -i) $(crm_node -q) $(crm_node -p)"
                  ocf_promotion_score -v 10
                  echo "score $(ocf_promotion_score -G -q) $(${HA_SBIN_DIR}/crm_master -l reboot -G -q)"
                  attrd_updater -n pings -B 1000 -d 1s
                  attrd_updater -n pings -Q
                  ${HA_SBIN_DIR}/crm_attribute -N $node -l forever -n data-status -v LATEST
                  ${HA_SBIN_DIR}/crm_attribute -N $node -l forever -n data-status -G
                  echo "place $(crm_resource -r $OCF_RESOURCE_INSTANCE -W -Q)"
                  echo "online $(crm_mon_no_validation -1X 2>/dev/null | grep -c '<node .* online="true" .*type="member"')"
                  ${HA_SBIN_DIR}/crm_attribute -N $node -l reboot --name mq -v "rabbit@$node"
                  cibadmin -Q --xpath "//node_state[@crmd='online']//nvpair[@name='mq']" | sed -n 's/^.*value=.\\(.*\\)".*$/\\1/p'
                  cibadmin -Q --xpath "//node_state//nvpair[@name='none']"; echo "none $?"
                  crm_resource -r $OCF_RESOURCE_INSTANCE -C; echo "cleanup $?"
                } >/run/tools.out 2>&1
                : >/run/tools.on ;;
              stop) ocf_promotion_score -D; rm -f /run/tools.on ;;
              monitor) [ -e /run/tools.on ] || exit 7 ;;
              *) exit 3 ;;
            esac

            """

        private static let hasAgents = access("/usr/lib/ocf/resource.d/pacemaker/ping", X_OK) == 0

        @Test(.enabled(if: hasAgents, "pacemaker-resource-agents is not installed"))
        func `Agents of Pacemaker's own work unmodified`() throws {
            let cluster = try TestCluster.current()
            let on = ["--force", "op", "monitor", "interval=1s"]
            let hosts = ["host_list=ctl1 ctl2", "multiplier=100", "name=reach", "dampen=1s"]
            for words in [["Stateful", "ocf:pacemaker:Stateful"], ["Reach", "ocf:pacemaker:ping"] + hosts] {
                let result = try cluster.run("ctl2", ["haven", "resource", "create"] + words + on)
                #expect(result.isSuccess, "\(words): \(result.errors.text)")
            }
            try cluster.wait("their words are known everywhere") {
                let text = try cluster.haven("ctl2", "node", "attribute")
                return text.contains("master-Stateful=5") && text.contains("reach=200")
            }
            try cluster.haven("ctl2", "resource", "delete", "Stateful")
            try cluster.wait("what it takes back is forgotten") {
                try !cluster.haven("ctl2", "node", "attribute").contains("master-Stateful")
            }
            try cluster.haven("ctl2", "resource", "delete", "Reach")
            // Its monitor looks.
            let words = ["Room", "ocf:heartbeat:NodeUtilization", "utilization_hv_memory=false"] + on + ["clone"]
            #expect(try cluster.run("ctl2", ["haven", "resource", "create"] + words).isSuccess)
            try cluster.wait("each node has said how much memory it has") {
                let text = try cluster.haven("ctl2", "node", "utilization")
                return text.matches(of: /ctl[123]: .*host_memory=[1-9]/).count == 3
            }
            try cluster.haven("ctl2", "resource", "delete", "Room")
        }

        @Test
        func `An agent speaks to this cluster as to Pacemaker, and rules look at what it said`() throws {
            let cluster = try TestCluster.current()
            let place = "/usr/lib/ocf/resource.d"
            for host in cluster.lab.hosts {
                let script = """
                    mkdir -p /run/ocf/haventest && cat >/run/ocf/haventest/tools && chmod 755 /run/ocf/haventest/tools
                    mount -t overlay overlay -o ro,lowerdir=/run/ocf:\(place) \(place)
                    """
                try TestCluster.shell(host, script, input: Self.agent)
            }
            try cluster.haven("ctl1", "resource", "create", "db", "ocf:haventest:tools", "--force")
            let status = try cluster.waitUntil("it runs", on: "ctl1") { $0.place(of: "db") != nil }
            let node = try #require(status.place(of: "db"))
            let number = try #require(status.nodes.first { $0.name == node }?.id.rawValue)
            let said = try cluster.shell(node, "cat /run/tools.out")
            #expect(
                said == """
                    node \(node) \(number) 1 ctl1 ctl2 ctl3\u{20}
                    score 10 10
                    name="pings" host="\(node)" value="1000"
                    scope=nodes  name=data-status value=LATEST
                    place \(node)
                    online 3
                    rabbit@\(node)
                    cibadmin: Call cib_query failed (-6): No such device or address
                    none 105
                    crm_resource: Haven does not support the form "-C"
                    cleanup 64

                    """
            )
            let other = node == "ctl1" ? "ctl2" : "ctl1"
            func attributes() throws -> String { try cluster.haven(other, "node", "attribute", node) }
            try cluster.wait("every node knows what it said") {
                let text = try attributes()
                return ["data-status=LATEST", "master-db=10", "pings=1000"].allSatisfy(text.contains)
            }
            try followRule(cluster, node, other)
            try cluster.lab.power(.off, node)
            try cluster.waitUntil("it is lost", on: other) { $0.state(of: node) == .lost }
            try cluster.confirmOff(node, on: other)
            let left = try attributes()
            #expect(left.contains("data-status=LATEST") && !left.contains("master-db") && !left.contains("pings"))
        }

        private func followRule(_ cluster: TestCluster, _ node: String, _ other: String) throws {
            try cluster.haven(other, "resource", "create", "App", "process", "command=/bin/sleep 86400")
            try cluster.haven(other, "constraint", "location", "App", "rule", "score=500", "pings", "gt", "500")
            try cluster.waitUntil("it follows the rule", on: other) { $0.place(of: "App") == node }
            #expect(try cluster.haven(other, "why", "App").contains("(pings gt 500) 500"))
            try cluster.haven(other, "node", "attribute", other, "pings=2000")
            try cluster.haven(other, "node", "attribute", node, "pings=5")
            try cluster.waitUntil("it follows it elsewhere", on: other) { $0.place(of: "App") == other }
        }
    }
}
