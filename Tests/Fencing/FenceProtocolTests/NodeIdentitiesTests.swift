import FenceProtocol
import Testing

@Suite
struct NodeIdentitiesTests {
    private static let uuid: String = "00112233-4455-6677-8899-aabbccddeeff"

    private func verdict(_ seen: String, _ nodes: [String: String]) -> NodeIdentities.Verdict {
        NodeIdentities(nodes).verdict(on: [seen].compactMap(SystemUUID.init), for: "a")
    }

    @Test(arguments: [uuid, "33221100-5544-7766-8899-AABBCCDDEEFF", "ffeeddccbbaa99887766554433221100"])
    func `A UUID names its node in every byte order`(seen: String) {
        #expect(verdict(seen, ["a": Self.uuid, "b": ""]) == .matches)
        #expect(verdict(seen, ["a": "", "b": Self.uuid]) == .belongsTo("b"))
    }

    @Test(arguments: [
        "", "00000000000000000000000000000000", "ffffffffffffffffffffffffffffffff", "00000000000000000000000000000001",
        "03000200-0400-0500-0006-000700080009", "00020003-0004-0005-0006-000700080009",
    ])
    func `A placeholder proves nothing`(seen: String) {
        #expect(verdict(seen, ["a": Self.uuid, "b": seen]) == .unproven)
    }

    @Test
    func `A UUID that is unknown or may be shared proves nothing`() {
        #expect(verdict("10112233445566778899aabbccddeeff", ["a": Self.uuid]) == .unproven)
        #expect(verdict(Self.uuid, ["a": Self.uuid, "b": Self.uuid]) == .unproven)
        #expect(verdict(Self.uuid, ["a": "", "b": Self.uuid, "c": Self.uuid]) == .unproven)
        #expect(verdict(Self.uuid, ["b": Self.uuid]) == .unproven)
    }
}
