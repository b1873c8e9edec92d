import Certificates
import LoadBalancerModel

/// Reads the files of `lb cert load`.
struct CertificateInput {
    static let certbotChain: String = "fullchain.pem"

    let host: HostAccess

    /// The path itself, or the chain in a directory of certbot.
    func file(at path: String) throws(CommandFailure) -> String {
        guard path != "-", let names: [String] = host.entries(path) ?? (path.hasSuffix("/") ? [] : nil) else {
            return path
        }
        guard names.contains(Self.certbotChain) else {
            throw CommandFailure(.failed, "\(path) is a directory without \(Self.certbotChain); name a file in it")
        }
        return TLSPath.canonical("\(path)/\(Self.certbotChain)")
    }

    /// Joins and verifies the files; `now` is in seconds since 1970.
    func read(_ sources: [String], key: String?, now: Int64) throws(CommandFailure) -> CertificateBundle {
        let files: [String] = try sources.map(file)
        let name: String = files.map { $0 == "-" ? "standard input" : $0 }.joined(separator: ", ")
        // The first key counts.
        var pem: String = try ([key].compactMap(\.self) + files).map(text).joined()
        if key == nil, !PEMText.holdsKey(pem), PEMText.holdsCertificate(pem) {
            guard let found: String = files.flatMap(TLSPath.keyPaths).first(where: host.isFile) else {
                throw CommandFailure(.failed, "\(name): it contains no private key; name the key's file with --key")
            }
            pem += try text(of: found)
        }
        do throws(CertificateFault) {
            let bundle: CertificateBundle = try CertificateBundle(pem: pem)
            try bundle.verify(at: now)
            return bundle
        } catch { throw CommandFailure(.failed, "\(name): \(error)") }
    }

    private func text(of file: String) throws(CommandFailure) -> String {
        let bytes: [UInt8] = try host.read(file)
        if let fault: String = PEMText.formatFault(bytes) { throw CommandFailure(.failed, "\(file): \(fault)") }
        return PEMText.decode(bytes) + "\n"
    }
}
