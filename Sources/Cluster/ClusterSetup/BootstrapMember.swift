import ClusterModel
import LinuxIO
public import Primitives
import Store
import TransportCore

/// The bootstrap of a host that has an identity, which needs neither the name service nor another node.
public struct BootstrapMember {
    private let identity: Identity
    private let paths: AgentPaths = .standard

    /// Nil if this host has no identity.
    public init?(of cluster: String) throws(SetupError) {
        do throws(IdentityError) { identity = try Identity.load(paths.identity) } catch {
            guard case .missing = error else { throw .failed("\(error)") }
            return nil
        }
        guard identity.clusterName == cluster else { throw .alreadyMember(identity.clusterName) }
    }

    /// Stores the secret, and fails if the cluster has removed this node.
    public func resume(listed: [NodeName], secretFile: String, progress: (String) -> Void) throws(SetupError) {
        let stored: BootstrapSecret? = .stored(at: paths)
        let secret: BootstrapSecret
        do throws(SetupError) { secret = try BootstrapSecret(file: secretFile) } catch {
            guard let stored else { throw error }
            progress("warning: the stored secret is kept: \(error)")
            secret = stored
        }
        if isRemoved(asking: stored ?? secret) { try quarantine() }
        progress("this host is already node \(identity.own?.name ?? "") of the cluster \"\(identity.clusterName)\"")
        let unlisted: [NodeName] = identity.known.map(\.name).filter { !listed.contains($0) }
        if !unlisted.isEmpty {
            progress(
                "warning: add \(unlisted.joined(separator: ", ")) to the list; otherwise the listed nodes found a "
                    + "second cluster if all of them lose their state"
            )
        }
        if stored?.bytes != secret.bytes {
            progress("warning: the secret is new; a running agent admits nodes with it only after a restart")
        }
        try secret.remember(at: paths)
    }

    /// `haven node remove` stops a node before it removes it, and cannot always delete its state.
    private func isRemoved(asking secret: BootstrapSecret) -> Bool {
        guard let own: Node = identity.own, let address: IPAddress = own.addresses.first else { return false }
        let core: BootstrapCore = BootstrapCore(
            cluster: identity.clusterName,
            nodes: identity.known,
            own: own.name,
            lastNodeServes: false,
            volume: BootstrapQuery.volumeOfMember
        )
        let answers: [NodeName: BootstrapAnswer]? = try? BootstrapRounds(at: address, secret: secret, serves: false)
            .ask(core)
        return BootstrapCore.isRemoved(answers ?? [:])
    }

    /// The agent then refuses to start even while no other node answers, when it would claim their addresses.
    private func quarantine() throws(SetupError) {
        let reason: String =
            "the cluster \"\(identity.clusterName)\" has removed this node; delete its state with haven cluster "
            + "destroy, or remove the container's volume"
        try? DurableFile.replace(paths.quarantine, content: Array(reason.utf8), mode: 0o600)
        throw .failed(reason)
    }
}
