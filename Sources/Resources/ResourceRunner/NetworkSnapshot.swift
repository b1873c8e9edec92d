internal import ClusterModel
internal import ConfigurationSchema
internal import Netlink
internal import Primitives

/// This node's interfaces and addresses at one moment, and what follows from them for virtual IPs.
struct NetworkSnapshot {
    /// An address and its interface.
    typealias Binding = (link: Link, address: InterfaceAddress)

    /// Where a virtual IP can go, or why it cannot.
    enum Choice {
        case usable(Binding)
        /// The node's circumstances prevent it.
        case obstructed(String)
        /// The definition is wrong on any node.
        case invalid(String)
    }

    var links: [Link]
    var addresses: [InterfaceAddress]

    /// Where an address is configured now.
    func binding(of address: IPAddress) -> Binding? {
        guard let present = addresses.first(where: { $0.address == address }),
            let link = links.first(where: { $0.index == present.link })
        else { return nil }
        return (link, present)
    }

    /// Nil if the link cannot carry probes now.
    func origin(on index: UInt32, allVirtual: Set<IPAddress>) -> ProbeOrigin? {
        links.first { $0.index == index }
            .flatMap { ProbeOrigin($0, links: links, addresses: addresses, virtual: allVirtual) }
    }

    /// Where a start would put a virtual IP.
    func choose(_ virtual: VirtualIP) -> Choice {
        do throws(InterfaceChoice.Failure) {
            let binding: Binding = try InterfaceChoice.find(
                virtual.address,
                prefix: virtual.prefix,
                named: virtual.interface,
                links: links,
                addresses: addresses
            )
            return binding.link.obstacle.map { .obstructed($0) } ?? .usable(binding)
        } catch {
            switch error {
            case .invalidPrefix: return .invalid(error.description)
            case .noSuchInterface: return .obstructed(error.description)
            case .noSubnet, .narrowNetmask:
                // An interface that is down keeps its IPv4 addresses, and is the likelier cause.
                let down: Link? = links.first { !$0.isUp && !covering(virtual.address, on: $0.index).isEmpty }
                return .obstructed(down?.obstacle ?? error.description)
            }
        }
    }

    /// Why this node cannot serve a virtual IP.
    ///
    /// A holder is judged on the link that has the address.
    func obstacle(to virtual: VirtualIP, isHeld: Bool) -> String? {
        if isHeld, let binding = binding(of: virtual.address) { return binding.link.obstacle }
        if case .obstructed(let reason) = choose(virtual) { return reason }
        return nil
    }

    /// How a virtual IP is added.
    ///
    /// By default it never becomes a source address.
    func settings(
        for virtual: VirtualIP,
        at binding: Binding,
        allVirtual: Set<IPAddress>,
        lifetime: UInt32? = nil
    ) -> AddressSettings {
        let options: VirtualIPOptions = virtual.options ?? VirtualIPOptions()
        let own: [InterfaceAddress] = covering(virtual.address, on: binding.link.index)
            .filter { !allVirtual.contains($0.address) }
        // A more specific route of the virtual IP would win over that of the node's own address.
        let isCovered: Bool = own.contains { $0.prefix < binding.address.prefix }
        // An IPv6 address passes its lifetime on to the route that it shares with the node's own address.
        let sharesRoute: Bool =
            lifetime != nil && virtual.address.family == .v6 && own.contains { $0.prefix == binding.address.prefix }
        var settings: AddressSettings = AddressSettings()
        settings.lifetime = lifetime
        settings.label = options.wholeLabel ?? options.label.map { "\(binding.link.name):\($0)" }
        settings.broadcast = options.broadcast ?? .highest
        settings.preferredLifetime = options.preferredLifetime ?? 0
        settings.hasPrefixRoute = !(options.noPrefixRoute ?? isCovered) && !sharesRoute
        settings.detectsDuplicates = virtual.address.family == .v6 && options.noDAD == false
        return settings
    }

    /// Whether an IPv4 virtual IP precedes the node's own address, as the primary of its subnet or the first of its link.
    func displacesOwnAddress(_ present: InterfaceAddress, allVirtual: Set<IPAddress>) -> Bool {
        guard present.address.family == .v4, !present.isSecondary else { return false }
        let own: [InterfaceAddress] = addresses.filter {
            $0.link == present.link && $0.address.family == .v4 && $0.isGlobal
                && ($0.address == present.address || !allVirtual.contains($0.address))
        }
        // A virtual IP in a subnet of its own stays, because its removal would delete the routes through that subnet.
        let isFirst: Bool =
            own.first?.address == present.address
            && own.dropFirst().contains {
                !$0.isSecondary
                    && (present.prefix == 32 || $0.address.shares(prefix: Int($0.prefix), with: present.address))
            }
        if isFirst { return true }
        return covering(present.address, on: present.link).contains {
            $0.isSecondary && $0.prefix == present.prefix && !allVirtual.contains($0.address)
        }
    }

    /// The addresses by which other hosts may know this node.
    func ownAddresses(allVirtual: Set<IPAddress>) -> [IPAddress] {
        let loopback: Set<UInt32> = Set(links.filter(\.isLoopback).map(\.index))
        let lasting: [InterfaceAddress] = addresses.filter {
            $0.isGlobal && !$0.isTemporary && !$0.isDuplicate && !loopback.contains($0.link)
        }
        // IPv4 keeps the kernel's order, in which an additional address follows the interface's first.
        var seen: Set<IPAddress> = allVirtual
        let own: [IPAddress] = lasting.map(\.address).filter { seen.insert($0).inserted }
        let ordered: [IPAddress] = own.filter { $0.family == .v4 } + own.filter { $0.family != .v4 }.sorted()
        return Array(ordered.prefix(ConfigurationLimits.nodeAddresses))
    }

    /// A link and all that carry its traffic: its parent, its ports, and theirs.
    func stack(under index: UInt32) -> Set<UInt32> {
        var stack: Set<UInt32> = [index]
        for _ in 0..<[Link].deepestStack {
            let before: Int = stack.count
            for link in links {
                if let master = link.master, stack.contains(master) { stack.insert(link.index) }
                if let parent = link.parent, stack.contains(link.index) { stack.insert(parent) }
            }
            if stack.count == before { break }
        }
        return stack
    }

    /// The other addresses of a link whose subnets contain an address.
    func covering(_ address: IPAddress, on link: UInt32) -> [InterfaceAddress] {
        addresses.filter {
            $0.link == link && $0.address != address && $0.address.shares(prefix: Int($0.prefix), with: address)
        }
    }
}

extension Link {
    /// Why the link carries no traffic; nil if it does.
    var obstacle: String? {
        if !isUp { return "the interface \(name) is down" }
        return hasCarrier ? nil : "the interface \(name) has no carrier"
    }
}
