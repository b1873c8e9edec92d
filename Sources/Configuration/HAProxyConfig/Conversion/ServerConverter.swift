import ConfigurationSchema
import ImportReport
import LoadBalancerModel
import Primitives

/// Converts `server`, `server-template` and `default-server`.
struct ServerConverter {
    let draft: ProxyDraft
    /// The options that the health check adds to each checked server.
    let checkOptions: [ServerOption]
    /// The ports on which clients reach this proxy.
    let clientPorts: Set<UInt16>

    /// Haven's name for each server of a proxy's `server` and `server-template` lines.
    static func names(in proxy: ProxySection) -> [(old: String, new: String)] {
        let old: [String] = proxy.directives.flatMap { names(of: $0) }
        var unique: UniqueNames = UniqueNames()
        return Array(zip(old, unique.assign(old)))
    }

    private static func names(of line: Directive) -> [String] {
        guard line[0] == "server-template" else { return line[0] == "server" ? [line[1]] : [] }
        return range(line[2])?.prefix(ImportLimits.templateServers).map { line[1] + "\($0)" } ?? [line[1]]
    }

    /// The numbers of a template: `N` or `FIRST-LAST`.
    private static func range(_ text: String) -> ClosedRange<Int32>? {
        let ends: [Int32?] = text.split(separator: "-", maxSplits: 1).map { Int32($0) }
        guard let first: Int32 = ends.count == 2 ? ends[0] : 1, let last: Int32 = ends.last ?? nil, first <= last else {
            return nil
        }
        return first...last
    }

    func convert() {
        var defaults: ServerOptionList = ServerOptionList()
        var names: ArraySlice<(old: String, new: String)> = Self.names(in: draft.proxy)[...]
        var places: [String: [String]] = [:]
        for directive in draft.take(["default-server", "server", "server-template"]) {
            if directive[0] == "default-server" {
                defaults.read(directive.arguments, of: directive)
                continue
            }
            let start: Int = directive[0] == "server" ? 2 : 3
            let own: ArraySlice<(old: String, new: String)> = names.prefix(Self.names(of: directive).count)
            names = names.dropFirst(own.count)
            guard var server: Server = server("", at: directive[start], directive) else { continue }
            if start == 3, Self.range(directive[2])?.count ?? 0 > own.count {
                draft.report.add(.warning, directive, "Haven uses at most \(own.count) addresses of a name")
            }
            var options: ServerOptionList = defaults
            options.read(directive.words.dropFirst(start + 1), of: directive)
            for option in options["check"] == nil ? [] : checkOptions { options.add(option) }
            ServerOptionConverter(draft: draft, line: directive).apply(options, to: &server)
            if draft.proxy.isDisabled { server.state = .maint }
            for (old, name) in own {
                let others: [String] = places[server.placeText] ?? []
                if server.host != nil, own.count > 1 { server.addressSlot = others.count + 1 }
                if let other: String = others.first, server.addressSlot == nil {
                    guard draft.hasLevel7 else {
                        let subject: String = "it has the address of server \(other), which"
                        draft.report.add(.missing, directive, .needsLevel(7, subject))
                        break
                    }
                    server.sharesAddress = true
                }
                places[server.placeText] = others + [name]
                if name != old { draft.report.add(.note, directive, "it is named \(name) in Haven") }
                server.name = name
                draft.listener.servers.append(server)
                draft.serverOrigins.append(directive)
            }
        }
    }

    private func server(_ name: String, at address: String, _ directive: Directive) -> Server? {
        do throws(Explanation) {
            var server: Server = try server(name, at: address)
            guard let path: String = server.path, let outside: String = draft.context.globals.outsideChroot(path)
            else { return server }
            if draft.context.host.ignoresChroot(path, outside) {
                draft.report.add(.note, directive, "the socket stays at \(path); under HAProxy it would be \(outside)")
            } else {
                server.path = outside
                draft.report.noteOutsideChroot(outside, directive)
            }
            return server
        } catch {
            draft.report.add(.missing, directive, error)
            return nil
        }
    }

    private func server(_ name: String, at address: String) throws(Explanation) -> Server {
        if let path: String = AbstractSocket.path(of: address) { return Server(name: name, path: path) }
        let prefix: String? = ["unix@", "ipv4@", "ipv6@", "tcp@", "tcp4@", "tcp6@"].first(where: address.hasPrefix)
        let text: Substring = address.dropFirst(prefix?.count ?? 0)
        if text.hasPrefix("/") { return Server(name: name, path: String(text)) }
        var (host, portText): (String, Substring) = AddressSyntax.hostAndPort(text)
        if host.hasSuffix(".") { host.removeLast() }
        let (port, offset): (UInt16, Int?) = try port(portText)
        var server: Server
        if let literal: IPAddress = IPAddress(host), literal.bytes.contains(where: { $0 != 0 }) {
            server = Server(name: name, endpoint: Endpoint(address: literal, port: port))
        } else if host.hasPrefix("_") {
            throw Explanation("Haven does not resolve SRV records", "use a host name and a port")
        } else if prefix != "unix@", host.isHostName {
            server = Server(name: name, host: host.lowercased(), port: port)
        } else {
            throw Explanation("the address is no IP address, host name or absolute path")
        }
        server.portOffset = offset
        return server
    }

    /// Without a port, or with a signed one, HAProxy starts from the port that the client connected to.
    ///
    /// It ignores a path.
    private func port(_ text: Substring) throws(Explanation) -> (UInt16, offset: Int?) {
        guard let number: Int32 = text.isEmpty ? 0 : Int32(text) else { throw Explanation("the port is not a number") }
        var port: Int = Int(number)
        if number == 0 || text.hasPrefix("+") || text.hasPrefix("-") {
            guard let base: UInt16 = clientPorts.min() else {
                throw Explanation("its port follows the client's, and no bind leads to it", "give it a port")
            }
            port += Int(base)
        }
        guard let valid: UInt16 = UInt16(exactly: port), valid > 0 else {
            throw Explanation("the port is out of range")
        }
        return (valid, port != number && clientPorts.count > 1 ? Int(number) : nil)
    }
}
