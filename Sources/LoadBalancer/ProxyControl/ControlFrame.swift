internal import FoundationEssentials
public import LoadBalancerModel
internal import Primitives

/// What agent and proxy say to each other, over a Unix stream socket.
///
/// A frame is `HP`, its kind, a count of descriptors that come with it, four bytes of length (big-endian), and that many
/// bytes of JSON. The proxy greets; then the agent asks and the proxy answers, one at a time.
public struct ControlFrame: Sendable {
    /// What the payload is.
    public enum Kind: UInt8, Sendable {
        /// Proxy: who I am (`ProxyHello`).
        case hello = 1
        /// Agent: listening sockets for one place (`ListeningPlace`, with one descriptor per thread).
        case sockets = 2
        /// Agent: a plan (`ProxyPlan`).
        case plan = 3
        /// Proxy: what became of the plan (`PlanResult`).
        case result = 4
        /// Agent: tell your status (`StatusQuery`).
        case statusRequest = 5
        /// Proxy: `ProxyStatus`.
        case status = 6
        /// Agent: say that you are alive (empty object).
        case ping = 7
        /// Proxy: every loop has come round since the ping (empty object).
        case pong = 8
        /// Agent: tell what was done lately, and why (`ExchangeQuery`).
        case exchangesRequest = 9
        /// Proxy: `ExchangeReport`.
        case exchanges = 10
        /// Agent: entries of stick tables (`StickUpdate`).
        case stickUpdate = 11
        /// Proxy: what is new in its own (`StickNews`).
        case stickNews = 12
        /// Agent: lend your listening sockets of a place (`ListeningPlace`); the answer is `sockets`, without any where it
        /// has none.
        case socketsRequest = 13
        /// Agent: another process has your sockets; finish what you have and end (`ProxyLeave`). The answer is `result`, when
        /// no thread takes new clients any more.
        case leave = 14
        /// Agent: what is new in a plan (`PlanChange`); the answer is `result`.
        case planChange = 15
        /// Agent: `DrainQuery`; only to a proxy whose greeting has `drains`.
        case drainQuery = 16
        /// Proxy: `DrainReport`.
        case drainReport = 17
        /// Agent: `LogLineQuery`; only to a proxy whose greeting has `writesLogs`.
        case logLinesRequest = 24
        /// Proxy: `LogLineReport`.
        case logLines = 25
        /// Agent: `LogFileOffer`, with the file's descriptor; there is no answer.
        case logFile = 26
        /// Agent: send your counters (empty object). This and the next three need `hasStatistics` in the greeting.
        case statisticsRequest = 18
        /// Proxy: `ProxyStatistics`, in its binary form.
        case statistics = 19
        /// Agent: the `ProxyStatistics` of the process that you took over from; there is no response.
        case earlierStatistics = 20
        /// Agent: `SessionShutdown`; the response is `result`.
        case shutdownSessions = 21
        /// Agent: a `ClusterFeed`, in its binary form and without a response; only to a proxy that has `takesFeed`.
        case feed = 22
        /// Agent: `TableQuery`; only to a proxy whose greeting has `hasTables`.
        case tableRequest = 40
        /// Proxy: `TablePage`.
        case tablePage = 41
        /// Agent: `DrainingSessions`, without a response; only to a proxy whose greeting has `level`.
        case drainingSessions = 42
    }

    /// The length of the part before the payload.
    public static let headerBytes = 8
    /// The longest payload.
    public static let payloadBytes = 32 << 20
    /// The most descriptors of one frame.
    public static let descriptors = 64

    /// What it is.
    public var kind: Kind
    /// How many descriptors come with it.
    public var descriptorCount: Int
    /// JSON.
    public var payload: [UInt8]

    /// Wraps a value.
    public init(_ kind: Kind, _ value: some Encodable, descriptorCount: Int = 0) throws(ProxyControlError) {
        self.kind = kind
        self.descriptorCount = descriptorCount
        let encoder = JSONEncoder()
        // Agent and proxy are alone on this channel, and keys have to get through.
        encoder.userInfo[Secret.reveal] = kind == .plan || kind == .planChange
        do { payload = [UInt8](try encoder.encode(value)) } catch { throw .encoding("\(error)") }
        guard payload.count <= Self.payloadBytes else { throw .tooLarge(payload.count) }
    }

    /// Reads the payload.
    public func decode<Value: Decodable>(_ type: Value.Type) throws(ProxyControlError) -> Value {
        do { return try JSONDecoder().decode(type, from: Data(payload)) } catch { throw .decoding("\(error)") }
    }

    /// The bytes on the socket.
    public var encoded: [UInt8] {
        let length = UInt32(payload.count)
        var bytes: [UInt8] = [0x48, 0x50, kind.rawValue, UInt8(descriptorCount)]
        for shift in [24, 16, 8, 0] as [UInt32] { bytes.append(UInt8(truncatingIfNeeded: length >> shift)) }
        return bytes + payload
    }

    /// A message that is all in its kind; it carries an empty object.
    public init(_ kind: Kind) { self.init(kind: kind, descriptorCount: 0, payload: Array("{}".utf8)) }

    init(kind: Kind, descriptorCount: Int, payload: [UInt8]) {
        self.kind = kind
        self.descriptorCount = descriptorCount
        self.payload = payload
    }

    /// Takes one whole frame off the front of `buffer`; nil when bytes are missing.
    public static func take(from buffer: inout [UInt8]) throws(ProxyControlError) -> ControlFrame? {
        guard buffer.count >= headerBytes else { return nil }
        guard buffer[0] == 0x48, buffer[1] == 0x50, let kind = Kind(rawValue: buffer[2]) else {
            throw .protocolBreach("invalid frame")
        }
        let length = buffer[4..<8].reduce(0) { $0 << 8 | Int($1) }
        guard length <= payloadBytes, buffer[3] <= descriptors else { throw .tooLarge(length) }
        guard buffer.count >= headerBytes + length else { return nil }
        let payload = Array(buffer[headerBytes..<(headerBytes + length)])
        let count = Int(buffer[3])
        buffer.removeFirst(headerBytes + length)
        return ControlFrame(kind: kind, descriptorCount: count, payload: payload)
    }
}

/// How a proxy introduces itself to whoever connects.
public struct ProxyHello: Codable, Sendable {
    /// The version of this protocol.
    public var version: Int
    /// The proxy's process, by which an agent that did not start it can end it.
    public var process: Int32
    /// How many listening sockets it needs for each endpoint.
    public var threads: Int
    /// The plan that it runs; 0 for none yet.
    public var generation: UInt64
    /// The places that it has sockets for.
    public var held: [ListeningPlace]
    /// Whether it understands `RepeatedFiles`; nil: no.
    var restoresFiles: Bool? = true
    /// Whether it answers a `DrainQuery`; nil: no.
    var drains: Bool? = true
    /// Whether it writes access logs; nil: no.
    var writesLogs: Bool? = true
    /// Whether it answers a `statisticsRequest`; nil: no.
    var hasStatistics: Bool? = true
    /// Whether it accepts a `ClusterFeed`; nil: no.
    var takesFeed: Bool? = true
    /// Whether it has stick tables with counters, and the other rules of protocol level 4; nil: no.
    var hasTables: Bool? = true
    /// The protocol level whose listeners it understands; nil below 5.
    var level: UInt8? = 5
    /// The places whose sockets are restricted to an interface; nil from a proxy that predates protocol level 3.
    var restricted: [ListeningPlace]?

    /// The version that this code speaks.
    public static let currentVersion = 7
    /// The oldest version of a proxy that an agent goes on with until the newer program has taken over: to be raised only by
    /// a change that such a proxy would misunderstand, for then its clients are cut.
    public static let oldestVersion = 6

    /// Describes a proxy; `sockets` returns its listening sockets of a place.
    public init(
        process: Int32,
        threads: Int,
        generation: UInt64,
        held: [ListeningPlace],
        sockets: (ListeningPlace) -> [Int32] = { _ in [] }
    ) {
        version = Self.currentVersion
        self.process = process
        self.threads = threads
        self.generation = generation
        self.held = held
        restricted = held.filter { sockets($0).contains(where: InterfaceBindings.isRestricted) }
    }
}

/// How a proxy ends whose sockets another process has got.
public struct ProxyLeave: Codable, Sendable {
    /// How long it may finish its connections, in milliseconds; what is left then is reset.
    public var within: Int64

    /// States it.
    public init(within: Duration) { self.within = within.milliseconds }
}

/// What became of a plan.
public struct PlanResult: Codable, Sendable {
    /// The plan that now runs: the new one, or the old one if it was refused.
    public var generation: UInt64
    /// Why the plan was refused as a whole; nil when it runs.
    public var refusal: String?
    /// Places of the plan that are not served, each with the reason.
    public var failedBinds: [FailedBind]
    /// What cannot be used of the plan's certificates and keys, in the operator's words.
    public var faults: [String]
    /// The file behind each of those faults that its absence causes.
    public var missingFiles: [String: MissingFile]?
    /// The certificates in use that expire first; nil from a proxy that does not report them.
    public var expiries: [CertificateExpiry]?
    /// The OCSP responses of the certificates in use; nil from a proxy that staples none.
    public var staples: [StapleReport]?
    /// How many plans the proxy has taken, the one that now runs being the last; nil from a proxy that wants each plan whole.
    public var count: UInt64?

    /// Describes an outcome.
    public init(
        generation: UInt64,
        refusal: String? = nil,
        failedBinds: [FailedBind] = [],
        faults: [String] = []
    ) {
        self.generation = generation
        self.refusal = refusal
        self.failedBinds = failedBinds
        self.faults = faults
    }
}

/// A place that could not be listened on.
public struct FailedBind: Hashable, Codable, Sendable {
    /// Which.
    public var place: ListeningPlace
    /// The kernel's reason.
    public var reason: String

    private enum CodingKeys: String, CodingKey {
        // Its name before there were paths.
        case place = "endpoint"
        case reason
    }

    /// Names it.
    public init(_ place: ListeningPlace, reason: String) {
        self.place = place
        self.reason = reason
    }
}

/// What can go wrong between agent and proxy.
public enum ProxyControlError: Error, Hashable, Sendable, CustomStringConvertible {
    /// A system call failed.
    case system(String)
    /// The other side did not answer in time.
    case timeout
    /// The other side closed.
    case closed
    /// Bytes that are not of this protocol, or another version of it.
    case protocolBreach(String)
    /// A message beyond its limit.
    case tooLarge(Int)
    /// A value that could not be written.
    case encoding(String)
    /// A value that could not be read.
    case decoding(String)

    /// The operator's sentence.
    public var description: String {
        switch self {
        case .system(let text): text
        case .timeout: "the proxy did not answer in time"
        case .closed: "the proxy closed the control connection"
        case .protocolBreach(let text): "unexpected bytes on the control connection: \(text)"
        case .tooLarge(let count): "a control message of \(count) bytes is too large"
        case .encoding(let text): "cannot encode a control message: \(text)"
        case .decoding(let text): "cannot decode a control message: \(text)"
        }
    }
}
