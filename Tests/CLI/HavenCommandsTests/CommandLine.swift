import AdminAPI
import AdminIO
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import HavenCommands
import LoadBalancerModel
import Primitives
import ReplicatedState
import RequestCore
import RuleLanguage
import Timeline

/// A cluster in memory that answers as an agent does, and a terminal that remembers.
final class CommandLineHarness {
    var configuration: ClusterConfiguration
    var version: ConfigurationVersion = 1
    /// What is answered in the place of the usual; tests of failures set it.
    var answer: ((AdminRequest) throws(AdminClientError) -> AdminResponse?)?
    var files: [String: String] = [:]
    /// Files that are not UTF-8.
    var rawFiles: [String: [UInt8]] = [:]
    var environment: [String: String] = [:]
    /// Standard output for colour and `--watch`.
    var terminal: Terminal?
    /// Where the agent finds other programs listening.
    var listening: Set<Endpoint> = []
    var requests: [AdminRequest] = []
    /// What resource agents have noted.
    var recorded = RecordedAttributes()
    private var output: [String] = []
    private var errors: [String] = []

    init(nodes: [String] = ["controller1", "controller2"]) {
        configuration = ClusterConfiguration(name: "openstack", nodes: [])
        for (index, name) in nodes.enumerated() {
            let address = IPAddress(bytes: [192, 168, 0, UInt8(10 + index)])
            let id = NodeID(UInt8(index + 1))
            configuration.nodes.append(Node(id: id, name: name, addresses: address.map { [$0] } ?? []))
        }
    }

    /// Runs words as a shell would pass them; the code, and what was printed.
    @discardableResult
    func run(_ line: String) -> (code: Int32, output: String, errors: String) {
        (output, errors) = ([], [])
        let words = (try? CommandWords.split(line)) ?? []
        let code = Haven.run(words, session)
        return (code, output.joined(separator: "\n"), errors.joined(separator: "\n"))
    }

    /// Runs one of Pacemaker's tools, as an OCF agent does.
    func tool(_ line: String, resource: String? = "db") -> (code: Int32, output: String, errors: String) {
        (output, errors) = ([], [])
        let words = (try? CommandWords.split(line)) ?? []
        let path = "/run/haven/tools/\(words.first ?? "")"
        let code = Haven.run(as: path, Array(words.dropFirst()), resource: resource, session)
        return (code, output.joined(separator: "\n"), errors.joined(separator: "\n"))
    }

    var session: Session {
        var session = Session(
            send: { [self] request throws(AdminClientError) in try reply(request) },
            print: { [self] in output.append($0) },
            printError: { [self] in errors.append($0) },
            readFile: { [self] path throws(CommandFailure) in
                guard let text = files[path] else { throw CommandFailure(.failed, "\(path): no such file") }
                return text
            },
            writeFile: { [self] path, text throws(CommandFailure) in files[path] = text },
            readSecret: { [self] parameter, source throws(CommandFailure) in
                guard case .file(let path) = source else { return source == .stored ? .masked : Secret("typed") }
                guard let text = files[path] else { throw CommandFailure(.failed, "\(path): no such file") }
                return Secret(String(text.prefix { !$0.isNewline }))
            },
            host: host
        )
        session.terminal = terminal
        return session
    }

    private func reply(_ request: AdminRequest) throws(AdminClientError) -> AdminResponse {
        requests.append(request)
        if let answer, let response = try answer(request) { return response }
        switch request {
        case .configuration: return .configuration(masked, version: version)
        case .status: return .status(exampleStatus())
        case .edit(let edit, let expected): return apply(edit, expected: expected)
        case .checkedEdit(let edit, let expected, let dryRun): return try check(edit, expected, dryRun: dryRun)
        case .versions(let query) where query.subject == .configuration(nil):
            return .versions(.configuration(masked, version: version, hasLeader: true))
        case .versions: return .versions(.log([VersionView(version: version)], isRecording: true))
        case .token: return .token("TOKEN")
        case .keyStatus:
            var view = KeyView(current: 2, newest: 3, oldest: 1)
            view.waitsFor = ["controller2"]
            return .keys(view)
        case .rotateKey, .retireKey: return .done(version: version, notes: ["carried out"])
        case .linkStatus: return .links(exampleLinks())
        case .timing: return .timing(exampleTiming())
        case .quorumStatus: return .quorum(exampleStatus().quorum)
        case .exchanges: return .exchanges(exampleExchanges())
        case .onNode(let node, _): return .failed(AdminFailure(.timeout, "\(node) did not respond"))
        case .stickTable: return .stickTable(exampleSticks())
        case .accessLog: return .accessLog(AccessLogView(node: "controller1", lines: [], cursor: []))
        case .fencing(let question): return .fencing(answer(question))
        case .resourceAgents(let question): return .resourceAgents(answer(question))
        case .loadBalancerStatus:
            let view = LoadBalancerView(node: "controller1", proxyRuns: true, listeners: exampleStatus().listeners)
            return .loadBalancer(LoadBalancerReport(nodes: [view]))
        case .testAlerts: return .alertTest(AlertTestReport(deliveries: []))
        case .settlement: return .settlement(SettlementView(version: version, isLeading: true))
        case .nodeProgress: return .nodeProgress(NodeProgress(version: version))
        case .peerSessions: return .serverSessions([:])
        case .certificates: return .certificates([])
        case .storeCertificate, .removeCertificate, .checkStarts, .observeStart:
            return .done(version: version, notes: [])
        case .facts: return .facts(facts)
        case .reportPiece: return .reportPiece(.pending)
        case .history: return .history(HistoryView([exampleDecision().entry]))
        case .timeline: return .timeline(TimelineView(excerpt: .init(), cursor: .init(session: 1, revision: 0)))
        case .decision(let number, _):
            if number == exampleDecision().entry.number { return .decision(exampleDecision()) }
            return .failed(AdminFailure(.refused, "decision \(number) is not in the history"))
        case .debugStart:
            return .agentRun(
                AgentRunView(agentName: "ocf::heartbeat:Dummy", node: "controller1", exitCode: 0, result: "ok")
            )
        case .note(let changes, _):
            for change in changes { recorded.make(change) }
            return .done(version: version, notes: [])
        case .record, .move, .ban, .clear, .cleanup, .fence, .confirmOff, .stop, .stopNode, .stopAll, .unblock,
            .clearSticks, .storeSticks, .clearOnNode, .restart, .skipDrain, .refresh, .stopLeavingResources,
            .seedAttributes, .limitStandby, .replaceNode, .updatePromotionBars:
            return .done(version: version, notes: ["carried out"])
        case .placement(let resource): return .placement(placement(of: resource))
        case .forecast(let supposition):
            let target = supposition.lost.isEmpty ? "controller2" : nil
            let reason = target == nil ? "no node can run it" : "the node has the highest score"
            return .forecast(
                Forecast(moves: [.init(resource: "VirtualIP", from: "controller1", to: target, reason: reason)])
            )
        case .failoverCheck: return .failover(FailoverView(node: "controller1", moves: [], objections: []))
        }
    }

    private func check(
        _ edit: ConfigurationEdit,
        _ expected: ConfigurationVersion?,
        dryRun: Bool
    ) throws(AdminClientError) -> AdminResponse {
        var checked = CheckedEdit(edit, expected: expected, dryRun: dryRun, from: configuration, version: version) {
            _ in
            listening
        }
        while true {
            switch checked.step {
            case .ask(let next): checked.take(try reply(next))
            case .respond(let response): return response
            }
        }
    }

    private func placement(of resource: String) -> PlacementView {
        let candidate = PlacementView.Candidate(node: "controller1", score: Score(100), terms: ["stickiness 100"])
        let reason = "no other node can run it"
        return PlacementView(resource: resource, node: "controller1", reason: reason, candidates: [candidate])
    }

    private func apply(_ edit: ConfigurationEdit, expected: ConfigurationVersion?) -> AdminResponse {
        if let expected, expected != version { return .failed(AdminFailure(.conflict, "it changed meanwhile")) }
        do throws(EditError) {
            configuration = try configuration.applying(edit)
        } catch {
            return .failed(AdminFailure(.refused, "\(error)"))
        }
        version += 1
        return .done(version: version, notes: [])
    }

    private var facts: ClusterFacts {
        let nodes = configuration.nodes.enumerated().map { index, node in
            var facts = ClusterFacts.Node(name: node.name, id: node.id, isHeard: index < 2)
            facts.configured = node.attributes ?? [:]
            facts.lasting = recorded.lasting[node.id] ?? [:]
            facts.transient = recorded.transient[node.id] ?? [:]
            facts.utilization = node.utilization ?? [:]
            facts.foundUtilization = recorded.utilization?[node.id] ?? [:]
            return facts
        }
        var facts = ClusterFacts(node: configuration.nodes.first?.name ?? "", isQuorate: true, nodes: nodes)
        facts.options = recorded.cluster
        for property in configuration.properties.listed { facts.properties[property.name] = property.value }
        return facts
    }

    private func answer(_ question: FencingQuestion) -> FencingAnswer {
        switch question {
        case .history: .history(exampleFences())
        case .agents: .agents(["fence_apc", "fence_ipmilan"])
        case .agent(let name):
            .agent(
                AgentDescription(
                    name: name,
                    summary: "Fence agent for IPMI",
                    parameters: [
                        .init(name: "cipher", required: false, defaultValue: "17", summary: "Cipher suite"),
                        .init(name: "ip", required: true, defaultValue: nil, summary: "Address"),
                    ],
                    actions: ["off", "status"]
                )
            )
        case .validate(let device): .objections(device.parameters["bad"].map { ["no parameter \"bad\" (\($0))"] } ?? [])
        case .check, .setPower:
            .checks([
                FenceCheckView(
                    device: "ipmi1",
                    took: 31,
                    failure: nil,
                    nodes: [.init(node: "controller1", isOn: true)]
                ),
                FenceCheckView(device: "ipmi2", took: nil, failure: "wrong password"),
            ])
        }
    }

    private func answer(_ question: ResourceAgentQuestion) -> ResourceAgentAnswer {
        switch question {
        case .agents: .agents(["ocf:heartbeat:Dummy", "ocf:heartbeat:nginx"])
        case .agent(let agent): .agent(exampleAgent(agent))
        case .obstacle: .obstacle(nil)
        case .reloads(_, let new): .reloads(new.type == "Dummy")
        case .validate(let resource):
            if case .ocf(let agent) = resource.kind {
                .objections([], advised: exampleAgent(agent).operations)
            } else {
                .objections(
                    resource.kind == .systemd(SystemdUnit("missing")) ? ["there is no unit missing"] : [],
                    advised: nil
                )
            }
        }
    }

    /// As secrets look on the wire.
    private var masked: ClusterConfiguration {
        var copy = configuration
        for index in copy.fenceDevices.indices {
            copy.fenceDevices[index].secrets = copy.fenceDevices[index].secrets.mapValues { _ in .masked }
        }
        copy.alerts = copy.alerts?.map { $0.mappingSecrets { _, _, _ in .masked } }
        copy.userLists = copy.userLists?.map { list in
            var list = list
            for index in list.users.indices { list.users[index].password = .masked }
            return list
        }
        return copy
    }
}

func exampleAgent(_ agent: OCFSpecification) -> AgentDescription {
    var view = AgentDescription(
        name: "ocf:\(agent.provider):\(agent.type)",
        summary: "A web server",
        parameters: [.init(name: "configfile", defaultValue: "/etc/nginx.conf", summary: "Its file")],
        actions: ["start", "stop", "monitor"]
    )
    view.operations = OperationSettings(start: 40_000, stop: 60_000, monitor: 30_000, interval: 10_000)
    return view
}

/// A fence by the cluster, and one that an operator confirmed.
func exampleFences() -> [FenceView] {
    var record = FenceRecord(incarnation: 3, reason: "the node is lost", orderedAt: 1_795_370_645_000)
    (record.outcome, record.endedAt, record.failures) = (.verified, 1_795_370_648_200, 2)
    record.means = FenceMeans(node: NodeID(1), devices: ["pdu-a", "pdu-b"])
    var done = FenceView(node: "controller2", record: record)
    done.executor = "controller1"
    var word = FenceRecord(incarnation: 2, reason: "an operator confirmed it", orderedAt: 1_795_370_600_000)
    (word.outcome, word.endedAt) = (.verified, 1_795_370_600_000)
    word.request = RequestOrigin(id: Random128(high: 1, low: 2), node: NodeID(1), uid: 1000)
    var confirmed = FenceView(node: "controller3", record: word)
    confirmed.requestedOn = "controller1"
    return [done, confirmed]
}

/// A client's server, and one that is gone.
func exampleSticks() -> StickTableView {
    let entries = [
        StickEntryView(client: IPAddress("192.0.2.7"), server: "controller1", usedAt: 1_795_370_645_000),
        StickEntryView(client: IPAddress("2001:db8::7"), server: nil, usedAt: 1_795_370_644_000),
    ]
    return StickTableView(
        node: "controller1",
        listener: "horizon",
        settings: Stickiness(.source),
        count: 7,
        entries: entries
    )
}

/// What a proxy did: an answer, a redispatch, and an answer of its own.
func exampleExchanges() -> ExchangesView {
    let servers = [
        ServerReasonsView(
            name: "controller1",
            picks: ["cookie": 12, "noCookie": 3],
            retries: 2,
            answers: ["server-timeout": 2]
        ),
        ServerReasonsView(name: "controller2", picks: [:], retries: 0),
    ]
    let listener = ListenerReasonsView(
        name: "horizon",
        clientCookies: ["V": 12, "N": 3],
        serverCookies: ["N": 12, "I": 3],
        answers: ["server-timeout": 2, "servers-down": 4],
        servers: servers
    )
    var plain = ExchangeView(at: 1_795_370_645_000, client: "192.0.2.7:4711", total: 12)
    (plain.listener, plain.server, plain.pick, plain.cookie) = ("horizon", "controller1", "cookie", "VN")
    (plain.status, plain.connected, plain.answered) = (200, 0, 11)
    var moved = plain
    (moved.pick, moved.cookie, moved.retries, moved.isRedispatched) = ("redispatch", "DI", 2, true)
    moved.isCut = true
    var refused = ExchangeView(at: 1_795_370_646_000, client: "[2001:db8::7]:4711", total: 0)
    (refused.listener, refused.answer, refused.status, refused.cookie) = ("horizon", "servers-down", 503, "NN")
    return ExchangesView(node: "controller1", listeners: [listener], exchanges: [plain, moved, refused])
}

/// A link in each state.
func exampleLinks() -> [LinkView] {
    guard let local = IPAddress("10.0.0.1"), let remote = IPAddress("10.0.0.2"), let second = IPAddress("10.1.0.2")
    else { return [] }
    var up = LinkView(node: "controller2", link: 0, local: local, remote: remote, state: .up)
    (up.isChosen, up.roundTripMicroseconds, up.mtu, up.lossOutPerMille) = (true, 214, 1500, 15)
    var held = LinkView(node: "controller2", link: 1, local: local, remote: second, state: .held)
    (held.heldFor, held.roundTripMicroseconds, held.mtu) = (10_000, 12_045, 9000)
    var down = LinkView(node: "controller3", link: 0, local: local, remote: remote, state: .down)
    down.lastHeard = 65_000
    return [up, held, down]
}

/// The times of `lan`, with one node elsewhere.
func exampleTiming() -> TimingView {
    TimingView(
        profile: .lan,
        heartbeatInterval: 100,
        suspectAfter: 300,
        lostAfter: 600,
        electionTimeout: 600,
        lease: 480,
        grace: 100,
        clockRateErrorPercent: 10,
        promisedFailover: 1200,
        longestFailover: 2000,
        nodesElsewhere: ["controller3"]
    )
}
