import ConfigurationSchema

/// Encryption of listeners and servers.
extension Findings {
    /// Checks how the TLS settings of a server and of its checks fit together.
    mutating func checkTLS(of server: Server, _ place: ConfigurationPlace) {
        if let problem = server.tls?.problem { add(problem, place) }
        guard let own = server.check?.tls else { return }
        if server.tls != nil, own.settings != nil {
            let text = "its checks have their own TLS settings in addition to the server's"
            add(place.at("check-ssl"), text, remedy: "remove the TLS settings of its checks")
        }
        if server.tls == nil, own.settings == nil {
            add(place.at("check-ssl"), "check-ssl has no TLS settings", remedy: "set verify and a host name")
        }
        if let settings = server.tls == nil ? own.settings : nil {
            ServerTLS.options.validate(settings, at: place, &self)
        }
        if let problem = server.checkEncryptionProblem { add(problem, place) }
    }

    mutating func add(_ problem: EncryptionProblem, _ place: ConfigurationPlace) {
        add(place.at(problem.word), problem.text, remedy: problem.remedy)
    }
}
