import AdminAPI
import ClusterModel
import LoadBalancerModel
import Primitives

/// Checks the TLS files that haproxy.cfg names, as `haproxy -c` does.
struct SyncCertificates {
    private let configuration: ClusterConfiguration
    private let node: NodeName
    private let host: HostAccess
    private let stored: [CertificateView]

    /// `node` is this node's name, for the paths that contain its placeholder.
    init(_ files: ClusterConfiguration, node: NodeName, _ session: Session) {
        var expanded: ClusterConfiguration = files
        expanded.listeners = files.listeners.map { $0.mappingTLSPaths { TLSPath.expand($0, node: node) } }
        (configuration, self.node, host) = (expanded, node, session.host)
        // Without an agent only the files count.
        stored = ((try? session.query(.certificates)) ?? []).filter(\.isStored)
    }

    /// The files that are missing or unusable on this node.
    var faults: [String] {
        let listed: [String] = configuration.listeners.flatMap(\.tlsInUse).flatMap(listedCertificates)
        let missing: [String] = Set(configuration.listeners.flatMap(\.tlsPaths) + listed).sorted().filter { path in
            !isStored(path) && host.entries(path) == nil
                && !([""] + TLSPath.bundleSuffixes).contains { host.isFile(path + $0) }
        }
        let certificates: Set<String> = Set(
            configuration.listeners.flatMap(\.tlsInUse).filter { $0.key == nil }.flatMap(\.certificates) + listed
        )
        return missing.map {
            "the TLS file \($0) is missing; copy it to this node"
                + (certificates.contains($0) ? ", or use haven lb cert load" : "")
        }
            + certificates.sorted().filter { !isStored($0) }.flatMap { CertificateCheck.faults(of: $0, on: host) }
    }

    /// The files that HAProxy would load at a reload, but that a different stored certificate hides.
    var warnings: [String] {
        let paths: [String] = configuration.listeners.flatMap(\.certificatePaths)
        return stored.filter { view in paths.contains { TLSPath.covers($0, file: view.path) } && differsFromFile(view) }
            .map {
                "\($0.path) differs from the stored certificate, which stays in use; if the file is newer, run "
                    + "haven lb cert load \($0.path)"
            }
    }

    /// The paths that name this host otherwise than by its node name, so that the other nodes would look for its files.
    func hostSpecificPaths(of source: ClusterConfiguration, ownAddresses: Set<IPAddress>) -> [String] {
        let hostName: String = String(decoding: (try? host.read("/proc/sys/kernel/hostname")) ?? [], as: UTF8.self)
        let names: [String] =
            [String(hostName.prefix { $0 != "." && !$0.isNewline })].filter { $0 != node }
            + ownAddresses.sorted().map(\.description)
        return Set(source.listeners.flatMap(\.tlsPaths)).sorted().compactMap { path in
            names.first { TLSPath.generalize(path, node: $0) != path }.map {
                "\(path) contains \($0), but TLS paths may differ between nodes only by the node's name, here \(node)"
            }
        }
    }

    /// The import has reported a list that cannot be parsed.
    private func listedCertificates(of tls: ListenerTLS) -> [String] {
        (tls.lists ?? []).filter(host.isFile).flatMap { path in
            let text: String = String(decoding: (try? host.read(path)) ?? [], as: UTF8.self)
            return (try? CertificateList(text, at: path, of: tls))?.entries.map { TLSPath.expand($0.path, node: node) }
                ?? []
        }
    }

    private func isStored(_ path: String) -> Bool { stored.contains { TLSPath.covers(path, file: $0.path) } }

    private func differsFromFile(_ view: CertificateView) -> Bool {
        guard host.isFile(view.path), let bytes: [UInt8] = try? host.read(view.path),
            let leaf: Substring = view.chain.split(separator: "-----END").first
        else { return false }
        return !String(decoding: bytes, as: UTF8.self).filter { !$0.isWhitespace }
            .contains(leaf.filter { !$0.isWhitespace })
    }
}
