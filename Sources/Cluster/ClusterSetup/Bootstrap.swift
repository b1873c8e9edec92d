public import ClusterModel
import Foundation
import LinuxIO
import Primitives
import Store
import TransportCore

/// Makes a host without an identity a member, from a list of nodes and a shared secret; every node does the same.
public struct Bootstrap {
    /// Whether a new cluster begins with `last-node-serves=true`.
    public var lastNodeServes: Bool = false
    /// Takes a line for the operator.
    public var progress: (String) -> Void = { _ in }
    private let name: String
    private let nodes: [Node]
    private let secret: BootstrapSecret
    private let paths: AgentPaths = .standard

    /// Checks the cluster's name.
    public init(name: String, nodes: [Node], secret: BootstrapSecret) throws(SetupError) {
        if let violation: String = NameRule.violation(name) { throw .failed("cluster name: \(violation)") }
        (self.name, self.nodes, self.secret) = (name, nodes, secret)
    }

    /// Founds the cluster or joins it; returns whether it has founded it.
    public func run(timeout: Duration) throws(SetupError) -> Bool {
        let founds: Bool = try becomeMember(within: timeout)
        try secret.remember(at: paths)
        return founds
    }

    private func becomeMember(within timeout: Duration) throws(SetupError) -> Bool {
        let (own, address): (Node, IPAddress) = try ownNode()
        var core: BootstrapCore = BootstrapCore(
            cluster: name,
            nodes: nodes,
            own: own.name,
            lastNodeServes: lastNodeServes,
            volume: try volume()
        )
        let rounds: BootstrapRounds
        do throws(SystemError) { rounds = try BootstrapRounds(at: address, secret: secret, serves: true) } catch {
            throw .failed("\(error); is an agent or another bootstrap running on this host?")
        }
        let deadline: Instant = Clock.monotonic() + timeout
        let notice: BootstrapNotice? = BootstrapNotice(paths: paths)
        var shown: String = ""
        repeat {
            let step: BootstrapCore.Step
            do throws(SystemError) { step = core.conclude(try rounds.ask(core)) } catch { throw .failed("\(error)") }
            var reason: String
            switch step {
            case .fail(let error): throw .failed(error)
            case .wait(let reasons): reason = reasons.joined(separator: "; ")
            case .found(let volumes):
                try found(as: own, volumes)
                return true
            case .join(let token):
                do throws(SetupError) {
                    try Joining.join(token: token, paths: paths)
                    progress("this host is now node \(own.name) of the cluster \"\(name)\"")
                    return false
                } catch { reason = error.description }
            }
            if reason.isEmpty { reason = shown }
            guard exchange(&shown, with: reason) != reason else { continue }
            notice?.publish(reason)
            progress("waiting: \(reason)")
        } while Clock.monotonic() < deadline
        throw .timedOut(
            "this host has not joined within \(timeout.components.seconds) s: \(shown); run the same command on every "
                + "node, and open UDP port \(JoinDesk.port)"
        )
    }

    private func found(as own: Node, _ volumes: [NodeName: Random128]) throws(SetupError) {
        var identity: Identity = try Identity(
            founding: name,
            node: own.id,
            nodes: nodes,
            lastNodeServes: lastNodeServes
        )
        identity.foundingVolumes = volumes
        try Joining.install(identity, paths: paths)
        progress("this host has founded the cluster \"\(name)\" as node \(own.name)")
    }

    /// By the interfaces alone: under `ip_nonlocal_bind`, every host could bind the first node's address.
    private func ownNode() throws(SetupError) -> (Node, IPAddress) {
        let present: Set<IPAddress> = Set(AddressListing.local())
        let local: [Node] = nodes.filter { $0.addresses.first.map(present.contains) == true }
        guard local.count == 1, let address: IPAddress = local[0].addresses.first else {
            let found: String = local.isEmpty ? "no listed node" : local.map(\.name).joined(separator: " and ")
            throw .failed(
                "this host has the first address of \(found); list it once as NAME=ADDRESS, and give a container "
                    + "the host's network"
            )
        }
        return (local[0], address)
    }

    /// It is stored, so that a founding node can repeat an interrupted bootstrap without losing its vote.
    private func volume() throws(SetupError) -> Random128 {
        do {
            try StateDirectory(path: paths.state).create()
            if let known = (try? String(contentsOfFile: paths.volume, encoding: .utf8)).flatMap({ Random128($0) }) {
                return known
            }
            let volume: Random128 = try SystemRandom.random128()
            try DurableFile.replace(paths.volume, content: Array(volume.description.utf8), mode: 0o600)
            return volume
        } catch { throw .failed("\(error)") }
    }
}
