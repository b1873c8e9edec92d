import CTLS
import Certificates
import Primitives
import ProxyControl

extension PlannedFile {
    func reader() throws(TLSFault) -> PEMReader {
        if let fault { throw TLSFault("\(path): \(fault)", missing: missing) }
        guard let reader: PEMReader = PEMReader(text: content.exposed) else {
            throw TLSFault("it is empty or too large", path: path)
        }
        return reader
    }

    /// The certificates of the file; at least one.
    func certificates() throws(TLSFault) -> [Certificate] {
        let all: [Certificate] = try reader().certificates()
        guard !all.isEmpty else { throw TLSFault("it contains no certificate", path: path) }
        ERR_clear_error()
        return all
    }

    func expiry(of certificate: Certificate) -> CertificateExpiry {
        var expiry: CertificateExpiry = CertificateExpiry(
            path: path,
            commonName: certificate.commonName,
            notAfter: certificate.notAfter
        )
        expiry.isStored = isStored
        return expiry
    }
}
