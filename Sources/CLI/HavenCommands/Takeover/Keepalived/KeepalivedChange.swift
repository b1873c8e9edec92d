import ClusterModel
import ImportReport
import KeepalivedConfig
import Primitives
import ReplicatedState

/// An edit of one node's keepalived.conf, as a change of the cluster.
///
/// A node has only its own file. So only what differs between two versions of it is applied, and resources are matched
/// by address: other nodes' priorities, changes made in Haven and the addresses that stay are left alone.
struct KeepalivedChange {
    let old: ImportedVirtualIPs
    let new: ImportedVirtualIPs
    let node: NodeName
    /// The nodes on which keepalived ran.
    let peers: [NodeName]

    var addresses: Set<IPAddress> { Set(new.resources.compactMap(\.virtualAddress)) }

    /// Returns the new configuration, and the parts of the edit that it lacks.
    func applied(to current: ClusterConfiguration) throws(EditError) -> (ClusterConfiguration, losses: [String]) {
        var editor: AddressSetEditor = AddressSetEditor(configuration: current, node: node, peers: peers)
        var losses: [String] = newFindings + surplusPeers(in: current)
        let (before, after): ([AddressSet], [AddressSet]) = (AddressSet.all(of: old), AddressSet.all(of: new))
        var unmatched: [AddressSet] = before.filter { $0.addresses.isDisjoint(with: addresses) }
        var targets: AttachmentMerge.Targets = AttachmentMerge.Targets()
        var pairs: [(former: [AddressSet], set: AddressSet)] = []
        for set in after {
            var former: [AddressSet] = before.filter { !$0.addresses.isDisjoint(with: set.addresses) }
            if former.isEmpty, let index: Int = unmatched.firstIndex(where: { $0.name == set.name }) {
                former = [unmatched.remove(at: index)]
            }
            pairs.append((former, set))
        }
        for set in unmatched { try editor.withdraw(set) }
        for (former, set) in pairs {
            let isRegrouped: Bool =
                former.count > 1
                || former.contains { !$0.addresses.intersection(addresses).isSubset(of: set.addresses) }
            if isRegrouped, !editor.hasOnly(set) {
                losses.append("\(set.name): addresses move between instances; first do that with haven resource group")
                continue
            }
            try editor.update(from: isRegrouped ? nil : former.first, to: set)
            guard let target: ResourceName = editor.configuration.placementTargets(of: set.addresses).first else {
                continue
            }
            targets.new[set.name] = target
            for earlier in former { targets.old[earlier.name] = target }
        }
        var merge: AttachmentMerge = AttachmentMerge(configuration: editor.configuration, targets: targets)
        merge.apply(from: old.checks, to: new.checks)
        merge.apply(from: old.notifyScripts, to: new.notifyScripts)
        var result: ClusterConfiguration = merge.configuration
        applyMail(to: &result)
        return (result, losses + merge.conflicts)
    }

    private var newFindings: [String] {
        let known: Set<[String]> = Set(old.findings.map { [$0.element, $0.reason] })
        // The import of one node's file reports the lines for other nodes.
        return new.findings.filter { [.missing, .fault].contains($0.kind) && $0.element != "conditional line" }
            .filter { !known.contains([$0.element, $0.reason]) }.map(\.reportLine)
    }

    private func surplusPeers(in current: ClusterConfiguration) -> [String] {
        guard new.peers.count > max(old.peers.count, current.nodes.count) else { return [] }
        return ["unicast_peer has more nodes than the cluster; add them with haven node add"]
    }

    private func applyMail(to configuration: inout ClusterConfiguration) {
        guard old.alert != new.alert, let name: String = (new.alert ?? old.alert)?.name else { return }
        var alerts: [Alert] = configuration.alerts ?? []
        defer { configuration.alerts = alerts.isEmpty ? nil : alerts }
        guard let wanted: Alert = new.alert else { return alerts.removeAll { $0.name == name } }
        guard let index: Int = alerts.firstIndex(where: { $0.name == name }) else { return alerts.append(wanted) }
        let options: [String: String] = old.alert?.settings.options ?? [:]
        for key in Set(options.keys).union(wanted.settings.options.keys)
        where options[key] != wanted.settings.options[key] {
            alerts[index].settings.options[key] = wanted.settings.options[key]
        }
        if old.alert?.settings.meta != wanted.settings.meta {
            alerts[index].settings.meta.enabled = wanted.settings.meta.enabled
        }
        let (before, after): ([String?], [String?]) = (
            old.alert?.recipients.map(\.value) ?? [], wanted.recipients.map(\.value)
        )
        alerts[index].recipients.removeAll { before.contains($0.value) && !after.contains($0.value) }
        for value in after where !(before + alerts[index].recipients.map(\.value)).contains(value) {
            alerts[index].recipients.append(AlertRecipient(name: alerts[index].freeRecipientName, value: value))
        }
    }
}
