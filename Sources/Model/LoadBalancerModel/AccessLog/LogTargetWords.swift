public import ConfigurationSchema
import Primitives
import RuleLanguage

extension LogTarget {
    private static let syslogPort: UInt16 = 514
    /// The size of `sun_path`, without the terminating zero.
    private static let longestSocketPath: Int = 107
    private static let usage: String = "write ADDRESS [len N] [format FORMAT] [node NODE] [FACILITY [LEVEL]]"

    /// Reads the arguments of a `log` line.
    public init(words: [String]) throws(WordProblem) {
        guard let address: String = words.first else {
            throw WordProblem("log", "log has no address", remedy: Self.usage)
        }
        // HAProxy requires a facility, so this is no valid line of its own, and hardly meant as a socket.
        let isFile: Bool = words.count == 1 && address.hasPrefix("/") && address.hasSuffix(".log")
        self.init(isFile ? .file(path: address) : try Self.destination(address))
        var rest: ArraySlice<String> = words.dropFirst()
        while let word: String = rest.popFirst() {
            switch word {
            case "len": length = try Values.integer("log", rest.popFirst() ?? "", AccessLogLimits.lineLength)
            case "format": header = try Self.keyword(rest.popFirst() ?? "", "format")
            case "node": node = rest.popFirst() ?? ""
            case "sample": throw WordProblem("log", "log sampling is not supported", remedy: "use dontlog-normal=true")
            case _ where facility == nil: facility = try Self.keyword(word, "facility")
            case _ where level == nil: level = try Self.keyword(word, "level")
            case _ where highestLevel == nil: highestLevel = try Self.keyword(word, "level")
            default: throw WordProblem("log", "unexpected \"\(word)\" in log", remedy: Self.usage)
            }
        }
        if let violation { throw WordProblem("log", "log \(violation)") }
    }

    /// The arguments that `init(words:)` reads back.
    public var words: [String] {
        var words: [String] = [destination.description]
        if case .socket(let path) = destination, path.hasSuffix(".log") { words = ["unix@\(path)"] }
        if let length { words += ["len", "\(length)"] }
        if let header { words += ["format", header.rawValue] }
        if let node { words += ["node", node] }
        return words + [facility?.rawValue, level?.rawValue, highestLevel?.rawValue].compactMap(\.self)
    }

    /// What is wrong with it, as a clause that follows "log".
    var violation: String? {
        if let length, !AccessLogLimits.lineLength.contains(length) {
            return "has len \(length), which is out of range"
        }
        if let node, NameRule.violation(node) != nil { return "has node \"\(node)\", which is not a valid name" }
        if (level != nil && facility == nil) || (highestLevel != nil && level == nil) { return "lacks a facility" }
        switch destination {
        case .socket(let path) where path.utf8.count > Self.longestSocketPath:
            return "names a socket whose path is longer than \(Self.longestSocketPath) bytes"
        case .socket(let path), .file(let path):
            if path.hasSuffix("/") { return "names the directory \(path); add the name of a file" }
            return OptionType<String>.path.validate?(path)
        case .udp(let host, let port):
            let isValid: Bool = port != 0 && (IPAddress(host) != nil || host.isHostName)
            return isValid ? nil : "names \"\(destination)\", which is not a valid address and port"
        case .journal: return header == nil ? nil : "journal takes no format, because the journal has its own fields"
        case .standardOutput, .standardError: return nil
        }
    }

    private static func keyword<Value: CaseIterable & RawRepresentable<String>>(
        _ word: String,
        _ noun: String
    ) throws(WordProblem) -> Value {
        if let value: Value = Value(rawValue: word) { return value }
        let remedy: String = NearestName.remedy(word, among: Value.allCases.map(\.rawValue), what: "known")
        throw WordProblem("log", "unknown log \(noun) \"\(word)\"", remedy: remedy)
    }

    private static func destination(_ address: String) throws(WordProblem) -> LogDestination {
        let remedy: String = "use /dev/log, HOST[:PORT] for UDP, journal or file@PATH"
        switch address {
        case "journal", "journald": return .journal
        case "stdout", "fd@1", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1": return .standardOutput
        case "stderr", "fd@2", "/dev/stderr", "/dev/fd/2", "/proc/self/fd/2": return .standardError
        case "global": throw WordProblem("log", "there are no global log targets", remedy: remedy)
        case _ where address.hasPrefix("/"): return .socket(path: address)
        default: break
        }
        guard let mark: String.Index = address.firstIndex(of: "@") else { return try server(address) }
        let rest: String = String(address[mark...].dropFirst())
        switch address[..<mark] {
        case "file": return .file(path: rest)
        case "unix", "uxdg": return .socket(path: rest)
        case "udp", "udp4", "udp6", "ipv4", "ipv6": return try server(rest)
        default: throw WordProblem("log", "the log address \"\(address)\" is not supported", remedy: remedy)
        }
    }

    private static func server(_ address: String) throws(WordProblem) -> LogDestination {
        var (host, port): (Substring, UInt16) = (address[...], syslogPort)
        // As in HAProxy, what follows the last colon is the port, so `::1:514` is an address and a port.
        if !address.hasSuffix("]"), let colon: String.Index = address.lastIndex(of: ":"),
            IPAddress(address) == nil || IPAddress(String(address[..<colon])) != nil
        {
            host = address[..<colon]
            let digits: String = String(address[colon...].dropFirst())
            if !digits.isEmpty { port = try Values.port("log", digits) }
        }
        if host.hasPrefix("["), host.hasSuffix("]") { host = host.dropFirst().dropLast() }
        // Without this, a relative path or a misspelt keyword would be taken for a host name.
        if host.hasSuffix(".log") || host.contains("/") || ["syslog", "file", "true", "false"].contains(address) {
            let remedy: String = "use /dev/log, HOST:PORT for UDP, journal or file@/ABSOLUTE/PATH"
            throw WordProblem("log", "\"\(address)\" is not a log address", remedy: remedy)
        }
        return .udp(host: IPAddress(String(host))?.description ?? String(host), port: port)
    }
}

extension LogCapture {
    /// Reads the arguments of a `capture` line.
    public init(words: [String]) throws(WordProblem) {
        let keyword: String = words.dropLast(3).joined(separator: " ")
        guard let kind: Kind = Kind(rawValue: keyword), words[words.count - 2] == "len" else {
            throw WordProblem(
                "capture",
                "\"\(words.joined(separator: " "))\" is not a capture",
                remedy: "write request header NAME len N, response header NAME len N or cookie NAME len N"
            )
        }
        let length: Int = try Values.integer("capture", words[words.count - 1], 1...AccessLogLimits.capturedBytes)
        let name: String = words[words.count - 3]
        self.init(
            kind: kind,
            name: kind != .cookie && name.hasSuffix(":") ? String(name.dropLast()) : name,
            length: length
        )
    }

    /// The arguments that `init(words:)` reads back.
    public var words: [String] { kind.rawValue.split(separator: " ").map(String.init) + [name, "len", "\(length)"] }
}
