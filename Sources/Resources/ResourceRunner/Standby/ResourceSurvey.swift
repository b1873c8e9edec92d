internal import CLinux
internal import ClusterModel
internal import LinuxIO
internal import Netlink
internal import OCF
internal import Primitives
internal import Processes
internal import StandbyChecks

/// Observes what one resource needs on this node; every call blocks.
struct ResourceSurvey {
    /// The highest ID of an account that a package creates.
    private static let lastSystemUser: Int = 999
    private static let mostGroups: Int = 32
    private static let mostRequiredUnits: Int = 8
    private static let longestUserTable: Int = 1 << 20

    /// What the definition itself demands and this node lacks; the holder has all of it.
    private(set) var verdict: StandbyVerdict = StandbyVerdict()
    private(set) var observation: StartObservation = StartObservation()
    private(set) var named: Set<String> = []
    let job: StartJob
    private let settings: RunnerSettings
    private var references: ConfigurationReferences
    /// The files that adapt a unit to the site.
    private var unitFiles: [String] = []
    /// Whether it starts without root's rights and without preparation, and so cannot make a directory in `/run`.
    private var needsRuntimeDirectories: Bool = false
    private var network: NetworkSurvey?

    /// Reads the definition; `validates` also has an OCF agent validate the node.
    init(_ job: StartJob, settings: RunnerSettings, validates: Bool) {
        (self.job, self.settings, references) = (job, settings, job.resource.references())
        switch job.resource.kind {
        case .virtualIP: network = NetworkSurvey(job)
        case _ where settings.isContainer: verdict.add(settings.containerRefusal, isCertain: true)
        case .process(let process):
            require(process.command.first, "program")
            require(user: process.user)
            needsRuntimeDirectories = process.user ?? "root" != "root"
            require(process.directory, "directory")
        case .systemd(let unit): read(unit)
        case .ocf(let agent): read(agent, validates: validates)
        }
        if validates, !settings.isContainer { testConfiguration() }
    }

    /// What a standby asks of the holder.
    var request: ObservationRequest {
        let hasFailed: Bool = observation.validations.values.contains { if case .failed = $0 { true } else { false } }
        return ObservationRequest(resource: job.resource.name, validates: hasFailed, address: network?.network.address)
    }

    /// Completes the observation on the node that runs the resource.
    mutating func observeAsHolder(standby: IPAddress?) {
        if var survey: NetworkSurvey = network {
            survey.addRecentClients(including: job.clients)
            let ports: [UInt16] = job.ports + survey.listeningPorts(of: processes(of: job.services).sockets)
            if let standby { survey.probe(ports, at: standby) }
            observation.network = survey.network
        } else if !job.resource.isAddress {
            let service: ServiceProcesses = processes(of: [job.resource])
            var files: FileSurvey = FileSurvey(job, service: service)
            files.follow(references, optional: unitFiles)
            files.addParents(inRuntime: needsRuntimeDirectories)
            files.add(programs: service.programs)
            take(files, users: files.users.union(service.users.values))
            observation.programs = service.programs
            // systemd holds the socket of a socket unit on every node.
            let sockets: Set<UInt32> = service.sockets.subtracting(ServiceProcesses.sockets(of: [1]))
            if !sockets.isEmpty {
                let ports: PortSurvey = PortSurvey(virtualAddresses: job.virtualAddresses)
                observation.endpoints = ports.endpoints(of: sockets)
                observation.boundAddresses = ports.ownAddresses(of: sockets)
            }
            observation.systemUsers = service.started == nil ? [] : Self.systemUsers()
        }
        observation.settings = KernelSettings.read(for: job.resource)
        observation.wallClock = Clock.wallMilliseconds()
    }

    /// Completes the observation on a standby, for everything that the holder has seen.
    mutating func observeAsStandby(_ reference: StartObservation) {
        observation.settings = KernelSettings.read(for: job.resource)
        if var survey: NetworkSurvey = network, let other: StartObservation.Network = reference.network {
            survey.add(clients: other.routes.keys)
            survey.probe(other.silentPorts, at: other.address)
            survey.addRules(for: other)
            observation.network = survey.network
        } else if !job.resource.isAddress {
            var files: FileSurvey = FileSurvey(job, service: nil)
            files.follow(references, optional: unitFiles)
            files.addParents(inRuntime: needsRuntimeDirectories)
            files.add(programs: reference.programs)
            files.add(common: reference.files.filter { $1.namedAs == nil }.keys.sorted())
            take(files, users: reference.users)
            observation.systemUsers = reference.systemUsers.filter(Self.exists)
            requireSockets(of: reference, addresses: files.addresses)
        }
    }

    /// `addresses` are those that this node's configuration names.
    private mutating func requireSockets(of reference: StartObservation, addresses: Set<IPAddress>) {
        if reference.endpoints.isEmpty, reference.boundAddresses.isEmpty { return }
        let ports: PortSurvey = PortSurvey(virtualAddresses: job.virtualAddresses)
        if let address: IPAddress = addresses.intersection(reference.boundAddresses).min(),
            addresses.isDisjoint(with: ports.own)
        {
            verdict.add(
                "its configuration names the holder's address \(address), and none of its own",
                isCertain: false
            )
        }
        guard let other: TCPSockets.Entry = ports.conflict(with: reference.endpoints) else { return }
        let isResident: Bool = processes(of: job.residents + [job.resource]).sockets.contains(other.inode)
        verdict.add("another \(isResident ? "resource" : "program") listens on \(other.local)", isCertain: !isResident)
    }

    private mutating func take(_ files: FileSurvey, users: Set<String>) {
        (observation.files, observation.isIncomplete, named) = (files.files, files.isIncomplete, files.named)
        for user in users {
            guard let identity: UserIdentity = try? UserIdentity(named: user) else { continue }
            observation.userIDs[user] = identity.user
            observation.groups[user] = Set(
                identity.groups.prefix(Self.mostGroups).compactMap(FileDetails.name(ofGroup:))
            )
        }
        observation.users = Set(observation.userIDs.keys)
    }

    private func processes(of resources: [Resource]) -> ServiceProcesses {
        if resources.isEmpty { return ServiceProcesses() }
        let units: [Int32] = resources.compactMap {
            if case .systemd(let unit) = $0.kind { needs(of: unit)?.mainProcess } else { nil }
        }
        return ServiceProcesses(of: Set(resources.map(\.name)), units: units, cgroups: settings.cgroups)
    }

    // MARK: The definition

    private mutating func require(_ path: String?, _ noun: String) {
        guard let path, path.hasPrefix("/"), access(path, X_OK) != 0 else { return }
        lack(haven_errno() == EACCES ? "\(path) is not executable" : "there is no \(noun) \(path)", at: path)
    }

    private mutating func lack(_ text: String, at path: String) {
        let place: String = FileSurvey.resolve(path, job.earlier)
        if job.earlier.provides(place) { return }
        verdict.add(text, isCertain: !job.earlier.mayProvide(place) && !job.neighbours.provides(place))
    }

    private mutating func require(user name: String?) {
        guard let name, UInt32(name) == nil, !Self.exists(name) else { return }
        verdict.add("there is no user \(name)", isCertain: true)
    }

    private func needs(of unit: SystemdUnit) -> UnitNeeds? {
        guard unit.violation == nil else { return nil }
        let words: [String] = ["show", "--property=\(UnitNeeds.properties)", unit.name]
        return run(SystemdCall.invocation(settings.systemctl, words)).map { UnitNeeds(parsing: $0.output.text) }
    }

    private mutating func read(_ unit: SystemdUnit) {
        guard access(settings.systemdDirectory, F_OK) == 0 else {
            return verdict.add("systemd is not running", isCertain: true)
        }
        guard let needs: UnitNeeds = needs(of: unit), let state: String = needs.loadState else {
            return verdict.add("systemctl does not respond", isCertain: false)
        }
        switch state {
        case "loaded":
            for program in needs.programs { require(program, "program") }
            require(user: needs.user)
            require(units: needs.requiredUnits)
            needsRuntimeDirectories = needs.user ?? "root" != "root" && !needs.isPrepared
            // By convention a package's configuration is there, and its unit does not say so.
            let name: Substring = unit.name.prefix { $0 != "." && $0 != "@" }
            let lines: [String] = needs.arguments + ["/etc/\(name)", "/etc/\(name).conf"]
            references = ConfigurationReferences(in: Array(lines.joined(separator: "\n").utf8))
            let path: String = "/etc/systemd/system/\(unit.name.contains(".") ? unit.name : unit.name + ".service")"
            unitFiles = [path, "\(path).d/*.conf", "/etc/default/\(name)", "/etc/sysconfig/\(name)"]
        case "not-found": lack("there is no unit \(unit.name)", at: "/etc/systemd/system/\(unit.name)")
        default: verdict.add("systemd cannot load \(unit.name) (\(state))", isCertain: true)
        }
    }

    /// Follows the dependencies that systemd would start first.
    private mutating func require(units: [String]) {
        var (pending, seen): (ArraySlice<String>, Set<String>) = (units[...], [])
        while seen.count < Self.mostRequiredUnits, let name: String = pending.popFirst() {
            guard seen.insert(name).inserted, let needs: UnitNeeds = needs(of: SystemdUnit(name)),
                let state: String = needs.loadState
            else { continue }
            pending += needs.requiredUnits
            for program in needs.programs { require(program, "program") }
            require(user: needs.user)
            // A mount gets its unit when a resource mounts it.
            let isMount: Bool = name.hasSuffix(".mount")
            if state == "loaded" || isMount && !job.earlier.mountPoints.isEmpty { continue }
            verdict.add("it requires the unit \(name), which is \(state)", isCertain: !isMount)
        }
    }

    private mutating func read(_ agent: OCFSpecification, validates: Bool) {
        var environment: OCFEnvironment = OCFEnvironment(settings, tools: settings.tools?.directory)
        environment.site = SiteEnvironment(path: settings.environmentFile).forAgents
        let program: String = environment.program(provider: agent.provider, type: agent.type)
        guard access(program, X_OK) == 0 else { return require(program, "resource agent") }
        var describing: Invocation = OCFAgents.invocation(program, .metadata, environment.variables(describing: agent))
        describing.output = .capture(limit: RunnerLimits.metadata)
        guard let metadata: AgentMetadata = run(describing).flatMap({ try? AgentMetadata(parsing: $0.output.bytes) })
        else { return verdict.add("its agent returns no metadata", isCertain: false) }
        let defaults: [String: String] = Dictionary(metadata.parameters.map { ($0.name, $0.defaultValue ?? "") }) { $1 }
        references = job.resource.references(defaults: defaults)
        guard validates, metadata.action(OCFAction.validate.rawValue) != nil else { return }
        var variables: [String: String] = environment.variables(
            resource: job.resource.name,
            specification: agent,
            action: .validate,
            timeout: Milliseconds(RunnerLimits.startCheckTime.milliseconds),
            interval: 0
        )
        // From OCF 1.1, this level includes the host.
        variables["OCF_CHECK_LEVEL"] = "10"
        let passing: [Int32] = [OCFExitCode.success, .unimplemented].map(\.rawValue)
        validate("its agent's validate-all", OCFAgents.invocation(program, .validate, variables), passing: passing) {
            AgentLogLine.explanation(in: AgentLogLine.lines(in: $0.bytes, isTruncated: $0.dropped > 0, of: agent))
        }
    }

    private mutating func testConfiguration() {
        guard let test: ConfigurationTest = ConfigurationTest(of: job.resource),
            let program: String = Invocation.find(test.program)
        else { return }
        var invocation: Invocation = Invocation(program, test.arguments)
        (invocation.environment, invocation.directory) = (["PATH": Invocation.searchPath, "LC_ALL": "C"], "/")
        invocation.output = .discard
        validate(test.name, invocation, passing: [0]) {
            UnitLog.lastError(in: $0.text)
        }
    }

    private mutating func validate(
        _ name: String,
        _ invocation: Invocation,
        passing: [Int32],
        reason: (_ errors: CapturedOutput) -> String?
    ) {
        do throws(SystemError) {
            let sandbox: CheckSandbox = CheckSandbox(clusterPaths: job.clusterPaths)
            let result: RunResult = try sandbox.run(invocation, timeout: RunnerLimits.startCheckTime)
            guard case .exited(let code) = result.exit, !result.timedOut else {
                observation.validations[name] = .unclear("did not finish")
                return
            }
            observation.validations[name] =
                passing.contains(code) ? .passed : .failed(code: code, reason: reason(result.errors))
        } catch { observation.validations[name] = .unclear("cannot be isolated: \(error)") }
    }

    private func run(_ invocation: Invocation) -> RunResult? {
        var invocation: Invocation = invocation
        invocation.leftovers = .kill
        return (try? ChildProcess.run(invocation, timeout: RunnerLimits.startCheckTime)).flatMap {
            $0.timedOut ? nil : $0
        }
    }

    // MARK: Accounts

    private static func exists(_ user: String) -> Bool { (try? UserIdentity(named: user)) != nil }

    private static func systemUsers() -> Set<String> {
        let table: String = String(decoding: readFile("/etc/passwd", limit: longestUserTable) ?? [], as: UTF8.self)
        let names: [String] = table.split(separator: "\n").compactMap { line in
            let fields: [Substring] = line.split(separator: ":", omittingEmptySubsequences: false)
            return fields.count > 2 && Int(fields[2]) ?? .max <= lastSystemUser ? String(fields[0]) : nil
        }
        return Set(names.prefix(StartObservation.mostUsers))
    }
}
