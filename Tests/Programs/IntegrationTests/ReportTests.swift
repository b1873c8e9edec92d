import AdminAPI
import Foundation
import Lab
import Processes
import Testing

extension IntegrationTests {
    @Suite(.serialized, .lab("itreport"))
    struct ReportTests {
        @Test
        func `A report has every node that can be reached, and no secret`() throws {
            let cluster = try TestCluster.current()
            try cluster.createOutlets()
            let command = "command=/bin/sleep 1000"
            try cluster.haven("ctl1", "resource", "create", "Nap", "process", command, "env.DB_PASSWORD=planted-value")
            try cluster.waitUntil("it runs", on: "ctl1") { $0.place(of: "Nap") != nil }
            // Long enough for several pieces.
            let lines = "(seq 9000; echo 'login with planted-value') | sed 's/^/2026-03-01T09:12:05Z info havend: /'"
            try cluster.shell("ctl2", "(\(lines); echo '192.0.2.7 GET /?sig=signed') >>/var/log/haven/havend.log")
            try cluster.haven("ctl3", "cluster", "stop")
            for node in ["ctl1", "ctl2"] {
                try cluster.waitUntil("the others have quorum without it", on: node) {
                    $0.quorum.isQuorate && $0.quorum.leader != "ctl3" && $0.online.count == 2
                }
            }

            let result = try cluster.run("ctl1", ["haven", "report", "/run/first", "--rsh", "false"])
            #expect(result.isSuccess && result.output.text == "Wrote /run/first.tar.gz\n", "\(result.errors.text)")
            #expect(result.errors.text.hasPrefix("Warning: ctl3 is missing from the report"))
            try cluster.shell("ctl1", "mkdir /run/a; tar -C /run/a --strip-components 1 -xf /run/first.tar.gz")
            #expect(try cluster.shell("ctl1", "stat -c %a /run/first.tar.gz*") == "600\n")
            #expect(try cluster.shell("ctl1", "grep -c 'ctl3: MISSING' /run/a/README.txt") == "1\n")
            #expect(try cluster.shell("ctl1", "grep -c 'havend: [0-9]*$' /run/a/ctl2/havend.log") == "9000\n")
            for node in ["ctl1", "ctl2"] {
                let text = try cluster.shell("ctl1", "cd /run/a/\(node); cat status.txt config.yaml timeline.txt")
                #expect(text.contains("Quorate: yes") && text.contains("DB_PASSWORD") && text.contains("Nap"))
                #expect(!text.contains("Error:"), "\(text)")
                try cluster.shell("ctl1", "for f in /run/a/\(node)/*.json; do python3 -m json.tool $f >/dev/null; done")
            }
            let key = #"python3 -c 'import json; print(json.load(open("/var/lib/haven/identity.json"))["secret"])'"#
            let secrets = #"-e sig=signed -e planted-value -e "$(cat /etc/haven-lab/pdu.password)" -e "$(\#(key))""#
            #expect(try cluster.shell("ctl1", "grep -rlF \(secrets) /run/a || true") == "")

            #expect(try cluster.refused(1, "ctl1", "report", "/run/first.tar.gz").contains("--force"))
            // The stopped node is reached over ssh, and it reaches the others in the same way.
            try cluster.haven("ctl1", "report", "--force", "/run/first")
            try cluster.haven("ctl3", "cluster", "report", "/run/first")
            for node in ["ctl1", "ctl3"] {
                #expect(try cluster.shell(node, "tar -tf /run/first.tar.gz | grep -c /havend.log") == "3\n")
            }
            let line = #"^[0-9-]{10}T[0-9:]{8}\.[0-9]{3}[+-][0-9:]{5} [a-z]+ haven(d|-proxy|-guard): "#
            #expect(try cluster.shell("ctl1", "grep -vE '\(line)' /var/log/haven/havend.log || true") == "")
        }
    }
}
