import AdminAPI
import AdminIO
import ClusterModel
import ConfigurationSchema
import Foundation
import LoadBalancerModel
import Primitives
import ReplicatedState
import Testing

@testable import HavenCommands

/// Three nodes with their own files and addresses, and one cluster in memory.
final class SyncedSite {
    typealias Result = (code: Int32, output: String, errors: String)

    let cluster = CommandLineHarness(nodes: ["n1", "n2", "n3"])
    var files: [Int: [String: String]] = [1: [:], 2: [:], 3: [:]]
    var level: UInt8 = 4
    var hasLeader = true
    var sockets: Set<String> = []
    var storedCertificates = (1...3).map { "/ssl/lb_n\($0)-vip.pem" }
    /// Runs once, between the planning and the commit of the next change.
    var beforeCommit: (() -> Void)?

    var configuration: ClusterConfiguration { cluster.configuration }
    var names: [String] { configuration.listeners.map(\.name) }

    /// What a deployment tool writes for one node, with `@N` for its number.
    static let template = """
        global
          log 10.0.0.@N:5140 local1
          stats socket /run/haproxy.stat level admin
        defaults
          log global
          mode http
          timeout server 50s
        listen stats
          bind 10.0.0.@N:1984
          bind 10.0.0.30:1984
          stats uri /
          stats auth admin:hunter2
        frontend front
          bind 10.0.0.30:443 ssl crt /ssl/lb_n@N-vip.pem
          use_backend %[path,map_beg(/etc/haproxy/paths.map)]
          default_backend api
        backend api
          server a 10.0.0.1:5000 check
          server b 10.0.0.2:5000 check

        """

    init() {
        cluster.run("resource create vip IPaddr2 ip=10.0.0.30 cidr_netmask=24")
        deploy(Self.template)
    }

    func deploy(_ template: String, to nodes: [Int] = [1, 2, 3]) {
        for node in nodes {
            files[node]?["h.cfg"] = template.replacing("@N", with: "\(node)")
            files[node]?["/etc/haproxy/paths.map"] = "/v3 api\n"
        }
    }

    func binds(_ name: String) -> [String] { configuration.listener(named: name)?.binds.map(\.description) ?? [] }

    func logs(_ name: String) -> [String] {
        configuration.listener(named: name)?.logTargets.map { $0.words.joined(separator: " ") } ?? []
    }

    @discardableResult
    func sync(_ node: Int = 1, _ arguments: String = "h.cfg") -> Result {
        var (output, errors): ([String], [String]) = ([], [])
        let local = CommandLineHarness()
        local.files = files[node] ?? [:]
        var session = local.session
        session.print = { output.append($0) }
        session.printError = { errors.append($0) }
        session.host.isSocket = sockets.contains
        // The first node holds the virtual IP.
        session.host.addresses = { Set((node == 1 ? [1, 30] : [node]).compactMap { IPAddress("10.0.0.\($0)") }) }
        session.send = { [self] request throws(AdminClientError) in
            if case .edit = request, let interruption = beforeCommit.take() { interruption() }
            if let response = answer(request, on: node) { return response }
            return try cluster.session.send(request)
        }
        let code = Haven.run(["lb", "sync"] + arguments.split(separator: " ").map(String.init), session)
        files[node] = local.files
        return (code, output.joined(separator: "\n"), errors.joined(separator: "\n"))
    }

    func syncAll(_ order: [Int] = [1, 2, 3], sourceLocation: SourceLocation = #_sourceLocation) {
        for node in order {
            let result = sync(node)
            #expect(result.code == 0, "n\(node): \(result.errors)", sourceLocation: sourceLocation)
        }
    }

    /// Expects that no node's sync makes a version.
    func expectSettled(sourceLocation: SourceLocation = #_sourceLocation) {
        let version = cluster.version
        for node in 1...3 {
            #expect(sync(node).output == "nothing changes", "n\(node)", sourceLocation: sourceLocation)
        }
        #expect(cluster.version == version, sourceLocation: sourceLocation)
    }

    private func answer(_ request: AdminRequest, on node: Int) -> AdminResponse? {
        switch request {
        case .status:
            var status = exampleStatus()
            (status.answeredBy, status.agent, status.level) = ("n\(node)", nil, level)
            return .status(status)
        case .versions(let query):
            var state = ClusterState(configuration: configuration)
            state.version = cluster.version
            let reader = VersionReader(
                state: state,
                hasLeader: hasLeader,
                summary: { _, _ in "" },
                userName: { _ in "" }
            )
            return reader.answer(query, uid: 0)
        case .certificates:
            let stored = storedCertificates.map { StoredCertificate(path: $0, chain: "old", key: Secret("k")) }
            return .certificates(stored.map { CertificateView($0, usedBy: []) })
        case .loadBalancerStatus:
            return .loadBalancer(LoadBalancerReport(nodes: [.init(node: "n\(node)", proxyRuns: true, listeners: [])]))
        default: return nil
        }
    }
}
