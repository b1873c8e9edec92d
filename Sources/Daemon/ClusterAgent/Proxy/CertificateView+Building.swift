import AdminAPI
import Certificates
import ClusterModel
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import ReplicatedState

extension CertificateView {
    private static let reads: BlockingCalls<NodeID, [CertificateView]> = BlockingCalls(timeout: .seconds(10))

    /// `all` with a timeout, because status queries and rollbacks share the caller's thread.
    static func response(_ state: ClusterState, on node: NodeID) -> AdminResponse {
        do throws(SystemError) {
            return .certificates(try reads.run(node, subject: "the certificate files") { all(in: state, on: node) })
        } catch {
            return .failed(AdminFailure(.timeout, "\(error)", remedy: "see haven status"))
        }
    }

    /// The stored certificates and the files that a node's proxy is given, sorted by path.
    ///
    /// It reads files, so it must not run on the core thread.
    static func all(in state: ClusterState, on node: NodeID) -> [CertificateView] {
        var views: [String: CertificateView] = [:]
        for stored in state.certificates ?? [] {
            views[stored.path] = CertificateView(stored, usedBy: state.users(ofCertificate: stored.path))
        }
        var files: CertificateFiles = CertificateFiles()
        files.use(CertificateSources(state, on: node))
        for planned in files.complete(state.configuration.listeners.map { PlannedListener($0) }, ticketKeys: []) {
            let binds: [PlannedTLS] = planned.listener.tlsInUse.compactMap(planned.files)
            let own: [PlannedFile] = binds.flatMap { $0.certificates + ($0.listed ?? []).map(\.file) }
            let upstream: [PlannedFile] = planned.serverTLS?.values.compactMap(\.certificate) ?? []
            for file in own + upstream {
                var view: CertificateView = views[TLSPath.canonical(file.path)] ?? CertificateView(file)
                if !view.usedBy.contains(planned.listener.name) { view.usedBy.append(planned.listener.name) }
                views[view.path] = view
            }
        }
        return views.values.sorted { $0.path < $1.path }
    }

    private init(_ file: PlannedFile) {
        self.init(path: TLSPath.canonical(file.path))
        do throws(CertificateFault) {
            let bundle: CertificateBundle = try CertificateBundle(pem: file.content.exposed)
            (chain, key) = (bundle.chain, bundle.key)
        } catch { fault = file.fault ?? error.description }
    }
}
