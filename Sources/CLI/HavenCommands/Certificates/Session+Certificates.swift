import AdminAPI
import ReplicatedState

extension Session {
    /// The paths of the stored certificates; none if the agent is too old to have any.
    func storedCertificatePaths() -> [String] { ((try? query(.certificates)) ?? []).filter(\.isStored).map(\.path) }

    /// Stores the certificates of a backup, except where that could undo a renewal.
    func restore(_ saved: [StoredCertificate], dryRun: Bool) throws(CommandFailure) {
        guard !saved.isEmpty else { return }
        let known: [CertificateView] = try query(.certificates)
        for certificate in saved {
            let name: String = "the certificate \(certificate.path)"
            let isExpired: Bool = CertificateSummary(CertificateView(certificate, usedBy: [])).isExpired
            if let current: CertificateView = known.first(where: { $0.path == certificate.path && $0.isStored }) {
                if current.chain != certificate.chain {
                    printError("note: \(name) differs from the backup's, and is kept")
                }
            } else if let file: CertificateView = known.first(where: { $0.path == certificate.path }),
                CertificateSummary(file).notAfter ?? 0 > CertificateSummary(CertificateView(certificate, usedBy: []))
                    .notAfter ?? 0, !isExpired
            {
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
