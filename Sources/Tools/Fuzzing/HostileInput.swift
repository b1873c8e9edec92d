/// A parser of bytes that strangers send, with all that has to hold whatever they send.
///
/// The fuzzer and the tests examine the same: the one looks for bytes that break a promise, the others keep what it found.
public enum HostileInput: String, CaseIterable, Sendable {
    /// The head of a client's request, and what a server gets of it.
    case requestHead = "request-head"
    /// The head of a server's response, and what a client gets of it.
    case responseHead = "response-head"
    /// A body in the chunked coding.
    case chunkedBody = "chunked-body"
    /// Values of Cookie and Set-Cookie fields.
    case cookies
    /// An answer to an HTTP check.
    case httpCheck = "http-check"
    /// An answer to a scripted check.
    case tcpCheck = "tcp-check"
    /// What Redis says to a check.
    case redisCheck = "redis-check"
    /// What MySQL or MariaDB says to a check.
    case mysqlCheck = "mysql-check"
    /// What PostgreSQL says to a check.
    case pgsqlCheck = "pgsql-check"
    /// What the program beside a server says.
    case agentCheck = "agent-check"
    /// What another proxy says of a connection's client.
    case proxyHeader = "proxy-header"
    /// A message between agent and proxy.
    case controlMessage = "control-message"
    /// A configuration file for `haven import`.
    case haproxyFile = "haproxy-file"
    /// What a Redfish service answers.
    case redfishAnswer = "redfish-answer"
    /// Datagrams from the address of an IPMI controller.
    case controllerDatagrams = "controller-datagrams"
    /// The rules of a listener.
    case rules
    /// Pattern files, maps and error pages.
    case ruleFiles = "rule-files"
    /// A regular expression and its input.
    case regex
    /// A certificate's `.ocsp` file.
    case ocspResponse = "ocsp-response"
    /// A user's password hash.
    case passwordHash = "password-hash"
    /// A keepalived.conf for `haven import`.
    case keepalivedConfig = "keepalived-config"
    /// A client's bytes on their way through rules.
    case filteredRequest = "filtered-request"
    /// The frames of an HTTP/2 stream on their way to HTTP/1.1 and back.
    case http2Translation = "http2-translation"

    /// Reads the bytes in every way in which they could come.
    ///
    /// - Parameter bytes: Anything.
    /// - Throws: the promise that these bytes break.
    public func examine(_ bytes: [UInt8]) throws(BrokenPromise) {
        switch self {
        case .requestHead: try RequestExamination.run(bytes)
        case .responseHead: try ResponseExamination.run(bytes)
        case .chunkedBody: try ChunkExamination.run(bytes)
        case .cookies: try CookieExamination.run(bytes)
        case .proxyHeader: try ProxyHeaderExamination.run(bytes)
        case .haproxyFile: try HAProxyFileFuzzTarget.run(bytes)
        case .controlMessage: try ControlExamination.run(bytes)
        case .keepalivedConfig: try KeepalivedFuzzTarget.run(bytes)
        case .ocspResponse: try OCSPResponseTarget.run(bytes)
        case .passwordHash: try PasswordHashTarget.run(bytes)
        case .redfishAnswer: try RedfishExamination.run(bytes)
        case .controllerDatagrams: try ControllerExamination.run(bytes)
        case .rules: try RuleTarget.run(bytes)
        case .ruleFiles: try RuleFileTarget.run(bytes)
        case .regex: try RegexTarget.run(bytes)
        case .filteredRequest: try FilteredRequestTarget.run(bytes)
        case .http2Translation: try HTTP2TranslationTarget.run(bytes)
        case .httpCheck, .tcpCheck, .redisCheck, .mysqlCheck, .pgsqlCheck, .agentCheck:
            for recipe in CheckExamination.recipes(self) { try CheckExamination.run(recipe, bytes) }
        }
    }
}

/// Something that has to hold for all bytes, and does not for some.
public struct BrokenPromise: Error, CustomStringConvertible {
    /// What was found, for whoever mends it.
    public let description: String

    init(_ description: String) { self.description = description }

    /// Throws unless something holds.
    static func unless(_ holds: Bool, _ found: @autoclosure () -> String) throws(BrokenPromise) {
        if !holds { throw BrokenPromise(found()) }
    }
}

/// Where input is cut in two, or in many, to show that it does not matter.
enum Cuts {
    /// Inputs up to this length are cut everywhere.
    private static let everywhere = 64
    /// How many line ends of longer ones are cut at, in front, inside and behind.
    private static let lineEnds = 24
    private static let others = 16

    static func of(_ bytes: [UInt8]) -> [Int] {
        guard bytes.count > everywhere else { return Array(0...bytes.count) }
        let ends = bytes.indices.lazy.filter { bytes[$0] == 0x0A }.prefix(lineEnds)
        let spread = (0...others).map { bytes.count * $0 / others }
        return Set(ends.flatMap { [$0 - 1, $0, $0 + 1] }.filter { $0 > 0 } + spread).sorted()
    }
}
