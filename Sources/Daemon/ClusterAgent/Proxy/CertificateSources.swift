import ClusterModel
import LoadBalancerModel
import Primitives
import ProxyControl
import ReplicatedState

/// The stored certificates as a layer over one node's file system.
struct CertificateSources: Equatable, Sendable {
    private var node: NodeName = ""
    private var stored: [StoredCertificate] = []

    init() {}

    init(_ state: ClusterState, on node: NodeID) {
        self.node = state.configuration.node(node)?.name ?? ""
        stored = state.certificates ?? []
    }

    func expand(_ path: String) -> String { TLSPath.expand(path, node: node) }

    func exists(_ path: String) -> Bool { certificate(path) != nil || TLSFileCache.exists(path) }

    /// The stored certificate with its key.
    func file(_ path: String) -> PlannedFile? {
        guard let found: StoredCertificate = certificate(path) else { return nil }
        var file: PlannedFile = PlannedFile(path: path, content: found.chain + found.key.exposed)
        file.isStored = true
        return file
    }

    /// The sorted names in a directory, which need not exist on this node; nil if the path is no directory.
    func names(in path: String) -> [String]? {
        guard certificate(path) == nil else { return nil }
        let directory: String = TLSPath.canonical(path)
        let added: [String] = stored.compactMap { TLSPath.name(of: $0.path, in: directory) }
        let own: [String]? = TLSFileCache.names(in: path)
        return added.isEmpty ? own : Set(added + (own ?? [])).sorted()
    }

    private func certificate(_ path: String) -> StoredCertificate? {
        guard !stored.isEmpty else { return nil }
        let wanted: String = TLSPath.canonical(path)
        return stored.first { $0.path == wanted }
    }
}
