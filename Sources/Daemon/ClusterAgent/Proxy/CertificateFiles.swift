import Foundation
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl

/// The certificates and keys that listeners and servers name, as they are on this node now.
///
/// A file is read again when its time, size or number changes: that is how a renewed certificate is noticed. One thread
/// uses it.
struct CertificateFiles {
    /// How often it is looked whether a file has changed.
    static let lookInterval = Duration.seconds(2)
    /// The largest file that is read.
    static let fileBytes = 1 << 20
    /// Where the authorities of the system are.
    static let systemAuthorities = "/etc/ssl/certs/ca-certificates.crt"

    private struct Stamp: Equatable {
        var device: UInt64
        var inode: UInt64
        var size: Int64
        var changed: Int64
    }

    private struct Known {
        var stamp: Stamp
        var file: PlannedFile
    }

    private var known: [String: Known] = [:]
    private var used: Set<String> = []

    /// Fills in what the proxy needs of files.
    mutating func complete(_ listeners: [PlannedListener], ticketKeys: [Secret]) -> [PlannedListener] {
        used = []
        let completed = listeners.map { planned in
            var planned = planned
            planned.tls = planned.listener.tls.map { tls in
                var files = PlannedTLS(
                    certificates: tls.certificates.flatMap { certificates(at: $0) },
                    authority: tls.authority.map { file($0) },
                    ticketKeys: ticketKeys
                )
                files.revocations = tls.revocations.map { file($0) }
                files.listed = tls.lists.map { $0.flatMap { certificates(listedIn: $0, of: tls) } }
                return files
            }
            let servers = planned.listener.servers.compactMap { server in
                (server.tls ?? server.check?.tls?.settings).map { tls in (server.name, files(of: tls)) }
            }
            planned.serverTLS = servers.isEmpty ? nil : Dictionary(servers) { first, _ in first }
            return planned
        }
        known = known.filter { used.contains($0.key) }
        return completed
    }

    private mutating func files(of tls: ServerTLS) -> PlannedServerTLS {
        var files = PlannedServerTLS(
            authority: tls.isVerified ? file(tls.authority ?? Self.systemAuthorities) : nil,
            certificate: tls.certificate.map { file($0) }
        )
        files.revocations = tls.revocations.map { file($0) }
        return files
    }

    /// Those that a file names, with what it says of them; one that cannot be read stands for itself.
    private mutating func certificates(listedIn path: String, of tls: ListenerTLS) -> [PlannedCertificate] {
        func unusable(_ fault: String) -> [PlannedCertificate] {
            [PlannedCertificate(PlannedFile(path: path, fault: fault))]
        }
        let source = file(path)
        if let fault = source.fault { return unusable(fault) }
        do throws(CertificateListFault) {
            let entries = try CertificateList(source.content.exposed, at: path, of: tls).entries
            if entries.count <= PlanLimits.certificates { return entries.map { certificate(of: $0) } }
            return unusable("it lists more than \(PlanLimits.certificates) certificates")
        } catch { return unusable(error.description) }
    }

    private mutating func certificate(of entry: CertificateList.Entry) -> PlannedCertificate {
        var certificate = PlannedCertificate(withKey(entry.path))
        (certificate.names, certificate.excluded) = (entry.names, entry.excluded)
        certificate.settings = entry.settings
        certificate.authority = entry.settings?.authority.map { file($0) }
        certificate.revocations = entry.settings?.revocations.map { file($0) }
        return certificate
    }

    /// One file, or those of a directory that hold certificates: names that end in `.pem` or `.crt`, in their order.
    private mutating func certificates(at path: String) -> [PlannedFile] {
        var isDirectory: ObjCBool = false
        guard FileManager.default.fileExists(atPath: path, isDirectory: &isDirectory), isDirectory.boolValue else {
            return [withKey(path)]
        }
        let names: [String]
        do { names = try FileManager.default.contentsOfDirectory(atPath: path) } catch {
            return [PlannedFile(path: path, fault: "it cannot be read")]
        }
        let chosen = names.filter { !$0.hasPrefix(".") && ($0.hasSuffix(".pem") || $0.hasSuffix(".crt")) }.sorted()
        if chosen.isEmpty { return [PlannedFile(path: path, fault: "it contains no .pem or .crt file")] }
        if chosen.count > PlanLimits.certificates {
            return [PlannedFile(path: path, fault: "it contains more than \(PlanLimits.certificates) files")]
        }
        return chosen.map { withKey("\(path)/\($0)") }
    }

    /// A certificate with the key that may lie beside it in `FILE.key`.
    private mutating func withKey(_ path: String) -> PlannedFile {
        let certificate = file(path)
        guard certificate.fault == nil, !certificate.content.exposed.contains("PRIVATE KEY-----") else {
            return certificate
        }
        let key = file("\(path).key")
        guard key.fault == nil else {
            return PlannedFile(path: path, fault: "it contains no private key, and neither does \(path).key")
        }
        return PlannedFile(path: path, content: certificate.content.exposed + "\n" + key.content.exposed)
    }

    private mutating func file(_ path: String) -> PlannedFile {
        used.insert(path)
        guard let stamp = Self.stamp(path) else { return PlannedFile(path: path, fault: "there is no such file") }
        if let known = known[path], known.stamp == stamp { return known.file }
        let file = Self.read(path, stamp)
        known[path] = Known(stamp: stamp, file: file)
        return file
    }

    private static func stamp(_ path: String) -> Stamp? {
        var facts = stat()
        guard stat(path, &facts) == 0 else { return nil }
        return Stamp(
            device: UInt64(facts.st_dev),
            inode: UInt64(facts.st_ino),
            size: Int64(facts.st_size),
            changed: Int64(facts.st_mtim.tv_sec) * 1_000_000_000 + Int64(facts.st_mtim.tv_nsec)
        )
    }

    private static func read(_ path: String, _ stamp: Stamp) -> PlannedFile {
        if stamp.size > Self.fileBytes { return PlannedFile(path: path, fault: "it is larger than \(fileBytes) bytes") }
        guard let data = FileManager.default.contents(atPath: path) else {
            return PlannedFile(path: path, fault: "it cannot be read")
        }
        guard let text = String(data: data, encoding: .utf8) else {
            return PlannedFile(path: path, fault: "it is not in PEM format")
        }
        return PlannedFile(path: path, content: text)
    }
}
