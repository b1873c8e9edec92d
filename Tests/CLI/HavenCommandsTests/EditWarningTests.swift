import AdminAPI
import ClusterModel
import Glibc
import LoadBalancerModel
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
