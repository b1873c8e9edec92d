import ConfigurationSchema
import LoadBalancerModel

/// The options of a listener that encrypts: the words of a haproxy.cfg `bind` line after `ssl`.
enum ListenerTLSWords {
    static let known = [
        "crt", "crt-list", "ssl-min-ver", "ciphers", "ciphersuites", "alpn", "verify", "ca-file", "crl-file",
        "strict-sni", "no-tls-tickets",
    ]
    /// Either of them encrypts; the others mean nothing without one.
    static let sources: Set<String> = ["crt", "crt-list"]

    static func set(_ setting: Setting, of tls: inout ListenerTLS) throws(WordProblem) {
        let (name, value) = (setting.name, setting.value)
        switch name {
        case "crt":
            for part in value.split(separator: ",", omittingEmptySubsequences: false) {
                tls.certificates.append(try Values.path(name, String(part)))
            }
        case "crt-list":
            tls.lists = []
            for part in value.split(separator: ",", omittingEmptySubsequences: false) {
                tls.lists?.append(try Values.path(name, String(part)))
            }
        case "ssl-min-ver": tls.lowestVersion = try version(value)
        case "ciphers": tls.ciphers = try list(name, value)
        case "ciphersuites": tls.cipherSuites = try list(name, value)
        case "alpn": tls.protocols = value.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
        case "verify": tls.verify = try verification(value)
        case "ca-file": tls.authority = try Values.path(name, value)
        case "crl-file": tls.revocations = try Values.path(name, value)
        case "no-tls-tickets": tls.hasNoTickets = try Values.boolean(name, value) ? true : nil
        case "strict-sni": tls.isStrict = try Values.boolean(name, value)
        default: preconditionFailure("\(name) is no word of encryption")
        }
    }

    private static func version(_ text: String) throws(WordProblem) -> TLSVersion {
        if let version = TLSVersion(rawValue: text) { return version }
        let names = TLSVersion.allCases.map(\.rawValue).joined(separator: " or ")
        throw WordProblem("ssl-min-ver", "ssl-min-ver cannot be \"\(text)\"", remedy: "give \(names)")
    }

    private static func verification(_ text: String) throws(WordProblem) -> ClientVerification {
        if let verification = ClientVerification(rawValue: text) { return verification }
        throw WordProblem("verify", "verify cannot be \"\(text)\"", remedy: "give none, optional or required")
    }

    /// Names of ciphers as OpenSSL takes them; whether it knows them is found where they are used.
    private static func list(_ name: String, _ text: String) throws(WordProblem) -> String {
        let isPlain = text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F }
        if !text.isEmpty, isPlain, text.utf8.count <= ConfigurationLimits.textLength { return text }
        throw WordProblem(name, "\(name) cannot be \"\(text)\"", remedy: "give names as openssl ciphers shows them")
    }

    /// The settings that differ from the defaults.
    static func settings(_ tls: ListenerTLS) -> [Setting] {
        var settings: [Setting] = []
        func add(_ name: String, _ value: String?) {
            if let value { settings.append(Setting(name: name, value: value)) }
        }
        if !tls.certificates.isEmpty { add("crt", tls.certificates.joined(separator: ",")) }
        add("crt-list", tls.lists?.joined(separator: ","))
        add("ssl-min-ver", tls.lowestVersion?.rawValue)
        add("ciphers", tls.ciphers)
        add("ciphersuites", tls.cipherSuites)
        add("alpn", tls.protocols?.joined(separator: ","))
        add("verify", tls.verify?.rawValue)
        add("ca-file", tls.authority)
        add("crl-file", tls.revocations)
        add("strict-sni", tls.isStrict.map { "\($0)" })
        add("no-tls-tickets", tls.hasNoTickets.map { "\($0)" })
        return settings
    }
}
