import ClusterModel
import ClusterSetup
import LinuxIO
import Logging
import Primitives
import Supervision

/// Keeps the list of nodes in the identity file current, for commands that run while no agent does, and for the next
/// start: before the log is heard again, an agent knows its peers from it.
final class IdentityRecord {
    private var identity: Identity
    private let unwritten: Locked<Identity?> = Locked(nil)
    private let path: String
    private let log: Logger
    /// Files are written in order, and never on the core thread.
    private let writer: JobWorker

    init(_ identity: Identity, path: String, log: Logger) throws(SystemError) {
        self.identity = identity
        self.path = path
        self.log = log
        writer = try JobWorker(name: "haven-identity")
    }

    /// These are the nodes now.
    func keep(_ nodes: [Node]) {
        // A newcomer does not find itself before it has heard of its own addition.
        guard nodes.contains(where: { $0.id == identity.node }) else { return }
        let pending: [NodeName: [IPAddress]]? = identity.pendingAddresses(after: nodes)
        guard nodes != identity.known || pending != identity.pendingAddresses else { return }
        identity.pendingAddresses = pending
        identity.members = nodes
        write()
    }

    func keep(_ links: [FallbackLink]) {
        guard links != identity.fallbackLinks ?? [] else { return }
        identity.fallbackLinks = links.isEmpty ? nil : links
        write()
    }

    private func write() {
        unwritten.withLock { [identity] in $0 = identity }
        // If a job waits already, it writes this version.
        _ = writer.offer { [unwritten, path, log] in
            guard let newest: Identity = unwritten.withLock({ $0.take() }) else { return }
            do {
                try DurableFile.replace(path, content: try newest.encoded(), mode: 0o600)
            } catch { log.error("cannot update \(path): \(error)") }
        }
    }
}
