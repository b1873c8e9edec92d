import LoadBalancerModel
import Primitives
import ProxyControl

/// Adds to a plan the certificates and keys that listeners and servers name, as they are on this node now.
struct CertificateFiles {
    /// How often the files are checked for changes.
    static let lookInterval: Duration = .seconds(2)
    /// The system's CA bundle.
    static let systemAuthorities: String = "/etc/ssl/certs/ca-certificates.crt"

    private var finder: CertificateFinder = CertificateFinder()
    /// The CA files and directories of this pass; thousands of servers may name the same one.
    private var authorities: [String: PlannedFile] = [:]

    /// Sets what the next pass uses besides the file system.
    mutating func use(_ sources: CertificateSources) { finder.sources = sources }

    /// Fills in the contents of the files.
    mutating func complete(_ listeners: [PlannedListener], ticketKeys: [Secret]) -> [PlannedListener] {
        beginPass()
        return TLSUse.fill(listeners, ticketKeys: ticketKeys) { content(of: $0) }
    }

    /// Makes the next reads check the files for changes.
    mutating func beginPass() {
        finder.cache.beginPass()
        authorities = [:]
    }

    mutating func content(of use: TLSUse) -> TLSUse.Content {
        switch use {
        case .bind(let tls): .bind(files(of: tls))
        case .server(let tls): .server(files(of: tls))
        }
    }

    private mutating func files(of tls: ListenerTLS) -> PlannedTLS {
        var files: PlannedTLS = PlannedTLS(
            certificates: finder.identities(at: tls.certificates, key: tls.key),
            authority: authority(at: tls.authority)
        )
        files.revocations = authority(at: tls.revocations)
        files.listed = tls.lists.map { $0.flatMap { certificates(listedIn: $0, of: tls) } }
        return files
    }

    private mutating func files(of tls: ServerTLS) -> PlannedServerTLS {
        var files: PlannedServerTLS = PlannedServerTLS(
            authority: authority(at: tls.authorityPath),
            certificate: tls.certificate.map { finder.identity(at: $0, key: tls.key) }
        )
        files.revocations = authority(at: tls.revocations)
        return files
    }

    private mutating func authority(at path: String?) -> PlannedFile? {
        guard let path else { return nil }
        if authorities[path] == nil { authorities[path] = finder.authorities(at: path) }
        return authorities[path]
    }

    /// The certificates of a `crt-list`.
    ///
    /// A list that cannot be used is returned as one certificate with the fault.
    private mutating func certificates(
        listedIn path: String,
        of tls: ListenerTLS
    ) -> [PlannedCertificate] {
        let path: String = finder.sources.expand(path)
        func unusable(_ fault: String) -> [PlannedCertificate] {
            [PlannedCertificate(PlannedFile(path: path, fault: fault))]
        }
        let source: PlannedFile = finder.cache.file(path)
        if source.fault != nil { return [PlannedCertificate(source)] }
        do throws(CertificateListFault) {
            let list: CertificateList = try CertificateList(source.content.exposed, at: path, of: tls)
            if list.entries.count <= PlanLimits.certificates { return list.entries.flatMap { certificates(of: $0) } }
            return unusable("it lists more than \(PlanLimits.certificates) certificates")
        } catch { return unusable(error.description) }
    }

    private mutating func certificates(of entry: CertificateList.Entry) -> [PlannedCertificate] {
        finder.identities(at: [entry.path], key: nil).map { file in
            var certificate: PlannedCertificate = PlannedCertificate(file)
            (certificate.names, certificate.excluded) = (entry.names, entry.excluded)
            certificate.settings = entry.settings
            certificate.authority = authority(at: entry.settings?.authority)
            certificate.revocations = authority(at: entry.settings?.revocations)
            return certificate
        }
    }
}
