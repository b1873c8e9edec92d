import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState
import Testing

@testable import RequestCore
@testable import Simulation

/// Moves, bans and edits of the group `shop`, sent as an operator's requests.
@Suite
struct GroupMoveTests {
    private var site: Site
    private let home: NodeID
    private let other: NodeID

    init() throws {
        site = try Site(nodes: 2, onLeader: true) {
            $0.configuration.colocations = []
            $0.configuration.groups = [ResourceGroup(name: "shop", resources: ["vip", "app"])]
            $0.configuration.properties.startFailureIsFatal = true
        }
        (home, other) = (site.holder, site.others[0])
    }

    private var places: [NodeID] { site.cluster.places(of: "vip") + site.cluster.places(of: "app") }
    private var orders: [StandingOrder] { site.cluster.state.standingOrders ?? [] }

    private func name(_ node: NodeID) -> NodeName { "n\(node.rawValue)" }

    private mutating func request(_ request: AdminRequest) throws {
        let failure = try site.outcome(of: request, on: other)
        try #require(failure == nil, "\(String(describing: site.cluster.observer.lastResponse))")
    }

    private mutating func edit(_ edit: ConfigurationEdit) throws {
        try request(.edit(edit, expected: nil))
        try site.run(5)
    }

    private mutating func prefer(_ resource: ResourceName, _ score: Int) throws {
        try edit(.addLocation(resource: resource, node: name(home), score: Score(score), id: nil))
    }

    @Test
    mutating func `A move ends when the whole group runs, whose stickiness then keeps it there`() throws {
        try prefer("shop", 150)
        try request(.move(resource: "shop", to: name(other)))
        #expect(places == [other, other])
        try site.run(10)
        #expect(places == [other, other] && orders.isEmpty)
    }

    @Test(arguments: [("solo", []), ("client", ["app", "client"]), ("disk", ["app"])])
    mutating func `A member restarts the later ones if it has to start`(added: String, stopped: [String]) throws {
        try edit(.deleteConstraint(id: "after"))
        var disk = Resource(name: "disk", kind: .process(.init(command: ["/bin/disk"])))
        disk.enabled = false
        try edit(.createResource(disk))
        var wanted = try site.cluster.state.configuration.applying(
            .addToGroup(group: "shop", resources: [added], place: .before("app"))
        )
        if added == "disk" { wanted = try wanted.applying(.setEnabled(resources: [added], enabled: true)) }
        try edit(.replaceAll(wanted))
        #expect(site.stopped == stopped)
        #expect(places == [home, home] && site.cluster.places(of: added) == [home])
    }

    @Test
    mutating func `A group leaves the instance of its primary that an order stops`() throws {
        try edit(.deleteConstraint(id: "after"))
        for clone in ["bus", "api"] {
            let resource = Resource(name: clone, kind: .process(.init(command: ["/bin/\(clone)"])))
            try edit(.createClone(resource, ResourceClone(of: clone)))
        }
        var wanted = site.cluster.state.configuration
        wanted.orders = (wanted.orders ?? []) + [OrderConstraint(id: "bus-first", first: "bus", then: "api")]
        wanted.colocations.append(ColocationConstraint(id: "by-api", resource: "vip", with: "api", score: .infinity))
        try edit(.replaceAll(wanted))
        try #require(places == [home, home])
        try request(.ban(resource: "bus", node: name(home), for: nil))
        try site.run(10)
        #expect(places == [other, other])
        try request(.clear(resource: "bus"))
        try site.run(10)
        #expect(places == [other, other] && site.cluster.places(of: "api:\(name(home))") == [home])
    }

    @Test(arguments: ["shop", "vip", "app"])
    mutating func `A move fails if a later member cannot start`(moved: String) throws {
        let (responses, target) = (site.cluster.observer.responses, other)
        SimulatedRequests.submit(.move(resource: moved, to: name(other)), 0, &site.cluster)
        try site.cluster.run(for: .seconds(10)) { $0.places(of: "app") == [target] }
        _ = site.cluster.inject(Fault(.failsToStart, at: 0, node: other, other: other, length: 20_001, amount: 1000))
        try site.run(15)
        try #require(site.cluster.observer.responses == responses + 1)
        let kind: AdminFailure.Kind? =
            if case .failed(let failure)? = site.cluster.observer.lastResponse { failure.kind } else { nil }
        #expect(kind == .failed && places == [home, home])
    }

    @Test
    mutating func `A repeated move fails again while a member that is not critical stays down`() throws {
        var app = try #require(site.cluster.state.configuration.resource(named: "app"))
        app.critical = false
        try edit(.replaceResource(app))
        let target = other
        SimulatedRequests.submit(.move(resource: "shop", to: name(other)), 0, &site.cluster)
        try site.cluster.run(for: .seconds(10)) { $0.places(of: "app") == [target] }
        _ = site.cluster.inject(Fault(.failsToStart, at: 0, node: other, other: other, length: 20_001, amount: 1000))
        try site.run(5)
        try #require(places == [other])
        #expect(try site.outcome(of: .move(resource: "shop", to: name(other)), on: home) == .failed)
    }

    @Test(arguments: [(1000, 1024), (1_000_000, 1_000_000)], ["shop", "app"])
    mutating func `A move against a preference stays until it is cleared`(scores: (Int, Int), moved: String) throws {
        try prefer("shop", scores.0)
        try request(.move(resource: moved, to: name(other)))
        try request(.restart(resource: "shop", node: nil))
        try site.run(10)
        #expect(places == [other, other] && orders.map(\.score) == [Score(scores.1)])
        try request(.clear(resource: "shop"))
        try site.run(10)
        #expect(places == [home, home] && orders.isEmpty)
    }

    @Test
    mutating func `What a move leaves is enough without the stickiness of a deleted member`() throws {
        try prefer("shop", 300)
        try request(.move(resource: "shop", to: name(other)))
        try edit(.deleteResource("app"))
        #expect(site.cluster.places(of: "vip") == [other])
    }

    @Test
    mutating func `What a move leaves yields to a higher score, and then ends`() throws {
        try prefer("shop", 1000)
        try request(.move(resource: "shop", to: name(other)))
        try prefer("app", 1001)
        #expect(places == [home, home] && orders.isEmpty)
    }

    @Test
    mutating func `A move does not take a group from under an unmanaged member`() throws {
        try edit(.setManaged(resources: ["app"], managed: false))
        let failure = try site.outcome(of: .move(resource: "shop", to: name(other)), on: home)
        #expect(failure == .failed && site.stopped.isEmpty)
    }

    @Test(arguments: [0, 1, 2], [true, false])
    mutating func `Bans and moves stay with the group when its first member leaves`(kind: Int, deletes: Bool) throws {
        try prefer("shop", 1000)
        let requests: [AdminRequest] = [
            .ban(resource: "shop", node: name(home), for: nil), .move(resource: "shop", to: name(other)),
            .move(resource: "shop", to: name(other), for: .time(60_000)),
        ]
        try request(requests[kind])
        try edit(deletes ? .deleteResource("vip") : .removeFromGroup(group: "shop", resources: ["vip"]))
        #expect(site.cluster.places(of: "app") == [other])
        #expect(site.cluster.state.resolvedOrders.map(\.resource) == ["app"])
        try edit(.removeFromGroup(group: "shop", resources: []))
        #expect(orders.map(\.resource) == ["app"])
    }

    @Test
    func `Below protocol level 6, a file with group objects is stored as older nodes understand it`() throws {
        var old = try Site { ($0.clusterLevel, $0.levels[NodeID(1)], $0.configuration.colocations) = (5, 5, []) }
        var wanted = old.cluster.state.configuration
        wanted.groups = [ResourceGroup(name: "shop", resources: ["vip", "app"])]
        wanted = try wanted.applying(.addLocation(resource: "shop", node: "n1", score: Score(1), id: "l"))
        wanted.groups?[0].ordered = false
        try #require(try old.outcome(of: .edit(.replaceAll(wanted), expected: nil), on: NodeID(2)) == nil)
        try old.run(1)
        let stored = old.cluster.state.configuration
        #expect(stored.level <= 5 && stored.locations.last?.resource == "vip")
        #expect(String(describing: old.cluster.observer.lastResponse).contains("resource meta shop ordered=false"))
    }

    @Test
    mutating func `A member of an unordered group is restarted, disabled and enabled alone`() throws {
        var wanted = site.cluster.state.configuration
        wanted.groups?[0].ordered = false
        try edit(.replaceAll(wanted))
        try request(.restart(resource: "vip", node: nil))
        try site.run(5)
        for isEnabled in [false, true] { try edit(.setEnabled(resources: ["vip"], enabled: isEnabled)) }
        #expect(site.stopped == ["vip"] && places == [home, home])
        try request(.restart(resource: "shop", node: nil))
        try site.run(5)
        #expect(site.stopped == ["app", "vip"] && places == [home, home])
    }
}
