import Bytes
import CTLS
import LoadBalancerModel
import Primitives
import ProxyControl

/// What is wrong with a listener's or a server's encryption, in the operator's words.
struct TLSFault: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }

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
        var contexts: [Named] = []
        for certificate in certificates {
            let context = try TLSContext(TLS_server_method())
            // Requests say where they end, and what a client of a stream left out is its own loss.
            haven_tls_believe_ends(context.pointer)
            let own = try context.takeIdentity(certificate.file)
            try context.set(settings, planned, certificate, listener: name, isHTTP: isHTTP)
            let excluded = Set(certificate.excluded)
            let names = certificate.names.isEmpty ? Set(own).subtracting(excluded) : Set(certificate.names)
            contexts.append(Named(context: context, names: names, excluded: excluded))
        }
        let first = contexts[0].context
        if contexts.count > 1 || settings.isStrict == true {
            try first.setNames(contexts, isStrict: settings.isStrict == true)
        }
        return first
    }

    /// A context with the server names that it is for.
    private struct Named {
        var context: TLSContext
        var names: Set<String>
        var excluded: Set<String>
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
        try setVersions(settings.lowestVersion)
        if let ciphers = settings.ciphers, SSL_CTX_set_cipher_list(pointer, ciphers) != 1 {
            throw TLSFault("no known cipher", path: "ciphers \(ciphers)")
        }
        if let suites = settings.cipherSuites, SSL_CTX_set_ciphersuites(pointer, suites) != 1 {
            throw TLSFault("no known cipher suite", path: "ciphersuites \(suites)")
        }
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
        let protocols = settings.protocols ?? (isHTTP ? ["http/1.1"] : [])
        let list = protocols.flatMap { [UInt8($0.utf8.count)] + Array($0.utf8) }
        if !list.isEmpty, haven_tls_set_protocols(pointer, list, list.count) != 0 {
            throw TLSFault("out of memory for ALPN protocols")
        }
        try setTickets(settings, planned)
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

    private func setVersions(_ lowest: TLSVersion?) throws(TLSFault) {
        let version = lowest == .tls13 ? TLS1_3_VERSION : TLS1_2_VERSION
        guard haven_tls_set_versions(pointer, version) == 1 else { throw TLSFault("ssl-min-ver cannot be applied") }
    }

    /// Lets the server name that a client sends pick among contexts; this one is the first of them.
    private func setNames(_ contexts: [Named], isStrict: Bool) throws(TLSFault) {
        var owners: [String: TLSContext] = [:]
        for entry in contexts {
            // Of two certificates with one name the first counts.
            for name in entry.names where owners[name] == nil { owners[name] = entry.context }
        }
        // Whom a line excludes from its wildcard may be covered by that of another one, or by none.
        var nobodys: [String] = []
        for name in Set(contexts.flatMap(\.excluded)) where owners[name] == nil {
            let wildcard = "*" + name.drop { $0 != "." }
            let covering = contexts.first { $0.names.contains(wildcard) && !$0.excluded.contains(name) }
            if let covering { owners[name] = covering.context } else { nobodys.append(name) }
        }
        var ordered: [(name: String, owner: TLSContext?)] = owners.map { ($0.key, $0.value) }
        ordered += nobodys.map { ($0, nil) }
        ordered.sort { strcasecmp($0.name, $1.name) < 0 }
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
        try context.setVersions(nil)
        // They go with the context, and so with the settings that the server was verified by.
        guard haven_tls_keep_sessions(context.pointer, ProxyLimits.sessionSeconds) == 0 else {
            throw TLSFault("out of memory for TLS sessions")
        }
        if let certificate = planned.certificate { _ = try context.takeIdentity(certificate) }
        guard settings.isVerified else { return context }
        guard let authority = planned.authority else { throw TLSFault("verifying the server requires ca-file") }
        guard (settings.revocations == nil) == (planned.revocations == nil) else {
            throw TLSFault("the agent sent no crl-file")
        }
        let believing = try authorities.context(authority, planned.revocations)
        SSL_CTX_set1_cert_store(context.pointer, SSL_CTX_get_cert_store(believing.pointer))
        SSL_CTX_set_verify(context.pointer, SSL_VERIFY_PEER, nil)
        guard let name = settings.verifiedName else { throw TLSFault("verifying the server requires a host name") }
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

    /// Takes certificate, chain and key out of a PEM file.
    ///
    /// - Returns: The names that the certificate bears.
    private func takeIdentity(_ file: PlannedFile) throws(TLSFault) -> [String] {
        let source = try Self.open(file)
        defer { BIO_free(source) }
        guard let leaf = PEM_read_bio_X509(source, nil, nil, nil) else {
            throw TLSFault("it contains no certificate", path: file.path)
        }
        defer { X509_free(leaf) }
        guard SSL_CTX_use_certificate(pointer, leaf) == 1 else {
            throw TLSFault("the certificate cannot be used", path: file.path)
        }
        while let next = PEM_read_bio_X509(source, nil, nil, nil) {
            guard haven_tls_add_chain(pointer, next) == 1 else {
                X509_free(next)
                throw TLSFault("the chain cannot be used", path: file.path)
            }
        }
        ERR_clear_error()
        let keys = try Self.open(file)
        defer { BIO_free(keys) }
        // A key that wants a passphrase is refused, and nobody asked for one at a terminal.
        guard let key = PEM_read_bio_PrivateKey(keys, nil, { _, _, _, _ in -1 }, nil) else {
            throw TLSFault("it contains no private key that can be read without a passphrase", path: file.path)
        }
        defer { EVP_PKEY_free(key) }
        guard SSL_CTX_use_PrivateKey(pointer, key) == 1, SSL_CTX_check_private_key(pointer) == 1 else {
            throw TLSFault("the private key does not match the certificate", path: file.path)
        }
        return Self.names(of: leaf)
    }

    private static func names(of certificate: OpaquePointer) -> [String] {
        var names: [String] = []
        withUnsafeMutablePointer(to: &names) { names in
            haven_tls_names_of(certificate, names) { names, text, count in
                guard let names, let text else { return }
                let bytes = UnsafeRawBufferPointer(start: text, count: count)
                // A name with other bytes in it matches nothing.
                guard bytes.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else { return }
                let list = names.assumingMemoryBound(to: [String].self)
                list.pointee.append(String(decoding: bytes, as: UTF8.self).lowercased())
            }
        }
        return names
    }

    private func trust(_ file: PlannedFile, isListener: Bool) throws(TLSFault) {
        let source = try Self.open(file)
        defer { BIO_free(source) }
        let store = SSL_CTX_get_cert_store(pointer)
        var count = 0
        while let certificate = PEM_read_bio_X509(source, nil, nil, nil) {
            defer { X509_free(certificate) }
            // Twice the same authority is no fault.
            _ = X509_STORE_add_cert(store, certificate)
            if isListener { SSL_CTX_add_client_CA(pointer, certificate) }
            count += 1
        }
        ERR_clear_error()
        if count == 0 { throw TLSFault("it contains no certificate", path: file.path) }
    }

    /// Believes no certificate that an authority has revoked, and none of an authority without a list.
    private func distrust(_ file: PlannedFile) throws(TLSFault) {
        let source = try Self.open(file)
        defer { BIO_free(source) }
        let store = SSL_CTX_get_cert_store(pointer)
        var count = 0
        while let list = PEM_read_bio_X509_CRL(source, nil, nil, nil) {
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

    private static func open(_ file: PlannedFile) throws(TLSFault) -> OpaquePointer {
        if let fault = file.fault { throw TLSFault("\(file.path): \(fault)") }
        let bytes = Array(file.content.exposed.utf8)
        // A BIO of its own memory: the array may go.
        guard let source = BIO_new(BIO_s_mem()) else { throw TLSFault("out of memory for \(file.path)") }
        guard BIO_write(source, bytes, Int32(bytes.count)) == Int32(bytes.count) else {
            BIO_free(source)
            throw TLSFault("it is empty or too large", path: file.path)
        }
        return source
    }
}
