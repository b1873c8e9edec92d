package import ConfigurationSchema
import Primitives

extension Findings {
    /// Checks everything about a listener that does not depend on the rest of the configuration.
    package mutating func check(_ listener: Listener, _ place: ConfigurationPlace) {
        for bind in listener.localBinds ?? [] { self.check(bind, of: listener, place.at("bind")) }
        Listener.options.validate(listener, at: place, &self)
        if listener.isPool { checkPool(listener, place) }
        checkForwarding(listener, place)
        checkProxyService(listener, place)
        checkServerDefaults(listener, place)
        checkAccessLog(listener, place)
        checkHTTP(listener, place)
        if let check = listener.httpCheck { self.check(check, place) }
        checkStatus(listener.roleStatus ?? [], place.at("role-status"))
        checkService(listener, place)
        checkStickiness(listener, place)
        checkBindSettings(of: listener, place)
        for problem in listener.tlsProblems { add(problem, place) }
        checkCount(listener.servers.count, ConfigurationLimits.serversPerListener, place.at("servers"))
        checkServers(listener, place)
    }

    fileprivate mutating func checkHTTP(_ listener: Listener, _ place: ConfigurationPlace) {
        if let cookie = listener.cookie {
            if !cookie.name.isToken || cookie.name.utf8.count > NameRule.longest {
                add(place.at("cookie"), "\"\(cookie.name)\" is not a valid cookie name")
            }
            check(cookie, place)
        }
        checkRetries(listener, place)
        if listener.balance == .uri, listener.mode != .http {
            add(place.at("balance"), "balance=uri requires mode=http", remedy: "use balance=source in TCP mode")
        }
    }

    fileprivate mutating func check(_ check: HTTPCheck, _ place: ConfigurationPlace) {
        if !["GET", "HEAD", "OPTIONS", "POST", "PUT"].contains(check.method) {
            add(
                place.at("httpchk"),
                "a check cannot use \(check.method)",
                remedy: "use GET, HEAD, OPTIONS, POST or PUT"
            )
        }
        let plain = check.uri.utf8.allSatisfy { (0x21...0x7E).contains($0) }
        if !check.uri.hasPrefix("/") && check.uri != "*" || !plain
            || check.uri.utf8.count > ConfigurationLimits.textLength
        {
            add(
                place.at("httpchk"),
                "\"\(check.uri)\" is not a valid request target",
                remedy: "use a path such as /healthcheck"
            )
        }
        if let host = check.host, host.isEmpty || !host.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) {
            add(place.at("httpchk"), "\"\(host)\" is not a valid Host header")
        }
        if check.expectStatus.isEmpty {
            add(place.at("expect-status"), "no status code is expected", remedy: "use codes such as 200,300-302")
        }
        checkStatus(check.expectStatus, place.at("expect-status"))
        checkRequest(check, place)
    }

    fileprivate mutating func checkServers(_ listener: Listener, _ place: ConfigurationPlace) {
        var names = Set<String>()
        var places: [String: String] = [:]
        for (index, server) in listener.servers.enumerated() {
            var own = place
            own.server = index
            own.label = "\(place.label), server \"\(server.name)\""
            checkName(server.name, own.at("name"))
            checkUnique(server.name, &names, own.at("name"))
            if server.sharesAddress != true,
                let other = places.updateValue(server.name, forKey: "\(server.placeText) \(server.addressSlot ?? 0)")
            {
                let text: String = "\(server.placeText) is also used by server \"\(other)\""
                add(own.at("address"), text, remedy: "add shared-address if that is intended")
            }
            if let path = server.path {
                checkLocal(server, path, of: listener, own)
            } else if let host = server.host {
                if !host.isHostName || server.endpoint.port == 0 {
                    add(own.at("address"), "\"\(server.placeText)\" is not a valid host name and port")
                }
            } else if server.endpoint.address.isUnspecified {
                add(own.at("address"), "\(server.endpoint.address) is the unspecified address")
            }
            if server.host == nil, listener.binds.contains(server.endpoint) {
                let remedy = "let the service listen on each node's own address, not on the virtual IP"
                add(own.at("address"), "\(server.endpoint) is the listener's own address", remedy: remedy)
            }
            Server.options.validate(server, at: own, &self)
            if let cookie = server.cookie {
                if listener.cookie == nil {
                    let remedy =
                        "set cookie='NAME insert indirect nocache' on the listener, or remove the server's cookie"
                    add(own.at("cookie"), "it has a cookie but its listener has none", remedy: remedy)
                }
                if !cookie.isCookieValue || cookie.utf8.count > NameRule.longest {
                    add(own.at("cookie"), "\"\(cookie)\" is not a valid cookie value")
                }
                checkDelimiter(cookie, listener, own)
            }
            checkQueue(server, own)
            if let drain = server.drain {
                checkRange(drain.within, ConfigurationLimits.drainTime, "within", own.at("state"))
            }
            checkHealth(server, of: listener, own)
            checkTLS(of: server, own)
            checkProtocols(of: server, in: listener, own)
        }
    }

    private mutating func checkQueue(_ server: Server, _ place: ConfigurationPlace) {
        if let least = server.minConnections, least > server.maxConnections ?? 0 {
            add(
                place.at("minconn"),
                "minconn \(least) requires a maxconn that is at least as high",
                remedy: "set maxconn"
            )
        }
        if server.maxQueue != nil, server.maxConnections == nil {
            add(place.at("maxqueue"), "maxqueue requires maxconn", remedy: "add maxconn N, or remove maxqueue")
        }
    }
}

extension String {
    /// Whether it can be the name of a machine (RFC 1123 §2.1, and `_`, which some have): what ends in a number is a
    /// misspelt address.
    public var isHostName: Bool {
        let labels = utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        let digits = UInt8(ascii: "0")...UInt8(ascii: "9")
        let isPlain = labels.allSatisfy { label in
            (1...63).contains(label.count) && label.first != UInt8(ascii: "-")
                && label.allSatisfy { byte in
                    digits.contains(byte) || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
                        || byte == UInt8(ascii: "-") || byte == UInt8(ascii: "_")
                }
        }
        return isPlain && utf8.count <= 253 && labels.last?.allSatisfy(digits.contains) == false
    }

    /// RFC 9110 §5.6.2.
    var isToken: Bool {
        let separators = Array("\"(),/:;<=>?@[\\]{}".utf8)
        return !isEmpty && utf8.allSatisfy { (0x21...0x7E).contains($0) && !separators.contains($0) }
    }

    /// RFC 6265 §4.1.1: cookie-octet.
    fileprivate var isCookieValue: Bool {
        let refused = Array("\",;\\".utf8)
        return !isEmpty && utf8.allSatisfy { (0x21...0x7E).contains($0) && !refused.contains($0) }
    }
}

extension StatusRange: CustomStringConvertible {
    /// `200`, or `200-399`.
    public var description: String { first == last ? "\(first)" : "\(first)-\(last)" }
}
