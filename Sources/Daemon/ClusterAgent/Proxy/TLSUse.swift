import LoadBalancerModel
import Primitives
import ProxyControl

/// The TLS settings of a bind or a server, whose files are read together.
enum TLSUse: Hashable, Sendable {
    case bind(ListenerTLS)
    case server(ServerTLS)

    enum Content: Equatable, Sendable {
        case bind(PlannedTLS)
        case server(PlannedServerTLS)
    }

    /// The paths that the settings name.
    var paths: [String] {
        switch self {
        case .bind(let tls):
            tls.certificates + (tls.lists ?? []) + [tls.key, tls.authority, tls.revocations].compactMap(\.self)
        case .server(let tls): [tls.certificate, tls.key, tls.authorityPath, tls.revocations].compactMap(\.self)
        }
    }

    /// Stands in for files that have never been read; the proxy treats them like missing ones.
    var unread: Content {
        func file(_ path: String) -> PlannedFile { PlannedFile(path: path, fault: "reading it has timed out") }
        switch self {
        case .bind: return .bind(PlannedTLS(certificates: paths.prefix(1).map(file)))
        case .server(let tls):
            var files: PlannedServerTLS = PlannedServerTLS(authority: tls.authorityPath.map(file))
            (files.certificate, files.revocations) = (tls.certificate.map(file), tls.revocations.map(file))
            return .server(files)
        }
    }

    static func all(in listeners: [PlannedListener]) -> Set<TLSUse> {
        listeners.reduce(into: []) { uses, planned in
            uses.formUnion(planned.listener.tlsInUse.map(bind))
            uses.formUnion(planned.listener.servers.compactMap(\.tlsUse))
        }
    }

    /// Gives every bind and server its files.
    static func fill(
        _ listeners: [PlannedListener],
        ticketKeys: [Secret],
        with content: (TLSUse) -> Content
    ) -> [PlannedListener] {
        listeners.map { planned in
            var planned: PlannedListener = planned
            for settings in planned.listener.tlsInUse {
                guard case .bind(var files) = content(.bind(settings)) else { continue }
                files.ticketKeys = ticketKeys
                planned.setFiles(files, for: settings)
            }
            var servers: [String: PlannedServerTLS] = [:]
            for server in planned.listener.servers {
                if case .server(let files)? = server.tlsUse.map(content) { servers[server.name] = files }
            }
            planned.serverTLS = servers.isEmpty ? nil : servers
            return planned
        }
    }
}

extension Server {
    fileprivate var tlsUse: TLSUse? { (tls ?? check?.tls?.settings).map(TLSUse.server) }
}

extension ServerTLS {
    /// Nil if the server is not verified.
    var authorityPath: String? { isVerified ? authority ?? CertificateFiles.systemAuthorities : nil }
}
