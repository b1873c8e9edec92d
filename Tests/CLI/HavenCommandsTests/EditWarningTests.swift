import AdminAPI
import ClusterModel
import Glibc
import LoadBalancerModel
import Primitives
import Testing

@testable import HavenCommands

@Suite
struct EditWarningTests {
    private let harness = CommandLineHarness()

    init() throws {
        for line in [
            "resource create VIP IPaddr2 ip=192.0.2.30 cidr_netmask=24",
            "lb listener create web bind=192.0.2.30:80 mode=http cookie='S insert'",
            "lb server add web a 192.0.2.1:443 cookie a",
        ] {
            let result = harness.run(line)
            try #require(result.code == 0 && result.errors.isEmpty, "\(line): \(result)")
        }
    }

    @Test(arguments: [
        ("lb server set web a ssl sni api ca-file /etc/new.pem", "the TLS file /etc/new.pem is missing"),
        ("lb listener set web crt=/etc/site.pem", "the TLS file /etc/site.pem is missing"),
        ("lb listener create api bind=192.0.2.3:81", "binds 192.0.2.3, which is neither"),
        ("resource delete VIP", "listener web binds 192.0.2.30, which is neither"),
        ("resource create B IPaddr2 ip=192.0.2.255 cidr_netmask=24", "192.0.2.255 is the broadcast address"),
        ("lb server add web b 192.0.2.2:80", "server web/b has no cookie"),
        ("lb server add web controller1 192.168.0.11:80 cookie c", "has an address of controller2"),
        ("stonith create f fence_ipmilan ip=192.168.0.10 pcmk_host_list=controller1", "a node's own address"),
    ])
    func `A script is warned of a likely mistake once, and its change is made`(line: String, warning: String) {
        let before = harness.version
        let result = harness.run(line)
        #expect(result.code == 0 && result.errors.contains(warning) && harness.version > before, "\(result)")
        #expect(harness.run("lb server add web z 192.0.2.9:80 cookie z").errors == "")
    }

    @Test
    func `A port that another program has is a warning`() {
        harness.files["/proc/net/tcp"] = "0: 00000000:0051 00000000:0000 0A 0 0 0 0 0 77"
        let result = harness.run("lb listener create api bind=192.0.2.30:81")
        #expect(result.errors.contains("another program on this node listens on 0.0.0.0:81"), "\(result)")
    }

    @Test(arguments: [("ipmi1", false), ("ipmi2", true)])
    func `A fence device that rejects its password is a warning`(name: String, isWarned: Bool) {
        let result = harness.run(
            "stonith create \(name) fence_ipmilan ip=10.9.0.1 password= pcmk_host_list=controller1"
        )
        #expect(result.code == 0 && result.errors.contains("fails on this node: wrong password") == isWarned)
        #expect(harness.run("stonith update \(name) password=").errors.contains("wrong password") == isWarned)
    }

    @Test(arguments: [(ServerView.Health.up, "L4OK"), (.down, "L4CON connection refused")])
    func `A wait reports the first check of a new server`(health: ServerView.Health, reason: String) throws {
        let endpoint = try #require(Endpoint("192.0.2.2:81"))
        // No report yet, that of a former address, none of a check, and the first check.
        let reports: [(ServerView.Health, String, Milliseconds?)] = [
            (.up, "unknown", nil), (.down, "L4TOUT", 3_600_000), (.up, "", 0), (health, reason, 0),
        ]
        let states = reports.map { health, reason, since in
            var view = ServerView(name: "b", endpoint: endpoint, health: health, reason: reason)
            view.since = since
            return view
        }
        var queries = 0
        harness.answer = { request in
            guard case .loadBalancerStatus = request else { return nil }
            var listener = exampleStatus().listeners[0]
            listener.name = "web"
            listener.servers = [ServerView(name: "a", endpoint: endpoint, health: .down, reason: "L4TOUT")]
            if harness.configuration.listeners[0].servers.count > 1 {
                queries += 1
                listener.servers.append(states[min(queries, states.count) - 1])
            }
            let view = LoadBalancerView(node: "controller1", proxyRuns: true, listeners: [listener])
            return .loadBalancer(LoadBalancerReport(nodes: [view]))
        }
        let result = harness.run("lb server add web b 192.0.2.2:81 cookie b check --wait")
        #expect(result.code == 0 && !result.errors.contains("fails its check: L4TOUT"), "\(result)")
        #expect(result.errors.contains("server web/b at 192.0.2.2:81 fails its check: \(reason)") == (health == .down))
    }

    @Test(arguments: [
        ("/bin/sh ./setup.sh", true), ("python3 deploy.py", true), ("sudo haven lb", false), ("-bash", false),
    ])
    func `A script that has a terminal is not asked`(leader: String, isMade: Bool) {
        harness.files["/proc/\(getpgrp())/cmdline"] = leader.replacing(" ", with: "\0")
        var session = harness.session
        session.prompt = { _ in Prompt { _ in "n" } }
        #expect((Haven.run(["resource", "delete", "VIP"], session) == 0) == isMade)
    }

    @Test(arguments: ["y", "n"])
    func `A terminal is asked first`(answer: String) {
        var session = harness.session
        var question = ""
        session.prompt = { _ in
            Prompt {
                question = $0
                return answer
            }
        }
        let code = Haven.run(
            ["lb", "server", "set", "web", "a", "ssl", "sni", "api", "ca-file", "/etc/new.pem"],
            session
        )
        #expect(question.contains("/etc/new.pem") && question.hasSuffix("Continue? [y/N] "))
        #expect((code == 0) == (answer == "y"))
        #expect((harness.configuration.listeners[0].servers[0].tls != nil) == (answer == "y"))
    }
}
