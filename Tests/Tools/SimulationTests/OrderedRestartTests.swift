import AdminAPI
import ClusterModel
import Primitives
import Testing

@testable import Simulation

/// `client` must stop while `solo` is down, and only its stickiness keeps it from the node that it prefers.
@Suite
struct OrderedRestartTests {
    private var site: Site
    private let home: NodeID
    private let preferred: NodeID

    init() throws {
        site = try Site()
        let home = try #require(site.cluster.places(of: "client").first)
        (self.home, preferred) = (home, try #require(site.others.first { $0 != home }))
        try edit(.addLocation(resource: "client", node: "n\(preferred.rawValue)", score: Score(50), id: nil))
        try #require(site.stopped.isEmpty)
    }

    private mutating func edit(_ edit: ConfigurationEdit) throws {
        try #require(try site.outcome(of: .edit(edit, expected: nil), on: home) == nil)
        try site.run(5)
    }

    @Test
    mutating func `It restarts in place when its prerequisite moves`() throws {
        try #require(try site.outcome(of: .move(resource: "solo", to: "n\(preferred.rawValue)"), on: home) == nil)
        try site.run(5)
        #expect(site.stopped == ["client", "solo"] && site.cluster.places(of: "client") == [home])
    }

    @Test
    mutating func `It restarts in place when its prerequisite fails over`() throws {
        site.isolateHolder()
        try site.run(30)
        #expect(site.stopped.contains("client") && site.cluster.places(of: "client") == [home])
    }

    @Test
    mutating func `It is placed afresh after its prerequisite was disabled`() throws {
        for isEnabled in [false, true] { try edit(.setEnabled(resources: ["solo"], enabled: isEnabled)) }
        #expect(site.cluster.places(of: "client") == [preferred])
    }
}
