import ClusterModel
import Primitives

extension ClusterOptions {
    /// In one run of three, adds a virtual IP and a process that is colocated with it and ordered after it.
    mutating func drawAddressGroup(seed: UInt64, isMixed: Bool) {
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0x6209_0000)
        guard !isMixed, Int.random(in: 0..<3, using: &random) == 0 else { return }
        configuration.resources += [Self.address("shop-ip", 110), Self.process("shop")]
        configuration.colocations.append(.init(id: "shop-with-ip", resource: "shop", with: "shop-ip", score: .infinity))
        configuration.orders =
            (configuration.orders ?? []) + [.init(id: "ip-then-shop", first: "shop-ip", then: "shop")]
    }
}
