import ClusterModel
import LoadBalancerModel
import Primitives

/// Carries the binds and log targets of the nodes that a sync does not speak for over to the new listeners.
struct OtherNodesSettings {
    private let nodes: Set<NodeName>
    private let own: Set<IPAddress>
    /// The addresses that are known to be none of those nodes'.
    private let excluded: Set<IPAddress>

    init(_ source: SyncSource, current: ClusterConfiguration) {
        let others: Set<NodeName> = Set(current.nodes.map(\.name)).subtracting(source.ownAddresses.keys)
        let record: SyncRecord = current.sync ?? SyncRecord()
        nodes = others
        own = Set(source.ownAddresses.values.joined())
        excluded = current.movingAddresses.union(source.hostAddresses).union(record.sharedAddresses)
            .union(source.configuration.listeners.flatMap(\.specificBindAddresses))
            .union(record.ownAddresses.filter { !others.contains($0.key) }.values.joined())
    }

    /// A listener of the files, completed from the running one.
    ///
    /// If it has nothing of this node's own any more, the template has changed, and the other nodes lose theirs too.
    func complete(_ listener: Listener, from old: Listener) -> Listener {
        var result: Listener = listener
        if !nodes.isEmpty { keepBinds(of: old, in: &result) }
        if Set(result.binds) == Set(old.binds) { result.arrange(old.binds) }
        if listener.hasPerNodeLogTarget {
            let kept: [LogTarget] = old.logTargets.filter {
                $0.node.map(nodes.contains) == true && !listener.logTargets.contains($0.limited(to: nil))
            }
            result.setSorted(logTargets: listener.logTargets + kept)
        }
        return result
    }

    private func keepBinds(of old: Listener, in listener: inout Listener) {
        let ownBinds: [Endpoint] = listener.binds.filter { own.contains($0.address) }
        guard let first: Endpoint = ownBinds.first else { return }
        // A bind's keywords are relative to the listener's, so they mean something else once those change.
        let keepsKeywords: Bool =
            old.tls == listener.tls && old.acceptsProxy == listener.acceptsProxy
            && old.hasTLSPerBind == listener.hasTLSPerBind
        for bind in old.binds where !excluded.contains(bind.address) && !bind.address.isOnEveryNode {
            let before: BindSettings? = old.settings(at: .network(bind))
            if keepsKeywords {
                listener.append(bind, settings: before)
                continue
            }
            let model: ListeningPlace = .network(ownBinds.first { $0.port == bind.port } ?? first)
            var settings: BindSettings = listener.settings(at: model) ?? BindSettings(place: model)
            settings.interface = before?.interface
            listener.append(bind, settings: settings == BindSettings(place: model) ? nil : settings)
        }
    }
}

extension Listener {
    fileprivate var hasTLSPerBind: Bool { bindSettings?.contains { $0.tls != nil } == true }
}
