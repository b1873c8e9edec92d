import ClusterModel
import ConfigurationSchema
import FoundationEssentials
import LoadBalancerModel
import Primitives
import ReplicatedState
import RuleLanguage
import Testing

/// Pools, files and user lists, and the rules that name them.
@Suite
struct RoutingTests {
    private static func pool(_ name: String, _ mode: ListenerMode = .http) -> Listener {
        var pool = Listener(name: name, binds: [], mode: mode)
        pool.forwardFor = false
        return pool
    }

    private static let alice = UserList.User(
        name: "alice",
        password: Secret("$1$differen$8QfMLQ2tXXqagQ4rZd5FF0"),
        isHashed: true
    )

    private var routed: ClusterConfiguration {
        var configuration = exampleConfiguration()
        configuration.listeners[0][.httpRequest] = ["deny if { src -f /bad.lst }", "auth unless { http_auth(admins) }"]
        configuration.listeners[0][.useBackend] = ["api if { path_beg /api }"]
        configuration.listeners += [Self.pool("api"), Self.pool("db", .tcp)]
        configuration.ruleFiles = [RuleFile(path: "/bad.lst", content: "10.0.0.0/8\n")]
        configuration.userLists = [UserList(name: "admins", users: [Self.alice])]
        return configuration
    }

    @Test(arguments: [
        (RuleList.useBackend, "nowhere if TRUE", "there is no pool \"nowhere\""),
        (.useBackend, "db", "its pool \"db\" has mode=tcp"),
        (.httpRequest, "deny if { nbsrv(gone) lt 1 }", "there is no pool \"gone\""),
        (.httpRequest, "deny if { src -f /other.lst }", "the file /other.lst is not stored"),
        (.httpRequest, "auth unless { http_auth(staff) }", "there is no user list \"staff\""),
        (.httpRequest, "deny if undefined", "http-request deny if undefined: "),
    ])
    func `A bad rule is reported at its line`(list: RuleList, line: String, text: String) throws {
        var configuration = routed
        #expect(configuration.validate() == [])
        configuration.listeners[0][list].append(line)
        let problem = try #require(configuration.validate().first)
        #expect(problem.text.contains(text) && configuration.validate().count == 1)
        #expect(problem.place.field == list.rawValue && problem.place.item == routed.listeners[0][list].count)
        #expect(refusalText(routed, .replaceListener(configuration.listeners[0])).contains(text))
    }

    @Test
    func `What a rule names cannot be removed or spoiled while the rule stays`() throws {
        for edit in [
            ConfigurationEdit.deleteListener("api"), .removeRuleFile("/bad.lst"),
            .removeUser(list: "admins", user: nil),
        ] {
            #expect(refusalText(routed, edit).contains("is in use by horizon"))
        }
        #expect(refusalText(routed, .replaceListener(Self.pool("api", .tcp))).contains("has mode=tcp"))
        let spoiled = RuleFile(path: "/bad.lst", content: "10.0.0.0/8\nnonsense\n")
        #expect(refusalText(routed, .storeRuleFiles([spoiled])).contains("/bad.lst:2"))
        let removals: [(inout ClusterConfiguration) -> Void] = [
            { $0.listeners.remove(at: 1) }, { $0.ruleFiles = nil }, { $0.userLists = nil },
        ]
        for remove in removals {
            var file = routed
            remove(&file)
            #expect(refusalText(routed, .replaceAll(file)).contains("listener \"horizon\""))
        }
        #expect(try routed.applying(.deleteListener("db")).listeners.count == 2)
        let large = RuleFile(path: "/large", content: String(repeating: "a", count: RuleLimits.bytesPerFile + 1))
        #expect(refusalText(routed, .storeRuleFiles([large])).contains("more than the limit"))
    }

    @Test
    func `A pool has no client-side options`() {
        #expect(Listener.clientSideOptions.isSubset(of: Listener.options.names))
        var pool = Self.pool("api")
        (pool.timeouts.client, pool.maxConnections) = (5000, 7)
        pool[.useBackend] = ["horizon"]
        let refusal = refusalText(routed, .replaceListener(pool))
        for name in ["timeout-client", "maxconn", "use_backend"] { #expect(refusal.contains("cannot have \(name);")) }
        pool = Self.pool("api")
        pool[.tcpRequest] = ["connection reject"]
        #expect(refusalText(routed, .replaceListener(pool)).contains("cannot have tcp-request connection"))
    }

    @Test
    func `Pools, files and user lists need protocol level 3`() throws {
        let edits: [ConfigurationEdit] = [
            .createListener(Self.pool("api")), .storeRuleFiles([RuleFile(path: "/a", content: "")]),
            .storeUser(list: "admins", Self.alice),
        ]
        #expect(exampleConfiguration().level < 3)
        for edit in edits { #expect(try exampleConfiguration().applying(edit).level == 3) }
    }

    @Test
    func `A masked password keeps the stored one, but only of its own kind`() throws {
        var file = try JSONDecoder().decode(ClusterConfiguration.self, from: JSONEncoder().encode(routed))
        #expect(file.userLists?[0].users[0].password == .masked)
        #expect(try routed.applying(.replaceAll(file)) == routed)
        file.userLists?[0].users[0].isHashed = false
        #expect(refusalText(routed, .replaceAll(file)).contains("the password of \"alice\" is masked"))
    }

    @Test
    func `A log entry carries only the files that change`() throws {
        var after = routed
        after.properties.profile = .fast
        after.ruleFiles?.append(RuleFile(path: "/new", content: "fresh"))
        let amendment = ConfigurationAmendment(from: routed, to: after)
        let text = String(decoding: try JSONEncoder().encode(amendment), as: UTF8.self)
        #expect(text.contains("fresh") && !text.contains("10.0.0.0") && !text.contains("alice"))
        #expect(amendment.applied(to: routed) == after)
        let plain = exampleConfiguration()
        #expect(ConfigurationAmendment(from: routed, to: plain).applied(to: routed) == plain)
    }

    @Test(arguments: [
        ("%[req.hdr(host),map(/m)]", ["be_a"]), ("%[req.hdr(host),map(/m,other)]", ["be_a", "other"]),
        ("be_%[req.hdr(host)]", ["be_a", "be_b"]), ("%[req.hdr(host)]", ["be_a", "be_b", "other"]),
    ])
    func `A computed name reaches the pools that it can spell`(name: String, pools: [String]) {
        var listeners = exampleConfiguration().listeners + ["be_a", "be_b", "other"].map { Self.pool($0) }
        listeners.append(Self.pool("be_tcp", .tcp))
        listeners[0][.useBackend] = [name]
        let routing = PoolRouting(listeners, files: [RuleFile(path: "/m", content: "# hosts\na.example be_a\n")])
        #expect(routing.pools(of: "horizon") == pools)
        #expect(routing.entrances(to: listeners[1], among: listeners).map(\.name) == ["horizon"])
    }

    @Test(arguments: [("192.168.0.30:3307", true), ("192.168.0.31:3306", false), ("0.0.0.0:3307", false)])
    func `A single writer is reached through one address`(bind: String, isValid: Bool) throws {
        var configuration = routed
        configuration.listeners[2].stick = Stickiness(.destination)
        func entrance(_ name: String, _ bind: String) -> Listener {
            var listener = Listener(name: name, binds: [endpoint(bind)], mode: .tcp)
            listener[.useBackend] = ["db"]
            return listener
        }
        configuration = try configuration.applying(.createListener(entrance("first", "192.168.0.30:3306")))
        #expect(configuration.listeners.map(\.name) == ["horizon", "first", "api", "db"])
        let refusal = refusalText(configuration, .createListener(entrance("second", bind)))
        #expect(isValid ? refusal.isEmpty : refusal.contains("listener \"second\" can route clients to it"))
    }
}
