internal import BuildVersion
import Bytes
internal import CLinux
internal import FenceProtocol
internal import FenceRunner
internal import LinuxIO
internal import Primitives
internal import Processes

/// One of our fence agents as a program by the ClusterLabs FenceAgentAPI; exit codes are 0 for success, 1 for failure,
/// and 2 for "off".
public struct FenceAgentProgram {
    private let agent: NativeAgent
    private let interface: AgentInterface

    /// More than any set of parameters.
    private static let longestInput = 1 << 16
    private static let mostLinks: Int = 8
    private static let scriptTimeout = Duration.seconds(10)

    /// Runs the agent whose name this process was called under, and exits; the packages ship one file for all agents.
    public static func main() -> Never {
        let name: String = String(CommandLine.arguments.first?.split(separator: "/").last ?? "")
        guard let agent: NativeAgent = NativeAgent(rawValue: name) ?? linkedAgent() else {
            let names: String = NativeAgent.allCases.map(\.rawValue).joined(separator: " or ")
            write("\(name): this program selects its protocol by its name; call it as \(names)", to: 2)
            exit(1)
        }
        exit(FenceAgentProgram(agent).run(Array(CommandLine.arguments.dropFirst())))
    }

    /// The first agent that the links from the called path lead to, for a link with a name of the operator's choice.
    private static func linkedAgent() -> NativeAgent? {
        var path: String = CommandLine.arguments.first ?? ""
        if !path.contains("/") { path = Invocation.find(path) ?? path }
        for _ in 0..<mostLinks {
            var buffer: [UInt8] = [UInt8](repeating: 0, count: Int(PATH_MAX))
            let length: Int = readlink(path, &buffer, buffer.count)
            guard length > 0 else { return nil }
            let target: String = String(decoding: buffer[..<length], as: UTF8.self)
            if let agent = NativeAgent(rawValue: String(target.split(separator: "/").last ?? "")) { return agent }
            path = target.hasPrefix("/") ? target : (path.lastIndex(of: "/").map { "\(path[...$0])" } ?? "") + target
        }
        return nil
    }

    private init(_ agent: NativeAgent) {
        self.agent = agent
        interface = agent.interface
    }

    /// Does what it is asked for.
    ///
    /// - Parameter words: The command line after the program's name; without any, standard input says what to do.
    /// - Returns: The exit code.
    private func run(_ words: [String]) -> Int32 {
        // -V as in the agents of fence-agents.
        if words == ["--version"] || words == ["-V"] {
            say(BuildVersion.text())
            return 0
        }
        // Passwords must not get into a core file.
        var none = rlimit(rlim_cur: 0, rlim_max: 0)
        setrlimit(__rlimit_resource_t(RLIMIT_CORE.rawValue), &none)
        do {
            return try act(words.isEmpty ? interface.values(input: Self.readInput()) : interface.values(words: words))
        } catch {
            say("\(error)", to: 2)
            return 1
        }
    }

    private func act(_ values: [String: String]) throws -> Int32 {
        let action = values["action"] ?? ""
        switch action {
        case _ where isTrue(values["help"]): say(interface.help)
        case "metadata": say(interface.metadata)
        // One controller, one machine, without a name: as fence-agents' own library says it.
        case "list", "list-status": say("N/A")
        case "validate-all": _ = try device(values)
        case "status", "monitor": return try check(action, values)
        case "identify":
            switch try device(values).perform(.identify) {
            case .staysOff(let failure), .failed(let failure): throw failure
            case .done(_, let identity): say(identity.systemUUIDs.joined(separator: "\n"))
            }
        case "off": return try change(.off, values, "Powered OFF")
        case "on": return try change(.on, values, "Powered ON")
        case "reboot": return try change(.reboot, values, "Rebooted")
        case "diag": return try change(.diagnosticInterrupt, values, "Diagnostic interrupt sent")
        default:
            let known = interface.actions.joined(separator: ", ")
            throw FenceFailure("unrecognised action \"\(action)\"; expected one of \(known)")
        }
        return 0
    }

    private func check(_ action: String, _ values: [String: String]) throws -> Int32 {
        switch try device(values).perform(action == "monitor" ? .monitor : .check) {
        case .staysOff(let failure), .failed(let failure): throw failure
        case .done(let isOn, let identity):
            if isTrue(values["verbose"]) { say("Controller: \(identity)") }
            guard action == "status" else { return 0 }
            guard let isOn else { throw FenceFailure("the BMC reported no power state") }
            say(isOn ? "Status: ON" : "Status: OFF")
            return isOn ? 0 : 2
        }
    }

    private func change(_ task: PowerTask, _ values: [String: String], _ words: String) throws -> Int32 {
        switch try device(values).perform(task) {
        case .done: say("Success: \(words)")
        case .staysOff(let failure):
            // The machine is fenced. That it does not come up again is for its operator.
            say("Success: Powered OFF")
            say("powered off, but the power-on failed: \(failure)", to: 2)
        case .failed(let failure): throw failure
        }
        return 0
    }

    private func device(_ values: [String: String]) throws -> NativeDevice {
        var values = values
        if (values["password"] ?? "").isEmpty { values["password"] = try Self.password(values) }
        return try NativeDevice(agent, values, resolve: Self.resolve)
    }

    /// The first line of a file, or of what a program prints.
    private static func password(_ values: [String: String]) throws -> String {
        let text: [UInt8]
        if let path = values["password_file"], !path.isEmpty {
            text = try Descriptor.open(path, O_RDONLY).read(upTo: longestInput)
        } else if let path = values["password_script"], !path.isEmpty {
            let result = try ChildProcess.run(Invocation(path), timeout: scriptTimeout)
            guard result.isSuccess else { throw FenceFailure("password_script \(path) failed (\(result.exit))") }
            text = result.output.bytes
        } else {
            throw FenceFailure("no password; pass password on standard input, or use password_file or password_script")
        }
        return DecodedText(text).firstLine
    }

    private func isTrue(_ text: String?) -> Bool {
        ["1", "yes", "on", "true"].contains(text?.lowercased() ?? "")
    }

    private static func readInput() throws -> [UInt8] {
        let input = Descriptor(owning: 0)
        var bytes: [UInt8] = []
        while bytes.count < longestInput {
            let part = try input.read(upTo: longestInput - bytes.count)
            if part.isEmpty { return bytes }
            bytes += part
        }
        throw FenceFailure("more than \(longestInput) bytes of parameters")
    }

    /// An address, or the first one that the system's resolver knows for a name.
    private static func resolve(_ host: String) -> IPAddress? {
        if let address = IPAddress(host) { return address }
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_DGRAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, nil, &hints, &list) == 0, let first = list?.pointee else { return nil }
        defer { freeaddrinfo(list) }
        let raw = UnsafeRawBufferPointer(start: first.ai_addr, count: Int(first.ai_addrlen))
        return IPAddress(bytes: Array(first.ai_family == AF_INET ? raw[4..<8] : raw[8..<24]))
    }

    private func say(_ text: String, to descriptor: Int32 = 1) {
        Self.write((descriptor == 2 ? "\(interface.name): " : "") + text, to: descriptor)
    }

    private static func write(_ line: String, to descriptor: Int32) {
        let bytes: [UInt8] = Array((line + "\n").utf8)
        var sent = 0
        while sent < bytes.count {
            let count = bytes[sent...].withUnsafeBytes { haven_write(descriptor, $0.baseAddress, $0.count) }
            guard count > 0 else { return }
            sent += count
        }
    }
}
