import ClusterModel
import Primitives

/// One of the set-ups in the quorum guide, with a number of nodes.
public struct SiteSetup: Hashable, Sendable, CustomStringConvertible {
    /// What happens to a lost node.
    enum Fencing: String, Sendable {
        case devices
        case noDevices = "no-devices"
        /// `stonith-enabled=false`.
        case disabled = "unfenced"
    }

    let fencing: Fencing
    let nodes: Int
    var lastNodeServes: Bool = false
    /// Whether the last node is a witness.
    var hasWitness: Bool = false
    /// Whether the database's agent keeps no knowledge of its own.
    var offersAnyReplica: Bool = false

    /// Every set-up of the guide, on two and three nodes.
    public static let all: [SiteSetup] =
        [false, true].flatMap { lastNodeServes in
            [(Fencing.devices, 2), (.devices, 3), (.noDevices, 2), (.noDevices, 3), (.disabled, 2)].map {
                SiteSetup(fencing: $0, nodes: $1, lastNodeServes: lastNodeServes)
            }
        } + [SiteSetup(fencing: .devices, nodes: 3, hasWitness: true)]
        + [(Fencing.devices, 2), (.devices, 3), (.noDevices, 2)].map {
            SiteSetup(fencing: $0, nodes: $1, offersAnyReplica: true)
        }

    /// Its name, such as `devices-2+last-node-serves`.
    public var description: String {
        "\(fencing.rawValue)-\(nodes)" + (lastNodeServes ? "+last-node-serves" : "") + (hasWitness ? "+witness" : "")
            + (offersAnyReplica ? "+any-replica" : "")
    }

    /// Whether both nodes may accept changes while they do not hear each other.
    var splits: Bool { nodes == 2 && (fencing == .disabled || fencing == .noDevices && lastNodeServes) }

    /// The cluster of such a site; what the guide leaves to the site is drawn.
    func options(spares: Int, using random: inout SeededGenerator) -> ClusterOptions {
        var list: [Node] = (1...nodes).map { Self.node(named: "n\($0)", id: NodeID(UInt8($0)), host: $0) }
        if hasWitness { list[nodes - 1].role = .witness }
        var configuration: ClusterConfiguration = ClusterConfiguration(name: "site", nodes: list)
        configuration.properties.stonithEnabled = fencing != .disabled
        configuration.properties.lastNodeServes = lastNodeServes ? true : nil
        configuration.resources = [ClusterOptions.address(SiteService.address.name, 100)]
        // Many sites that come from keepalived have nothing but addresses.
        if !lastNodeServes || random.hits(perMille: 600) {
            configuration.resources += [
                ClusterOptions.process(SiteService.application.name), SimulatedDatabase.resource,
            ]
            configuration.clones = [ResourceClone(of: SimulatedDatabase.resource.name, promoted: 1)]
        }
        if fencing == .devices {
            configuration.fenceDevices = list.map(ClusterOptions.device)
            if Bool.random(using: &random) { configuration.properties.fencedNodes = .off }
            if random.hits(perMille: 250) { configuration.properties.priorityFencingDelay = 5000 }
            configuration.resources[0].priority = Score(1)
        }
        var options: ClusterOptions = ClusterOptions(configuration)
        (options.spares, options.checksDevices, options.checksInvariants) = (spares, fencing == .devices, false)
        options.machines.clockErrorPercent = 0
        options.fenceDelay = 300_000_000...1_200_000_000
        options.bootDelay = 100_000_000...500_000_000
        options.hardware.bootsAfterEveryFence = false
        options.hardware.powerOffTime = .seconds(Int.random(in: 0...3, using: &random))
        options.hardware.bootTime = .seconds(Int.random(in: 1...10, using: &random))
        return options
    }

    static func node(named name: NodeName, id: NodeID, host: Int) -> Node {
        Node(id: id, name: name, addresses: [IPAddress(bytes: [10, 0, 1, UInt8(host)])].compactMap(\.self))
    }
}

/// What the clients of a site use.
enum SiteService: CaseIterable, Sendable {
    /// A virtual IP that is tied to nothing.
    case address
    /// A process that must not run twice.
    case application
    case database

    var name: ResourceName {
        switch self {
        case .address: "vip"
        case .application: "app"
        case .database: "db"
        }
    }
}
