import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage
import Testing

/// Builds a valid configuration from random edits, with the parsers that commands use; refused edits are skipped.
struct RandomConfiguration {
    /// Texts that YAML, a shell or a splitter of words could read as something else.
    static let oddTexts = [
        "yes", "No", "off", "y", "~", "null", "0x10", "010", "1e3", "1_000", "12:30", "2026-01-02", ".inf", "-1", "+1",
        "a: b", "a #b", "#a", " lead", "trail ", "two  spaces", "\ttab", "line\nbreak", "end\n", "\n", "a\r\nb", "a\rb",
        "Zürich", "e\u{301}", "'\u{301}", " \u{301}", "日本語", "😀", "\u{A0}", "\u{85}", "\u{2028}", "\u{FEFF}a", "\u{7F}",
        "\u{1B}[0m", "it's", "\"q\"", "back\\slash", "\\", "[a, b]", "{a: b}", "*a", "&a", "!a", "|", ">", "%a", "@a",
        "`a`",
        "- a", "? a", "<<", "=", "a=b", "a,b", "a;b", "---", "****", "$HOME", "", "enabled", "check",
    ]
    static let nodes = ["n1", "no", "0x7"]

    var configuration = RandomConfiguration.fresh
    var random: SeededGenerator
    let turn: Int

    /// The cluster as `haven cluster setup` leaves it.
    static var fresh: ClusterConfiguration {
        let nodes = nodes.enumerated().map { index, name in
            Node(
                id: NodeID(UInt8(2 * index + 1)),
                name: name,
                addresses: [IPAddress("10.9.0.\(index + 1)")].compactMap(\.self)
            )
        }
        return ClusterConfiguration(name: "on", nodes: nodes)
    }

    init(seed: UInt64) {
        turn = Int(seed)
        random = SeededGenerator(seed: seed)
        let steps: [(inout Self) -> Void] = [
            { $0.addRuleData() }, { $0.addListeners() }, { $0.changeNodes() }, { $0.setProperties() },
            { $0.addFencing() }, { $0.addAlerts() }, { $0.addResources() }, { $0.linkServer() },
            { for _ in 0..<16 { $0.addConstraint() } }, { $0.addAttachments() }, { $0.addCheckedPool() },
            { $0.addGroupConstraints() },
        ]
        for (index, step) in steps.enumerated() {
            // A new option in one table must not change what the other steps draw.
            random = SeededGenerator(seed: seed << 8 | UInt64(index))
            step(&self)
        }
    }

    /// The next `count` elements in rotation, so that consecutive seeds go through all of them.
    func rotating<Element>(_ elements: [Element], _ count: Int, offset: Int = 0) -> [Element] {
        (0..<count).map { elements[((turn + offset) * count + $0) % elements.count] }
    }

    private mutating func setProperties() {
        for option in rotating(ClusterProperties.options.descriptions, 6) {
            for setting in sample(OptionTableTests.properties, option) {
                attempt { _ in .setProperty(try ClusterProperty(name: setting.name, value: setting.value)) }
            }
        }
    }

    mutating func attempt(_ edit: (inout Self) throws -> ConfigurationEdit) {
        if let edit = try? edit(&self), let changed = try? configuration.applying(edit) { configuration = changed }
    }

    mutating func pick<Element>(_ elements: [Element]) -> Element {
        elements[Int.random(in: elements.indices, using: &random)]
    }
    mutating func chance(_ oneIn: Int = 2) -> Bool { Int.random(in: 0..<oneIn, using: &random) == 0 }
    mutating func odd() -> String { pick(Self.oddTexts) }
    mutating func secret() -> Secret { Secret("s3cret\(odd())\(pick([1, 2]))") }
    mutating func subset<Element>(_ elements: [Element]) -> [Element] { elements.filter { _ in chance() } }
    mutating func score() -> Score { pick([.infinity, .minusInfinity, Score(0), Score(50), Score(-7)]) }
    mutating func id() -> String? { chance() ? nil : pick(["yes", "1", "0x1f", "id.\(random.next() % 99)"]) }

    /// A sample of an option after the settings that it requires; some texts are made odd.
    mutating func sample<Model>(_ subject: OptionSubject<Model>, _ option: OptionDescription) -> [Setting] {
        var setting = pick(subject.samples(option))
        if option.values.keywords.isEmpty, Int(setting.value.prefix(1)) == nil, chance(4) {
            let text = odd()
            setting.value = pick([text, setting.value + text, "\(setting.value) \(text)", "\(setting.value)'\(text)'"])
        }
        return subject.requirements(of: option) + [setting]
    }

    mutating func some<Model>(_ subject: OptionSubject<Model>, _ count: Int) -> [Setting] {
        subject.table.descriptions.shuffled(using: &random).prefix(count).flatMap { sample(subject, $0) }
    }

    static func words(_ settings: [Setting]) -> [String] { settings.map { "\($0.name)=\($0.value)" } }

    private mutating func changeNodes() {
        for node in Self.nodes {
            attempt { .setAttributes(node: node, [$0.pick(["rack", "on", "1"]): $0.odd(), "ssd": $0.odd()]) }
            if chance() { attempt { .setNodeUtilization(node: node, ["cpu": $0.pick([1, 8]), "no": 2]) } }
        }
        attempt { .setStandby(nodes: $0.subset(Self.nodes), standby: true) }
        attempt { .setMaintenance(nodes: $0.subset(Self.nodes), maintenance: true) }
        attempt { .setRole(node: "0x7", $0.pick(NodeRole.allCases)) }
    }

    private mutating func parameters(of agent: String, _ index: Int) -> [String] {
        switch agent {
        case "IPaddr2" where chance():
            ["ip=10.8.0.\(index + 1)"]
                + subset([
                    "cidr_netmask=24", "nic=eth0", "broadcast=" + pick(["+", "-", "10.8.0.255"]),
                    pick(["iflabel=a", "label=eth0:b"]),
                    "arp_interval=100", "arp_count=3", "arp_count_refresh=1", "arp_bg=false",
                ])
        case "IPaddr2":
            ["ip=2001:db8::\(index + 1)", "native=\(!chance(4))"]
                + subset([
                    "cidr_netmask=64", "preferred_lft=" + pick(["forever", "60"]), "nodad=false", "noprefixroute=1",
                ])
        case "process":
            ["command=" + CommandWords.join(["/opt/my app", odd(), odd()])]
                + subset(["directory=/\(odd())", "user=app", "env.A=\(odd())", "env.DB_PASSWORD=\(secret().exposed)"])
        case _ where agent.hasPrefix("systemd"): []
        default: subset(["state=\(odd())", "yes=\(odd())", "null=\(odd())", "repl_passwd=\(secret().exposed)"])
        }
    }

    private mutating func addResources() {
        let agents = [
            "Dummy", "ocf:pacemaker:Stateful", "IPaddr2", "IPaddr2", "process", "systemd:a@b:\(pick([1, 2]))",
        ]
        for (index, (name, agent)) in zip(["true", "Db", "1.0", "VIP", "null", "0o7"], agents).enumerated() {
            attempt {
                .createResource(
                    try ResourceWords.parse(name: name, agent: agent, words: $0.parameters(of: agent, index))
                )
            }
        }
        attempt { .cloneResource(try CloneWords.parse(resource: "Db", words: $0.subset(["off"]), isPromotable: true)) }
        attempt { state in
            let words = state.pick([[], [], ["globally-unique=true"], ["globally-unique=true", "clone-node-max=2"]])
            let resource = try ResourceWords.parse(name: "Z", agent: "Dummy", words: [])
            return .createClone(resource, try CloneWords.parse(resource: "Z", words: words))
        }
        attempt {
            .addToGroup(group: $0.pick(["G", "1"]), resources: $0.subset(["true", "1.0", "null"]), place: .end)
        }
        for clone in configuration.clones ?? [] {
            for setting in some(OptionTableTests.clone, 3) {
                attempt {
                    try ResourceWords.update(metaOf: clone.name, in: $0.configuration, words: Self.words([setting]))
                }
            }
        }
        for name in configuration.resources.map(\.name).flatMap({ $0 == "Db" ? [$0, $0, $0] : [$0] }) {
            let meta = some(OptionTableTests.meta, 2).map { ["meta"] + Self.words([$0]) }
            for words in meta + some(OptionTableTests.operations, 2).map(OptionTableTests.operation) {
                attempt {
                    let resource = $0.configuration.resource(named: name)
                    return .replaceResource(try ResourceWords.update(try #require(resource), words: words))
                }
            }
            if chance(4) { attempt { .setResourceUtilization(resource: name, ["cpu": $0.pick([1, 2])]) } }
        }
        if chance(4) {
            attempt { try ResourceWords.update(metaOf: "Db", in: $0.configuration, words: ["target-role=Slave"]) }
        }
    }

    private mutating func resource() -> String { pick(configuration.resources.map(\.name) + ["Db", "Db", "Z"]) }

    private mutating func sets(_ options: [String], ofOrder: Bool) throws -> [ResourceSet] {
        let names = ["true", "1.0", "VIP", "0o7", "Z"].shuffled(using: &random)
        let first: [String] = [names[0], names[1]] + subset(Array(options.dropLast()))
        let words: [String] = first + ["set", "Db"] + subset(Array(options.suffix(1)))
        return try SetWords.parse(words, ofOrder: ofOrder).sets
    }

    private mutating func rule() throws -> LocationRule {
        let conditions = [
            "defined ssd", "not_defined on", "rack gt 4", "#uname ne no", "v lte version 1.2", "rack eq \"\(odd())\"",
            "date gt 2026-01-02", "date lt 2027-01-02T03:04:05+01:00", "date in_range 2026-01-01 to 2026-02-01",
            "date-spec hours=9-16 weekdays=1-5", "(defined a or defined b)",
        ]
        let text = pick(conditions) + (chance() ? "" : " \(pick(["and", "or"])) \(pick(conditions))")
        let attribute = chance(4) ? "rack" : nil
        var rule = LocationRule(
            id: id() ?? "",
            resource: resource(),
            rule: try NodeRule(expression: text),
            score: attribute == nil ? score() : Score(0),
            scoreAttribute: attribute
        )
        (rule.role, rule.discovery) = pick([(nil, nil), (.promoted, nil), (nil, .exclusive)])
        return rule
    }

    private mutating func addConstraint() {
        attempt { state in
            let (one, other, id, score) = (state.resource(), state.resource(), state.id(), state.score())
            switch state.pick(Array(0..<7)) {
            case 0:
                let discovery: ResourceDiscovery? = state.pick([nil, .never, .exclusive])
                return .addLocation(
                    resource: one,
                    node: state.pick(Self.nodes),
                    score: score,
                    id: id,
                    discovery: discovery
                )
            case 1: return .addLocationRule(try state.rule())
            case 2:
                return .addColocation(
                    resource: one,
                    with: other,
                    score: score,
                    id: id,
                    withRole: other == "Db" ? state.pick([nil, .promoted, .unpromoted]) : nil,
                    influence: state.pick([nil, true, false]),
                    role: one == "Db" ? state.pick([nil, .promoted]) : nil
                )
            case 3, 4:
                let actions: [OrderAction] = [.start, .stop, .promote, .demote]
                return .addOrder(
                    first: one,
                    then: other,
                    state.pick([.mandatory, .mandatory, .optional, .serialize]),
                    symmetrical: state.chance(),
                    id: id,
                    firstAction: state.pick(Array(actions.prefix(one == "Db" ? 4 : 2)) + [.start]),
                    thenAction: state.pick(Array(actions.prefix(other == "Db" ? 4 : 2)) + [.start]),
                    requireAll: ["Db", "Z"].contains(one) && state.chance() ? false : nil
                )
            case 5:
                let options = ["sequential=false", "require-all=false", state.pick(["action=promote", "action=stop"])]
                var order = OrderSet(id: id ?? "", sets: try state.sets(options, ofOrder: true))
                (order.kind, order.symmetrical) = (state.pick([.mandatory, .optional]), state.chance())
                return .addOrderSet(order)
            default:
                if state.chance(3) {
                    return .addColocationSet(ColocationSet(id: id ?? "", apart: [one, other], weight: Score(9)))
                }
                let sets = try state.sets(["sequential=false", "role=Promoted"], ofOrder: false)
                return .addColocationSet(ColocationSet(id: id ?? "", sets: sets, score: score))
            }
        }
    }

    private mutating func addFencing() {
        for name in ["ipmi", "No"] {
            let hosts = pick([
                "pcmk_host_list=n1 no", "pcmk_host_map=n1:1,2;no:off;0x7:010", "pcmk_host_check=status", "ssl=1",
            ])
            let words = subset([
                "ip=\(odd())", "on=\(odd())", "password=@/p", "pcmk_delay_base=5", "pcmk_delay_max=1m",
                "pcmk_reboot_action=off", "pcmk_action_limit=" + pick(["-1", "3"]), "pcmk_monitor_timeout=90",
            ])
            attempt { state in
                let agent = state.pick(["fence_ipmilan", "fence_apc"])
                let draft = try FenceDeviceWords.parse(name: name, agent: agent, words: words + [hosts])
                var device = draft.resolved { _, _ in state.secret() }
                // An export without operator state enables every device, so none may share a plug even while disabled.
                var all = state.configuration.fenceDevices + [device]
                for index in all.indices { all[index].disabled = nil }
                guard PlugConflict.all(in: all).isEmpty else { throw CancellationError() }
                device.disabled = state.pick([nil, nil, .byOperator, .disproved(by: "n1")])
                return .createFenceDevice(device)
            }
            attempt {
                .addFencingLevel(FencingLevel(node: $0.pick(Self.nodes), number: $0.pick([1, 9]), devices: [name]))
            }
        }
    }

    private mutating func addAlerts() {
        for words in [
            ["id=off", "path=/bin/a\(odd())"], ["url=@/u"] + subset(["auth-header=@/h", "ca-file=/ca.pem"]),
        ] {
            attempt { state in
                let words =
                    words + ["description=\(state.odd())", "meta"] + Self.words(state.some(OptionTableTests.alert, 2))
                let draft = try AlertWords.create(words, beside: state.configuration.alerts ?? [])
                return .storeAlert(
                    draft.resolved { name, _ in Secret(name == "url" ? "https://a.test/s3cret" : "A: s3cret") }
                )
            }
        }
        for _ in 0..<2 {
            guard let alert = configuration.alerts?.first else { return }
            attempt { state in
                let options = state.subset(["to=\(state.odd())", "api_token=@/t"])
                let words =
                    ["value=" + state.pick([state.odd(), "@/v"]), "options"] + options + ["meta", "timeout=5"]
                return .storeAlert(
                    try AlertWords.recipient(nil, of: alert, words).draft.resolved { _, _ in state.secret() }
                )
            }
        }
    }
}
