public import Primitives
public import ReplicatedState

/// A certificate that the cluster stores, or a file of one node that the configuration names.
public struct CertificateView: Hashable, Codable, Sendable {
    /// The canonical path.
    public var path: String
    /// Whether the cluster stores it.
    public var isStored: Bool = false
    /// The certificate and then its issuers, in PEM; empty if there is a fault.
    public var chain: String = ""
    /// The listeners and pools that use it.
    public var usedBy: [String] = []
    /// Why the file cannot be used.
    public var fault: String?
    /// The key, for `set ssl cert` with a certificate alone; it is never encoded.
    public var key: Secret?

    private enum CodingKeys: CodingKey {
        case path, isStored, chain, usedBy, fault
    }

    /// Describes a file of which nothing is known yet.
    public init(path: String) { self.path = path }

    /// Describes a stored certificate.
    public init(_ stored: StoredCertificate, usedBy: [String]) {
        (path, isStored, chain, key, self.usedBy) = (stored.path, true, stored.chain, stored.key, usedBy)
    }
}
