import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage
import Testing

/// The load balancer's part of a random configuration.
extension RandomConfiguration {
    /// Settings that the examples of the option tables leave out.
    private static let furtherSettings = [
        ["bind=[::]:8080"], ["bind=[::]:81"], ["bind=[::]:8081 v6only"], ["bind=*:8082,[::]:8082"],
        ["bind=10.8.0.1:90-92 accept-proxy,10.8.0.1:93 proto h2"], ["bind=unix@/run/a.sock mode 600 user haproxy"],
        ["default-server=disabled"], ["default-server=weight 5 check port 9"], ["default-server=ssl verify none check"],
        ["cookie=S insert indirect dynamic"], ["stats-auth=admins"], ["default_backend=api"],
        ["log=10.7.0.5:514 local1 info err; 10.7.0.6 node n1"],
        ["tcp-check=expect ! string down; expect binary 0a"],
        ["httpchk=/", "http-check=send hdr A 'b c' hdr D e; expect ! string down; expect status 200"],
        ["bind=10.8.0.1:94,10.8.0.1:443 ssl crt /a.pem"], ["retry-on=none"], ["stick=on dst"], ["stick=on src"],
        ["crt=/a.pem", "httpslog=true"], ["bind=10.8.0.1:95,unix@/run/b.sock accept-proxy"],
        ["stick-table=type string len 9 size 7 nopurge store gpc0"], ["stick-table=store conn_rate(3s)"],
        ["stick=match src; store-request src", "stick-table=len 12 size 9"],
        ["cookie=S insert nocache"], ["cookie=S insert indirect preserve postonly maxidle 1h maxlife 2h"],
        ["log=10.7.0.5:514 len 2048 format rfc5424 local1"], ["redirect=scheme https"],
        ["httpchk=POST / HTTP/1.0", "http-check=send body 'a b'"], ["bind=10.8.0.1:96 interface eth0,10.8.0.1:97"],
    ]

    /// Server options that depend on each other, which single changes rarely combine.
    private static let furtherServerWords = [
        "", "agent-check agent-port 9", "agent-check agent-port 10 agent-paused", "observe layer4", "observe layer7",
        "check-ssl verify none", "ssl check-ssl verify none", "check-ssl verifyhost a.test",
    ]

    mutating func addRuleData() {
        let page = "HTTP/1.0 503 Busy\r\nContent-Type: text/plain\r\n\r\n\(odd())"
        let files = [
            RuleFile(path: "/etc/haven/errors/503.http", content: page),
            RuleFile(
                path: "/etc/\(odd())",
                content: odd() + pick(["", "\n", "\n\n", "\n  \n\tx\n"]) + odd() + pick(["", "\n"])
            ),
        ]
        for file in files { attempt { _ in .storeRuleFiles([file]) } }
        for name in ["alice", odd()] {
            attempt { state in
                let isHashed = state.chance()
                let password = isHashed ? Secret("$1$s3cret$8QfMLQ2tXXqagQ4rZd5FF0") : state.secret()
                let user = UserList.User(
                    name: name,
                    password: password,
                    isHashed: isHashed,
                    groups: state.subset(["no", "1"])
                )
                return .storeUser(list: state.pick(["admins", "admins", "yes"]), user)
            }
        }
    }

    mutating func addListeners() {
        for (name, words) in [
            ("api", ["mode=http"]), ("web", ["bind=10.8.0.1:80", "mode=http"]), ("1", ["bind=*:81"]),
        ] {
            attempt { _ in .createListener(try ListenerWords.parse(name: name, words: words, isPool: name == "api")) }
        }
        for (listener, name) in [("1", "db"), ("api", "a")] {
            attempt { _ in
                .addServer(listener: listener, try ServerWords.parse(name: name, words: ["10.7.0.9:1", "check"]))
            }
        }
        attempt { state in
            let words = state.rotating(Self.furtherServerWords, 1)[0].split(separator: " ").map(String.init)
            let server = try ServerWords.parse(name: "b", words: ["10.7.0.9:2", "check"] + words)
            return .addServer(listener: "api", server)
        }
        // Here no other option can exclude them.
        attempt { state in
            let words = state.rotating(Self.furtherSettings, 1)[0]
            let bind = words[0].hasPrefix("bind=") ? [] : ["bind=10.8.0.2:80"]
            return .createListener(try ListenerWords.parse(name: "plain", words: bind + ["mode=http"] + words))
        }
        for name in ["api", "web", "1"] {
            let options = rotating(Listener.options.descriptions, name == "web" ? 23 : 5, offset: name.count)
            for option in options { change(name, Self.words(sample(OptionTableTests.listener, option))) }
            for words in rotating(Self.furtherSettings, 2, offset: name.count) { change(name, words) }
            if chance(4) { change(name, ["http-request=set-header X \"\(odd())\"\ndeny if { path /a;b }\n"]) }
        }
        for (name, address) in [
            ("no", "10.7.0.1:80"), ("s2", pick(["[2001:db8::7]:81", "db.test:82", "/run/a b.sock"])),
        ] {
            addServer(name, address, to: pick(["api", "web", "web", "1"]))
        }
        if turn.isMultiple(of: 2) { addServerChoice() }
        for index in configuration.listenersWithoutKey {
            let key = secret()
            configuration.listeners[index].cookie?.dynamicKey = key
        }
    }

    /// Server options that depend on the pool's check or on the kind of address, which single changes rarely meet.
    mutating func addCheckedPool() {
        let servers = [
            "10.7.0.9:3 check check-proto h2", "db.test:82 resolvers 10.7.0.53,[::1]:8600 resolve-prefer ipv6",
            "abns@a check", "db.test:83 resolve-slot 2 resolve-interval 3s",
        ]
        attempt { _ in
            let words = ["mode=http", "httpchk=GET / HTTP/1.1", "httpchk-host=-"]
            return .createListener(try ListenerWords.parse(name: "checked", words: words, isPool: true))
        }
        attempt { state in
            let words = state.rotating(servers, 1)[0].split(separator: " ").map(String.init)
            return .addServer(listener: "checked", try ServerWords.parse(name: "a", words: words))
        }
    }

    /// The option's example names a server that no listener here has.
    private mutating func addServerChoice() {
        for (index, listener) in configuration.listeners.enumerated() where listener.stick == nil {
            guard let server = listener.servers.first else { continue }
            var rules = listener.rules ?? ListenerRules()
            rules.useServer = ["\(server.name) if TRUE"]
            configuration.listeners[index].rules = rules
        }
    }

    /// Names a resource as the service of a server.
    mutating func linkServer() {
        guard var server = configuration.listener(named: "1")?.servers.first, chance() else { return }
        (server.resource, server.node) = ("Db", "n1")
        attempt { _ in .replaceServer(listener: "1", server) }
    }

    private mutating func change(_ name: String, _ words: [String]) {
        attempt { state in
            let listeners = state.configuration.listeners
            // A client CA and client verification require each other.
            let verifies = words.contains { $0.hasPrefix("verify=") }
            let hasCA = words.contains { $0.hasPrefix("ca-file=") }
            let other = verifies == hasCA ? [] : [hasCA ? "verify=required" : "ca-file=/ca.pem"]
            let taken = listeners.filter { $0.name != name }.flatMap(\.binds).filter { $0.address == .unspecified }
            let context = BindContext(ipv4Taken: Set(taken.map(\.port)))
            let listener = try #require(listeners.first { $0.name == name })
            return .replaceListener(try ListenerWords.change(listener, words: words + other, context: context))
        }
    }

    private mutating func addServer(_ name: String, _ address: String, to listener: String) {
        guard let defaults = configuration.listener(named: listener).map(ServerDefaults.init(of:)) else { return }
        attempt { _ in
            .addServer(listener: listener, try ServerWords.parse(name: name, words: [address], defaults: defaults))
        }
        var changes = rotating(Server.options.descriptions, 11, offset: name == "no" ? 0 : 2).map { option in
            let words = sample(OptionTableTests.server, option).flatMap {
                Server.options[$0.name]?.values == .flag ? [$0.name] : [$0.name, $0.value]
            }
            let port = words.contains("agent-check") && !words.contains("agent-port") ? ["agent-port", "9"] : []
            let usesTLS = words.contains("ssl") || words.contains("check-ssl")
            return words + port + (usesTLS && !words.contains("verifyhost") ? ["verifyhost", "a.test"] : [])
        }
        changes.insert(pick([["node", "no"], ["track", "1/db"], ["track", "api/a"], ["no-check"]]), at: 0)
        for words in changes {
            guard let server = configuration.listener(named: listener)?.servers.first(where: { $0.name == name }) else {
                return
            }
            attempt { _ in
                .replaceServer(
                    listener: listener,
                    try ServerChange(words: words).applied(to: server, defaults: defaults)
                )
            }
        }
        if chance() {
            attempt { .setServer(listener: listener, server: name, weight: nil, state: $0.pick([.drain, .maint])) }
        }
        if chance(3) {
            attempt {
                .drainServer(
                    listener: listener,
                    server: name,
                    ServerDrain(within: $0.pick([1000, 90_000]), cuts: $0.chance())
                )
            }
            configuration.beginDrains(at: pick([5, 6]))
            if chance() { configuration = configuration.ending(Set(configuration.drains.map(\.drained))) }
        }
    }
}
