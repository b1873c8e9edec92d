import AdminAPI
import ClusterModel
import ClusterSetup
import Consensus
import LinuxIO
import Logging
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import TransportCore

/// Keeps the links, the join socket and the identity file in step with the cluster's nodes, keys and protocol level.
final class PeerMembership {
    /// This node's name in its identity file, for use until the configuration lists it.
    let joinedName: NodeName?
    private let links: PeerLinks
    private let joins: JoinDesk
    private let identityFile: IdentityRecord
    private let sources: EventSources
    private let log: Logger
    /// The keys that the transport has.
    private var keys: ClusterKeys?
    /// What the fallback links were derived from.
    private var fallbackSource: (version: ConfigurationVersion, addresses: [NodeID: [IPAddress]])?

    init(_ parts: AgentParts, sources: EventSources) throws(SystemError) {
        joinedName = parts.identity.own?.name
        links = parts.links
        joins = parts.joins
        identityFile = try IdentityRecord(parts.identity, path: parts.paths.identity, log: parts.log)
        self.sources = sources
        log = parts.log
    }

    var nextDeadline: Instant? { joins.nextDeadline }

    /// Reads the join socket, and returns what the core must do for a bootstrapping node.
    func receiveJoins(core: NodeCore) -> NodeInput? {
        let now: Instant = Clock.monotonic()
        joins.receive(now: now, cluster: admission(core, now: now))
        return joins.takeBranchRequest() ? .continueAlone : nil
    }

    private func admission(_ core: NodeCore, now: Instant) -> BootstrapAdmission {
        let nodes: [Node] = core.state.configuration.nodes
        var facts: BootstrapAdmission = BootstrapAdmission(cluster: core.state.configuration.name, nodes: nodes)
        facts.isCurrent = core.hasCaughtUp && core.isQuorate(at: now)
        // Only a bypass keeps an older replica from being promoted on the new branch.
        let canBypass: Bool = core.state.protocolLevel >= PermanentAttributes.protocolLevel
        facts.isLastOfPair = core.isLastOfPair && (canBypass || !core.state.configuration.hasPromotableClone)
        facts.isOriginalBranch = core.consensus.branch == .origin
        for node in nodes.map(\.id) {
            facts.floors[node] = core.incarnationFloor(ofNextLifeOf: node)
            if case .alive? = core.consensus.peer(node)?.state { facts.running.insert(node) }
        }
        facts.running.insert(core.id)
        return facts
    }

    /// Opens the link sockets that are missing, and advances joins.
    func tick(now: Instant) {
        links.openMissing(in: &sources.poller, now: now)
        joins.tick(now: now)
    }

    /// Applies the core's newest state.
    func follow(_ core: NodeCore) {
        if let keys = core.state.keys { follow(keys) }
        // A node that is not in the applied configuration yet keeps the peers that it joined with.
        if core.knowsItsPeers {
            follow(core.state.configuration.nodes, own: core.id)
            followFallbackLinks(core)
        }
        links.deferRevertedPeers(core.defersRevertedPeers)
        links.learn(clusterLevel: core.state.protocolLevel)
        joins.clusterLevel = core.state.protocolLevel
        links.setSilence(core.consensus.timing.suspectAfter)
    }

    /// Nodes that join from now on begin on this branch.
    func follow(_ branch: BranchMark) { joins.hand(outBranch: BranchRecord.text(branch)) }

    /// Adds members that a peer has reported; all known nodes stay.
    func addContacts(_ nodes: [Node]) {
        let all: [Node] = AgentParts.merge(links.nodes, nodes)
        log.notice("the cluster has nodes that are not in this node's log yet: \(all.map(\.name))")
        links.follow(all, in: &sources.poller)
        identityFile.keep(all)
    }

    /// Answers `haven cluster token`.
    func issueToken(for name: NodeName, core: NodeCore) -> AdminResponse {
        guard let node = core.otherNode(named: name) else { return .failed(.noOtherNode(name, core)) }
        // The host that joins with the token replaces the running node, which would have to exit.
        if case .alive? = core.consensus.peer(node)?.state {
            let remedy: String = "to replace it with another host, stop it first: haven cluster stop on \(name)"
            return .failed(AdminFailure(.refused, "\(name) is running and is a member", remedy: remedy))
        }
        do throws(SetupError) {
            let token: String = try joins.issue(
                forNewcomer: node,
                former: core.incarnationFloor(ofNextLifeOf: node),
                members: core.state.configuration.nodes,
                now: Clock.monotonic()
            )
            return .token(token)
        } catch { return .failed(AdminFailure(.failed, error.description)) }
    }

    private func followFallbackLinks(_ core: NodeCore) {
        let addresses: [NodeID: [IPAddress]] = core.state.addresses ?? [:]
        if let fallbackSource, fallbackSource == (core.state.version, addresses) { return }
        fallbackSource = (core.state.version, addresses)
        let wanted: [FallbackLink] = FallbackLink.all(of: core.id, in: core.state.configuration, addresses: addresses)
        links.follow(wanted, in: &sources.poller)
        identityFile.keep(wanted)
    }

    private func follow(_ newest: ClusterKeys) {
        guard newest != keys else { return }
        let previous: ClusterKeys? = exchange(&keys, with: newest)
        links.follow(newest)
        if let secret = newest.secrets[newest.current] { joins.hand(out: secret, generation: newest.current) }
        if newest.current != previous?.current ?? 1 { log.notice("key generation \(newest.current) is now in use") }
        if newest.retired != previous?.retired ?? 0 {
            log.notice("key generations up to \(newest.retired) are retired")
        }
    }

    private func follow(_ nodes: [Node], own: NodeID) {
        links.follow(nodes, in: &sources.poller)
        if let address = nodes.first(where: { $0.id == own })?.addresses.first {
            do throws(SystemError) {
                try joins.move(to: address, in: &sources.poller, token: EventSources.joinToken)
            } catch { log.error("nodes cannot join at \(address): \(error)") }
        }
        identityFile.keep(nodes)
    }
}
