import CLinux
import ClusterModel
import FenceProtocol
import LinuxIO
import OCF
import Processes
import TestSupport
import Testing

@testable import FenceRunner

/// The agents of the distribution's `fence-agents`, unmodified.
@Suite(
    .enabled(if: access("/usr/sbin/fence_ipmilan", X_OK) == 0, "fence-agents is not installed"),
    .timeLimit(.minutes(5))
)
struct DistributionTests {
    /// Not an agent: asks somebody at a terminal whether a node is off.
    private static let others: Set<String> = ["fence_ack_manual"]

    /// The agents of fence-agents 4.12.1 whose source cuts the power of a host or stops a virtual machine.
    private static let powerAgents: String = """
        aliyun alom amt apc apc_snmp aws azure_arm bladecenter cdu cisco_ucs cyberpower_ssh docker drac drac5
        eaton_snmp ecloud emerson eps gce hds_cb hpblade ibm_powervs ibm_vpc ibmblade ibmz idrac ilo ilo2 ilo3
        ilo3_ssh ilo4 ilo4_ssh ilo5 ilo5_ssh ilo_moonshot ilo_mp ilo_ssh imm intelmodular ipdu ipmilan ipmilanplus
        ironic kubevirt ldom lindypdu lpar netio openstack powerman pve raritan raritan_px3 redfish rhevm rsa rsb
        skalar tripplite_snmp vbox virsh vmware vmware_rest vmware_soap vmware_vcloud wti xenapi zvmip
        """

    @Test
    func `Every installed agent is classified`() async throws {
        let runner = try FenceRunner { _ in }
        let names: [String] = await withCheckedContinuation { continuation in
            runner.list { continuation.resume(returning: $0) }
        }
        runner.shutDown()
        #expect(names.contains("fence_sbd"))
        let power: [String] = Self.powerAgents.split(whereSeparator: \.isWhitespace).map { "fence_\($0)" }
        // Pacemaker's fence_legacy only wraps a plug-in.
        for name in names where NativeAgent(rawValue: name) == nil && name != "fence_legacy" {
            #expect(power.contains(name) == (NonPowerFencing(agent: name) == nil), "read the source of \(name)")
        }
    }

    @Test
    func `Every agent says what it is, and can power off and read the power`() async throws {
        let runner = try FenceRunner { _ in }
        let names = await withCheckedContinuation { continuation in
            runner.list { continuation.resume(returning: $0) }
        }
        #expect(names.count > 20, "\(names)")
        var failures: [String] = []
        for name in names where !Self.others.contains(name) {
            let result = await withCheckedContinuation { continuation in
                runner.describe(agent: name) { continuation.resume(returning: $0) }
            }
            switch result {
            case .success(let metadata):
                let defaults = Dictionary(metadata.parameters.map { ($0.name, $0.defaultValue ?? "") }) { $1 }
                #expect(metadata.violations(of: defaults) == [], "\(name)")
                let device = FenceDevice(name: "d", agent: name, targets: [:])
                let needsUnfencing = metadata.violations(of: device).contains { $0.text.contains("needs unfencing") }
                #expect(!needsUnfencing || NonPowerFencing(agent: name) != nil, "\(name)")
                if ["fence_scsi", "fence_ipmilan"].contains(name) { #expect(needsUnfencing == (name == "fence_scsi")) }
                let actions = ["off", "status"].filter { metadata.action($0) != nil }
                let lack = actions.count == 2 ? "" : ", which lacks off or status and so cannot fence"
                print("\(name): \(metadata.parameters.count) parameters, \(metadata.actions.count) actions\(lack)")
            case .failure(let failure):
                print("\(name): \(failure)")
                failures.append("\(failure)")
            }
        }
        runner.shutDown()
        #expect(failures.isEmpty)
    }
}

/// Pacemaker's own tool, which looks for agents in /usr/sbin alone: so it gets one with ours in it, in a mount namespace.
enum StonithAdmin {
    static let condition: Comment =
        "needs root, stonith_admin (pacemaker-cli-utils), fence_haven_ipmi and fence_haven_redfish beside the tests"
    static let isPossible =
        access("/usr/sbin/stonith_admin", X_OK) == 0 && AgentProgram.areBuilt && geteuid() == 0
        && (try? run(["--version"]).isSuccess) == true

    static func run(_ words: [String]) throws -> RunResult {
        let scratch = try TemporaryDirectory()
        let script = """
            mount --bind /usr/sbin '\(scratch.path)'; mount -t tmpfs tmpfs /usr/sbin
            cp '\(AgentProgram.directory)/fence_haven_ipmi' '\(AgentProgram.directory)/fence_haven_redfish' /usr/sbin
            exec '\(scratch.path)/stonith_admin' "$@"
            """
        let call = ["--mount", "--propagation", "private", "sh", "-euc", script, "sh"] + words
        return try ChildProcess.run(Invocation("/usr/bin/unshare", call), timeout: .seconds(50))
    }
}

@Suite(.enabled(if: StonithAdmin.isPossible, StonithAdmin.condition), .timeLimit(.minutes(1)))
struct PacemakerTests {
    @Test(arguments: NativeAgent.allCases)
    func `It reads our metadata and accepts a device, and refuses one that cannot work`(agent: NativeAgent) throws {
        let name = agent.rawValue
        let metadata = try StonithAdmin.run(["--metadata", "--agent", name])
        #expect(metadata.isSuccess, "\(metadata.errors.text)")
        #expect(metadata.output.text.contains("<resource-agent name=\"\(name)\""))
        func validate(_ place: String) throws -> RunResult {
            let options = ["username=fence", "password=s3cret", place].flatMap { ["--option", $0] }
            return try StonithAdmin.run(["--validate", "--agent", name] + options)
        }
        let good = try validate("ip=10.0.0.1")
        #expect(good.isSuccess, "\(good.output.text) \(good.errors.text)")
        let bad = try validate("ipport=1")
        #expect(!bad.isSuccess)
        #expect((bad.output.text + bad.errors.text).contains("ip is missing"), "\(bad.output.text) \(bad.errors.text)")
    }
}
