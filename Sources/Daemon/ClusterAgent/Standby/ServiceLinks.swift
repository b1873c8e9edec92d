import ClusterModel
import LinuxIO
import Netlink
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Supervision
import TransportCore

/// Passes the measurements of the links in the networks of virtual IPs to a `LinkQualityWatch`.
final class ServiceLinks {
    private static let sampleInterval: Duration = .seconds(1)
    private static let listInterval: Duration = .seconds(60)

    private(set) var watch: LinkQualityWatch = LinkQualityWatch()
    /// The interfaces of this node's own addresses in those networks.
    private let interfaces: Locked<[IPAddress: (link: Link, prefix: Int)]> = Locked([:])
    private lazy var worker: JobWorker? = try? JobWorker(name: "service-links", isBackground: true)
    private var nextSample: Instant = .zero
    private var listed: (version: ConfigurationVersion, time: Instant)?

    func advance(_ core: NodeCore, links: PeerLinks, now: Instant) {
        guard now >= nextSample else { return }
        nextSample = now + Self.sampleInterval
        if listed.map({ $0.version != core.state.version || now >= $0.time + Self.listInterval }) ?? true {
            list(core.state, now: now)
        }
        let known: [IPAddress: (link: Link, prefix: Int)] = interfaces.withLock { $0 }
        let samples: [LinkQualityWatch.Sample] = (known.isEmpty ? [] : links.facts(now: now)).compactMap {
            peer,
            path,
            facts in
            // A routed path, as to a witness, says nothing about that network.
            guard facts.isUp, let (link, prefix) = known[path.local],
                path.local.shares(prefix: prefix, with: path.remote),
                core.state.configuration.node(peer)?.role.runsResources == true
            else { return nil }
            return LinkQualityWatch.Sample(
                peer: core.nodeName(peer),
                interface: link.name,
                interfaceMTU: Int(link.mtu),
                loss: max(facts.lossIn, facts.lossOut),
                mtu: facts.mtu,
                failedMTU: facts.failedMTU
            )
        }
        watch.take(samples, now: now)
    }

    /// A node may have thousands of interfaces, so the core thread does not list them.
    private func list(_ state: ClusterState, now: Instant) {
        let virtual: [IPAddress] = state.configuration.resources.filter(\.enabled).compactMap(\.heldAddress)
        let isTaken: Bool? = worker?.offer { [interfaces] in
            var socket: RouteSocket? = virtual.isEmpty ? nil : try? RouteSocket()
            let links: [Link] = (try? socket?.links()) ?? []
            var found: [IPAddress: (link: Link, prefix: Int)] = [:]
            for own in (try? socket?.addresses()) ?? []
            where !own.isOnLoopback
                && virtual.contains(where: { $0.shares(prefix: Int(own.prefix), with: own.address) })
            {
                found[own.address] = links.first { $0.index == own.link }.map { ($0, Int(own.prefix)) }
            }
            interfaces.withLock { [found] in $0 = found }
        }
        if isTaken == true { listed = (state.version, now) }
    }
}
