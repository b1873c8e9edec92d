import ImportReport
import LoadBalancerModel
import Primitives

/// A certificate that certbot renews with its own web server, which needs a free port.
struct CertbotRenewal: Codable, Equatable {
    private static let directory: String = "/etc/letsencrypt"

    let path: String
    let port: UInt16
    /// Nil for all addresses.
    let address: IPAddress?

    static func all(on host: HostAccess) -> [CertbotRenewal] {
        func settings(_ path: String) -> [String: String] {
            let text: String = host.isFile(path) ? InputText((try? host.read(path)) ?? []).text : ""
            var result: [String: String] = [:]
            for line in text.split(whereSeparator: \.isNewline) {
                let words: [Substring] = line.prefix { $0 != "#" }.split { $0.isWhitespace || "=\"'".contains($0) }
                // cli.ini has http-01-port, and a renewal file http01_port.
                if words.count == 2 { result[words[0].filter { !"-_".contains($0) }] = String(words[1]) }
            }
            return result
        }
        let overrides: [String: String] = settings(directory + "/cli.ini")
        let names: [String] = (host.entries(directory + "/renewal") ?? []).filter { $0.hasSuffix(".conf") }.sorted()
        return names.compactMap { name in
            let path: String = "\(directory)/renewal/\(name)"
            let values: [String: String] = settings(path).merging(overrides) { $1 }
            guard values["authenticator"] == "standalone", values["autorenew"] != "False" else { return nil }
            return CertbotRenewal(
                path: path,
                port: values["http01port"].flatMap { UInt16($0) } ?? 80,
                address: values["http01address"].flatMap { IPAddress($0) }
            )
        }
    }

    /// Nil if no listener has its port.
    ///
    /// Otherwise a hook or a cron job has stopped HAProxy for each renewal.
    func loss(beside listeners: [Listener]) -> String? {
        func overlaps(_ bind: Endpoint) -> Bool {
            let isAnywhere: Bool = [address, bind.address].contains { $0?.bytes.allSatisfy { $0 == 0 } ?? true }
            return bind.port == port && (isAnywhere || bind.address == address)
        }
        guard let listener: Listener = listeners.first(where: { $0.binds.contains(where: overlaps) }) else {
            return nil
        }
        return
            "certbot needs port \(port) to renew \(path), but a stop of haproxy will no longer close \(listener.name); "
            + "set http01_port = 8888 there, remove the hooks that stop haproxy, and route /.well-known/acme-challenge/ "
            + "to 127.0.0.1:8888"
    }
}
