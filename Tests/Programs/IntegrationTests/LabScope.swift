import FoundationEssentials
import Lab
import LinuxIO
import Processes
import TestSupport
import Testing

/// Everything here runs the product's programs on hosts of a lab; `make test` gives each suite its own process.
@Suite(.serialized, .enabled(if: LabScope.isPossible, LabScope.condition))
struct IntegrationTests {}

/// Gives a suite or a test a lab of its own, and removes it in any case.
struct LabScope: SuiteTrait, TestTrait, TestScoping {
    let name: String
    let hosts: [String]
    /// Whether the hosts are made a cluster before the first test.
    let isSetUp: Bool
    /// Whether the hosts run systemd as PID 1.
    var hasSystemd = false

    func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @concurrent @Sendable () async throws -> Void
    ) async throws {
        var specification = try LabSpecification(
            name: name,
            hosts: hosts,
            executable: Self.haven,
            fenceAgents: LabSpecification.fenceAgentsDirectory(above: Self.haven)
        )
        if hasSystemd { specification.systemdUnit = try LabSpecification.systemdUnit(above: Self.haven) }
        let shared = try TemporaryDirectory()
        try specification.share(shared.path)
        // A run that was killed in the middle may have left one.
        try Lab.down(name)
        let cluster = TestCluster(lab: try Lab.up(specification))
        defer { try? Lab.down(name) }
        if isSetUp { try cluster.setUp() }
        try await TestCluster.$inScope.withValue(cluster) { try await function() }
    }

    /// The `haven` that was built beside these tests.
    static let haven: String = BuiltPrograms.path("haven")

    static let condition: Comment =
        "needs root, namespaces, openipmi, sshd, nginx, and haven, havend and haven-proxy beside the tests"

    static let isPossible: Bool = {
        let programs = [haven, haven + "d", haven + "-proxy"]
        guard programs.allSatisfy(FileManager.default.isExecutableFile),
            ["ipmi_sim", "ssh", "sshd", "nginx", "curl", "socat"].allSatisfy({ Invocation.find($0) != nil }),
            let unshare = Invocation.find("unshare")
        else { return false }
        let call = Invocation(unshare, ["--net", "--mount", "--pid", "--fork", "true"])
        return (try? ChildProcess.run(call, timeout: .seconds(30)).isSuccess) == true
    }()
}

extension Trait where Self == LabScope {
    /// A lab with hosts `ctl1`, `ctl2` and so on; where `isSetUp`, the first three are the cluster `openstack`.
    static func lab(_ name: String, hosts: Int = 3, isSetUp: Bool = true) -> LabScope {
        LabScope(name: name, hosts: (1...hosts).map { "ctl\($0)" }, isSetUp: isSetUp)
    }

    /// The cluster `openstack` on three hosts that run systemd.
    static func systemdLab(_ name: String) -> LabScope {
        LabScope(name: name, hosts: LabSpecification.defaultHosts, isSetUp: true, hasSystemd: true)
    }
}
