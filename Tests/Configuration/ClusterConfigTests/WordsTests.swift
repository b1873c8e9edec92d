import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import Testing

@Suite
struct ServerWordsTests {
    private func problems(_ line: String) -> [String] {
        do throws(WordProblems) {
            _ = try ServerWords.parse(name: "s", words: line.split(separator: " ").map(String.init))
            return []
        } catch {
            return error.problems.map(\.description)
        }
    }

    @Test
    func `A whole server line is read`() throws {
        let line = "192.168.0.10:80 cookie controller1 check inter 1s rise 2 fall 5 weight 10 port 9200 disabled"
        let server = try ServerWords.parse(name: "controller1", words: line.split(separator: " ").map(String.init))
        #expect(server.endpoint.description == "192.168.0.10:80")
        #expect(server.cookie == "controller1")
        #expect(server.weight == 10)
        #expect(server.state == .maint)
        #expect(server.check?.inter == 1000)
        #expect(server.check?.rise == 2)
        #expect(server.check?.fall == 5)
        #expect(server.check?.port == 9200)
        #expect(try ServerWords.parse(name: "controller1", words: ServerWords.words(server)) == server)
    }

    @Test
    func `HAProxy's defaults hold: two seconds, rise 2, fall 3, bare times in milliseconds`() throws {
        let server = try ServerWords.parse(name: "s", words: ["10.0.0.1:80", "inter", "500", "check"])
        #expect(server.check?.inter == 500)
        #expect(try ServerWords.parse(name: "s", words: ["10.0.0.1:80", "check"]).check == ServerCheck())
        #expect(try ServerWords.parse(name: "s", words: ["10.0.0.1:80"]).check == nil)
    }

    @Test(arguments: [
        ("10.0.0.300:80", "\"10.0.0.300:80\" is not an address with a port"),
        ("web1:http", "address cannot be \"http\"; use a number from 1 to 65535"),
        ("10.0.0.1", "\"10.0.0.1\" is not an address with a port"),
        ("10.0.0.1:80 cookie check", "\"cookie\" requires a value, but \"check\" follows"),
        ("10.0.0.1:80 inter 1s", "\"inter\" requires \"check\"; add check"),
        ("10.0.0.1:80 check check", "\"check\" is given twice"),
        ("10.0.0.1:80 check inter soon", "inter \"soon\" is not a valid time"),
        ("10.0.0.1:80 weight 257", "weight cannot be \"257\"; use a number from 0 to 256"),
        ("10.0.0.1:80 redir 10s", "server option \"redir\" is not supported"),
        ("10.0.0.1:80 maxconn many", "maxconn cannot be \"many\"; use a number from 1 to 1000000"),
        ("10.0.0.1:80 maxconn 60 minconn x", "minconn cannot be \"x\"; use a number from 1 to 1000000"),
        ("10.0.0.1:80 chek", "unknown server option \"chek\"; did you mean \"check\"?"),
        ("10.0.0.1:80 check=true", "server options take no \"=\"; write \"check\""),
        ("10.0.0.1:80 check inter=2s", "server options take no \"=\"; write \"inter VALUE\""),
    ])
    func `What cannot be is told by name`(line: String, start: String) {
        let found = problems(line)
        #expect(found.count == 1, "\(found)")
        #expect(found.first?.hasPrefix(start) == true, "\(found)")
    }

    @Test
    func `All problems of a line are told at once`() {
        #expect(problems("nowhere weight x redir 10s rise 0 check").count == 4)
    }
}

@Suite
struct ListenerWordsTests {
    private func problems(_ words: String...) -> [String] {
        do throws(WordProblems) {
            _ = try ListenerWords.parse(name: "l", words: words)
            return []
        } catch {
            return error.problems.map(\.description)
        }
    }

    @Test
    func `Every option is read and written back`() throws {
        let words = [
            "bind=192.168.0.30:80,[2001:db8::30]:80", "mode=http", "balance=roundrobin",
            "cookie=SERVERID insert indirect nocache", "timeout-connect=1s", "timeout-client=180s",
            "timeout-server=3000", "timeout-http-request=5s", "timeout-http-keep-alive=2m", "timeout-tunnel=1h",
            "timeout-check=2s", "retries=2",
            "redispatch=false",
            "forwardfor=no", "maxconn=10000", "httpchk=GET /healthcheck", "httpchk-host=ks.example",
            "expect-status=200,300-302",
        ]
        let listener = try ListenerWords.parse(name: "l", words: words)
        #expect(listener.binds.count == 2)
        #expect(listener.cookie == CookiePersistence(name: "SERVERID"))
        #expect(listener.timeouts.client == 180_000)
        #expect(listener.timeouts.server == 3000)
        #expect(listener.httpCheck?.method == "GET")
        #expect(listener.httpCheck?.expectStatus == [StatusRange(200, 200), StatusRange(300, 302)])
        #expect(!listener.redispatch && !listener.forwardFor)
        let written = ListenerWords.settings(listener).map { "\($0.name)=\($0.value)" }
        #expect(try ListenerWords.parse(name: "l", words: written) == listener)
    }

    @Test(arguments: [
        ("roundrobin", BalanceAlgorithm.roundRobin), ("static-rr", .staticRoundRobin), ("first", .first),
        ("leastconn", .leastConnections), ("source", .source), ("uri", .uri), ("random", .random),
        ("random(2)", .random),
    ])
    func `Every balance is read and written back`(word: String, algorithm: BalanceAlgorithm) throws {
        let words = ["bind=:80", "mode=http", "balance=\(word)", "hash-type=consistent", "allbackups=true"]
        let listener = try ListenerWords.parse(name: "l", words: words)
        #expect(listener.balance == algorithm && listener.hashType == .consistent && listener.allBackups)
        let written = ListenerWords.settings(listener).map { "\($0.name)=\($0.value)" }
        #expect(try ListenerWords.parse(name: "l", words: written) == listener)
    }

    @Test
    func `Defaults are HAProxy's words with Haven's values`() throws {
        let listener = try ListenerWords.parse(name: "l", words: ["bind=:5000"])
        #expect(listener == Listener(name: "l", binds: listener.binds, mode: .tcp))
        #expect(listener.binds.map(\.description) == ["0.0.0.0:5000"])
        #expect(try ListenerWords.parse(name: "l", words: ["bind=*:80", "httpchk="]).httpCheck == HTTPCheck())
        let one = try ListenerWords.parse(name: "l", words: ["bind=*:80", "httpchk=/up"])
        #expect(one.httpCheck == HTTPCheck(uri: "/up"))
    }

    @Test
    func `No end of silence is the longest time that there is`() throws {
        let words = ["timeout-client=0", "timeout-server=0", "timeout-tunnel=0", "timeout-http-keep-alive=0"]
        let listener = try ListenerWords.parse(name: "l", words: ["bind=:5672"] + words)
        let times = listener.timeouts
        for time in [times.client, times.server, times.tunnel, times.httpKeepAlive] { #expect(time == .longest) }
        let written = ListenerWords.settings(listener).map { "\($0.name)=\($0.value)" }
        #expect(try ListenerWords.parse(name: "l", words: written) == listener)
    }

    @Test(arguments: [
        ("balance=url_param", "balance cannot be \"url_param\"; use one of roundrobin, static-rr"),
        ("balance=random(3)", "balance cannot be \"random(3)\"; use one of roundrobin"),
        ("balance=rounrobin", "balance cannot be \"rounrobin\"; use one of roundrobin"),
        ("hash-type=consistent djb2", "hash-type cannot be \"consistent djb2\"; use map-based or consistent"),
        ("timeout-connect=0", "timeout-connect cannot be \"0\"; use a long timeout"),
        ("timeout-clint=1s", "unknown listener option \"timeout-clint\"; did you mean \"timeout-client\"?"),
        ("mode=htttp", "mode cannot be \"htttp\"; use tcp or http"),
        ("mode", "\"mode\" is not an option; use NAME=VALUE"),
        ("expect-status=200", "\"expect-status\" requires \"httpchk\""),
        ("httpchk=GET / HTTP/1.5", "\"HTTP/1.5\" is not a valid HTTP version"),
        ("retries=-1", "retries cannot be \"-1\"; use a number from 0 to 100"),
    ])
    func `What cannot be is told by name with what there is instead`(word: String, start: String) {
        let found = problems("bind=10.0.0.9:80", word)
        #expect(found.count >= 1)
        #expect(found.contains { $0.hasPrefix(start) }, "\(found)")
    }

    @Test
    func `A listener needs a place to listen`() {
        #expect(problems("mode=tcp") == ["listener \"l\" has no bind address; add bind=ADDRESS:PORT"])
    }
}

@Suite
struct ResourceWordsTests {
    private func parse(_ agent: String, _ words: String...) throws(WordProblems) -> Resource {
        try ResourceWords.parse(name: "R", agent: agent, words: words)
    }

    private func problems(_ agent: String, _ words: [String]) -> [String] {
        do throws(WordProblems) {
            _ = try ResourceWords.parse(name: "R", agent: agent, words: words)
            return []
        } catch {
            return error.problems.map(\.description)
        }
    }

    @Test(arguments: ["IPaddr2", "ocf:heartbeat:IPaddr2", "ocf::heartbeat:IPaddr2", "ip"])
    func `A virtual IP goes by several names`(agent: String) throws {
        let resource = try parse(agent, "ip=192.168.0.30", "cidr_netmask=255.255.255.0", "nic=eth1")
        let address = try #require(IPAddress("192.168.0.30"))
        #expect(resource.kind == .virtualIP(VirtualIP(address: address, prefixLength: 24, interface: "eth1")))
        #expect(resource.requires == nil)
    }

    @Test
    func `A process is cut into words without a shell`() throws {
        let command = #"command=/usr/bin/app --name 'a b' "c \"d\"" e\ f $HOME *"#
        let resource = try parse("process", command, "user=app", "directory=/srv", "env.MODE=prod")
        guard case .process(let specification) = resource.kind else {
            Issue.record("\(resource.kind)")
            return
        }
        #expect(specification.command == ["/usr/bin/app", "--name", "a b", "c \"d\"", "e f", "$HOME", "*"])
        #expect(specification.environment == ["MODE": "prod"])
        #expect(specification.user == "app")
        let again = ResourceWords.parameters(resource.kind).map { "\($0.name)=\($0.value)" }
        #expect(try ResourceWords.parse(name: "R", agent: "process", words: again) == resource)
    }

    @Test(arguments: [
        ("systemd:nginx", "nginx.service", "systemd:nginx"), ("systemd:a@b:c", "a@b:c.service", "systemd:a@b:c"),
        ("systemd:nightly.timer", "nightly.timer", "systemd:nightly.timer"),
    ])
    func `A systemd unit is a service where nothing else is said`(agent: String, unit: String, shown: String) throws {
        let resource = try parse(agent, "op", "stop", "timeout=3m")
        #expect(resource.kind == .systemd(SystemdUnit(unit)))
        #expect(resource.kind.agentName == shown)
        #expect(resource.operations.stopTimeout == 180_000)
    }

    @Test
    func `OCF parameters stay as they are, operations and attributes are understood`() throws {
        let resource = try parse(
            "ocf:heartbeat:nginx",
            "configfile=/etc/nginx/a.conf",
            "op",
            "start",
            "timeout=40",
            "interval=0s",
            "monitor",
            "interval=10s",
            "timeout=20s",
            "meta",
            "resource-stickiness=INFINITY",
            "requires=nothing",
            "target-role=Stopped"
        )
        let parameters = ["configfile": "/etc/nginx/a.conf"]
        #expect(resource.kind == .ocf(OCFSpecification(provider: "heartbeat", type: "nginx", parameters: parameters)))
        #expect(resource.operations.startTimeout == 40_000)
        #expect(resource.operations.monitorInterval == 10_000)
        #expect(resource.stickiness == .infinity)
        #expect(resource.requires == .nothing)
        #expect(!resource.enabled)
    }

    @Test(arguments: [
        ("IPaddr2", ["ip=10.0.0.1", "cidr_netmask=24", "mac=x"], "the virtual IP has no parameter \"mac\""),
        ("IPaddr2", ["cidr_netmask=24"], "the virtual IP has no address; set ip=ADDRESS"),
        ("IPaddr2", ["ip=10.0.0.1", "cidr_netmask=255.0.255.0"], "cidr_netmask cannot be \"255.0.255.0\""),
        ("lsb:haproxy", [], "lsb: resources are not supported (lsb:haproxy); use systemd:UNIT, process command="),
        ("systemd:a b", [], "\"a b\" is not a valid systemd unit name"),
        ("systemd:worker@", [], "\"worker@\" is a template; specify an instance, such as worker@1"),
        ("systemd:nginx", ["port=80"], "a systemd unit has no parameter \"port\"; set it in the unit file"),
        ("stonith:fence_x", [], "\"stonith:fence_x\" is a fence agent; use haven stonith create"),
        ("ocf:x", [], "there is no agent \"ocf:x\"; use IPaddr2, process, systemd:UNIT or ocf:PROVIDER:TYPE"),
        ("process", [], "the process has no command"),
        ("process", ["command='x"], "the command has no closing '; close the quote"),
        ("process", ["command=/x", "comand=y"], "a process has no parameter \"comand\"; did you mean \"command\"?"),
        ("Dummy", ["op", "backup", "timeout=1s"], "operation \"backup\" is not supported"),
        ("Dummy", ["op", "start", "late=1"], "unknown start option \"late\"; options: timeout, on-fail"),
        ("Dummy", ["op", "monitor", "late=0"], "late cannot be \"0\"; use N/M for N late monitors of M"),
        (
            "Dummy", ["op", "monitor", "on-fail=pray"],
            "monitor on-fail cannot be \"pray\"; use one of restart, ignore, block"
        ),
        ("Dummy", ["op", "timeout=1s"], "\"timeout=1s\" must follow an operation name; use op monitor timeout=1s"),
        (
            "Dummy", ["meta", "migration-threshold=-1"],
            "migration-threshold cannot be \"-1\"; use a number of failures"
        ),
        ("Dummy", ["meta", "failure-timeout=soon"], "failure-timeout \"soon\" is not a valid time"),
        ("Dummy", ["meta", "colour=3"], "unknown meta attribute \"colour\""),
        (
            "Dummy", ["meta", "requires=quorum"],
            "requires cannot be \"quorum\"; use one of nothing, lease, fencing; lease is"
        ),
        (
            "Dummy", ["clone"],
            "\"clone\" is not accepted among a resource's arguments; afterwards, run: haven resource clone"
        ),
        ("Dummy", ["bundle"], "\"bundle\" resources are not supported"),
        ("Dummy", ["a=1", "a=2"], "parameter \"a\" is given twice"),
    ])
    func `What cannot be is told by name`(agent: String, words: [String], start: String) {
        let found = problems(agent, words)
        #expect(found.count == 1, "\(found)")
        #expect(found.first?.hasPrefix(start) == true, "\(found)")
    }

    @Test(arguments: ["a b", "", "it's", "\\", "\"x\"", "$a `b` *", "plain"])
    func `A quoted word is cut to itself`(word: String) throws {
        #expect(try CommandWords.split(CommandWords.join(["/x", word])) == ["/x", word])
    }
}
