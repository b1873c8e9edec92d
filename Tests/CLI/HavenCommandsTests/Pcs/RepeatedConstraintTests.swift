import AdminAPI
import ClusterModel
import Testing

@Suite
struct RepeatedConstraintTests {
    private let cluster = CommandLineHarness()

    init() {
        for name in ["disk", "db"] { cluster.run("resource create \(name) Dummy --group store") }
        cluster.run("resource create shop Dummy")
    }

    @Test(arguments: [
        "colocation add shop with store", "colocation add shop with store -INFINITY", "order store then shop",
        "order shop then store kind=Optional id=mine", "order set store shop setoptions id=mine",
        "location store rule id=mine defined ssd",
    ])
    func `Adding it again is a note, whichever release stored it`(words: String) {
        #expect(cluster.run("constraint \(words)").code == 0)
        let stored = cluster.configuration
        for earlier in [stored, stored.withLevel5Constraints] {
            cluster.configuration = earlier
            let result = cluster.run("constraint \(words)")
            #expect(result.code == 0 && result.errors.contains("already in force as \(stored.constraints[0].id)"))
            #expect(cluster.configuration == stored)
        }
    }

    @Test
    func `A repeated rule counts once, and another score is refused`() {
        cluster.run("constraint colocation add shop with store")
        cluster.run("constraint location shop rule score=5 defined ssd")
        let stored = cluster.configuration
        #expect(cluster.run("constraint location shop rule score=5 defined ssd").code == 0)
        #expect(cluster.run("constraint colocation add shop with store 50").code == 1)
        #expect(cluster.configuration == stored)
    }

    @Test
    func `An optional colocation of a group with itself is stored as older releases did`() {
        #expect(cluster.run("constraint colocation add store with store 200").code == 0)
        #expect(cluster.configuration.colocations.map(\.id) == ["colocation-disk-db-200"])
    }

    @Test(arguments: ["store", "disk"], ["", "groups: [{name: store, resources: [disk, db]}]\n"])
    func `A file may colocate a group with itself, as with older releases`(dependent: String, groups: String) {
        let constraint = "{resource: \(dependent), with: store, score: -200}"
        cluster.files["own"] = "merge: true\n\(groups)constraints: {colocation: [\(constraint)]}"
        let result = cluster.run("apply -f own")
        #expect(result.code == 0, "\(result.errors)")
        #expect(cluster.configuration.colocations.map { [$0.resource, $0.with] } == [["disk", "db"]])
        #expect(cluster.run("plan --detailed-exitcode -f own").code == 0)
    }

    @Test
    func `A member's constraint becomes the group's, and keeps the ID that pcs gives it`() {
        cluster.run("resource clone shop")
        for name in ["disk", "store"] { #expect(cluster.run("constraint order shop-clone then \(name)").code == 0) }
        #expect(cluster.configuration.orders?.map(\.thenGroup) == ["store"])
        #expect(cluster.run("constraint delete order-shop-clone-disk-mandatory").code == 0)
    }

    @Test
    func `An older leader's refusal of the repetition is no failure`() {
        cluster.run("constraint order store then shop")
        cluster.configuration = cluster.configuration.withLevel5Constraints
        cluster.answer = { if case .edit = $0 { .failed(AdminFailure(.refused, "it exists")) } else { nil } }
        #expect(cluster.run("constraint order store then shop").code == 0)
        #expect(cluster.run("constraint order store then shop kind=Optional").code == 1)
    }

    @Test(arguments: ["INFINITY", "-INFINITY", "40"])
    func `A file may name the group or the member that a release stored`(score: String) {
        for name in ["store", "db"] {
            let constraint = "{id: c, resource: shop, with: \(name), score: \(score)}"
            cluster.files[name] = "merge: true\nconstraints: {colocation: [\(constraint)]}"
        }
        for (applied, planned) in [("db", "store"), ("store", "db")] {
            cluster.run("constraint delete c")
            #expect(cluster.run("apply -f \(applied)").code == 0)
            #expect(cluster.run("plan --detailed-exitcode -f \(planned)").code == 0)
        }
        #expect(cluster.run("apply -f db").code == 0 && cluster.configuration.groupConstraintIDs == ["c"])
    }
}
