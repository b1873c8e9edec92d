public import ClusterModel
public import Primitives

/// A leader's update of what holders of virtual IPs may be relying on (docs/internals/safety.md).
public struct AddressRecords: Hashable, Codable, Sendable {
    /// The lowest protocol level with these records, and with addresses that outlast a lease.
    public static let protocolLevel: UInt8 = 6

    /// The configuration that it was decided for; it has no effect under another.
    public var version: ConfigurationVersion
    /// The new value of `ClusterState.fencedAddresses`.
    public var fenced: [ResourceName]
    /// The resources whose holders have removed their former addresses.
    public var vacated: [ResourceName]

    /// Creates an update.
    public init(version: ConfigurationVersion, fenced: [ResourceName], vacated: [ResourceName]) {
        (self.version, self.fenced, self.vacated) = (version, fenced, vacated)
    }
}

extension ClusterState {
    /// For each resource whose address may still be active as part of another resource, that other resource.
    public var addressesInUse: [ResourceName: ResourceName] {
        var result: [ResourceName: ResourceName] = [:]
        for (former, assignment) in assignments {
            guard let addresses: [IPAddress] = assignment.formerAddresses else { continue }
            for resource in configuration.addressUnits
            where resource.name != former && resource.virtualAddress.map(addresses.contains) == true {
                result[resource.name] = min(former, result[resource.name] ?? former)
            }
        }
        return result
    }

    /// The nodes that a virtual IP is assigned to; several only if it is cloned.
    public func holders(of address: ResourceName) -> [NodeID] {
        configuration.unitNames(of: address).compactMap { assignments[$0]?.node }
    }

    mutating func update(_ records: AddressRecords) {
        guard records.version == version else { return }
        fencedAddresses = records.fenced.isEmpty ? nil : records.fenced
        for name in records.vacated { assignments[name]?.formerAddresses = nil }
    }

    /// Records the addresses that assigned resources have lost by a change or by their deletion.
    mutating func noteFormerAddresses(since former: ClusterConfiguration) {
        guard protocolLevel >= AddressRecords.protocolLevel else { return }
        for resource in former.addressUnits {
            guard let address: IPAddress = resource.virtualAddress,
                let assignment: Assignment = assignments[resource.name],
                configuration.resource(named: resource.name)?.virtualAddress != address
            else { continue }
            assignments[resource.name]?.formerAddresses =
                (assignment.formerAddresses ?? []).filter { $0 != address } + [address]
        }
    }
}

extension Resource {
    /// The address of a virtual IP.
    public var virtualAddress: IPAddress? {
        if case .virtualIP(let virtual) = kind { virtual.address } else { nil }
    }

    /// The address of a virtual IP, also of one that the distribution's agent runs.
    public var heldAddress: IPAddress? {
        switch kind {
        case .virtualIP(let specification): specification.address
        case .ocf(let agent) where agent.provider == "heartbeat" && ["IPaddr", "IPaddr2"].contains(agent.type):
            // In another network namespace the same address is a different one.
            (agent.parameters["network_namespace"] ?? "").isEmpty
                ? agent.parameters["ip"].flatMap { IPAddress($0) } : nil
        case .ocf, .process, .systemd: nil
        }
    }
}

extension Endpoint {
    /// Whether a bind to this endpoint gets the clients of an address.
    public func accepts(_ other: IPAddress) -> Bool {
        address == other || address.family == other.family && address.isUnspecified
    }
}
