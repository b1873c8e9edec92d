import ClusterModel
import LinuxIO
public import Primitives

/// `haven node address --local`: gives a stopped node heartbeat addresses that it cannot learn from the cluster.
public enum PendingAddresses {
    /// Writes them to the identity; the agent tries them at its next start.
    public static func store(_ addresses: [NodeName: [IPAddress]], paths: AgentPaths) throws(SetupError) {
        var identity: Identity
        do throws(IdentityError) { identity = try Identity.load(paths.identity) } catch {
            throw .failed(error.description)
        }
        // A running agent would overwrite the file.
        if AgentService(paths: paths).isRunning {
            throw .failed("the agent on this node is running; stop it first: haven cluster stop")
        }
        let known: ClusterConfiguration = ClusterConfiguration(name: identity.clusterName, nodes: identity.known)
        let pending: [NodeName: [IPAddress]] = (identity.pendingAddresses ?? [:]).merging(addresses) { $1 }
        do throws(EditError) { _ = try known.applying(.setAddresses(pending)) } catch { throw .failed("\(error)") }
        for address in addresses[identity.own?.name ?? ""] ?? [] where !Setup.isLocal(address) {
            throw .failed("this node does not have the address \(address); add it to an interface first")
        }
        identity.pendingAddresses = pending
        do {
            try DurableFile.replace(paths.identity, content: try identity.encoded(), mode: 0o600)
        } catch { throw .failed("cannot write \(paths.identity): \(error)") }
    }
}
