public import RuleLanguage

/// What a listener logs of each request, and where to.
public struct AccessLogSettings: Hashable, Codable, Sendable {
    /// The layout of `httplog`.
    public enum HTTPLayout: String, Codable, CaseIterable, Sendable {
        case standard = "true"
        case commonLogFormat = "clf"
        case off = "false"
    }

    /// `log`; nil: none.
    public var targets: [LogTarget]?
    /// `httplog`.
    public var httpLayout: HTTPLayout?
    /// `httpslog`.
    public var usesHTTPSLayout: Bool?
    /// `tcplog`.
    public var usesTCPLayout: Bool?
    /// `log-format`: a format or `json`.
    ///
    /// It overrides the three layouts.
    public var format: String?
    /// `log-tag`; nil: `defaultTag`.
    public var tag: String?
    /// `capture`; nil: none.
    public var captures: [LogCapture]?
    /// `dontlognull`.
    public var skipsEmptyConnections: Bool?
    /// `dontlog-normal`.
    public var skipsNormal: Bool?
    /// `log-separate-errors`.
    public var separatesErrors: Bool?
    /// `log-health-checks`.
    public var logsHealthChecks: Bool?

    /// The program name in syslog headers.
    public static let defaultTag: String = "haven-proxy"
    /// The value of `log-format` that selects JSON.
    public static let json: String = "json"

    /// No target, and the default layout.
    public init() {}

    /// The names of the captured headers of one message.
    public func capturedHeaders(_ kind: LogCapture.Kind) -> [String] {
        (captures ?? []).filter { $0.kind == kind }.map(\.name)
    }

    /// Parses a format against these captures.
    public func parse(_ format: String, isHTTP: Bool) throws(RuleError) -> LogFormat {
        try LogFormat(
            format,
            isHTTP: isHTTP,
            requestHeaders: capturedHeaders(.requestHeader),
            responseHeaders: capturedHeaders(.responseHeader)
        )
    }
}

/// A header or cookie that is copied into the log.
public struct LogCapture: Hashable, Codable, Sendable {
    /// What is captured, in HAProxy's words.
    public enum Kind: String, Codable, CaseIterable, Sendable {
        case requestHeader = "request header"
        case responseHeader = "response header"
        case cookie
    }

    /// What is captured.
    public var kind: Kind
    /// The header's name, or the start of the cookie's `NAME=VALUE`.
    public var name: String
    /// The most bytes that are logged.
    public var length: Int
}

/// The bounds on access log settings.
public enum AccessLogLimits {
    /// Targets of a listener.
    public static let targets: Int = 8
    /// Distinct destinations in a cluster; the proxy has a thread for each.
    public static let destinations: Int = 256
    /// Captures of a listener.
    public static let captures: Int = 32
    /// The `len` of all captures of a listener together.
    public static let capturedBytes: Int = 8192
    /// The `len` of a target.
    public static let lineLength: ClosedRange<Int> = 80...65_535
    /// The length of `log-tag` (RFC 5424 §6).
    public static let tagLength: Int = 48
}

extension Listener {
    /// The most severe level at which a request is logged.
    public var requestLogLevel: LogTarget.Level { accessLog?.separatesErrors == true ? .err : .info }
}
