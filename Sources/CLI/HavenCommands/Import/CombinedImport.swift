import ClusterConfig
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
    /// The interfaces on which keepalived advertises.
    private(set) var vrrpInterfaces: [String] = []
    /// What became of the sections of haproxy.cfg.
    private(set) var proxies: [ImportedProxy] = []
    /// The addresses of binds and log targets that only one node's haproxy.cfg has.
    private(set) var ownAddresses: [NodeName: Set<IPAddress>] = [:]
    let inputs: ImportInputs

    /// Whether the result is only a part of a cluster.
    ///
    /// Only a CIB has all resources and fence devices.
    var merges: Bool { inputs.cib == nil && !(inputs.haproxy.isEmpty && inputs.keepalived.isEmpty) }

    /// Whether a cluster file can list the nodes.
    var hasAddresses: Bool { configuration.nodes.allSatisfy { !$0.addresses.isEmpty } }

    init(_ inputs: ImportInputs, files: ReferencedFiles, target: ImportTarget = ImportTarget()) throws(CommandFailure) {
        self.inputs = inputs
        findings = inputs.findings
        if inputs.cib != nil || inputs.corosync != nil { try importPacemaker() }
        if !inputs.haproxy.isEmpty { try importHAProxy(files, target) }
        if !inputs.keepalived.isEmpty { try importKeepalived(files) }
        checkBinds(of: proxies)
        checkTLSPaths()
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

    private mutating func importHAProxy(_ files: ReferencedFiles, _ target: ImportTarget) throws(CommandFailure) {
        let (named, known): ([NodeName], [NodeName]) = (inputs.haproxyNodes, configuration.nodes.map(\.name))
        if !known.isEmpty, let node: NodeName = named.first(where: { !known.contains($0) }) {
            throw CommandFailure(.usage, "\(node)=: there is no such node; use one of \(known.joined(separator: ", "))")
        }
        var variants: [(node: NodeName, configuration: ClusterConfiguration)] = []
        var sections: [NodeName: [ImportedProxy]] = [:]
        for node in named.isEmpty ? [""] : named {
            let own: [HAProxyFile] = inputs.haproxyFiles(of: node)
            var host: HAProxyHost = HAProxyHost(
                environment: files.host.environment,
                readFile: { files.text($0, besides: own[0].name, isPerNode: !node.isEmpty) },
                resolve: files.host.resolve
            )
            host.ignoresChroot = { target.ignoresChroot($0, $1, files.host) }
            host.protocolLevel = target.protocolLevel
            let imported: ImportedProxies = ImportedProxies(files: own, host: host)
            var variant: ClusterConfiguration = configuration
            variant.listeners = imported.listeners
            variant.ruleFiles = imported.ruleFiles.isEmpty ? nil : imported.ruleFiles
            variant.userLists = imported.userLists.isEmpty ? nil : imported.userLists
            variant.properties.statsSockets = imported.statsSockets.isEmpty ? nil : imported.statsSockets
            (variant.properties.proxyThreads, variant.properties.hardStopAfter) = (
                imported.threads, imported.hardStopAfter
            )
            let reported: Set<[String]> = variants.isEmpty ? [] : Set(findings.map { [$0.element, $0.reason] })
            findings += imported.findings.filter { !reported.contains([$0.element, $0.reason]) }
            variants.append((node, variant))
            sections[node] = imported.proxies
        }
        let merged: NodeVariants = NodeVariants(variants)
        (configuration, ownAddresses) = (merged.configuration, merged.ownAddresses)
        proxies = sections[variants[0].node] ?? []
        for difference in merged.differences {
            let section: ImportedProxy? = sections[difference.node]?.first { $0.listener == difference.subject }
            findings.append(
                ImportFinding(
                    kind: .missing,
                    file: section?.file ?? inputs.haproxyFiles(of: difference.node)[0].name,
                    lines: [section?.line ?? 1],
                    element: difference.subject,
                    reason: "\(difference.node) differs from \(variants[0].node), whose settings all nodes get",
                    remedy: "only binds, log targets and the node's name in TLS paths may differ"
                )
            )
        }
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
        // VRRP needs no quorum.
        if !imported.resources.isEmpty { configuration.properties.lastNodeServes = true }
        configuration.checks = imported.checks.isEmpty ? nil : imported.checks
        configuration.notifyScripts = imported.notifyScripts.isEmpty ? nil : imported.notifyScripts
        for case .virtualIP(let virtual) in imported.resources.map(\.kind) { vrrpAddresses.insert(virtual.address) }
        if let alert: Alert = imported.alert { configuration.alerts = (configuration.alerts ?? []) + [alert] }
        (peers, vrrpInterfaces) = (imported.peers, imported.interfaces)
        findings += imported.findings
    }

    /// Warns once of each bind address that does not move with a virtual IP.
    private mutating func checkBinds(of proxies: [ImportedProxy]) {
        let virtual: Set<IPAddress> = configuration.movingAddresses.union(ownAddresses.values.joined())
        var users: [IPAddress: [ImportedProxy]] = [:]
        for proxy in proxies {
            let binds: [Endpoint] = proxy.listener.flatMap(configuration.listener(named:))?.binds ?? []
            for address in Set(binds.map(\.address)).subtracting(virtual) where !address.isOnEveryNode {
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
                        ? "if each node has its own haproxy.cfg, pass each as NODE=FILE"
                        : "unless the cluster has it or it is a node's own, import keepalived.conf or the CIB too",
                    asksForMoreInput: true
                )
            )
        }
    }

    /// Warns once of each TLS path that has the name of one node, and that all nodes would read.
    private mutating func checkTLSPaths() {
        guard inputs.haproxyNodes.count < 2 else { return }
        let nodes: [NodeName] = configuration.nodes.map(\.name) + peers.compactMap(\.name) + inputs.haproxyNodes
        var seen: Set<String> = []
        for proxy in proxies {
            for path in proxy.listener.flatMap(configuration.listener(named:))?.tlsPaths.sorted() ?? []
            where seen.insert(path).inserted && nodes.contains(where: { TLSPath.generalize(path, node: $0) != path }) {
                findings.append(
                    ImportFinding(
                        kind: .warning,
                        file: proxy.file,
                        lines: [proxy.line],
                        element: "TLS file \(path)",
                        reason: "it has the name of one node, but every node needs it",
                        remedy: "if each node has its own haproxy.cfg, pass each as NODE=FILE",
                        asksForMoreInput: true
                    )
                )
            }
        }
    }
}
