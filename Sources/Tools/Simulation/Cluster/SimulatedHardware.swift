import Primitives

/// The delays and losses of healthy hardware, which last for a whole run.
public struct SimulatedHardware: Sendable {
    /// How long a BMC takes to cut the power after it has accepted the command.
    public var powerOffTime: Duration = .zero
    /// The time from power-on to the start of the agent.
    public var bootTime: Duration = .zero
    /// How long a switch port forwards nothing after its carrier has returned, as with spanning tree.
    public var portDelay: Duration = .zero
    /// How many of 1,000 probes of an address are lost.
    public var lostProbes: Int = 0
    /// Whether the switch answers broadcast ARP with the hardware address of the last holder.
    public var cachesARP: Bool = false
    /// Whether a fenced host boots whatever becomes of the node that fenced it, and whatever `stonith-action` is.
    var bootsAfterEveryFence: Bool = true

    /// Hardware without delays or losses.
    public init() {}

    init(seed: UInt64) {
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0x4A2D_3A2E)
        if random.hits(perMille: 250) { powerOffTime = .seconds(Int.random(in: 2...8, using: &random)) }
        if random.hits(perMille: 100) { bootTime = .seconds(Int.random(in: 60...180, using: &random)) }
        if random.hits(perMille: 125) { portDelay = .seconds(30) }
        if random.hits(perMille: 500) { lostProbes = Int.random(in: 10...200, using: &random) }
        cachesARP = random.hits(perMille: 250)
    }
}

/// The switch ports of a host: when they begin to forward, and what each end has learned.
struct SwitchPorts: Sendable {
    /// Until when a fault outside the host blocks each port.
    struct Outage: Sendable {
        var heartbeats: TrueTime = 0
        var service: TrueTime = 0
        var bmc: TrueTime = 0
    }

    var outage: Outage = Outage()
    private var heartbeatsReady: TrueTime = 0
    private var serviceReady: TrueTime = 0
    /// The addresses that the switch's ARP cache attributes to this host.
    var cached: Set<IPAddress> = []
    var prober: SimulatedProber = SimulatedProber()

    var heartbeatsFrom: TrueTime { max(heartbeatsReady, outage.heartbeats) }
    var serviceFrom: TrueTime { max(serviceReady, outage.service) }

    mutating func hostBoots(at time: TrueTime, _ hardware: SimulatedHardware) {
        heartbeatsReady = time + hardware.portDelay.nanoseconds
        serviceReady = heartbeatsReady
    }

    mutating func carrierReturns(at time: TrueTime, _ hardware: SimulatedHardware) {
        prober.noteOutage()
        if hardware.portDelay > .zero { serviceReady = time + hardware.portDelay.nanoseconds }
    }
}
