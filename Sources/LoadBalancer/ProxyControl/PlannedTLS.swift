public import LoadBalancerModel
public import Primitives

/// What a proxy needs to encrypt a listener's connections: the contents of the files that its configuration names, read by
/// the agent, since the proxy has no right to read keys.
public struct PlannedTLS: Hashable, Codable, Sendable {
    /// Certificates with chain and key; the first answers where no server name decides.
    public var certificates: [PlannedFile]
    /// The authorities whose clients are believed; nil where clients are not verified.
    public var authority: PlannedFile?
    /// Certificates of `crt-list`, behind the others; nil: none.
    public var listed: [PlannedCertificate]?
    /// What those authorities have revoked; nil where nobody asks.
    public var revocations: PlannedFile?
    /// Keys of session tickets, `ticketKeyBytes` bytes each in hexadecimal digits; the first seals, all open.
    ///
    /// They are those of every node, so that a session can be resumed where a virtual IP has moved to.
    public var ticketKeys: [Secret]

    /// The bytes of a key of session tickets: 16 name it, 32 authenticate, 32 encrypt.
    public static let ticketKeyBytes = 80

    /// Puts all together.
    public init(certificates: [PlannedFile], authority: PlannedFile? = nil, ticketKeys: [Secret] = []) {
        self.certificates = certificates
        self.authority = authority
        self.ticketKeys = ticketKeys
    }
}

extension PlannedListener {
    /// The files for the TLS settings of the listener or of one of its binds.
    public func files(for settings: ListenerTLS) -> PlannedTLS? { settings == listener.tls ? tls : bindTLS?[settings] }

    /// Stores what `files(for:)` returns.
    public mutating func setFiles(_ files: PlannedTLS, for settings: ListenerTLS) {
        guard settings != listener.tls else {
            tls = files
            return
        }
        bindTLS = (bindTLS ?? [:]).merging([settings: files]) { _, new in new }
    }
}

/// A certificate with the server names that it is for, and what it asks of clients in place of the listener's own settings.
public struct PlannedCertificate: Hashable, Codable, Sendable {
    /// Certificate, chain and key.
    public var file: PlannedFile
    /// The server names that it is for; empty: those that it bears.
    public var names: [String] = []
    /// Server names that it is not for, although a wildcard or the certificate covers them.
    public var excluded: [String] = []
    /// All settings for clients that get it; nil: the listener's.
    public var settings: ListenerTLS?
    /// The authorities that `settings` name.
    public var authority: PlannedFile?
    /// The revocations that `settings` name.
    public var revocations: PlannedFile?

    /// A certificate for the names that it bears.
    public init(_ file: PlannedFile) { self.file = file }
}

/// What a proxy needs to encrypt connections to a server.
public struct PlannedServerTLS: Hashable, Codable, Sendable {
    /// The authorities that are believed; nil where nothing is verified.
    public var authority: PlannedFile?
    /// What they have revoked; nil where nobody asks.
    public var revocations: PlannedFile?
    /// The certificate and key that are shown; nil for none.
    public var certificate: PlannedFile?

    /// Puts both together.
    public init(authority: PlannedFile? = nil, certificate: PlannedFile? = nil) {
        self.authority = authority
        self.certificate = certificate
    }
}

/// A file as the agent found it.
public struct PlannedFile: Hashable, Codable, Sendable {
    /// Where it is.
    public var path: String
    /// What it holds; may be a key.
    public var content: Secret
    /// Why it could not be read; nil where it could.
    public var fault: String?
    /// Set if that is because it does not exist.
    public var missing: MissingFile?
    /// Whether the content is a certificate that the cluster stores; nil: no.
    public var isStored: Bool?
    /// The OCSP response next to a listener's certificate; nil: none.
    public var staple: PlannedStaple?
    /// Whether it stands for the last file of its path in the same message, see `RepeatedFiles`; nil: no.
    var isRepeated: Bool?

    /// A file with its content.
    public init(path: String, content: String) {
        self.path = path
        self.content = Secret(content)
    }

    /// A file that could not be read.
    public init(path: String, fault: String, missing: MissingFile? = nil) {
        self.path = path
        content = Secret("")
        (self.fault, self.missing) = (fault, missing)
    }
}
