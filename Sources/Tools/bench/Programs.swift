import CLinux
import LinuxIO
import Processes

/// The programs of the distribution that a benchmark needs.
struct Programs {
    var haproxy: String
    /// A second build of haven-proxy; nil for none.
    var baseline: String?
    let nginx: String
    let wrk: String
    let h2load: String
    let openssl: String
    private let taskset: String
    private let nice: String
    private let chrt: String
    private let ip: String
    /// Whether all but the proxy run as soon as they can, also while this program computes beside them.
    var putsClientsFirst = false

    /// Which processor is the proxy's, and which all others share.
    static let processors = (proxy: 0, rest: 1)
    /// Debian's package for nginx in TCP mode puts it here.
    static let streamModule = "/usr/lib/nginx/modules/ngx_stream_module.so"

    init() throws {
        func find(_ name: String, package: String) throws -> String {
            guard let path = Invocation.find(name) else {
                throw BenchmarkError("\(name) is missing: apt-get install --no-install-recommends \(package)")
            }
            return path
        }
        haproxy = try find("haproxy", package: "haproxy")
        nginx = try find("nginx", package: "nginx-light")
        wrk = try find("wrk", package: "wrk")
        h2load = try find("h2load", package: "nghttp2-client")
        openssl = try find("openssl", package: "openssl")
        taskset = try find("taskset", package: "util-linux")
        nice = try find("nice", package: "coreutils")
        chrt = try find("chrt", package: "util-linux")
        ip = try find("ip", package: "iproute2")
    }

    /// Finds them, and puts this process into a network of its own, which ends with it: the machine's is out of reach then.
    init(isolated: Bool, proxy: String) throws {
        guard geteuid() == 0 else { throw BenchmarkError("needs root: it makes a network namespace of its own") }
        guard access(proxy, X_OK) == 0 else { throw BenchmarkError("\(proxy) is not there; build it in release mode") }
        self = try Programs()
        guard isolated else { return }
        try SystemError.check("unshare") { haven_unshare(CLONE_NEWNET) }
        try prepareNetwork()
    }

    /// Whether nginx can relay TCP.
    var nginxHasStreams: Bool { access(Self.streamModule, R_OK) == 0 }

    /// Whether a system can be measured in this workload.
    func serves(_ system: System, _ workload: Workload) -> Bool {
        switch system {
        case .haven, .haproxy: true
        case .baseline: baseline != nil
        case .nginx: workload.rules == nil && !workload.usesHTTP2 && (workload.mode == .http || nginxHasStreams)
        }
    }

    /// The name and version that `haproxy -v` prints.
    func haproxyVersion() throws -> String {
        let output: String = try ChildProcess.run(Invocation(haproxy, ["-v"]), timeout: .seconds(10)).output.text
        let words: [Substring] = output.split(whereSeparator: \.isWhitespace)
        guard words.count > 2, words[1] == "version" else { throw BenchmarkError("\(haproxy) is not HAProxy") }
        return "HAProxy \(words[2])"
    }

    /// A program of the same build as this one.
    static func beside(_ name: String) -> String {
        let own = CommandLine.arguments.first ?? ""
        let directory = own.split(separator: "/", omittingEmptySubsequences: false).dropLast()
        return directory.joined(separator: "/") + "/\(name)"
    }

    /// Loopback, a congestion control without pacing timers, which would disturb figures on loopback, and enough ports for
    /// a connection per request.
    private func prepareNetwork() throws {
        let result = try ChildProcess.run(Invocation(ip, ["link", "set", "lo", "up"]), timeout: .seconds(10))
        guard result.isSuccess else { throw BenchmarkError("ip link set lo up: \(result.errors.text)") }
        let settings = [("tcp_congestion_control", "reno"), ("ip_local_port_range", "10000 65000")]
        for (name, value) in settings {
            try Descriptor.open("/proc/sys/net/ipv4/\(name)", O_WRONLY).writeAll(Array(value.utf8))
        }
    }

    /// Keeps this process off the proxy's processor.
    func pinThisProcess() throws {
        let invocation: Invocation = Invocation(taskset, ["-pc", "\(Self.processors.rest)", "\(getpid())"])
        let result = try ChildProcess.run(invocation, timeout: .seconds(10))
        guard result.isSuccess else { throw BenchmarkError("taskset: \(result.errors.text)") }
    }

    /// A call on one processor, before all others.
    func pinned(_ processor: Int, _ program: String, _ arguments: [String]) -> Invocation {
        let isFirst = putsClientsFirst && processor == Self.processors.rest
        let priority = isFirst ? [chrt, "--rr", "1"] : [nice, "-n", "-20"]
        return Invocation(taskset, ["-c", "\(processor)"] + priority + [program] + arguments)
    }
}
