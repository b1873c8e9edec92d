import AdminAPI
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import NodeCore
import OCF
import Placement
import Primitives
import Recovery
import ReplicatedState
import RequestCore
import Testing

@testable import ClusterAgent
@testable import Readiness

/// No accepted configuration, attribute or agent output may trap a core; a trap ends the test process.
@Suite
struct ExtremeInputTests {
    private static let values: [String] = [
        "", "0", "-0", "1", "-1", "2.1", "255", "65535", "1000000", "-1000000", "2147483647", "-2147483648",
        "4294967296",
        "9223372036854775807", "-9223372036854775807", "-9223372036854775808", "18446744073709551615", "1000000000",
        "9223372036854775807ms", "9223372036854775s", "106751991167d", "P9223372036854775807D", "INFINITY", "-INFINITY",
        "nan", "inf", "1e308", "-1e308", "0x1p63", ".", "-", "2.-9223372036854775808", "red", "٣", "\u{301}",
        String(repeating: "9", count: AttributeRule.longestValue),
    ]

    /// Each `<…>` is a value that a trial may replace.
    private static let file: String = """
        cluster: c
        nodes:
          - {name: n1, addresses: [10.0.0.1], utilization: {cpu: "<8>"}, attributes: {x: "<1>"}}
          - {name: n2, addresses: [10.0.0.2], role: satellite, utilization: {cpu: "<8>"}}
          - {name: n3, addresses: [10.0.0.3], role: satellite, utilization: {cpu: "<8>"}}
        properties: {stonith-enabled: false, placement-strategy: balanced, node-health-strategy: progressive}
        resources:
          - {name: ip, agent: IPaddr2, parameters: {ip: 10.0.0.9, cidr_netmask: "<24>", arp_count: "<1>"}}
          - {name: app, agent: process, parameters: {command: /app}, utilization: {cpu: "<1>"}}
          - {name: web, agent: "systemd:web", utilization: {cpu: "<1>"}}
          - {name: db, agent: Stateful, utilization: {cpu: "<1>"}}
        groups: [{name: shop, resources: [app, web]}]
        clones: [{resource: db, promoted-max: 1}]
        constraints:
          location:
            - {resource: app, node: n1, score: "<5>"}
            - {resource: ip, rule: "x gt version <2.1> or x lt integer <3> or x gte number <1.5>", score: "<10>"}
            - {resource: app, rule: defined x, score-attribute: x}
            - {resource: web, rule: "date in_range 9000-01-01 to duration weeks=<1> or date-spec hours=<1>", score: 1}
          colocation:
            - {resource: ip, with: db, with-role: Promoted, score: "<50>"}
            - {resource: app, with: ip, score: "<50>"}
          order: [{first: db, then: app, kind: Optional}]
        node-checks: [{name: check, resources: [ip], command: [/check]}]
        listeners: [{name: l, bind: "10.0.0.9:<80>", mode: http, servers: ["s 10.0.0.1:<80> check"]}]
        """

    private var random: SeededGenerator = SeededGenerator(seed: 0)

    private mutating func pick<Value>(_ list: [Value]) -> Value { list[Int.random(in: list.indices, using: &random)] }

    /// Tries extreme values for half of the options of a table, and keeps those that are accepted.
    private mutating func vary<Model>(
        _ path: WritableKeyPath<ClusterConfiguration, Model>,
        _ table: OptionTable<Model>,
        in configuration: inout ClusterConfiguration
    ) {
        for option in table.descriptions where pick([true, false]) {
            let bounds: [String] =
                switch option.values {
                case .integer(let range): ["\(range.lowerBound)", "\(range.upperBound)"]
                case .duration(let range): ["\(range.lowerBound)", "\(range.upperBound)"]
                case .score(let lowest): ["\(lowest)", "999999", "INFINITY"]
                case .text(_, let examples, _), .rules(_, let examples): examples + [""]
                // Most switches would only stop everything.
                default: pick([option.values.keywords, [], []]) + [""]
                }
            let (bound, extreme) = (pick(bounds), pick(Self.values))
            for value in [bound, bound.replacing(/[0-9]+/, with: extreme)] {
                var varied = configuration
                try? table.apply(Setting(name: option.name, value: value), to: &varied[keyPath: path], bare: .seconds)
                if varied != configuration, varied.validate().isEmpty { configuration = varied }
            }
        }
    }

    private mutating func configuration() throws -> ClusterConfiguration {
        var parts = Self.file.split { "<>".contains($0) }.map(String.init)
        var result = try ClusterDocument(yaml: parts.joined()).configuration
        for index in stride(from: 1, to: parts.count, by: 2) where pick([true, false]) {
            var varied = parts
            varied[index] = pick(Self.values)
            if let read = try? ClusterDocument(yaml: varied.joined()) { (parts, result) = (varied, read.configuration) }
        }
        vary(\.properties, ClusterProperties.options, in: &result)
        for index in result.resources.indices {
            vary(\.resources[index], Resource.metaAttributes, in: &result)
            vary(\.resources[index].operations, OperationSettings.options, in: &result)
        }
        vary(\.clones[unwrapping: 0], ResourceClone.options, in: &result)
        vary(\.checks[unwrapping: 0], NodeCheck.options, in: &result)
        vary(\.listeners[0], Listener.options, in: &result)
        vary(\.listeners[0].servers[0], Server.options, in: &result)
        return result
    }

    /// What the agent derives from its core, and the plan for all three nodes.
    private func derive(from leader: LoneLeader) {
        let (core, configuration) = (leader.core, leader.core.state.configuration)
        _ = StatusBuilder(core: core, now: leader.now).status(digest: 0)
        _ = ProxyView(core: core, index: RuleIndex())
        _ = FirewallReload.recoveryTime(configuration)
        _ = ForecastAnswer(core: core).answer(Supposition(standby: ["n1"]))
        let nodes = Dictionary(uniqueKeysWithValues: configuration.nodes.map { ($0.id, NodeAvailability.available) })
        let current = core.state.assignments.mapValues { CurrentPlace(node: $0.node, active: true) }
        let input = PlacementInput(of: core.state, nodes: nodes, current: current, leader: core.id, at: core.wallTime)
        let plan = PlacementPlan(for: input)
        for unit in configuration.units.prefix(16) { #expect(PlacementView(of: unit.name, in: plan) != nil) }
    }

    @Test
    mutating func `A leader survives extreme options, attributes and operation results`() throws {
        var (assigned, failed) = (0, 0)
        for seed in UInt64(1)...12 {
            random = SeededGenerator(seed: seed)
            let initial = try configuration()
            var leader = try #require(LoneLeader(initial))
            for round in UInt64(1)...4 {
                let changes = initial.nodes.flatMap { node in
                    ["x", "master-db", "#health-disk"].map {
                        AttributeChange(.node(node.id, .reboot), $0, pick(Self.values))
                    }
                        + [AttributeChange(.utilization(node.id), "cpu", pick(Self.values))]
                }
                let id = Random128(high: 0, low: round)
                let batch = AttributeBatch(node: NodeID(1), life: id, number: round)
                let accepted = changes.filter { RecordedAttributes().objection(to: $0) == nil }
                leader.feed(.change(.attributes(accepted, batch), RequestOrigin(id: id, node: NodeID(1), uid: 0)))
                let reason = pick(Self.values)
                leader.outcomes = (0..<3).map { _ in
                    pick([.succeeded, .notRunning, .timedOut, .failed(reason), .failedPromoted(reason)])
                }
                for _ in 0..<40 { leader.wait() }
                #expect(leader.stops.isEmpty && leader.core.state.recorded?.batches[NodeID(1)] == batch, "seed \(seed)")
                assigned += leader.core.state.assignments.count
                failed += leader.core.state.failures.count
                derive(from: leader)
            }
        }
        #expect(assigned > 12 && failed > 12, "the trials must reach the executor")
    }

    @Test(arguments: NodeRule.Kind.allCases)
    func `No two values are each less than the other`(kind: NodeRule.Kind) {
        func isLess(_ left: String, _ right: String) -> Bool {
            NodeRule.compares("x", .less, .text(right), as: kind).matches(["x": left])
        }
        for left in Self.values { #expect(!Self.values.contains { isLess(left, $0) && isLess($0, left) }) }
        #expect(isLess("-9223372036854775807", "2.1"))
    }

    @Test
    func `Extreme metadata and messages of an agent are read or refused`() throws {
        let agent = OCFSpecification(provider: "heartbeat", type: "Dummy")
        for value in Self.values {
            let parameters = ["integer", "second", "time", "boolean"].map {
                "<parameter name='\($0)'><content type='\($0)' default='\(value)'/></parameter>"
            }
            let actions = ["start", "stop", "monitor", "promote"].map {
                "<action name='\($0)' timeout='\(value)' interval='\(value)'/><action name='\($0)' depth='\(value)'/>"
            }
            let body = "<parameters>\(parameters.joined())</parameters><actions>\(actions.joined())</actions>"
            let metadata = try AgentMetadata(parsing: Array("<resource-agent>\(body)</resource-agent>".utf8))
            _ = try? AgentMetadata(parsing: Array("<resource-agent>&#\(value);&#x\(value);</resource-agent>".utf8))
            _ = metadata.violations(of: Dictionary(uniqueKeysWithValues: metadata.parameters.map { ($0.name, value) }))
            _ = metadata.operationSettings(defaults: ResourceKind.ocf(agent).defaultOperations).startTimeout.duration
            let output = Array("00:00:00 \(value)\n00:00:00 ERROR:\(value)\nocf-exit-reason:\(value)".utf8) + [0xFF]
            let explanation = AgentLogLine.explanation(
                in: AgentLogLine.lines(in: output, isTruncated: false, of: agent)
            )
            #expect(try #require(explanation).count <= AgentLogLine.longestExplanation)
        }
    }
}

extension Optional where Wrapped: RangeReplaceableCollection & MutableCollection, Wrapped.Index == Int {
    fileprivate subscript(unwrapping index: Int) -> Wrapped.Element {
        get { (self ?? Wrapped())[index] }
        set { self?[index] = newValue }
    }
}
