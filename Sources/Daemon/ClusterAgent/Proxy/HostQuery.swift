import CLinux
import CResolver
import LinuxIO
import LoadBalancerModel
import Primitives

/// A server's host name with the DNS servers that resolve it.
///
/// Its text is the key of the answer, because other DNS servers may give the name another address.
enum HostQuery {
    /// Further addresses of an answer are ignored.
    private static let mostAddresses: Int = 64

    /// `NAME`, or `NAME@ADDRESS:PORT,…`; nil for a server without a host name.
    static func text(for server: Server) -> String? {
        guard let host: String = server.host, let nameServers: [Endpoint] = server.nameServers else {
            return server.host
        }
        return "\(host)@\(nameServers.map(\.description).joined(separator: ","))"
    }

    /// Resolves such a text, which takes seconds if no DNS server responds.
    static func ask(_ text: String) -> HostLookup.Answer {
        let parts: [String] = text.split(separator: "@").map(String.init)
        guard parts.count == 2 else { return HostLookup.ask(text) }
        let servers: [haven_dns_address] = parts[1].split(separator: ",").compactMap { Endpoint(String($0)) }.map {
            endpoint in
            var server: haven_dns_address = haven_dns_address()
            withUnsafeMutableBytes(of: &server.bytes) { $0.copyBytes(from: endpoint.address.bytes) }
            (server.length, server.port) = (UInt8(endpoint.address.bytes.count), endpoint.port)
            return server
        }
        var answers: [haven_dns_address] = Array(repeating: haven_dns_address(), count: mostAddresses)
        let count: Int32 = haven_dns_lookup(parts[0], servers, Int32(servers.count), &answers, Int32(mostAddresses))
        switch -count {
        case ..<0:
            let addresses: [IPAddress] = answers.prefix(Int(count)).compactMap { answer in
                withUnsafeBytes(of: answer.bytes) { IPAddress(bytes: Array($0.prefix(Int(answer.length)))) }
            }
            return .addresses(addresses)
        case HOST_NOT_FOUND, NO_DATA: return .fault("its DNS servers have no address for it")
        default: return .fault("its DNS servers gave no usable response")
        }
    }
}
