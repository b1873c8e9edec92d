import ConfigurationSchema

/// Encryption of listeners and servers.
extension Findings {
    mutating func check(_ tls: ListenerTLS, _ place: ConfigurationPlace) {
        for problem in tls.problems { add(problem, place) }
        checkCount(tls.certificates.count, ConfigurationLimits.certificatesPerListener, place.at("crt"))
        for path in tls.certificates { checkPath(path, place.at("crt")) }
        checkCount(tls.lists?.count ?? 0, ConfigurationLimits.certificatesPerListener, place.at("crt-list"))
        for path in tls.lists ?? [] { checkPath(path, place.at("crt-list")) }
        if let path = tls.authority { checkPath(path, place.at("ca-file")) }
        if let path = tls.revocations { checkPath(path, place.at("crl-file")) }
        for (name, text) in [("ciphers", tls.ciphers), ("ciphersuites", tls.cipherSuites)] {
            if let text { checkText(text, name, place.at(name)) }
        }
    }

    mutating func check(_ tls: ServerTLS, _ place: ConfigurationPlace) {
        checkFiles(tls, place)
        if let problem = tls.problem { add(problem, place) }
    }

    /// What checks of a server agree on where that is not what its clients' connections do.
    mutating func checkEncryptedChecks(_ server: Server, _ place: ConfigurationPlace) {
        guard let own = server.check?.tls else { return }
        if server.tls != nil, own.settings != nil {
            let text = "its checks have their own TLS settings in addition to the server's"
            add(place.at("check-ssl"), text, remedy: "remove the TLS settings of its checks")
        }
        if server.tls == nil, own.settings == nil {
            add(place.at("check-ssl"), "check-ssl has no TLS settings", remedy: "set verify and a host name")
        }
        if let settings = server.tls == nil ? own.settings : nil { checkFiles(settings, place) }
        if let name = own.serverName { checkHost(name, place.at("check-sni")) }
        if let problem = server.checkEncryptionProblem { add(problem, place) }
    }

    private mutating func checkFiles(_ tls: ServerTLS, _ place: ConfigurationPlace) {
        for (name, path) in [
            ("ca-file", tls.authority), ("crl-file", tls.revocations), ("crt", tls.certificate),
        ] {
            if let path { checkPath(path, place.at(name)) }
        }
        for (name, host) in [("sni", tls.serverName), ("verifyhost", tls.verifiedHost)] {
            if let host { checkHost(host, place.at(name)) }
        }
    }

    private mutating func checkHost(_ host: String, _ place: ConfigurationPlace) {
        let isPlain = host.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F }
        if !isPlain || !(1...253).contains(host.utf8.count) { add(place, "\"\(host)\" is not a valid host name") }
    }

    private mutating func add(_ problem: EncryptionProblem, _ place: ConfigurationPlace) {
        add(place.at(problem.word), problem.text, remedy: problem.remedy)
    }

    private mutating func checkPath(_ path: String, _ place: ConfigurationPlace) {
        checkText(path, "the path", place)
        if !path.hasPrefix("/") {
            add(place, "\"\(path)\" is not an absolute path", remedy: "use a path that begins with /")
        }
    }
}
