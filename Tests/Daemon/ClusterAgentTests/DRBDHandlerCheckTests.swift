import ClusterModel
import ReplicatedState
import TestSupport
import Testing

@testable import ClusterAgent

@Suite
struct DRBDHandlerCheckTests {
    @Test(arguments: [
        ("common {\r\n handlers { fence-peer \"/usr/lib/drbd/crm-fence-peer.9.sh --timeout 9\"; }\r\n}", true),
        ("common {\n # fence-peer \"/usr/lib/drbd/crm-fence-peer.sh\";\n}", false),
        ("common {\n handlers { fence-peer /usr/lib/haven/drbd-fence-peer; }\n}", false),
    ])
    func `Pacemaker's handler is named with its line`(text: String, isFound: Bool) throws {
        let includes = try TemporaryDirectory()
        try includes.write("common.conf", text)
        let directory = includes.path
        defer { withExtendedLifetime(includes) {} }
        var configuration = ClusterConfiguration(name: "pair", nodes: [])
        #expect(DRBDHandlerCheck.findings(for: configuration, includes: directory).isEmpty)
        let agent = OCFSpecification(provider: "linbit", type: "drbd", parameters: ["drbdconf": directory + "/none"])
        configuration.resources = [Resource(name: "Disk", kind: .ocf(agent))]
        let expected = "\(directory)/common.conf:2 names crm-fence-peer.9.sh, which needs Pacemaker"
        let found = DRBDHandlerCheck.findings(for: configuration, includes: directory)
        #expect(found.map(\.message) == (isFound ? [expected] : []))
    }
}
