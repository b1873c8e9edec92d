import LoadBalancerModel
import Primitives

/// The `METHOD URL` of `lb explain`.
///
/// The path is kept byte for byte, because rules depend on its spelling.
struct RequestURL {
    /// Where the request arrives.
    struct Bind {
        /// The listener's position in the configuration.
        let index: Int
        let endpoint: Endpoint
        let terminatesTLS: Bool
    }

    let method: String
    let isTLS: Bool
    /// Without the port and without brackets.
    let host: String
    let port: UInt16
    private let authority: String
    private let target: String

    var address: IPAddress? { IPAddress(host) }

    init(_ text: String) throws(CommandFailure) {
        let malformed: CommandFailure = CommandFailure(
            .usage,
            "the request must be a method and an http or https URL, such as 'GET https://api.example.org:5000/v3'"
        )
        let words: [Substring] = text.split(separator: " ")
        guard let url: Substring = words.last, words.count <= 2 else { throw malformed }
        method = words.count == 2 ? String(words[0]) : "GET"
        isTLS = url.lowercased().hasPrefix("https://")
        guard isTLS || url.lowercased().hasPrefix("http://") else { throw malformed }
        let rest: Substring = url.dropFirst(isTLS ? "https://".count : "http://".count).prefix { $0 != "#" }
        authority = String(rest.prefix { $0 != "/" && $0 != "?" })
        guard !authority.contains("@") else {
            throw CommandFailure(.usage, "the URL must not have credentials; use --user NAME")
        }
        let path: Substring = rest.dropFirst(authority.count)
        target = path.hasPrefix("/") ? String(path) : "/\(path)"
        let isBracketed: Bool = authority.hasPrefix("[")
        host = String(isBracketed ? authority.dropFirst().prefix { $0 != "]" } : authority.prefix { $0 != ":" })
        let suffix: Substring = authority.dropFirst(host.count + (isBracketed ? 2 : 0))
        let number: UInt16? =
            suffix.isEmpty ? (isTLS ? 443 : 80) : suffix.hasPrefix(":") ? UInt16(suffix.dropFirst()) : nil
        guard let number, !host.isEmpty else { throw malformed }
        port = number
    }

    /// The request line and the headers, with a `Host` from the URL unless one is given.
    func lines(headers: [String]) throws(CommandFailure) -> [String] {
        for (index, header) in headers.enumerated() {
            guard header.contains(":"), !header.utf8.contains(where: { $0 == 0x0D || $0 == 0x0A }) else {
                throw CommandFailure(.usage, "header \(index + 1) must be one line of the form 'Name: value'")
            }
        }
        let hasHost: Bool = headers.contains { $0.lowercased().hasPrefix("host:") }
        return ["\(method) \(target) HTTP/1.1"] + (hasHost ? [] : ["Host: \(authority)"]) + headers
    }

    /// The bind that the URL reaches.
    ///
    /// The host's name is resolved only if the port does not decide.
    func bind(
        among listeners: [Listener],
        named name: String?,
        resolve: (String) -> [IPAddress]
    ) throws(CommandFailure)
        -> Bind
    {
        if let name, !listeners.contains(where: { $0.name == name && !$0.isPool }) {
            throw CommandFailure(.failed, "there is no listener \"\(name)\"; haven lb status lists them")
        }
        var binds: [Bind] = []
        for (index, listener) in listeners.enumerated() where name == nil || listener.name == name {
            binds += listener.binds.filter { $0.port == port }.map {
                Bind(index: index, endpoint: $0, terminatesTLS: listener.tls(at: .network($0)) != nil)
            }
        }
        let owner: String = name.map { "listener \"\($0)\" has no bind" } ?? "no listener has a bind"
        guard !binds.isEmpty else {
            throw CommandFailure(.failed, "\(owner) on port \(port); put the port into the URL (see haven lb status)")
        }
        let addresses: [IPAddress] = address.map { [$0] } ?? (binds.count > 1 ? resolve(host) : [])
        let reached: [Bind] = Self.reached(by: addresses, among: binds)
        if reached.isEmpty, address != nil, name == nil {
            let known: String = binds.map { "\($0.endpoint)" }.joined(separator: ", ")
            throw CommandFailure(.failed, "\(owner) at \(host) port \(port); these have that port: \(known)")
        }
        let candidates: [Bind] = reached.isEmpty ? binds : reached
        // In TCP mode a bind without TLS passes the handshake on.
        let fitting: [Bind] = candidates.filter {
            $0.terminatesTLS == isTLS || (isTLS && listeners[$0.index].mode == .tcp)
        }
        guard let first: Bind = fitting.first else {
            let (has, scheme): (String, String) = isTLS ? ("has no", "http") : ("has", "https")
            throw CommandFailure(.failed, "\(candidates[0].endpoint) \(has) TLS; use \(scheme):// in the URL")
        }
        guard fitting.allSatisfy({ $0.index == first.index }) else {
            let names: String = Set(fitting.map { listeners[$0.index].name }).sorted().joined(separator: ", ")
            throw CommandFailure(.failed, "several listeners have port \(port): \(names); choose one with --listener")
        }
        return first
    }

    /// The binds at these addresses, or else the wildcard binds of their families.
    private static func reached(by addresses: [IPAddress], among binds: [Bind]) -> [Bind] {
        let exact: [Bind] = binds.filter { addresses.contains($0.endpoint.address) }
        guard exact.isEmpty else { return exact }
        return binds.compactMap { bind in
            let own: IPAddress = bind.endpoint.address
            guard own.isUnspecified,
                let address: IPAddress = addresses.first(where: { $0.family == own.family })
            else { return nil }
            let endpoint: Endpoint = Endpoint(address: address, port: bind.endpoint.port)
            return Bind(index: bind.index, endpoint: endpoint, terminatesTLS: bind.terminatesTLS)
        }
    }
}
