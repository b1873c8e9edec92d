import Alerting
import CLinux
import ClusterModel
import FenceRunner
import LoadBalancerModel
import Primitives
import Processes
import Synchronization

/// What a configuration needs and this node lacks.
///
/// The checks need no agent and change nothing.
struct NodeVerification: Codable {
    /// What keeps the node from serving.
    private(set) var faults: [String] = []
    /// What would fail at a later failover or fence.
    private(set) var failures: [String] = []
    /// What may have failed under the former programs too.
    private(set) var warnings: [String] = []

    init(_ shared: ClusterConfiguration, node: NodeName, _ host: HostAccess) throws {
        var configuration: ClusterConfiguration = shared
        configuration.listeners = shared.listeners.map { $0.mappingTLSPaths { TLSPath.expand($0, node: node) } }
        for file in ExternalDependency.tlsFiles(of: configuration) where file.isMissing(on: host) {
            faults.append("the TLS file \(file.name) is missing; copy it to this node")
        }
        let certificates: [String] = configuration.listeners.flatMap(\.tlsInUse).filter { $0.key == nil }.flatMap(
            \.certificates
        )
        faults += Set(certificates).sorted().flatMap { CertificateCheck.faults(of: $0, on: host) }
        for resource in configuration.resources {
            guard try !Self.isInstalled(resource.kind) else { continue }
            failures.append("resource \(resource.name) cannot run here: \(resource.kind.agentName) is not installed")
        }
        for case let path? in (configuration.alerts ?? []).map(\.agentFile) where access(path, X_OK) != 0 {
            failures.append("the alert agent \(path) is not installed")
        }
        let mails: [Alert] = (configuration.alerts ?? []).filter { $0.isMail && $0.settings.meta.enabled != false }
        if !mails.isEmpty {
            let version: String? = try? SystemProgram.run("curl", MailRequest.versionArguments)
            if let fault: String = MailRequest.fault(ofCurl: version) { failures.append(fault) }
        }
        for alert in mails {
            guard let refusal: String = RelayProbe.refusal(of: alert, from: node, host) else { continue }
            warnings.append(
                "mail cannot be sent: \(refusal); afterwards run haven alert update \(alert.name), and haven alert test"
            )
        }
        // A node never fences itself, and often cannot reach its own BMC.
        failures += try Self.check(
            configuration.fenceDevices.filter { $0.disabled == nil && Array($0.targets.keys) != [node] }
        )
    }

    private static func isInstalled(_ kind: ResourceKind) throws -> Bool {
        switch kind {
        case .ocf(let agent): access("/usr/lib/ocf/resource.d/\(agent.provider)/\(agent.type)", X_OK) == 0
        case .systemd(let unit): try SystemService(unit: unit.name).property("LoadState") == "loaded"
        case .virtualIP, .process: true
        }
    }

    /// Logs in to each device and reads the power state of its nodes.
    private static func check(_ devices: [FenceDevice]) throws -> [String] {
        let runner: FenceRunner = try FenceRunner(variables: try PacemakerEnvironment.read().variables) { _ in }
        defer { runner.shutDown() }
        let results: Mutex<[String: Result<DeviceReport, FenceFailure>]> = Mutex([:])
        for device in devices {
            runner.check(DeviceCheckup(device, nodes: device.targets.keys.sorted())) { result in
                results.withLock { $0[device.name] = result }
            }
        }
        _ = Polling.remainder(after: TakeoverLimits.program) {
            devices.map(\.name).filter { name in results.withLock { $0[name] == nil } }
        }
        return devices.flatMap { device -> [String] in
            let subject: String = "fence device \(device.name)"
            switch results.withLock({ $0[device.name] }) {
            case nil: return ["\(subject) did not respond within \(TakeoverLimits.program)"]
            case .failure(let failure): return ["\(subject) failed: \(failure)"]
            case .success(let report):
                return report.powers.compactMap { node, power -> String? in
                    guard case .unknown(let reason) = power else { return nil }
                    return "\(subject) cannot read the power state of \(node): \(reason)"
                }.sorted()
            }
        }
    }
}
