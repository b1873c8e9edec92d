import Certificates
import Foundation
import LoadBalancerModel
import Primitives
import ProxyControl

/// Finds the files that a path of `crt`, `ca-file` or `crl-file` stands for, in the layouts of HAProxy and certbot.
struct CertificateFinder {
    /// The most files in a directory of CAs.
    static let authorityFiles: Int = 1024

    /// Files that HAProxy keeps next to a certificate.
    private static let companionSuffixes: [String] = [".key", ".issuer", ".ocsp", ".sctl"]

    var cache: TLSFileCache = TLSFileCache()
    var sources: CertificateSources = CertificateSources()

    /// The certificates of files, bundles and directories, each with its key and its OCSP response.
    mutating func identities(at paths: [String], key: String?) -> [PlannedFile] {
        let found: [(file: PlannedFile, keyPath: String?)] = paths.map(sources.expand).flatMap { path in
            guard let names: [String] = sources.names(in: path) else {
                let bundle: [String] = TLSPath.bundleSuffixes.map { path + $0 }.filter(sources.exists)
                return (bundle.isEmpty || sources.exists(path) ? [path] : bundle).map { withKey($0, key) }
            }
            return identities(among: names, in: path, key: key)
        }
        // A key may be listed like a certificate, or lie in the same directory.
        let keyPaths: Set<String> = Set(found.compactMap(\.keyPath))
        return found.map(\.file).filter { !keyPaths.contains($0.path) || $0.holdsCertificate }.map { withStaple($0) }
    }

    /// The certificate of one file, with its key.
    mutating func identity(at path: String, key: String?) -> PlannedFile { withKey(sources.expand(path), key).file }

    /// A file of CAs or revocation lists, or all such files of a directory as one.
    mutating func authorities(at path: String) -> PlannedFile {
        let path: String = sources.expand(path)
        guard let names: [String] = TLSFileCache.names(in: path) else { return cache.file(path) }
        let chosen: [String] = names.filter { [".pem", ".crt", ".cer", ".crl"].contains(where: $0.hasSuffix) }
        if chosen.isEmpty { return PlannedFile(path: path, fault: "it contains no .pem, .crt, .cer or .crl file") }
        if chosen.count > Self.authorityFiles {
            return PlannedFile(path: path, fault: "it contains more than \(Self.authorityFiles) files")
        }
        var text: String = ""
        for name in chosen {
            let file: PlannedFile = cache.file("\(path)/\(name)")
            guard file.fault == nil else { return file }
            text += file.content.exposed + "\n"
            if text.utf8.count > TLSFileCache.fileBytes {
                return PlannedFile(path: path, fault: "its files are larger than \(TLSFileCache.fileBytes) bytes")
            }
        }
        return PlannedFile(path: path, content: text)
    }

    private mutating func identities(
        among names: [String],
        in directory: String,
        key: String?
    ) -> [(file: PlannedFile, keyPath: String?)] {
        // certbot's fullchain.pem repeats the other two.
        let isCertbot: Bool = names.contains("fullchain.pem") && names.contains("privkey.pem")
        let names: [String] = names.filter { !isCertbot || ($0 != "cert.pem" && $0 != "chain.pem") }
        let usual: [String] = names.filter {
            ([".pem", ".crt"] + TLSPath.bundleSuffixes).contains(where: $0.hasSuffix)
        }
        // As in HAProxy, any other name may hold a certificate, but copies such as site.pem.old stay unused.
        let others: [String] = names.filter { name in
            ![".pem", ".crt"].contains { name.contains($0) }
                && !(Self.companionSuffixes + TLSPath.bundleSuffixes + ["~"]).contains(where: name.hasSuffix)
        }
        guard usual.count <= PlanLimits.certificates else {
            return [
                (PlannedFile(path: directory, fault: "it contains more than \(PlanLimits.certificates) files"), nil)
            ]
        }
        let prefix: String = directory.hasSuffix("/") ? directory : directory + "/"
        var found: [(file: PlannedFile, keyPath: String?)] = usual.map { withKey(prefix + $0, key) }
        found += others.prefix(PlanLimits.certificates - usual.count).map { withKey(prefix + $0, nil) }
            .filter(\.file.holdsCertificate)
        return found.isEmpty ? [(PlannedFile(path: directory, fault: "it contains no .pem or .crt file"), nil)] : found
    }

    private mutating func withStaple(_ certificate: PlannedFile) -> PlannedFile {
        let path: String = certificate.path + PlannedStaple.suffix
        guard TLSFileCache.exists(path) else { return certificate }
        let (response, issuer): (PlannedFile, PlannedFile) = (
            cache.response(path), cache.file(certificate.path + ".issuer")
        )
        var result: PlannedFile = certificate
        result.staple = PlannedStaple(
            response: response.content.exposed,
            issuer: issuer.holdsCertificate && !issuer.holdsKey ? issuer.content.exposed : nil,
            fault: response.fault
        )
        return result
    }

    private mutating func withKey(_ path: String, _ named: String?) -> (file: PlannedFile, keyPath: String?) {
        func findKey() -> String? {
            named.map(sources.expand) ?? TLSPath.keyPaths(for: path).first(where: TLSFileCache.exists)
        }
        // The key file of a superseded certificate must still not count as a certificate.
        if let stored: PlannedFile = sources.file(path) { return (stored, findKey()) }
        let certificate: PlannedFile = cache.file(path)
        guard certificate.fault == nil, !certificate.holdsKey else { return (certificate, nil) }
        guard let keyPath: String = findKey() else {
            return (PlannedFile(path: path, fault: "it contains no private key, and neither does \(path).key"), nil)
        }
        let key: PlannedFile = cache.file(keyPath)
        guard key.fault == nil else { return (key, nil) }
        return (PlannedFile(path: path, content: certificate.content.exposed + "\n" + key.content.exposed), keyPath)
    }
}

extension PlannedFile {
    fileprivate var holdsKey: Bool { PEMText.holdsKey(content.exposed) }
    fileprivate var holdsCertificate: Bool { PEMText.holdsCertificate(content.exposed) }
}
