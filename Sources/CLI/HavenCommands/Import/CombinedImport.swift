import ClusterModel
import ConfigurationSchema
import HAProxyConfig
import ImportReport
import KeepalivedConfig
import LoadBalancerModel
import PacemakerCIB
import Primitives
import ReplicatedState

/// One configuration and one report from all inputs.
struct CombinedImport {
    /// Its name is empty if no input has one, and its nodes may lack addresses.
    private(set) var configuration: ClusterConfiguration = ClusterConfiguration(name: "", nodes: [])
    private(set) var findings: [ImportFinding]
    private(set) var agentState: AgentState = AgentState()
    /// The nodes that keepalived.conf knows.
    private(set) var peers: [ImportedVirtualIPs.Peer] = []
    /// The virtual IPs that come from keepalived.conf.
    private(set) var vrrpAddresses: Set<IPAddress> = []
    /// What became of the sections of haproxy.cfg.
    private(set) var proxies: [ImportedProxy] = []
    let inputs: ImportInputs

    /// Whether the result is only a part of a cluster.
    ///
    /// Only a CIB has all resources and fence devices.
    var merges: Bool { inputs.cib == nil && !(inputs.haproxy.isEmpty && inputs.keepalived.isEmpty) }

    /// Whether a cluster file can list the nodes.
    var hasAddresses: Bool { configuration.nodes.allSatisfy { !$0.addresses.isEmpty } }

    init(_ inputs: ImportInputs, files: ReferencedFiles) throws(CommandFailure) {
        self.inputs = inputs
        findings = inputs.findings
        if inputs.cib != nil || inputs.corosync != nil { try importPacemaker() }
        proxies = inputs.haproxy.isEmpty ? [] : importHAProxy(files)
        if !inputs.keepalived.isEmpty { try importKeepalived(files) }
        checkBinds(of: proxies)
    }

    private mutating func importPacemaker() throws(CommandFailure) {
        let names: [ImportedCluster.Source: String?] = [.cib: inputs.cib?.file, .corosync: inputs.corosync?.file]
        func name(_ source: ImportedCluster.Source?) -> String { source.flatMap { names[$0] ?? nil } ?? "" }
        do throws(ImportFailure) {
            let cluster: ImportedCluster = try ImportedCluster(
                cib: inputs.cib.map { Array($0.text.utf8) },
                corosync: inputs.corosync?.text,
                replacesHAProxy: !inputs.haproxy.isEmpty
            )
            configuration = cluster.configuration
            agentState = cluster.agentState
            for var finding in cluster.findings {
                finding.file = name(ImportedCluster.Source(rawValue: finding.file))
                findings.append(finding)
            }
        } catch {
            throw CommandFailure(.failed, "\(name(error.source)):\(error.line): \(error.reason)")
        }
    }

    private mutating func importHAProxy(_ files: ReferencedFiles) -> [ImportedProxy] {
        let main: String = inputs.haproxy[0].name
        let host: HAProxyHost = HAProxyHost(
            environment: files.host.environment,
            readFile: { files.text($0, besides: main) },
            resolve: files.host.resolve
        )
        let imported: ImportedProxies = ImportedProxies(files: inputs.haproxy, host: host)
        configuration.listeners = imported.listeners
        configuration.ruleFiles = imported.ruleFiles.isEmpty ? nil : imported.ruleFiles
        configuration.userLists = imported.userLists.isEmpty ? nil : imported.userLists
        configuration.properties.statsSockets = imported.statsSockets.isEmpty ? nil : imported.statsSockets
        findings += imported.findings
        return imported.proxies
    }

    private mutating func importKeepalived(_ files: ReferencedFiles) throws(CommandFailure) {
        let nodes: [NodeName] = configuration.nodes.map(\.name)
        for file in inputs.keepalived where !nodes.isEmpty {
            guard let node: NodeName = file.node, !nodes.contains(node) else { continue }
            throw CommandFailure(
                .usage,
                "\(node)=\(file.name): there is no such node; use one of \(nodes.joined(separator: ", "))"
            )
        }
        var servers: [IPAddress: Set<String>] = [:]
        for server in configuration.listeners.flatMap(\.servers) where server.host == nil && server.path == nil {
            servers[server.endpoint.address, default: []].insert(server.name)
        }
        let imported: ImportedVirtualIPs
        do throws(KeepalivedFailure) {
            imported = try ImportedVirtualIPs(
                files: inputs.keepalived,
                existing: configuration,
                servers: servers,
                replacesHAProxy: !inputs.haproxy.isEmpty,
                includes: files.included,
                scripts: files.included
            )
        } catch {
            throw CommandFailure(.failed, ImportFinding.printable(error.description))
        }
        configuration.resources += imported.resources
        if !imported.groups.isEmpty { configuration.groups = (configuration.groups ?? []) + imported.groups }
        configuration.locations += imported.locations
        configuration.checks = imported.checks.isEmpty ? nil : imported.checks
        configuration.notifyScripts = imported.notifyScripts.isEmpty ? nil : imported.notifyScripts
        for case .virtualIP(let virtual) in imported.resources.map(\.kind) { vrrpAddresses.insert(virtual.address) }
        peers = imported.peers
        findings += imported.findings
    }

    /// Warns once of each bind address that does not move with a virtual IP.
    private mutating func checkBinds(of proxies: [ImportedProxy]) {
        var virtual: Set<IPAddress> = configuration.virtualAddresses
        for case .ocf(let agent) in configuration.resources.map(\.kind) {
            if let address: IPAddress = agent.parameters["ip"].flatMap({ IPAddress($0) }) { virtual.insert(address) }
        }
        var users: [IPAddress: [ImportedProxy]] = [:]
        for proxy in proxies {
            let binds: [Endpoint] = proxy.listener.flatMap(configuration.listener(named:))?.binds ?? []
            for address in Set(binds.map(\.address)).subtracting(virtual) where !Self.isOnEveryNode(address) {
                users[address, default: []].append(proxy)
            }
        }
        let knowsVirtualIPs: Bool = inputs.cib != nil || !inputs.keepalived.isEmpty
        for (address, proxies) in users.sorted(by: { $0.key < $1.key }) {
            let names: String = proxies.map(\.name).listed()
            findings.append(
                ImportFinding(
                    kind: .warning,
                    file: proxies[0].file,
                    lines: [proxies[0].line],
                    element: "bind address \(address) of \(names)",
                    reason: knowsVirtualIPs
                        ? "it is not a virtual IP, so only the node that has it gets connections"
                        : "no input makes it a virtual IP",
                    remedy: knowsVirtualIPs
                        ? "if each node has its own haproxy.cfg, add the other nodes' addresses to bind"
                        : "unless the cluster has it or it is a node's own, import keepalived.conf or the CIB too"
                )
            )
        }
    }

    /// Whether an address is a wildcard or loopback address.
    private static func isOnEveryNode(_ address: IPAddress) -> Bool {
        address.family == .v4
            ? address == .unspecified || address.bytes[0] == 127
            : address.bytes.dropLast().allSatisfy { $0 == 0 } && address.bytes[15] <= 1
    }
}
