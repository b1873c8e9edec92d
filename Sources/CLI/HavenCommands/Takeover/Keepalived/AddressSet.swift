import ClusterModel
import KeepalivedConfig
import Primitives
import ReplicatedState

/// The addresses of one VRRP instance or sync group, as one node's keepalived.conf has them.
struct AddressSet: Equatable {
    /// The name that the import gave its group or its only resource.
    let name: ResourceName
    let members: [Resource]
    /// The node's priority as a location score.
    let score: Score

    var addresses: Set<IPAddress> { Set(members.compactMap(\.virtualAddress)) }
    var stickiness: Score? { members.first?.stickiness }

    static func all(of imported: ImportedVirtualIPs) -> [AddressSet] {
        let grouped: Set<ResourceName> = Set(imported.groups.flatMap(\.resources))
        let lists: [(name: ResourceName, members: [ResourceName])] =
            imported.groups.map { ($0.name, $0.resources) }
            + imported.resources.map(\.name).filter { !grouped.contains($0) }.map { ($0, [$0]) }
        return lists.map { name, members in
            AddressSet(
                name: name,
                members: imported.resources.filter { members.contains($0.name) },
                score: imported.locations.first { members.contains($0.resource) }?.score ?? Score(0)
            )
        }
    }

    func virtualIP(at address: IPAddress?) -> VirtualIP? { members.first { $0.virtualAddress == address }?.virtualIP }
}

extension Resource {
    var virtualIP: VirtualIP? { if case .virtualIP(let virtual) = kind { virtual } else { nil } }
}

extension ClusterConfiguration {
    func resources(at addresses: Set<IPAddress>) -> [Resource] {
        resources.filter { $0.virtualAddress.map(addresses.contains) == true }
    }

    /// The groups and single resources that have these addresses, sorted.
    func placementTargets(of addresses: Set<IPAddress>) -> [ResourceName] {
        Set(resources(at: addresses).map { group(with: $0.name)?.name ?? $0.name }).sorted()
    }
}
