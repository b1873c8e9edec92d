import AdminAPI
import ClusterConfig
import ClusterModel
import HAProxyConfig
import ImportReport
import KeepalivedConfig
import LoadBalancerModel
import Primitives

/// One configuration from the surveys of all nodes, with everything that speaks against using it.
struct SiteImport {
    let imported: CombinedImport
    /// The imported configuration with the binds, log targets and TLS paths of all nodes.
    private(set) var configuration: ClusterConfiguration
    /// HAProxy's section name for each listener and pool.
    private(set) var sections: [String: String] = [:]
    private(set) var obstacles: [Obstacle] = []
    /// Notes and warnings.
    private(set) var remarks: [String] = []
    /// The nodes whose haproxy.cfg differs from the one that counts.
    private(set) var deviating: Set<NodeName> = []
    private let surveys: [NodeName: NodeSurvey]
    /// The nodes on which HAProxy runs; the files of the first one count.
    private let balancers: [NodeName]
    private var ownAddresses: [NodeName: Set<IPAddress>] = [:]
    /// What the haproxy.cfg of any node has that is not carried over.
    private var haproxyLosses: [ImportFinding] = []

    /// The CIB comes from `local`, and so does haproxy.cfg if HAProxy runs there.
    init(_ surveys: [NodeName: NodeSurvey], local: NodeName, resolve: @escaping (String) -> IPAddress?) throws {
        self.surveys = surveys
        let names: [NodeName] = [local] + surveys.keys.sorted().filter { $0 != local }
        let balancers: [NodeName] = names.filter { surveys[$0]?.haproxyInputs.isEmpty == false }
        self.balancers = balancers
        func run(on node: NodeName, _ others: [String] = []) throws -> CombinedImport {
            let host: HostAccess = Self.host(surveys, defaultNode: node, resolve: resolve)
            let arguments: [String] = others + (surveys[node]?.haproxyInputs ?? []).map { "\(node):\($0)" }
            let files: ReferencedFiles = ReferencedFiles(host: host, root: "\(node):")
            return try CombinedImport(try ImportInputs(arguments, host: host), files: files)
        }
        var arguments: [String] = (surveys[local]?.pacemakerInputs ?? []).map { "\(local):\($0)" }
        for node in names.sorted() {
            guard let path: String = surveys[node]?.keepalivedInput else { continue }
            arguments.append("\(node)\(surveys[node]?.keepalivedID.map { "@\($0)" } ?? "")=\(node):\(path)")
        }
        imported = try run(on: balancers.first ?? local, arguments)
        configuration = imported.configuration
        for proxy in imported.proxies where proxy.section != .frontend {
            if let listener: String = proxy.listener { sections[listener] = proxy.name }
        }
        for finding in imported.findings where !finding.asksForMoreInput { add(finding) }
        if let first: NodeName = balancers.first {
            let results: [(node: NodeName, result: CombinedImport)] = try balancers.map { ($0, try run(on: $0)) }
            haproxyLosses = results.flatMap(\.result.findings).filter { $0.kind == .missing }
            merge([(first, imported)] + results.dropFirst())
        }
        qualifyMail(names.lazy.compactMap { surveys[$0]?.fullName }.first)
        checkBinds()
        checkProxyState()
        checkAddresses()
    }

    /// The node whose haproxy.cfg counts; nil without HAProxy.
    var reference: NodeName? { balancers.first }

    /// The load balancer as a sync of the nodes' files would describe it; nil without HAProxy.
    func syncSource(for current: ClusterConfiguration) -> SyncSource? {
        if balancers.count > 1 { return SyncSource(merged: configuration, ownAddresses: ownAddresses) }
        return balancers.first.map {
            SyncSource(configuration, of: $0, hostAddresses: surveys[$0]?.addresses ?? [], current: current)
        }
    }

    /// A node whose HAProxy is stopped, as under Pacemaker, gets the paths of one where it runs.
    func syncScript(for node: NodeName) -> SyncScript? {
        let model: NodeName? = balancers.contains(node) ? node : balancers.first
        return model.flatMap { surveys[$0] }.map { SyncScript($0, losses: haproxyLosses) }
    }

    /// What the stand-in for keepalived's unit needs on a node; nil if keepalived runs nowhere.
    func keepalivedRecord(for node: NodeName, haproxy: FormerService?) throws -> KeepalivedRecord? {
        let peers: [NodeName] = surveys.filter { $1.keepalivedInput != nil }.keys.sorted()
        guard !peers.isEmpty, let survey: NodeSurvey = surveys[node] else { return nil }
        var files: KeepalivedFiles = .unused
        if let path: String = survey.keepalivedInput {
            let host: HostAccess = HostAccess(files: survey.files, directories: survey.directories)
            files = try KeepalivedFiles(path: path, id: survey.keepalivedID).read(on: host, node: node)
        }
        return KeepalivedRecord(
            node: node,
            peers: peers,
            replacesHAProxy: !balancers.isEmpty,
            haproxyUnit: haproxy?.wasRunning == true ? haproxy?.unit : nil,
            original: files,
            applied: files
        )
    }

    /// Relays may refuse a bare node name, and keepalived used the host's full name.
    private mutating func qualifyMail(_ name: String?) {
        guard let name, let index: Int = configuration.alerts?.lastIndex(where: \.isMail) else { return }
        for (key, value) in [(MailAlert.heloKey, name), (MailAlert.senderKey, "root@\(name)")]
        where configuration.alerts?[index].settings.options[key] == nil {
            configuration.alerts?[index].settings.options[key] = value
            remarks.append("keepalived: note: the mail of all nodes has \(key)=\(value)")
        }
    }

    /// The surveyed files as one file system, in which a path is `NODE:PATH`.
    private static func host(
        _ surveys: [NodeName: NodeSurvey],
        defaultNode: NodeName,
        resolve: @escaping (String) -> IPAddress?
    ) -> HostAccess {
        func find<Value>(_ table: KeyPath<NodeSurvey, [String: Value]>, _ path: String) -> Value? {
            let node: NodeName = String(path.prefix { $0 != ":" })
            guard let survey: NodeSurvey = surveys[node] else { return surveys[defaultNode]?[keyPath: table][path] }
            return survey[keyPath: table][String(path.dropFirst(node.count + 1))]
        }
        return HostAccess(
            read: { path throws(CommandFailure) in
                guard let bytes: [UInt8] = find(\.files, path) else {
                    throw CommandFailure(.failed, "\(path): cannot be read")
                }
                return bytes
            },
            isFile: { find(\.files, $0) != nil },
            entries: { find(\.directories, $0) },
            environment: surveys[defaultNode]?.haproxyEnvironment ?? [:],
            resolve: resolve
        )
    }

    private mutating func add(_ finding: ImportFinding) {
        switch finding.kind {
        case .note, .warning: remarks.append(finding.reportLine)
        case .missing: obstacles.append(Obstacle(kind: .loss, line: finding.reportLine))
        case .fault: obstacles.append(Obstacle(kind: .fault, line: finding.reportLine))
        }
    }

    /// Haven has one configuration for all nodes, so a difference that it cannot express is a loss.
    private mutating func merge(_ results: [(node: NodeName, result: CombinedImport)]) {
        let merged: NodeVariants = NodeVariants(results.map { ($0.node, $0.result.configuration) })
        let reference: NodeName = results[0].node
        (configuration, ownAddresses) = (merged.configuration, merged.ownAddresses)
        deviating = Set(merged.differences.map(\.node))
        obstacles += merged.differences.map {
            let text: String = "HAProxy differs from \(reference) in \($0.subject); all nodes get that of \(reference)"
            return Obstacle(.loss, at: $0.node, text)
        }
        for finding in results.dropFirst().flatMap(\.result.findings) where finding.kind == .missing {
            let isKnown: Bool = imported.findings.contains {
                $0.element == finding.element && $0.reason == finding.reason
            }
            if !isKnown { add(finding) }
        }
    }

    /// Finds the binds that Haven cannot share with a running HAProxy.
    private mutating func checkBinds() {
        var faults: [String] =
            imported.findings.contains { $0.element.hasPrefix("noreuseport") }
            ? ["its ports cannot be shared; remove noreuseport"] : []
        let ports: Set<Endpoint> = Set(surveys.values.flatMap(\.haproxyPorts))
        for listener in configuration.listeners {
            if listener.localBinds?.isEmpty == false {
                faults.append("\(listener.name) binds a Unix socket, which cannot be shared; use a loopback port")
            }
            // The kernel prefers Haven's IPv4 socket to a dual-stack one, whatever the pin says.
            for bind in listener.binds where bind.address == IPAddress("::") && ports.contains(bind) {
                let twin: Endpoint = Endpoint(address: .unspecified, port: bind.port)
                guard listener.binds.contains(twin), !ports.contains(twin) else { continue }
                faults.append(
                    "\(listener.name) has a dual-stack socket; use \"bind *:\(bind.port)\" and \"bind :::\(bind.port) v6only\""
                )
            }
        }
        obstacles += faults.map { Obstacle(.fault, at: "HAProxy", "\($0), and reload HAProxy") }
    }

    private mutating func checkProxyState() {
        for (node, survey) in surveys.sorted(by: { $0.key < $1.key })
        where survey.runs(.haproxy) && survey.haproxyState == nil {
            let text: String =
                "HAProxy's server states and stick tables, including a single writer, cannot be read; give it a "
                + "stats socket with level operator or admin, or a master socket (-S)"
            obstacles.append(Obstacle(.loss, at: node, text))
        }
        let serving: ServingNode = ServingNode(configuration)
        for listener in configuration.listeners {
            guard let backend: String = sections[listener.name],
                let node: NodeName = serving.node(of: listener, addresses: surveys.mapValues(\.addresses)),
                let state: HAProxyState = surveys[node]?.haproxyState
            else { continue }
            obstacles += state.losses(listener, backend).map { Obstacle(.loss, at: node, $0) }
            remarks += state.changedServers(listener, backend).map {
                "\(node): note: server \(backend)/\($0.name) keeps the state \($0.state) and the weight \($0.weight)"
            }
            if listener.sticksTogether, let writer: String = state.entries(listener, backend, now: 0).last?.server {
                remarks.append("\(node): note: the single writer of \(backend) stays \(writer)")
            }
        }
    }

    /// A keepalived that is left running would take the addresses as soon as the others fall silent.
    private mutating func checkAddresses() {
        let known: Set<IPAddress> = Set(surveys.values.flatMap(\.addresses))
        for address in imported.peers.compactMap(\.address) where !known.contains(address) {
            obstacles.append(Obstacle(.fault, at: "keepalived", "its peer \(address) is not among the nodes; name it"))
        }
        for address in imported.vrrpAddresses.sorted() {
            let count: Int = surveys.values.count { $0.addresses.contains(address) }
            if count == 1 { continue }
            let text: String = "\(count) nodes have \(address); check VRRP, and that every node is named"
            obstacles.append(Obstacle(.failure, at: "keepalived", text))
        }
    }
}
