import ClusterModel
public import Primitives
import Timeline

/// The JSON body of a webhook request; the property names are its documented keys.
public struct WebhookPayload: Encodable, Sendable {
    private let id: String
    private let cluster: String
    private let time: String
    private let kind: AlertKind?
    private let event: String
    private let severity: AlertSeverity
    private let recovery: Bool
    private let service: String
    private let node: NodeName?
    private let resource: ResourceName?
    private let listener: String?
    private let server: String?
    private let user: String?
    private let reason: String?
    private let cause: String?
    private let impact: String?
    private let code: String?
    private let remedy: String?
    private let count: Int?
    private let services: [String]?
    private let message: String
    private let sender: NodeName
    private let text: String

    /// Describes an alert; `time` is that of its event, in RFC 3339.
    public init(_ notification: AlertNotification, cluster: String, sender: NodeName, time: String) {
        let source: TimelineEvent = notification.event
        (self.cluster, self.sender, self.time) = (cluster, sender, time)
        (id, kind, event, severity) = (source.id, notification.kind, source.kind.rawValue, notification.severity)
        (recovery, service, message) = (notification.resolves != nil, notification.service, source.message)
        (node, resource, listener, server) = (source.node, source.resource, source.listener, source.server)
        (user, reason, cause, impact) = (source.user, source.reason, source.cause, source.impact)
        (code, remedy) = (source.problem?.code, source.problem?.remedy)
        (count, services) = (notification.count, notification.services)
        // Slack would read <!channel> or <URL|text> in an agent's words as markup.
        text = notification.summary(cluster: cluster).replacing("&", with: "&amp;").replacing("<", with: "&lt;")
            .replacing(">", with: "&gt;")
    }
}

/// A webhook request through `curl`, which reads everything from standard input so that no secret is an argument.
public enum CurlRequest {
    /// `-q` must come first: it keeps curl from reading the user's `.curlrc`.
    public static let arguments: [String] = ["-q", "--config", "-"]

    /// The configuration that posts a body.
    ///
    /// Redirects are not followed, and only the status codes of the receiver and of the proxy are printed.
    public static func configuration(posting body: String, to route: AlertRoute) -> String {
        var options: [(name: String, value: String?)] = [
            ("url", url(of: route)), ("proxy", route.secrets[Alert.proxyKey]?.exposed),
            ("cacert", route.options[Alert.caFileKey]), ("proto", "=http,https"), ("user-agent", "haven"),
            ("header", "Content-Type: application/json"), ("header", "Expect:"), ("data-raw", body),
            ("output", "/dev/null"), ("write-out", "%{http_code} %{http_connect}"),
        ]
        // curl would otherwise go on trusting its built-in directory beside the file.
        if route.options[Alert.caFileKey] != nil { options.append(("capath", "/nonexistent")) }
        if let header: String = route.secrets[Alert.headerKey]?.exposed {
            let hasName: Bool = header.prefix { $0 != " " }.contains(":")
            options.append(("header", hasName ? header : "Authorization: \(header)"))
        }
        let lines: [String] = options.compactMap { name, value in value.map { "\(name) = \(quoted($0))" } }
        return (["silent", "globoff", "tlsv1.2"] + lines).joined(separator: "\n") + "\n"
    }

    /// Interprets curl's exit code and output.
    ///
    /// Its own messages are never used, because they quote the URL.
    public static func outcome(exitCode: Int32, output: String, hasProxy: Bool = false) -> DeliveryOutcome {
        let codes: [Int] = output.split(separator: " ").map { Int($0) ?? 0 }
        let (status, tunnel): (Int, Int) = (codes.first ?? 0, codes.dropFirst().first ?? 0)
        if tunnel == 407 || status == 407 {
            return .failed("the proxy requires authentication (HTTP status 407); check USER:PASSWORD in proxy-url")
        }
        if tunnel >= 300 { return .failed("the proxy did not connect to the URL's host (HTTP status \(tunnel))") }
        if hasProxy, exitCode == 7 { return .failed("cannot connect to the proxy") }
        // The status decides even if the body of the response is cut off.
        switch status {
        case 200..<300: return .delivered
        case 300..<400: return .refused("HTTP status \(status); redirects are not followed, so set the final URL")
        case 408, 425, 429, 500...: return .failed("HTTP status \(status)")
        case 400..<500: return .refused("HTTP status \(status)")
        default: return .failed(failures[exitCode] ?? "curl failed with exit code \(exitCode)")
        }
    }

    /// The base URL of an Alertmanager gets the path of its API.
    private static func url(of route: AlertRoute) -> String? {
        guard let url: String = route.secrets[Alert.urlKey]?.exposed else { return nil }
        guard route.isAlertmanager else { return url }
        let end: String.Index = url.firstIndex { "?#".contains($0) } ?? url.endIndex
        let base: String = String(url[..<end].dropLast(url[..<end].hasSuffix("/") ? 1 : 0))
        return base + (base.hasSuffix("/api/v2/alerts") ? "" : "/api/v2/alerts") + url[end...]
    }

    private static let failures: [Int32: String] = [
        1: "the response is not HTTP", 3: "the URL is malformed", 5: "cannot resolve the proxy's host name",
        6: "cannot resolve the host name", 7: "cannot connect", 28: "the connection timed out",
        35: "the TLS handshake failed", 52: "the connection was closed without a response",
        55: "the connection was lost", 56: "the connection was lost",
        60: "the server's certificate is not trusted or has another name; for a private CA, set ca-file",
        77: "cannot read the CA certificates; ca-file must be readable by the alert's user",
    ]

    private static func quoted(_ text: String) -> String {
        var result: String.UnicodeScalarView = "\"".unicodeScalars
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"", "\\": result.append(contentsOf: ["\\", scalar])
            case "\n": result.append(contentsOf: ["\\", "n"])
            case "\r": result.append(contentsOf: ["\\", "r"])
            default: result.append(scalar)
            }
        }
        return String(result) + "\""
    }
}
