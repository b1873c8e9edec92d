import Bytes
import CTLS
import Certificates
import LoadBalancerModel
import Primitives
import ProxyControl

/// What is wrong with a listener's or a server's encryption, in the operator's words.
struct TLSFault: Error, CustomStringConvertible {
    let description: String
    var missing: MissingFile?

    init(_ description: String, missing: MissingFile? = nil) {
        (self.description, self.missing) = (description, missing)
    }

    /// What libssl says of the last failure; it names no secret.
    init(_ what: String, path: String) {
        let code = ERR_peek_last_error()
        let reason = ERR_reason_error_string(code).map { String(cString: $0) }
        ERR_clear_error()
        description = "\(path): \(what)" + (reason.map { " (\($0))" } ?? "")
    }
}

/// An `SSL_CTX`: certificates, keys and settings of a listener, or of connections to a server.
///
/// Sessions that began with it keep what they need of it, so that it can be replaced at any time.
final class TLSContext {
    let pointer: OpaquePointer
    /// The certificate that expires first in each of its files, and in those of the contexts behind it.
    private(set) var expiries: Set<CertificateExpiry> = []
    /// The OCSP responses of a listener's certificates.
    private(set) var staples: [StapleReport] = []

    private init(_ method: OpaquePointer?) throws(TLSFault) {
        guard let pointer = SSL_CTX_new(method) else { throw TLSFault("out of memory for certificates") }
        self.pointer = pointer
        haven_tls_set_defaults(pointer)
        haven_tls_cache_nothing(pointer)
    }

    deinit { SSL_CTX_free(pointer) }

    // MARK: Listeners

    /// Builds the context of a listener, with one context per further certificate behind it.
    static func listener(
        _ name: String,
        _ settings: ListenerTLS,
        _ planned: PlannedTLS,
        isHTTP: Bool
    ) throws(TLSFault) -> TLSContext {
        let certificates = planned.certificates.map(PlannedCertificate.init) + (planned.listed ?? [])
        guard !certificates.isEmpty else { throw TLSFault("crt contains no certificate") }
        let identities: [TLSIdentity] = try certificates.map { entry throws(TLSFault) in try TLSIdentity(entry.file) }
        let selection: CertificateSelection = CertificateSelection(
            zip(certificates, identities).map { entry, identity in
                CertificateSelection.Candidate(
                    names: entry.names.isEmpty
                        ? Set(identity.leaf.names).subtracting(entry.excluded) : Set(entry.names),
                    excluded: Set(entry.excluded),
                    keyType: identity.keyType,
                    settings: entry.settings
                )
            }
        )
        var contexts: [[Int]: TLSContext] = [:]
        func context(_ group: [Int]) throws(TLSFault) -> TLSContext {
            if let known: TLSContext = contexts[group] { return known }
            let context: TLSContext = try TLSContext(TLS_server_method())
            // Requests say where they end, and what a client of a stream left out is its own loss.
            haven_tls_believe_ends(context.pointer)
            for index in group { try context.install(identities[index]) }
            try context.set(settings, planned, certificates[group[0]], listener: name, isHTTP: isHTTP)
            contexts[group] = context
            return context
        }
        // A client without SNI may verify any name or address of the first certificate.
        let equivalent: [Int] = identities.indices.filter {
            $0 == 0 || haven_tls_covers(identities[$0].leaf.pointer, identities[0].leaf.pointer) == 1
        }
        let first: TLSContext = try context(selection.group(among: equivalent))
        first.staples = identities.compactMap(\.staple)
        guard certificates.count > 1 || settings.isStrict == true else { return first }
        let names: [(name: String, owner: TLSContext?)] = try selection.names.sorted().map { name throws(TLSFault) in
            let group: [Int] = selection.group(for: name)
            return (name, group.isEmpty ? nil : try context(group))
        }
        try first.setNames(names, isStrict: settings.isStrict == true)
        first.expiries = Set(contexts.values.flatMap(\.expiries))
        return first
    }

    private func set(
        _ listenerSettings: ListenerTLS,
        _ planned: PlannedTLS,
        _ certificate: PlannedCertificate,
        listener: String,
        isHTTP: Bool
    ) throws(TLSFault) {
        let settings = certificate.settings ?? listenerSettings
        let hasOwn = certificate.settings != nil
        try setVersions(settings.lowestVersion, settings.highestVersion)
        try setCiphers(settings.ciphers, suites: settings.cipherSuites, curves: settings.curves)
        if settings.prefersClientCiphers == true { haven_tls_prefer_client_ciphers(pointer) }
        // A session of one listener is worth nothing at another, which may ask more of its clients.
        var identity = Array(listener.utf8.prefix(Int(SSL_MAX_SID_CTX_LENGTH)))
        if let verify = settings.verify, verify != .none {
            let authority = hasOwn ? certificate.authority : planned.authority
            guard let authority else { throw TLSFault("verify requires ca-file") }
            try trust(authority, isListener: true)
            let revocations = hasOwn ? certificate.revocations : planned.revocations
            guard (settings.revocations == nil) == (revocations == nil) else {
                throw TLSFault("the agent sent no crl-file")
            }
            if let revocations { try distrust(revocations) }
            let mode = SSL_VERIFY_PEER | (verify == .required ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0)
            SSL_CTX_set_verify(pointer, mode, nil)
            identity = Self.identity(listener, verify, authority, revocations)
        }
        if identity.isEmpty { identity = [0] }
        guard SSL_CTX_set_session_id_context(pointer, identity, UInt32(identity.count)) == 1 else {
            throw TLSFault("the listener's name", path: listener)
        }
        let list = Self.alpnList(settings.protocols ?? (isHTTP ? ["http/1.1"] : []))
        if !list.isEmpty, haven_tls_set_protocols(pointer, list, list.count) != 0 {
            throw TLSFault("out of memory for ALPN protocols")
        }
        try setTickets(settings, planned)
    }

    /// Names in the wire format of RFC 7301 §3.1.
    private static func alpnList(_ names: [String]) -> [UInt8] {
        names.flatMap { [UInt8(clamping: $0.utf8.count)] + Array($0.utf8.prefix(255)) }
    }

    /// What a session is good for where clients show certificates: it spares them that, so it ends when another authority
    /// counts, or somebody was revoked.
    private static func identity(
        _ listener: String,
        _ verify: ClientVerification,
        _ authority: PlannedFile,
        _ revocations: PlannedFile?
    ) -> [UInt8] {
        let parts = [listener, verify.rawValue, authority.content.exposed, revocations?.content.exposed ?? ""]
        let text = Array(parts.joined(separator: "\0").utf8)
        var digest = [UInt8](repeating: 0, count: Int(SHA256_DIGEST_LENGTH))
        _ = SHA256(text, text.count, &digest)
        return digest
    }

    private func setTickets(_ settings: ListenerTLS, _ planned: PlannedTLS) throws(TLSFault) {
        if settings.hasNoTickets == true { return haven_tls_refuse_tickets(pointer) }
        let keys = planned.ticketKeys.prefix(Int(HAVEN_TICKET_KEYS)).map { Hex.decode($0.exposed) ?? [] }
        guard keys.allSatisfy({ $0.count == PlannedTLS.ticketKeyBytes }) else {
            throw TLSFault("a session ticket key must have \(PlannedTLS.ticketKeyBytes) bytes")
        }
        let joined = keys.flatMap { $0 }
        guard haven_tls_set_ticket_keys(pointer, joined, keys.count) == 0 else {
            throw TLSFault("out of memory for session tickets")
        }
    }

    /// The system's minimum applies unless a setting asks for TLS 1.2.
    private func setVersions(_ lowest: TLSVersion?, _ highest: TLSVersion?) throws(TLSFault) {
        let followsSystem: Bool = lowest == nil && highest != .tls12
        let needs13: Bool = followsSystem ? haven_tls_lowest_version(pointer) >= TLS1_3_VERSION : lowest == .tls13
        guard haven_tls_set_versions(pointer, needs13 ? TLS1_3_VERSION : TLS1_2_VERSION) == 1,
            haven_tls_set_highest_version(pointer, highest == .tls12 ? TLS1_2_VERSION : TLS1_3_VERSION) == 1
        else { throw TLSFault("ssl-min-ver or ssl-max-ver cannot be applied") }
    }

    private func setCiphers(_ ciphers: String?, suites: String?, curves: String?) throws(TLSFault) {
        if let curves,
            curves.withCString({ SSL_CTX_ctrl(pointer, SSL_CTRL_SET_GROUPS_LIST, 0, .init(mutating: $0)) }) != 1
        {
            throw TLSFault("an unknown curve", path: "curves \(curves)")
        }
        if let ciphers, SSL_CTX_set_cipher_list(pointer, ciphers) != 1 {
            throw TLSFault("no known cipher", path: "ciphers \(ciphers)")
        }
        // DHE needs parameters. It is slow, so only a list that asks for it gets them.
        if ciphers?.split(whereSeparator: ":, ".contains).contains(where: Self.namesDHE) == true {
            SSL_CTX_ctrl(pointer, SSL_CTRL_SET_DH_AUTO, 1, nil)
        }
        if let suites, SSL_CTX_set_ciphersuites(pointer, suites) != 1 {
            throw TLSFault("no known cipher suite", path: "ciphersuites \(suites)")
        }
    }

    private static func namesDHE(_ cipher: Substring) -> Bool {
        ["DH", "EDH", "kDHE", "kEDH"].contains(where: cipher.hasPrefix)
    }

    /// Lets the client's server name select a context; a name without one matches no wildcard either.
    private func setNames(_ names: [(name: String, owner: TLSContext?)], isStrict: Bool) throws(TLSFault) {
        let ordered: [(name: String, owner: TLSContext?)] = names.sorted { strcasecmp($0.name, $1.name) < 0 }
        let list = UnsafeMutablePointer<haven_tls_name>(
            OpaquePointer(calloc(max(1, ordered.count), MemoryLayout<haven_tls_name>.stride))
        )
        guard let list else { throw TLSFault("out of memory for server names") }
        for (index, (name, owner)) in ordered.enumerated() {
            // The first one refers to itself by no reference, or it would never be freed.
            let other = owner === self ? nil : owner?.pointer
            if let other { _ = haven_tls_up_ref(other) }
            list[index] = haven_tls_name(
                name: UnsafePointer(strdup(name)),
                context: other,
                is_nobodys: owner == nil ? 1 : 0
            )
        }
        guard haven_tls_set_names(pointer, list, ordered.count, isStrict ? 1 : 0) == 0 else {
            throw TLSFault("out of memory for server names")
        }
    }

    // MARK: Servers

    /// Authorities that have been read already: those of a system take some 20 ms and a megabyte, and most servers have the same.
    struct Authorities {
        private var known: [[PlannedFile?]: TLSContext] = [:]

        /// A context that holds nothing but whom to believe.
        fileprivate mutating func context(
            _ authority: PlannedFile,
            _ revocations: PlannedFile?
        ) throws(TLSFault) -> TLSContext {
            if let context = known[[authority, revocations]] { return context }
            let context = try TLSContext(TLS_client_method())
            try context.trust(authority, isListener: false)
            if let revocations { try context.distrust(revocations) }
            if known.count == ProxyLimits.knownAuthorities { known = [:] }
            known[[authority, revocations]] = context
            return context
        }
    }

    /// Builds the context of connections to a server.
    static func server(
        _ settings: ServerTLS,
        _ planned: PlannedServerTLS,
        isHTTP: Bool,
        authorities: inout Authorities
    ) throws(TLSFault) -> TLSContext {
        let context = try TLSContext(TLS_client_method())
        // A response may end with its connection: then a cut must not look like its end.
        if !isHTTP { haven_tls_believe_ends(context.pointer) }
        try context.setVersions(settings.lowestVersion, settings.highestVersion)
        try context.setCiphers(settings.ciphers, suites: settings.cipherSuites, curves: settings.curves)
        let offered: [UInt8] = alpnList(settings.protocols ?? [])
        if !offered.isEmpty, SSL_CTX_set_alpn_protos(context.pointer, offered, UInt32(offered.count)) != 0 {
            throw TLSFault("alpn cannot be applied")
        }
        // Sessions go with the context, and so with the settings that the server was verified by.
        if settings.hasNoTickets == true {
            haven_tls_refuse_tickets(context.pointer)
        } else if haven_tls_keep_sessions(context.pointer, ProxyLimits.sessionSeconds) != 0 {
            throw TLSFault("out of memory for TLS sessions")
        }
        if let certificate = planned.certificate { try context.install(TLSIdentity(certificate)) }
        guard settings.isVerified else { return context }
        guard let authority = planned.authority else { throw TLSFault("verifying the server requires ca-file") }
        guard (settings.revocations == nil) == (planned.revocations == nil) else {
            throw TLSFault("the agent sent no crl-file")
        }
        let believing = try authorities.context(authority, planned.revocations)
        SSL_CTX_set1_cert_store(context.pointer, SSL_CTX_get_cert_store(believing.pointer))
        SSL_CTX_set_verify(context.pointer, SSL_VERIFY_PEER, nil)
        context.expiries.formUnion(believing.expiries)
        guard let name: String = settings.verifiedName else {
            if settings.verifiesCAOnly == true { return context }
            throw TLSFault("verifying the server requires a host name")
        }
        let parameters = SSL_CTX_get0_param(context.pointer)
        X509_VERIFY_PARAM_set_hostflags(parameters, UInt32(X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS))
        // Certificates have entries of their own for addresses, which no name matches.
        let isNamed =
            IPAddress(name) != nil
            ? X509_VERIFY_PARAM_set1_ip_asc(parameters, name) : X509_VERIFY_PARAM_set1_host(parameters, name, 0)
        guard isNamed == 1 else {
            throw TLSFault("it is not a host name or an IP address", path: "verifyhost \(name)")
        }
        return context
    }

    // MARK: Files

    private func install(_ identity: TLSIdentity) throws(TLSFault) {
        try identity.install(in: pointer)
        expiries.insert(identity.expiry)
    }

    private func trust(_ file: PlannedFile, isListener: Bool) throws(TLSFault) {
        let all: [Certificate] = try file.certificates()
        for certificate in all {
            // A duplicate is no fault.
            _ = X509_STORE_add_cert(SSL_CTX_get_cert_store(pointer), certificate.pointer)
            if isListener { SSL_CTX_add_client_CA(pointer, certificate.pointer) }
        }
        ERR_clear_error()
        // A bundle of public CAs always has some that are about to expire, and a renewed CA replaces its predecessor.
        guard all.count <= ProxyLimits.watchedAuthorities else { return }
        let current: [Certificate] = all.filter { old in
            !all.contains { X509_subject_name_cmp($0.pointer, old.pointer) == 0 && $0.notAfter > old.notAfter }
        }
        if let first: Certificate = current.min(by: { $0.notAfter < $1.notAfter }) {
            expiries.insert(file.expiry(of: first))
        }
    }

    /// Believes no certificate that an authority has revoked, and none of an authority without a list.
    private func distrust(_ file: PlannedFile) throws(TLSFault) {
        let reader: PEMReader = try file.reader()
        let store = SSL_CTX_get_cert_store(pointer)
        var count = 0
        while let list = reader.nextRevocationList() {
            defer { X509_CRL_free(list) }
            guard X509_STORE_add_crl(store, list) == 1 else {
                throw TLSFault("a certificate revocation list cannot be used", path: file.path)
            }
            count += 1
        }
        // Half a file would believe again whom the other half revokes.
        guard count > 0, haven_tls_has_read_all() != 0 else {
            throw TLSFault("it contains no complete certificate revocation list", path: file.path)
        }
        ERR_clear_error()
        X509_STORE_set_flags(store, UInt(X509_V_FLAG_CRL_CHECK | X509_V_FLAG_CRL_CHECK_ALL))
    }
}
