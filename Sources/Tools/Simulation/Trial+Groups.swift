import ClusterModel
import Primitives

extension Trial {
    /// Seeds below it have no virtual IP that waits for its dependent.
    static let firstAddressGroupSeed: UInt64 = 7_100_000_000
    /// Below this seed, leadership and splits disregard which node serves, and nothing is kept without a leader.
    static let firstServingSeed: UInt64 = 8_000_000_000
    /// Seeds from here on draw from every feature.
    public static let firstCompleteSeed: UInt64 = firstServingSeed
}

extension ClusterOptions {
    /// In one run of three, adds a virtual IP and a process that is colocated with it and ordered after it.
    mutating func drawAddressGroup(seed: UInt64, isMixed: Bool) {
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0x6209_0000)
        guard seed >= Trial.firstAddressGroupSeed, !isMixed, Int.random(in: 0..<3, using: &random) == 0 else { return }
        configuration.resources += [Self.address("shop-ip", 110), Self.process("shop")]
        configuration.colocations.append(.init(id: "shop-with-ip", resource: "shop", with: "shop-ip", score: .infinity))
        configuration.orders =
            (configuration.orders ?? []) + [.init(id: "ip-then-shop", first: "shop-ip", then: "shop")]
    }
}
