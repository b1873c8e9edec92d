import AdminAPI
import LoadBalancerModel
import ReplicatedState

extension Session {
    /// The dependencies that are neither on this node nor among the stored or the `expected` certificates.
    func missing(_ dependencies: [ExternalDependency], expected: [String] = []) -> [ExternalDependency] {
        let absent: [ExternalDependency] = dependencies.filter { $0.isMissing(on: host) }
        if absent.isEmpty { return [] }
        // An agent that does not know the query stores none.
        let stored: [String] = expected + ((try? query(.certificates)) ?? []).filter(\.isStored).map(\.path)
        return absent.filter { dependency in !stored.contains { TLSPath.covers(dependency.name, file: $0) } }
    }

    /// Stores the certificates of a backup, except where that could undo a renewal.
    func restore(_ saved: [StoredCertificate], dryRun: Bool) throws(CommandFailure) {
        guard !saved.isEmpty else { return }
        let known: [CertificateView] = try query(.certificates)
        for certificate in saved {
            let name: String = "the certificate \(certificate.path)"
            let summary: CertificateSummary = CertificateSummary(CertificateView(certificate, usedBy: []))
            let isExpired: Bool = summary.isExpired
            let current: CertificateView? = known.first { $0.path == certificate.path }
            if let current, current.isStored {
                if current.chain != certificate.chain {
                    printError("note: \(name) differs from the backup's, and is kept")
                }
            } else if let current, !isExpired, CertificateSummary(current).notAfter ?? 0 > summary.notAfter ?? 0 {
                printError(
                    "warning: \(name) in the backup is older than this node's file, and is left out; see haven lb cert load"
                )
            } else if isExpired, host.isFile(certificate.path) {
                printError("warning: \(name) in the backup has expired; each node uses its own file instead")
            } else {
                if !dryRun { try carryOut(.storeCertificate(certificate)) }
                print("\(dryRun ? "would restore" : "restored") \(name)")
                if isExpired { printError("warning: \(name) has expired; replace it with haven lb cert load") }
            }
        }
    }
}
