import ClusterConfig
import ClusterModel
import ConfigurationSchema
import FoundationEssentials
import LoadBalancerModel
import Primitives
import Testing

/// Every entry of every option table: round trips, unsetting, ranges and protocol levels.
@Suite
struct OptionTableTests {
    @Test(arguments: Listener.options.names)
    func `Listener option`(name: String) throws { try Self.listener.check(name) }

    @Test(arguments: Server.options.names)
    func `Server option`(name: String) throws { try Self.server.check(name) }

    @Test(arguments: Resource.metaAttributes.names)
    func `Meta attribute`(name: String) throws { try Self.meta.check(name) }

    @Test(arguments: ResourceClone.options.names)
    func `Clone option`(name: String) throws { try Self.clone.check(name) }

    @Test(arguments: OperationSettings.options.names)
    func `Operation option`(name: String) throws { try Self.operations.check(name) }

    @Test(arguments: AlertMeta.options.names)
    func `Alert meta attribute`(name: String) throws { try Self.alert.check(name) }

    @Test(arguments: NodeCheck.options.names)
    func `Node check option`(name: String) throws { try NodeCheck.subject.check(name) }

    @Test(arguments: NotifyScript.options.names)
    func `Notify script option`(name: String) throws { try NotifyScript.subject.check(name) }

    @Test(arguments: ClusterProperties.options.names)
    func `Cluster property`(name: String) throws { try Self.properties.check(name) }

    @Test
    func `Every stored field has an entry, or is listed as no option`() throws {
        let table = Setting(name: "stick-table", value: "type string len 9 size 7 expire 1m nopurge store gpc0")
        let ofListener = try Self.listener.fieldsWithoutEntry(further: [[table]])
        #expect(ofListener == [])
        #expect(try Self.server.fieldsWithoutEntry() == [])
        #expect(try Self.meta.fieldsWithoutEntry() == [])
        #expect(try Self.clone.fieldsWithoutEntry() == [])
        #expect(try NodeCheck.subject.fieldsWithoutEntry() == [])
        #expect(try NotifyScript.subject.fieldsWithoutEntry() == [])
        #expect(try Self.operations.fieldsWithoutEntry() == [])
        #expect(try Self.alert.fieldsWithoutEntry() == [])
        #expect(try Self.properties.fieldsWithoutEntry() == [])
    }

    @Test
    func `The defaults of the entries are those of new models`() throws {
        #expect(ListenerWords.settings(try Self.listener.create([])).map(\.name) == ["bind", "mode", "balance"])
        let server = ["10.0.0.1:80", "check", "agent-check", "agent-port", "1", "observe", "layer4"]
        #expect(ServerWords.words(try ServerWords.parse(name: "s", words: server)) == server)
        #expect(Resource.metaAttributes.settings(of: try Self.meta.create([])) == [])
        #expect(ClusterProperties.options.settings(of: ClusterProperties()) == [])
    }

    @Test
    func `A property edit by name does what its own case does`() throws {
        for (name, value) in [("stonith-timeout", "90"), ("node-health-red", "-5"), ("symmetric-cluster", "no")] {
            let base = ClusterConfiguration(name: "c", nodes: [])
            let byCase = try base.applying(.setProperty(ClusterProperty(name: name, value: value)))
            #expect(try base.applying(.setProperty(.named(name, value: value))) == byCase && byCase != base)
            #expect(try byCase.applying(.setProperty(.named(name, value: ""))) == base)
            #expect(throws: EditError.self) { try base.applying(.setProperty(.named(name, value: "x"))) }
            #expect(throws: EditError.self) { try base.applying(.setProperty(.named("x" + name, value: value))) }
        }
    }

    @Test
    func `Properties that older nodes know are not sent by name`() throws {
        for name in Self.properties.released.values.joined() + ["drain-timeout"] {
            if case .named = try ClusterProperty(name: name, value: "") { Issue.record("\(name)") }
        }
    }

    @Test
    func `Fields that older versions did not write have their defaults, and an instance is never read`() throws {
        #expect(try JSONDecoder().decode(ClusterProperties.self, from: Data("{}".utf8)) == ClusterProperties())
        let resource = try Self.meta.create([])
        var instance = resource
        instance.copy = ResourceCopy(resource: "r", node: nil, number: 0, count: 1)
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        let text = String(decoding: try encoder.encode(instance), as: UTF8.self)
        try #require(text.contains("\"managed\":true,"))
        let older = Data(text.replacing("\"managed\":true,", with: "").utf8)
        #expect(try JSONDecoder().decode(Resource.self, from: older) == resource)
    }
}

extension OptionTableTests {
    private static func arguments(_ settings: [Setting]) -> [String] { settings.map { "\($0.name)=\($0.value)" } }

    private static func names(_ text: String) -> [String] {
        text.split(whereSeparator: \.isWhitespace).map(String.init)
    }

    private static func resource(_ words: [String]) throws -> Resource {
        try ResourceWords.parse(name: "r", agent: "Dummy", words: words)
    }

    private static func resource(_ operations: OperationSettings) -> Resource {
        var resource = Resource(name: "r", kind: .ocf(OCFSpecification(provider: "heartbeat", type: "Dummy")))
        resource.operations = operations
        return resource
    }

    static func operation(_ setting: Setting) -> [String] {
        let parts = names(setting.name)
        let role = parts.count == 3 ? ["role=\(parts[0])"] : []
        return ["op", parts[parts.count - 2]] + role + ["\(parts[parts.count - 1])=\(setting.value)"]
    }

    private static func properties(_ settings: [Setting], from start: ClusterProperties) throws -> ClusterProperties {
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        configuration.properties = start
        for setting in settings {
            let edit = try JSONEncoder().encode(ClusterProperty(name: setting.name, value: setting.value))
            configuration.set(try JSONDecoder().decode(ClusterProperty.self, from: edit))
        }
        return configuration.properties
    }

    private static let tlsOptions = names(
        "ssl-min-ver ciphers ciphersuites alpn verify ca-file crl-file strict-sni no-tls-tickets"
    )

    static let listener = OptionSubject<Listener>(
        table: Listener.options,
        create: { settings in
            let bind = settings.contains { $0.name == "bind" } ? [] : ["bind=10.0.0.1:80"]
            // A client CA and client verification require each other.
            let verifies = settings.contains { $0.name == "verify" && $0.value != "none" }
            let hasCA = settings.contains { $0.name == "ca-file" }
            let other = verifies == hasCA ? [] : [hasCA ? "verify=required" : "ca-file=/ca.pem"]
            return try ListenerWords.parse(name: "l", words: bind + arguments(settings) + other)
        },
        recreate: { try ListenerWords.parse(name: "l", words: arguments(ListenerWords.settings($0))) },
        unset: { listener, option in
            let names = ["verify", "ca-file"].contains(option.name) ? ["verify", "ca-file"] : [option.name]
            return option.name == "bind" ? nil : try ListenerWords.change(listener, words: [], unset: names)
        },
        insert: { $1.listeners = [$0] },
        context: Dictionary(
            uniqueKeysWithValues: (tlsOptions + ["key", "ssl-max-ver", "prefer-client-ciphers", "curves"]).map {
                ($0, $0 == "crl-file" ? "crt=/a verify=optional" : "crt=/a")
            }
        ),
        released: [
            1: names(
                """
                bind mode balance hash-type allbackups cookie timeout-connect timeout-client timeout-server
                timeout-http-request timeout-tunnel timeout-check retries redispatch forwardfor maxconn httpchk
                httpchk-host expect-status
                """
            ),
            2: tlsOptions
                + names(
                    """
                    timeout-http-keep-alive timeout-queue retry-on persist http-reuse accept-proxy stick stick-table
                    fullconn head-size head-fields http-check tcp-check redis-check mysql-check pgsql-check
                    passive-check-factor crt crt-list redispatch=2
                    """
                ) + [
                    "bind=*:80,unix@/run/web.sock mode 660 group www-data", "httpchk=HEAD / HTTP/1.0",
                    "cookie=JSESSIONID prefix", "cookie=SRV insert preserve postonly maxidle 30m maxlife 8h dynamic",
                    "cookie=SRV insert httponly secure domain .example.org attr SameSite=Lax",
                ],
            7: ["stick=match req.cook(ID); store-response res.cook(ID)", "stick-table=len 64 size 1000"],
        ],
        otherFields: ["name", "servers", "cookie.dynamicKey"]
    )

    static let server = OptionSubject<Server>(
        table: Server.options,
        create: { settings in
            var words = settings.flatMap { Server.options[$0.name]?.values == .flag ? [$0.name] : [$0.name, $0.value] }
            // What these options cannot do without.
            if words.contains("agent-check"), !words.contains("agent-port") { words += ["agent-port", "9"] }
            if words.contains("ssl") || words.contains("check-ssl"), !words.contains("verifyhost") {
                words += ["verifyhost", "a.test"]
            }
            return try ServerWords.parse(name: "s", words: ["10.0.0.2:80"] + words)
        },
        recreate: { try ServerWords.parse(name: "s", words: ServerWords.words($0)) },
        unset: { server, option in
            if ["disabled", "enabled", "agent-port"].contains(option.name) { return nil }
            let words = option.name == "verifyhost" ? ["sni", "b.test"] : []
            let names = option.name == "check-ssl" ? ["check-ssl", "verify", "verifyhost"] : [option.name]
            let changed = try ServerChange(words: words, unset: names).applied(to: server)
            guard option.name == "verifyhost" else { return changed }
            #expect(changed.tls?.verifiedHost == nil)
            return nil
        },
        insert: { server, configuration in
            configuration.listeners = [Listener(name: "l", binds: [], mode: .http)]
            configuration.listeners[0].binds = [Endpoint("10.0.0.1:80")].compactMap(\.self)
            configuration.listeners[0].httpCheck = HTTPCheck()
            configuration.listeners[0].servers = [server]
        },
        context: ["check-sni": "check-ssl=", "check-alpn": "check-ssl=", "key": "crt=/a"],
        inert: ["enabled"],
        released: [
            1: names("cookie check inter rise fall port backup weight disabled enabled"),
            2: names(
                """
                fastinter downinter addr check-send-proxy agent-check agent-port agent-inter observe error-limit
                on-error on-marked-down on-marked-up resource track ssl verify ca-file crl-file sni verifyhost crt
                check-ssl check-sni send-proxy send-proxy-v2 slowstart maxconn minconn maxqueue
                """
            ),
        ],
        otherFields: ["name", "endpoint", "host", "path", "drain", "check.tls.settings"]
    )

    static let meta = OptionSubject<Resource>(
        table: Resource.metaAttributes,
        create: { try resource(["meta"] + arguments($0)) },
        recreate: { try resource(["meta"] + arguments(ResourceWords.meta($0))) },
        unset: { try ResourceWords.update($0, words: ["meta", "\($1.name)="]) },
        insert: { $1.resources = [$0] },
        released: [
            1: names("is-managed multiple-active resource-stickiness requires target-role"),
            2: names(
                "allow-unhealthy-nodes critical failure-timeout migration-threshold priority target-role=Unpromoted"
            ),
        ],
        otherFields: ["name", "kind", "operations", "utilization", "copy"]
    )

    static let clone = OptionSubject<ResourceClone>(
        table: ResourceClone.options,
        create: { try CloneWords.parse(resource: "r", words: arguments($0)) },
        recreate: { try CloneWords.parse(resource: "r", words: arguments(CloneWords.settings($0))) },
        unset: { clone, option in
            guard option.unsetValue == "" else { return nil }
            return try CloneWords.parse(
                resource: "r",
                words: arguments(CloneWords.settings(clone)) + ["\(option.name)="]
            )
        },
        insert: { $1.clones = [$0] },
        context: ["promoted-max": "master-max=1"],
        inert: ["promoted-node-max"],
        released: [
            2: names(
                """
                clone-max clone-min clone-node-max promoted-max promoted-node-max globally-unique notify ordered
                interleave
                """
            )
        ],
        otherFields: ["name", "resource"]
    )

    private static func alertMeta(_ settings: [Setting]) throws -> AlertMeta {
        try AlertWords.update(Alert(name: "a", path: "/a"), ["meta"] + arguments(settings))
            .resolved { _, _ in .masked }.settings.meta
    }

    static let alert = OptionSubject<AlertMeta>(
        table: AlertMeta.options,
        create: { try alertMeta($0) },
        recreate: { try alertMeta(AlertMeta.options.settings(of: $0)) },
        unset: { meta, option in
            var alert = Alert(name: "a", path: "/a")
            alert.settings.meta = meta
            return try AlertWords.update(alert, ["meta", "\(option.name)="]).resolved { _, _ in .masked }.settings.meta
        },
        insert: { meta, configuration in
            configuration.alerts = [Alert(name: "a", path: "/a")]
            configuration.alerts?[0].settings.meta = meta
        },
        released: [:]
    )

    static let operations = OptionSubject<OperationSettings>(
        table: OperationSettings.options,
        create: { try resource($0.flatMap(operation)).operations },
        recreate: { operations in
            let words = ResourceWords.operations(resource(operations)).flatMap {
                ["op", $0.name] + arguments($0.settings)
            }
            return try resource(words).operations
        },
        unset: { operations, option in
            guard option.unsetValue == "" else { return nil }
            let words = operation(Setting(name: option.name, value: ""))
            return try ResourceWords.update(resource(operations), words: words).operations
        },
        insert: { $1.resources = [resource($0)] },
        released: [
            1: ["start timeout", "stop timeout", "monitor interval", "monitor timeout"],
            2: ["promote timeout", "demote timeout", "monitor late", "monitor on-fail", "monitor OCF_CHECK_LEVEL"],
        ],
        otherFields: ["stoppedMonitor.onFail", "stoppedMonitor.checkLevel"]
    )

    static let properties = OptionSubject<ClusterProperties>(
        table: ClusterProperties.options,
        create: { try properties($0, from: ClusterProperties()) },
        recreate: { try properties(ClusterProperties.options.settings(of: $0), from: ClusterProperties()) },
        unset: { try properties([Setting(name: $1.name, value: "")], from: $0) },
        insert: { $1.properties = $0 },
        released: [
            1: names(
                """
                arbiter maintenance-mode profile resource-stickiness self-fence stonith-check-interval stonith-enabled
                stonith-timeout stonith-watchdog-timeout
                """
            ),
            2: names(
                """
                failure-timeout migration-threshold no-quorum-policy node-health-base node-health-green node-health-red
                node-health-strategy node-health-yellow on-fail placement-strategy priority-fencing-delay
                start-failure-is-fatal stonith-action stonith-loop-limit symmetric-cluster
                """
            ),
        ]
    )
}
