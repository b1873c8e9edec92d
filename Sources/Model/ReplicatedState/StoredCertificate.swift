import ClusterModel
import LoadBalancerModel
public import Primitives

/// A certificate that every node uses instead of its own file at the same path.
///
/// It is no part of the configuration, so exports, plans and kept versions neither contain nor revert it.
public struct StoredCertificate: Hashable, Codable, Sendable {
    /// The protocol level from which a cluster stores certificates.
    public static let protocolLevel: UInt8 = 4
    /// The most certificates in a cluster.
    public static let mostStored: Int = 256
    /// The largest chain with its key.
    public static let mostBytes: Int = 32 * 1024
    private static let longestPath: Int = 1024

    /// The canonical path by which `crt` refers to it.
    public let path: String
    /// The certificate and then its issuers, in PEM.
    public let chain: String
    /// The private key, in PEM.
    public var key: Secret

    /// Creates one from checked parts.
    public init(path: String, chain: String, key: Secret) {
        self.path = TLSPath.canonical(path)
        self.chain = chain
        self.key = key
    }

    /// Why nothing can be stored under a path; nil if it can.
    public static func objection(toPath path: String) -> String? {
        guard path.hasPrefix("/"), (2...longestPath).contains(path.utf8.count),
            path.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F })
        else {
            return "a certificate is stored under the absolute path that crt names, such as /etc/haven/tls/public.pem"
        }
        return TLSPath.isPerNode(path)
            ? "replace \(TLSPath.nodePlaceholder) with the name of the node that is to use it" : nil
    }

    /// The refusal to remove a certificate that these listeners or pools use.
    public static func inUse(_ path: String, by users: [String]) -> String {
        "the certificate \(path) is used by \(users.joined(separator: ", ")); change crt first, or use --force if "
            + "every node has a file at that path"
    }
}

extension ClusterState {
    /// The listeners and pools whose `crt` covers a path on any node; the content of a `crt-list` is unknown here.
    public func users(ofCertificate file: String) -> [String] {
        configuration.listeners.filter { listener in
            listener.certificatePaths.contains { path in
                guard TLSPath.isPerNode(path) else { return TLSPath.covers(path, file: file) }
                return configuration.nodes.contains { TLSPath.covers(TLSPath.expand(path, node: $0.name), file: file) }
            }
        }.map(\.name)
    }

    mutating func store(_ new: StoredCertificate) -> RequestAnswer {
        if let reason: String = StoredCertificate.objection(toPath: new.path) { return .refused(reason) }
        guard new.chain.utf8.count + new.key.exposed.utf8.count <= StoredCertificate.mostBytes else {
            return .refused("the chain and key of \(new.path) are larger than \(StoredCertificate.mostBytes) bytes")
        }
        let others: [StoredCertificate] = (certificates ?? []).filter { $0.path != new.path }
        guard others.count < StoredCertificate.mostStored else {
            return .refused("the cluster stores at most \(StoredCertificate.mostStored) certificates; remove one first")
        }
        certificates = (others + [new]).sorted { $0.path < $1.path }
        return .applied(version)
    }

    mutating func removeCertificate(_ path: String, force: Bool) -> RequestAnswer {
        let users: [String] = force ? [] : users(ofCertificate: path)
        guard users.isEmpty else { return .refused(StoredCertificate.inUse(path, by: users)) }
        certificates.orEmpty.removeAll { $0.path == path }
        return .applied(version)
    }
}
