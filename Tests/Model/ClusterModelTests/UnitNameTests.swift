import ClusterModel
import Primitives
import Testing

struct UnitNameTests {
    private static let names = [
        "db", "db2", "db2:n1", "db:n1", "db:promoted", "db:promoted:2", "db:promoted2", "promoted",
    ]

    @Test
    func `A promoted role has that word, and no more, in the place of the node`() {
        #expect(Self.names.filter(UnitName.isPromotion) == ["db:promoted", "db:promoted:2"])
    }

    @Test(arguments: names)
    func `A copy is of the resource before its first colon, and of no other`(name: ResourceName) {
        let resources = Self.names.filter { UnitName.isCopy(name, of: $0) }
        #expect(resources == UnitName.resource(ofCopy: name).map { [$0] } ?? [])
    }
}
