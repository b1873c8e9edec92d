import CLinux
import FoundationEssentials
import LinuxIO
import Primitives
import Processes

/// The set-up: an nginx that serves files on two ports, and one proxy at a time in front of it.
///
/// The proxy has a processor for itself; all else shares another one.
final class TestBed {
    let programs: Programs
    private let proxy: String
    /// Where configurations, files and results are.
    let directory: String
    /// With its key, in PEM.
    let certificate: String
    private let origin: ChildProcess

    init(programs: Programs, proxy: String) throws {
        self.programs = programs
        self.proxy = proxy
        directory = "/tmp/haven-bench-\(getpid())"
        for path in [directory, "\(directory)/files"] {
            try SystemError.check("mkdir", path) { mkdir(path, 0o755) == 0 ? 0 : -Int(haven_errno()) }
        }
        let directory = directory
        func write(_ text: String, to name: String) throws {
            let file = try Descriptor.open("\(directory)/\(name)", O_WRONLY | O_CREAT | O_TRUNC, mode: 0o644)
            try file.writeAll(Array(text.utf8))
        }
        for (name, size) in [("128", 128), ("16k", 16_384), ("1m", 1 << 20)] {
            // No head of an answer has this last byte.
            try write(String(repeating: "x", count: size - 1) + TestClient.end, to: "files/\(name)")
        }
        let certificate = try Self.makeCertificate(programs, in: directory)
        self.certificate = certificate
        try write(Configurations.origin(directory), to: "origin.conf")
        try write(Configurations.haproxy(directory), to: "haproxy.cfg")
        try write(Configurations.nginx(directory, withStreams: programs.nginxHasStreams), to: "nginx.conf")
        try write(Configurations.plan(certificate, withRules: false), to: "plan.json")
        // A separate plan, so that builds without rules can run the other workloads.
        try write(Configurations.plan(certificate, withRules: true), to: "\(Workload.Rules.kolla.rawValue).json")
        try write(OpenStackAnsibleRules.plan(), to: "\(Workload.Rules.openStackAnsible.rawValue).json")
        try write(LogWorkload.plan(), to: "log.json")
        try write(HTTP2Workload.plan(certificate), to: "h2.json")
        origin = try ChildProcess(
            programs.pinned(
                Programs.processors.rest,
                programs.nginx,
                ["-c", "\(directory)/origin.conf", "-p", directory]
            )
        )
        try Self.waitForPort(Configurations.origins[1], of: origin)
    }

    /// Stops nginx and removes the files.
    func close() {
        _ = try? origin.stop(.terminate(grace: .seconds(3)))
        try? FileManager.default.removeItem(atPath: directory)
    }

    /// What starts a system, once it has the plan or configuration of this set-up.
    func command(
        _ system: System,
        _ workload: Workload,
        user: String = "nobody"
    ) -> (program: String, arguments: [String]) {
        let name: String = workload.rules?.rawValue ?? (workload.isLogged ? "log" : workload.usesHTTP2 ? "h2" : "plan")
        let file: String = system == .haproxy ? "haproxy.cfg" : system == .nginx ? "nginx.conf" : "\(name).json"
        return command(system, configuration: "\(directory)/\(file)", user: user)
    }

    func command(
        _ system: System,
        configuration: String,
        user: String = "nobody"
    ) -> (program: String, arguments: [String]) {
        let options: [String] = ["--standalone", configuration, "--threads", "1", "--user", user]
        return switch system {
        case .haven: (proxy, options)
        case .baseline: (programs.baseline ?? proxy, options)
        case .haproxy: (programs.haproxy, ["-db", "-f", configuration])
        case .nginx: (programs.nginx, ["-c", configuration, "-p", directory])
        }
    }

    /// One turn: starts the proxy, measures it, stops it.
    func sample(_ system: System, _ workload: Workload, seconds: Int) throws -> Sample {
        let (program, arguments) = command(system, workload)
        let syslog: LogWorkload.Receiver? = workload.isLogged ? try LogWorkload.Receiver() : nil
        let cap: CPUCap? = workload.isCapped ? try CPUCap() : nil
        defer { withExtendedLifetime(cap) {} }
        let child = try ChildProcess(programs.pinned(Programs.processors.proxy, program, arguments))
        defer { _ = try? child.stop(.terminate(grace: .seconds(3))) }
        try Self.waitForPort(Configurations.port(workload), of: child)
        try cap?.add(child.pid)
        // It settles after its start, and with it what it takes when it does nothing.
        Pause.until(Clock.monotonic() + .milliseconds(50))
        let before = try ProcessUsage(pid: child.pid)
        // Open until the proxy's memory was looked at.
        let idle = workload.kind == .idle ? try IdleClients(workload) : nil
        defer { withExtendedLifetime(idle) {} }
        let asked = workload.kind == .paced ? pace : load
        let result = try idle?.result ?? asked(workload, seconds)
        let sample: Sample = Sample(result, before: before, after: try ProcessUsage(pid: child.pid))
        try syslog?.verify()
        try cap?.verify(sample)
        try Self.verifyRules(workload)
        return sample
    }

    /// Fails unless the proxy applies the workload's rules: one that ignored them would look cheap.
    ///
    /// It comes after the load, because it trips the rate limit.
    static func verifyRules(_ workload: Workload) throws {
        switch workload.rules {
        case .kolla: try KollaRules.verify(isEncrypted: workload.isEncrypted)
        case .openStackAnsible: try OpenStackAnsibleRules.verify()
        case nil: break
        }
    }

    private func load(_ workload: Workload, _ seconds: Int) throws -> LoadResult {
        if workload.usesHTTP2 {
            return try HTTP2Workload.load(workload, ["-c\(workload.connections)", "-D\(seconds)"], programs)
        }
        if workload.isEncrypted, workload.closes {
            return try generate(HandshakeClient(workload, seconds: seconds).arguments, seconds)
        }
        var arguments = ["-t1", "-c\(workload.connections)", "-d\(seconds)s", "--latency"]
        for field in workload.fields { arguments += ["-H", field] }
        let scheme = workload.isEncrypted ? "https" : "http"
        arguments.append("\(scheme)://127.0.0.1:\(Configurations.port(workload))\(workload.path)")
        let invocation = programs.pinned(Programs.processors.rest, programs.wrk, arguments)
        let run = try ChildProcess.run(invocation, timeout: .seconds(Int64(seconds) + 20))
        guard run.isSuccess, let result = LoadResult(run.output.text) else {
            throw BenchmarkError("wrk: \(run.output.text) \(run.errors.text)")
        }
        guard result.errors == 0 else { throw BenchmarkError("wrk saw wrong answers: \(run.output.text)") }
        return result
    }

    private func pace(_ workload: Workload, _ seconds: Int) throws -> LoadResult {
        let port = Configurations.port(workload)
        let client = PacedClient(port: port, connections: workload.connections, seconds: seconds, rate: workload.rate)
        return try generate(client.arguments, seconds)
    }

    /// Runs one of this program's own load generators.
    private func generate(_ arguments: [String], _ seconds: Int) throws -> LoadResult {
        let invocation = programs.pinned(Programs.processors.rest, Programs.beside("bench"), arguments)
        let run = try ChildProcess.run(invocation, timeout: .seconds(Int64(seconds) + 20))
        guard run.isSuccess, var result = LoadResult(line: run.output.text) else {
            throw BenchmarkError("bench \(arguments[0]): \(run.output.text) \(run.errors.text)")
        }
        result.perSecond = Double(result.requests) / Double(seconds)
        return result
    }

    // MARK: Files and ports

    /// A certificate with its key, in the form that all of the proxies read.
    private static func makeCertificate(_ programs: Programs, in directory: String) throws -> String {
        let (key, certificate) = ("\(directory)/key.pem", "\(directory)/certificate.pem")
        let words = [
            "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2",
            "-subj", "/CN=bench.test", "-keyout", key, "-out", certificate,
        ]
        let run = try ChildProcess.run(Invocation(programs.openssl, words), timeout: .seconds(20))
        guard run.isSuccess else { throw BenchmarkError("openssl req: \(run.errors.text)") }
        let both =
            try Descriptor.open(certificate, O_RDONLY).read(upTo: 65_536)
            + Descriptor.open(key, O_RDONLY).read(upTo: 65_536)
        try Descriptor.open("\(directory)/both.pem", O_WRONLY | O_CREAT, mode: 0o600).writeAll(both)
        return String(decoding: both, as: UTF8.self)
    }

    /// Waits until somebody listens, for a limited time; the child must live.
    static func waitForPort(_ port: UInt16, of child: ChildProcess, patience: Duration = .seconds(10)) throws {
        let end = Clock.monotonic() + patience
        while Clock.monotonic() < end {
            let socket = try StreamSocket.connect(to: Configurations.loopback(port))
            _ = haven_poll_one(socket.number, Int16(POLLOUT), 1000)
            if StreamSocket.error(of: socket.number) == 0 { return }
            let next = Clock.monotonic() + .milliseconds(20)
            guard try !child.wait(until: next, for: { $0.exit != nil }) else { break }
        }
        throw BenchmarkError("port \(port): nobody listens\n\(child.errors.text)")
    }
}
