import ClusterModel
import ConfigurationSchema
import ImportReport
import Primitives

/// Turns address groups into virtual IPs, groups and location constraints.
struct ResourceBuilder {
    /// Each member has the stickiness, so that any can be deleted.
    ///
    /// A group has their sum, which must stay below one
    /// step of priority, and with `nopreempt` below INFINITY.
    private static let mostStickyMembers: Int = 32

    private(set) var resources: [Resource] = []
    private(set) var groups: [ResourceGroup] = []
    private(set) var locations: [LocationConstraint] = []
    private var usedNames: Set<String>
    private let existingAddresses: Set<IPAddress>
    private let capacity: Int

    init(beside existing: ClusterConfiguration) {
        let groupNames: [String] = (existing.groups ?? []).map(\.name) + (existing.clones ?? []).map(\.name)
        usedNames = Set(existing.resources.map(\.name) + groupNames)
        existingAddresses = existing.virtualAddresses
        capacity = ConfigurationLimits.resources - existing.resources.count
    }

    /// Returns the name of the new resource or group, if there is one.
    mutating func add(_ group: AddressGroup, _ election: Election, _ report: inout Report) -> ResourceName? {
        var members: [ResourceName] = []
        let addresses: [(address: VRRPAddress, instance: VRRPInstance)] = Self.addresses(of: group, &report)
        for (address, instance) in addresses {
            let ip: IPAddress = address.virtualIP.address
            if existingAddresses.contains(ip) {
                report.add(.missing, address.origin, "\(ip)", "the CIB already has this virtual IP")
                continue
            }
            guard resources.count < capacity else {
                let reason: String = "a cluster has at most \(ConfigurationLimits.resources) resources"
                report.add(.missing, address.origin, "\(ip)", reason)
                continue
            }
            let name: ResourceName = Self.claim(
                instance.name,
                suffix: instance.addresses.count > 1 ? "-\(ip)" : "",
                among: &usedNames
            )
            var resource: Resource = Resource(name: name, kind: .virtualIP(address.virtualIP))
            resource.stickiness = election.stickiness.map { members.count < Self.mostStickyMembers ? $0 : Score(0) }
            Self.validate(resource, address.origin, &report)
            resources.append(resource)
            members.append(name)
        }
        guard let first: ResourceName = members.first else { return nil }
        if members.count > 1 {
            let name: ResourceName = Self.claim(
                group.syncGroupName ?? group.members[0].instance.name,
                suffix: "",
                among: &usedNames
            )
            groups.append(ResourceGroup(name: name, resources: members))
            groups[groups.count - 1].ordered = false
        }
        let groupName: ResourceName? = members.count > 1 ? groups.last?.name : nil
        locations += election.scores.map { node, score in
            var location: LocationConstraint = .init(
                id: "location-\(first)-\(node)",
                resource: first,
                node: node,
                score: score
            )
            location.group = groupName
            return location
        }
        return groupName ?? first
    }

    /// One definition of each address, reconciled between the nodes.
    private static func addresses(
        of group: AddressGroup,
        _ report: inout Report
    ) -> [(address: VRRPAddress, instance: VRRPInstance)] {
        var result: [(address: VRRPAddress, instance: VRRPInstance)] = []
        var positions: [IPAddress: Int] = [:]
        var routers: [IPAddress: Set<Int>] = [:]
        for member in group.members {
            for address in member.instance.addresses {
                let ip: IPAddress = address.virtualIP.address
                routers[ip, default: []].insert(member.router)
                guard let position: Int = positions[ip] else {
                    positions[ip] = result.count
                    result.append((address, member.instance))
                    continue
                }
                reconcile(&result[position].address, with: address, &report)
            }
        }
        let routerCount: Int = Set(group.members.map(\.router)).count
        for (address, _) in result where routers[address.virtualIP.address]?.count != routerCount {
            let reason: String = "only some nodes have it in this instance; now it moves with the other addresses"
            report.add(.warning, address.origin, "\(address.virtualIP.address)", reason)
        }
        return result
    }

    private static func reconcile(_ kept: inout VRRPAddress, with other: VRRPAddress, _ report: inout Report) {
        let element: String = "\(other.virtualIP.address)"
        if kept.virtualIP.interface != nil, kept.virtualIP.interface != other.virtualIP.interface {
            kept.virtualIP.interface = nil
            let reason: String =
                "its interface differs between nodes, so each uses the one with an address in its subnet"
            report.add(.warning, other.origin, element, reason)
        }
        var comparable: VirtualIP = other.virtualIP
        comparable.interface = kept.virtualIP.interface
        if comparable != kept.virtualIP {
            let reason: String = "its options differ from \(kept.origin.file):\(kept.origin.line), which apply"
            report.add(.missing, other.origin, element, reason)
        }
    }

    private static func validate(_ resource: Resource, _ origin: Origin, _ report: inout Report) {
        var configuration: ClusterConfiguration = ClusterConfiguration(name: "cluster", nodes: [])
        configuration.resources = [resource]
        for problem in configuration.validate() where problem.place.section == .resources {
            report.add(.fault, origin, problem.place.label, problem.text, problem.remedy)
        }
    }

    /// A valid, unused name.
    ///
    /// The stem is shortened to leave space for the suffix and a counter.
    static func claim(_ stem: String, suffix: String, among usedNames: inout Set<String>) -> ResourceName {
        func sanitized(_ text: String) -> String {
            String(text.unicodeScalars.map { NameRule.violation("a\($0)") == nil ? Character($0) : "_" })
        }
        let start: Substring = sanitized(stem).drop { !$0.isLetter && !$0.isNumber }
        let space: Int = NameRule.longest - suffix.count - "-1000".count
        let base: String = (start.isEmpty ? "vip" : start.prefix(space)) + sanitized(suffix)
        var name: String = base
        var counter: Int = 1
        while !usedNames.insert(name).inserted {
            counter += 1
            name = "\(base)-\(counter)"
        }
        return name
    }
}
