import ConfigurationSchema
import Primitives

/// Listeners and servers at Unix sockets.
extension Findings {
    mutating func check(_ bind: LocalBind, of listener: Listener, _ place: ConfigurationPlace) {
        let isAbstract: Bool = AbstractSocket.matches(bind.path) && bind.path != "@"
        let isPlain: Bool =
            (bind.path.hasPrefix("/") || isAbstract)
            && bind.path.utf8.allSatisfy { $0 > 0x20 && $0 != 0x7F && $0 != 0x2C }
        if !isPlain || bind.path.utf8.count > ConfigurationLimits.boundPath {
            let longest = ConfigurationLimits.boundPath
            let remedy = "use an absolute path of at most \(longest) bytes, without spaces or commas"
            add(place, "\"\(bind.path)\" is not a valid socket path", remedy: remedy)
        }
        if bind.mode ?? 0 > 0o777 { add(place, "the mode of \(bind.path) is above 777") }
        for name in [bind.user, bind.group].compactMap(\.self)
        where !(1...32).contains(name.utf8.count) || !name.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F && $0 != 0x2C }) {
            add(place, "\"\(name)\" is not a valid user or group name")
        }
        if listener.servers.contains(where: { $0.path == bind.path }) {
            let remedy = "use a separate socket for the service"
            add(place, "\(bind.path) is also the socket of one of its servers", remedy: remedy)
        }
    }

    /// What a server at a path cannot have: it has no address, and so no other ports.
    mutating func checkLocal(_ server: Server, _ path: String, of listener: Listener, _ place: ConfigurationPlace) {
        let isAbstract: Bool = AbstractSocket.matches(path) && path != "@"
        let isPlain = (path.hasPrefix("/") || isAbstract) && path.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F }
        if !isPlain || path.utf8.count > ConfigurationLimits.socketPath {
            let remedy = "use an absolute path of at most \(ConfigurationLimits.socketPath) bytes"
            add(place.at("address"), "\"\(path)\" is not a valid socket path", remedy: remedy)
        }
        if server.agent != nil {
            let remedy = "remove agent-check"
            add(place.at("agent-check"), "agent-check requires an IP address, and the server has none", remedy: remedy)
        }
        guard let check = server.check else { return }
        if (check.port == nil) != (check.address == nil) {
            let remedy = "set both addr ADDRESS and port PORT, or neither to check the socket"
            add(place.at("port"), "checks of a server on a Unix socket require both addr and port", remedy: remedy)
        }
        if check.address == nil, case .script(let rules) = listener.serviceCheck, rules.contains(where: \.hasPort) {
            let remedy = "remove port from tcp-check, or set addr ADDRESS port PORT on the server"
            add(place.at("check"), "tcp-check connects to a port, and the server has none", remedy: remedy)
        }
    }
}

extension TCPCheckRule {
    fileprivate var hasPort: Bool {
        if case .connect(let port) = self { return port != nil }
        return false
    }
}
