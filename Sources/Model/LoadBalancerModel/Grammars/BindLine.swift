public import ConfigurationSchema
public import Primitives

/// Addresses and the keywords that apply to all of them: a `bind` line of haproxy.cfg.
public struct BindLine: Hashable, Sendable {
    /// Where it listens.
    public var addresses: [ListeningPlace] = []
    /// Whether it has `ssl`.
    public var usesTLS: Bool = false
    /// Its TLS keywords, which count only with `ssl`.
    public var tls: ListenerTLS = ListenerTLS(certificates: [])
    /// Whether it has `accept-proxy`.
    public var acceptsProxy: Bool = false
    /// Whether it has `v6only`; otherwise `::` includes IPv4.
    public var isIPv6Only: Bool = false
    /// The value of `interface`.
    public var interface: String?
    /// The value of `proto`.
    public var httpProtocol: HTTPProtocol?
    /// `mode`, `user` and `group`, for its Unix sockets.
    ///
    /// The path is not used.
    var access: LocalBind = LocalBind(path: "")

    /// The keywords other than those of TLS.
    static let keywords: [String] = [
        "ssl", "accept-proxy", "v4v6", "v6only", "interface", "transparent", "mode", "user", "group", "proto",
    ]

    /// Parses the comma-separated addresses that follow `bind`.
    ///
    /// `resolve` looks up host names.
    public init(addresses text: String, resolve: (String) -> [IPAddress] = { _ in [] }) throws(WordProblem) {
        let list: Substring = text.hasSuffix(",") ? text.dropLast() : text[...]
        for part in list.split(separator: ",", omittingEmptySubsequences: false) {
            addresses += try BindAddress.places(String(part), resolve: resolve)
            guard addresses.count <= ConfigurationLimits.bindsPerListener else { throw Self.tooMany }
        }
    }

    static var tooMany: WordProblem {
        let text: String = "more than \(ConfigurationLimits.bindsPerListener) binds"
        return WordProblem("bind", text, remedy: "spread them over several listeners")
    }

    /// Applies a keyword, and takes its value from `rest`.
    ///
    /// Returns false for an unknown keyword.
    public mutating func read(_ keyword: String, from rest: inout ArraySlice<String>) throws(WordProblem) -> Bool {
        switch keyword {
        case "ssl": usesTLS = true
        case "accept-proxy": acceptsProxy = true
        case "v6only": isIPv6Only = true
        // Both are the default. As in HAProxy, v6only wins over v4v6.
        case "v4v6", "transparent": break
        case "interface": interface = try rest.value(of: keyword)
        case "user": access.user = try rest.value(of: keyword)
        case "group": access.group = try rest.value(of: keyword)
        case "proto":
            let text: String = try rest.value(of: keyword)
            httpProtocol = HTTPProtocol(rawValue: text)
            guard httpProtocol != nil else {
                throw WordProblem("bind", "proto cannot be \"\(text)\"", remedy: "use h1 or h2")
            }
        case "mode":
            let text: String = try rest.value(of: keyword)
            guard let mode: UInt16 = UInt16(text, radix: 8), mode <= 0o777 else {
                throw WordProblem("bind", "mode cannot be \"\(text)\"", remedy: "use an octal mode, such as 660")
            }
            access.mode = mode
        default: return try tls.read(keyword, from: &rest)
        }
        return true
    }
}

extension Listener {
    /// Replaces the binds with those of a HAProxy section.
    ///
    /// Settings that all lines share become the listener's.
    ///
    /// - Parameters:
    ///   - lines: The section's `bind` lines.
    ///   - ipv4Taken: The ports on which another listener binds `0.0.0.0`, and so gets the IPv4 clients.
    public mutating func setBinds(_ lines: [BindLine], ipv4Taken: Set<UInt16> = []) {
        var lines: [BindLine] = lines
        let encrypted: Set<ListenerTLS> = Set(lines.filter(\.usesTLS).map(\.tls))
        tls = encrypted.count == 1 ? encrypted.first : nil
        acceptsProxy = !lines.isEmpty && lines.allSatisfy(\.acceptsProxy) ? true : nil
        let isUniform: Bool = tls != nil && lines.allSatisfy(\.usesTLS)
        for index in lines.indices {
            if tls != nil { lines[index].tls = ListenerTLS(certificates: []) }
            if isUniform { lines[index].usesTLS = false }
            if acceptsProxy == true { lines[index].acceptsProxy = false }
        }
        store(lines, ipv4Taken: ipv4Taken)
    }

    /// Replaces the binds, and keeps each line's keywords with its addresses.
    mutating func store(_ lines: [BindLine], ipv4Taken: Set<UInt16> = []) {
        (binds, localBinds, bindSettings) = ([], nil, nil)
        var written: Set<ListeningPlace> = Set(lines.flatMap(\.addresses))
        for line in lines {
            for place in line.addresses {
                add(place, of: line)
                // A dual-stack bind is stored as two, so that IPv4 clients keep plain IPv4 addresses.
                guard !line.isIPv6Only, let twin: Endpoint = place.ipv4Twin, !ipv4Taken.contains(twin.port),
                    written.insert(.network(twin)).inserted
                else { continue }
                add(.network(twin), of: line)
            }
        }
        // The order of `places`, so that equal listeners compare equal however they were written.
        bindSettings = bindSettings.map { all in all.filter { !$0.place.isLocal } + all.filter(\.place.isLocal) }
    }

    private mutating func add(_ place: ListeningPlace, of line: BindLine) {
        var settings: BindSettings = BindSettings(place: place)
        switch place {
        case .network(let endpoint):
            binds.append(endpoint)
            settings.interface = line.interface
        case .local(let path):
            var bind: LocalBind = place.isAbstract ? LocalBind(path: path) : line.access
            bind.path = path
            localBinds = (localBinds ?? []) + [bind]
        }
        settings.tls = line.usesTLS ? line.tls : nil
        settings.acceptsProxy = line.acceptsProxy ? true : nil
        settings.httpProtocol = line.httpProtocol
        if settings != BindSettings(place: place) { bindSettings = (bindSettings ?? []) + [settings] }
    }
}

extension ListeningPlace {
    /// For `[::]:PORT`, the IPv4 wildcard with the same port.
    var ipv4Twin: Endpoint? {
        guard case .network(let endpoint) = self, endpoint.address.family == .v6,
            endpoint.address.isUnspecified
        else { return nil }
        return Endpoint(address: .unspecified, port: endpoint.port)
    }
}
