import AdminAPI
import CLinux
import ClusterModel
import ClusterSetup
import KeepalivedConfig
import Primitives
import Processes

/// Finds the former programs on this node and collects their configuration.
///
/// It changes nothing.
final class NodeSurveyor {
    private let host: HostAccess
    private var survey: NodeSurvey = NodeSurvey()

    /// Programs that reset the node or lose their locks when Corosync stops.
    private static let corosyncClients: [String] = ["sbd", "dlm_controld"]

    init(host: HostAccess) { self.host = host }

    func run() throws -> NodeSurvey {
        survey.isHavenNode = host.isFile(AgentPaths.standard.identity)
        survey.addresses = try InterfaceAddress.external()
        guard host.entries("/run/systemd/system") != nil else {
            survey.faults.append("systemd does not run here; migrate with haven import")
            return survey
        }
        for program in FormerProgram.allCases {
            guard let process: RunningProcess = try findService(of: program) else { continue }
            switch program {
            case .pacemaker:
                survey.files["cib"] = Array(try SystemProgram.run("cibadmin", ["--query"]).utf8)
                survey.pacemakerInputs.append("cib")
            case .corosync:
                let path: String = process.arguments.values(after: "-c").last ?? "/etc/corosync/corosync.conf"
                survey.files[path] = try host.read(process.resolving(path))
                survey.pacemakerInputs.append(path)
            case .keepalived: try readKeepalived(process)
            case .haproxy: try readHAProxy(process)
            }
        }
        survey.renewals = CertbotRenewal.all(on: host)
        for name in Self.corosyncClients where try !RunningProcess.all(named: name).isEmpty {
            survey.faults.append("\(name) runs and needs Corosync, which a takeover stops; migrate with haven import")
        }
        return survey
    }

    /// Records the program's service, and returns its main process if it runs.
    private func findService(of program: FormerProgram) throws -> RunningProcess? {
        // keepalived forks for each run of a script, and such a process may be gone before its unit is read.
        let processes: [(process: RunningProcess, unit: String?)] = try RunningProcess.all(named: program.processName)
            .map { ($0, $0.unit) }.filter { !$0.0.hasEnded }
        let service: SystemService = SystemService(unit: processes.first?.unit ?? "\(program.rawValue).service")
        let mainID: Int32? = Int32(try service.property("MainPID"))
        let main: RunningProcess? = processes.first { $0.process.id == mainID }?.process
        if let stray: RunningProcess = processes.first(where: { main == nil || $0.unit != service.unit })?.process {
            survey.faults.append(
                "\(program.rawValue) (process \(stray.id)) does not run as a single systemd service of its own; for "
                    + "containers and several instances, migrate with haven import"
            )
            return nil
        }
        guard try service.property("LoadState") == "loaded" else { return nil }
        let isEnabled: Bool = try service.property("UnitFileState") == "enabled"
        let unit: UnitSurvey = try readUnit(service, of: program)
        survey.units[service.unit] = unit
        survey.services.append(
            FormerService(
                program: program,
                unit: service.unit,
                wasRunning: main != nil,
                wasEnabled: isEnabled,
                dependents: unit.dependents
            )
        )
        return main
    }

    private func readUnit(_ service: SystemService, of program: FormerProgram) throws -> UnitSurvey {
        func active(_ units: [String]) throws -> [String] {
            try units.filter { try SystemService(unit: $0).property("ActiveState") == "active" }
        }
        let helpers: [String] = program == .corosync ? UnitSurvey.corosyncHelpers : []
        let dependents: [String] = try service.units("RequiredBy", "RequisiteOf", "BoundBy", "ConsistsOf") + helpers
        return UnitSurvey(
            commands: try service.commands(of: program),
            needed: try service.units("Requires", "Wants", "BindsTo"),
            dependents: try active(Set(dependents).sorted()),
            bound: try active(service.units("BoundBy"))
        )
    }

    /// keepalived's default for the sender's domain and the greeting of its mail.
    private static func fullName(of hostName: String) -> String? {
        var (hints, list): (addrinfo, UnsafeMutablePointer<addrinfo>?) = (addrinfo(), nil)
        hints.ai_flags = AI_CANONNAME
        var name: String = hostName
        if getaddrinfo(hostName, nil, &hints, &list) == 0 {
            name = list?.pointee.ai_canonname.map { String(cString: $0) } ?? hostName
            freeaddrinfo(list)
        }
        return name.contains(".") && MailAlert.isHostName(name) ? name : nil
    }

    private func readKeepalived(_ process: RunningProcess) throws {
        let given: String? = process.arguments.value(short: "-f", long: "--use-file")
        let path: String = process.resolving(given ?? "/etc/keepalived/keepalived.conf")
        let hostName: String = String(decoding: try host.read("/proc/sys/kernel/hostname"), as: UTF8.self)
        let id: String =
            process.arguments.value(short: "-i", long: "--config-id")
            ?? String(hostName.prefix { $0 != "." && !$0.isNewline })
        (survey.keepalivedInput, survey.keepalivedID) = (path, id)
        let result: CombinedImport = try recordImport(of: ["local@\(id)=\(path)"], environment: [:])
        if result.configuration.alerts != nil {
            survey.fullName = Self.fullName(of: String(hostName.prefix { !$0.isNewline }))
        }
        let source: IPAddress? = result.peers.first?.address
        for entry in try InterfaceAddress.all(scope: "global")
        where !entry.isOnLoopback && !result.vrrpAddresses.contains(entry.address) {
            let carriesVRRP: Bool =
                source.map { $0 == entry.address } ?? result.vrrpInterfaces.contains(entry.interface)
            survey.ownAddresses.append(
                OwnAddress(address: entry.address, prefix: entry.prefix, carriesVRRP: carriesVRRP)
            )
        }
    }

    private func readHAProxy(_ process: RunningProcess) throws {
        let directory: String = process.resolving(process.arguments.values(after: "-C").last ?? ".")
        guard chdir(directory) == 0 else { throw CommandFailure(.failed, "cannot enter HAProxy's \(directory)") }
        survey.haproxyInputs = process.arguments.values(after: "-f", includingRest: true)
        (survey.haproxyDirectory, survey.haproxyEnvironment) = (directory, process.environment)
        survey.haproxyPorts = Set(try RunningProcess.sockets(of: "haproxy").filter(\.isListening).map(\.local))
        let result: CombinedImport = try recordImport(of: survey.haproxyInputs, environment: process.environment)
        survey.haproxyState = HAProxyControl(statsSockets: result.configuration.properties.statsSockets ?? [])?.state()
    }

    /// Imports files, and keeps everything that the import reads.
    private func recordImport(of arguments: [String], environment: [String: String]) throws -> CombinedImport {
        var source: HostAccess = host
        source.environment = environment
        let recorder: FileRecorder = FileRecorder(source)
        let inputs: ImportInputs = try ImportInputs(arguments, host: recorder.host)
        let result: CombinedImport = try CombinedImport(inputs, files: ReferencedFiles(host: recorder.host, root: nil))
        survey.files.merge(recorder.files) { $1 }
        survey.directories.merge(recorder.directories) { $1 }
        return result
    }
}
