import AdminAPI
import ClusterModel
import NodeCore
import Primitives
import ReplicatedState
import Testing

@testable import Simulation

/// A replica that missed writes is never promoted.
@Suite
struct PromotionBarTests {
    private let role = UnitName.promotions(of: ClusterOptions.copied, 1)[0]

    private func pair() throws -> (site: Site, primary: NodeID, bar: PromotionBar) {
        let site = try Site(nodes: 2) {
            $0.addClone(promoted: 1, notifies: true)
            $0.configuration.colocations = []
            $0.configuration.properties.fencedNodes = .off
        }
        let primary = try #require(site.cluster.places(of: role).first)
        let peer = try #require(site.cluster.voters.first { $0 != primary })
        return (site, primary, PromotionBar(resource: ClusterOptions.copied, node: peer, token: 1))
    }

    private func commits(_ update: PromotionBar.Update, on node: NodeID, _ site: inout Site) throws -> Bool {
        try site.outcome(of: .updatePromotionBars(update), on: node) == nil
    }

    @Test
    func `The stale node is not promoted when the primary dies, until its bar is lifted`() throws {
        var (site, primary, bar) = try pair()
        #expect(try commits(.set(bar, source: primary), on: primary, &site))
        site.cluster.configure { $0.resources[0].priority = Score(3) }
        try site.run(1)
        #expect(site.core(of: bar.node)?.state.promotionBarFindings.map(\.code) == [.replicaStale])
        site.cluster.powerOff(primary)
        site.host(primary).isHeldDown = true
        #expect(try !site.starts(role, within: 30))
        #expect(site.cluster.places(of: "solo") == [bar.node])
        #expect(try commits(.lift([bar]), on: bar.node, &site) && site.starts(role, within: 10))
    }

    @Test
    func `Only the first of two nodes bars the other, and a secondary cannot bar the primary`() throws {
        var (site, primary, bar) = try pair()
        let reverse = PromotionBar(resource: bar.resource, node: primary, token: 2)
        #expect(try !commits(.set(reverse, source: bar.node), on: bar.node, &site))
        #expect(try commits(.set(bar, source: primary), on: primary, &site))
        site.cluster.powerOff(primary)
        site.host(primary).isHeldDown = true
        try site.run(20)
        #expect(try !commits(.set(reverse, source: bar.node), on: bar.node, &site))
        #expect(site.core(of: bar.node)?.state.promotionBars == [bar])
    }

    @Test
    func `A move does not demote the primary for a stale node`() throws {
        var (site, primary, bar) = try pair()
        let name = "n\(bar.node.rawValue)"
        #expect(try site.outcome(of: .move(resource: role, to: name, for: .time(600_000)), on: primary) == nil)
        site.cluster.configure { $0.nodes[Int(bar.node.rawValue) - 1].standby = true }
        try site.run(20)
        try #require(site.cluster.places(of: role) == [primary])
        #expect(try commits(.set(bar, source: primary), on: primary, &site))
        site.cluster.configure { $0.nodes[Int(bar.node.rawValue) - 1].standby = false }
        let stops = site.cluster.stops(of: role)
        try site.run(20)
        #expect(site.cluster.stops(of: role) == stops && site.cluster.places(of: role) == [primary])
        #expect(try site.outcome(of: .move(resource: role, to: name, for: nil), on: primary) == .refused)
    }

    @Test
    func `A late request does not lift a newer bar`() throws {
        var (site, primary, bar) = try pair()
        let newer = PromotionBar(resource: bar.resource, node: bar.node, token: 2)
        for update in [PromotionBar.Update.set(bar, source: primary), .set(newer, source: primary), .lift([bar])] {
            #expect(try commits(update, on: primary, &site))
        }
        try site.run(1)
        #expect(site.core(of: primary)?.state.promotionBars == [newer])
    }
}
