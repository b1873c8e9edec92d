import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// `systemd:` resources while systemd stops the agent.
    @Suite(.serialized, .systemdLab("itsdstop"))
    struct SystemdShutdownTests {
        @Test
        func `A restart of the agent and a reboot stop units in the cluster's order, and nothing is fenced`() throws {
            let cluster = try TestCluster.current()
            try prepare(cluster)
            for (command, stops) in [("restart havend", "web db"), ("--no-block reboot", "web db storage")] {
                try cluster.waitUntil("the group runs on ctl3", on: "ctl1") { $0.place(of: "web") == "ctl3" }
                try cluster.wait("the units are ordered before the agent") {
                    let after = try cluster.shell("ctl3", "systemctl show -p After havend")
                    return after.contains("web.service") && after.contains("db.service")
                }
                try cluster.shell("ctl3", ": >/var/log/stops")
                // A reboot may kill the command that asked for it.
                let result = try cluster.run("ctl3", ["sh", "-c", "systemctl \(command)"])
                if command.hasSuffix("reboot") {
                    try cluster.wait("ctl3 has shut down") { try !cluster.lab.host("ctl3").isOn }
                    try cluster.waitUntil("the group has moved", on: "ctl1") {
                        $0.state(of: "ctl3") != .online && $0.place(of: "web").map { $0 != "ctl3" } == true
                    }
                    try cluster.lab.power(.on, "ctl3")
                } else {
                    #expect(result.isSuccess, "\(result.errors.text)")
                }
                #expect(try cluster.shell("ctl3", "xargs </var/log/stops") == stops + "\n")
                let status = try cluster.waitUntil("ctl3 is back", on: "ctl3") { $0.online.count == 3 }
                #expect(status.fences.isEmpty, "\(status.fences)")
                #expect(status.resources.flatMap(\.failures).isEmpty, "\(status.resources)")
            }
        }

        /// The cluster stops `web` before `db`; systemd would do the opposite, and `db` needs `storage` to the end.
        private func prepare(_ cluster: TestCluster) throws {
            let units = """
                unit() {
                  printf '[Unit]\\n%b\\n[Service]\\nExecStart=/bin/sleep 1000\\n' "$2" >/etc/systemd/system/$1.service
                  echo "ExecStopPost=/bin/sh -c 'echo $1 >>/var/log/stops'" >>/etc/systemd/system/$1.service
                }
                unit storage ''
                unit db 'Wants=storage.service\\nAfter=storage.service web.service'
                unit web ''
                systemctl daemon-reload
                """
            for host in cluster.lab.hosts { try cluster.shell(host.name, units) }
            try cluster.createOutlets()
            try cluster.shell(
                "ctl1",
                """
                haven resource create db systemd:db op monitor interval=1s
                haven resource create web systemd:web op monitor interval=1s
                haven resource group add app db web
                haven constraint location app prefers ctl3=INFINITY
                """
            )
        }
    }

    /// The agent's own unit.
    @Suite(.serialized, .systemdLab("itsdunit"))
    struct SystemdUnitTests {
        @Test
        func `A lab host's systemd runs none of this machine's services`() throws {
            let cluster = try TestCluster.current()
            let services =
                "systemctl list-units --all --type=service --state=loaded --plain --no-legend | cut -d' ' -f1"
            let loaded = try cluster.shell("ctl1", services).split(separator: "\n").map(String.init)
            #expect(loaded == ["havend.service", "lab-boot@sshd.service"])
            #expect(try cluster.shell("ctl1", "grep ^0:: /proc/1/cgroup").hasSuffix("/init.scope\n"))
        }

        @Test
        func `Start and stop leave the boot setting alone, and enable and disable leave the agent alone`() throws {
            let cluster = try TestCluster.current()
            func state(_ host: String) throws -> String {
                try cluster.shell(host, "echo $(systemctl is-active havend) $(systemctl is-enabled havend)")
            }
            #expect(try cluster.haven("ctl2", "cluster", "stop") == "ctl2: stopped\n")
            #expect(try state("ctl2") == "inactive enabled\n")
            #expect(try cluster.haven("ctl1", "cluster", "disable", "--all").contains("ctl3: disabled at boot\n"))
            #expect(try state("ctl3") == "active disabled\n")
            #expect(try cluster.haven("ctl1", "cluster", "start", "ctl2").contains("not enabled at boot"))
            #expect(try state("ctl2") == "active disabled\n")
            try cluster.haven("ctl1", "cluster", "enable", "--all")
            for host in cluster.lab.hosts { #expect(try state(host.name) == "active enabled\n") }
        }

        @Test
        func `A crashed agent comes back any number of times, and its children do not inherit the notify socket`()
            throws
        {
            let cluster = try TestCluster.current()
            try cluster.shell("ctl3", "getent group haven || groupadd --system haven")
            try cluster.shell(
                "ctl3",
                """
                haven resource create App process command="/bin/sh -c 'setsid -f env -i sleep 4713; sleep 999'" --disabled
                haven constraint location App avoids ctl1 ctl2
                haven resource enable App
                """
            )
            let daemon = "grep -q havend.service/haven-resources/App.resource /proc/$(pgrep -xf 'sleep 4713')/cgroup"
            try cluster.wait("the daemon is in its cgroup") { try cluster.run("ctl3", ["sh", "-c", daemon]).isSuccess }
            // More than systemd's default limit of five starts.
            for _ in 0..<7 {
                let pid = try cluster.shell("ctl3", "systemctl show -p MainPID --value havend")
                try cluster.shell("ctl3", "systemctl kill --kill-who=main --signal=KILL havend")
                try cluster.wait("another agent is ready") {
                    let state = try cluster.shell("ctl3", "systemctl show -p MainPID,ActiveState havend")
                    return state.contains("ActiveState=active") && !state.contains("MainPID=\(pid)")
                }
            }
            try cluster.waitUntil("ctl3 is back", on: "ctl3") { $0.online.count == 3 }
            try cluster.wait("the guard runs") { try cluster.run("ctl3", ["pgrep", "-x", "haven-guard"]).isSuccess }
            try cluster.haven("ctl3", "resource", "delete", "App")
            try cluster.wait("the daemon is gone") {
                try !cluster.run("ctl3", ["pgrep", "-xf", "sleep 4713"]).isSuccess
            }
            let environments = "for pid in $(pgrep '^haven-'); do cat /proc/$pid/environ || true; done"
            let inherited = try cluster.shell("ctl3", environments)
            #expect(inherited.contains("INVOCATION_ID") && !inherited.contains("NOTIFY_SOCKET"))
            let request = "curl -sf --unix-socket /run/haven/agent.sock http://agent/v1/status"
            #expect(try cluster.shell("ctl3", "setpriv --reuid=nobody --regid=haven --clear-groups \(request)") != "")
        }

        @Test
        func `A start that the agent refuses says why`() throws {
            let cluster = try TestCluster.current()
            try cluster.haven("ctl2", "cluster", "stop")
            try cluster.shell("ctl2", "echo this disk is a copy >/var/lib/haven/quarantine")
            #expect(try cluster.refused(1, "ctl2", "cluster", "start").contains("this disk is a copy"))
            try cluster.shell("ctl2", "rm /var/lib/haven/quarantine")
            try cluster.haven("ctl2", "cluster", "start")
            try cluster.waitUntil("ctl2 is back", on: "ctl2") { $0.online.count == 3 }
        }
    }
}
