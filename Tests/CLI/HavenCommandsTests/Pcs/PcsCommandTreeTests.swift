import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import FoundationEssentials
import TestSupport
import Testing

@testable import HavenCommands

@Suite
struct PcsCommandTreeTests {
    /// The translation of a line, checked by the parser but not run; some would act on this host.
    private static func parsed(_ line: String) throws -> String? {
        let script = try ScriptArguments(try CommandWords.split(line))
        guard let words = try PcsArguments.translate(script.words).arguments else { return nil }
        #expect(try HavenCommand.parseAsRoot(words) is any AgentCommand, "\(line)")
        return words.joined(separator: " ")
    }

    @Test(arguments: [
        (
            "cluster setup c a addr=10.0.0.1 addr=10.1.0.1 b addr=10.0.0.2 addr=10.1.0.2 --start --enable --force",
            "cluster setup c a=10.0.0.1,10.1.0.1 b=10.0.0.2,10.1.0.2 --start"
        ),
        ("cluster setup c a b transport udpu totem token=10000 quorum wait_for_all=1", "cluster setup c a b"),
        ("cluster setup --name c a b --transport udpu --token=5000", "cluster setup --name c a b"),
        (
            "cluster setup c link quorum=10.0.0.3 --rsh ssh --debug",
            "cluster setup c link quorum=10.0.0.3 --rsh ssh --debug"
        ),
        ("cluster node add c addr=10.0.0.3 --start --enable", "node add c=10.0.0.3 --start"),
        ("cluster node delete c --force", "node remove c --force"),
        ("cluster stop a --force --request-timeout=60", "cluster stop a --force"),
        ("cluster destroy --all --yes", "cluster destroy --all"),
        ("cluster standby --all", "node standby --all"),
        ("cluster report --from '2026-1-1 0:0:0' /tmp/r", "cluster report /tmp/r"),
        ("cluster authkey corosync", "key rotate"),
        ("cluster verify -V staged", "cluster verify --file staged"),
        ("cluster push cib staged", "cluster cib-push staged"),
        ("resource stop a", "resource disable a"),
        ("resource unmove a", "resource clear a"),
        ("constraint rm a", "constraint delete a"),
        ("cluster quorum unblock --force", "quorum unblock"),
        ("stonith confirm a --force", "stonith confirm a --yes"),
        ("stonith cleanup d --node a", "stonith check d"),
        ("constraint location list prefers a", "constraint location list prefers a"),
    ])
    func `Commands for hosts are translated`(line: String, expected: String) throws {
        #expect(try Self.parsed(line) == expected)
    }

    @Test(arguments: [
        "host auth a b -u hacluster -p secret", "cluster auth a b", "host deauth", "cluster sync",
        "cluster sync corosync",
        "cluster reload corosync", "cluster cib-upgrade", "pcsd status", "status pcsd", "pcsd sync-certificates",
        "client local-auth", "acl", "tag list", "constraint ticket", "stonith sbd status", "stonith history cleanup",
        "stonith op add d monitor interval=60s", "quorum device status", "resource relocate clear",
        "resource clear a --expired", "cluster node clear a",
    ])
    func `What is not needed succeeds with a note, without an agent`(line: String) {
        let cluster = CommandLineHarness()
        let result = cluster.run(line)
        #expect(result.code == 0 && result.errors.hasPrefix("Note: ") && cluster.requests.isEmpty)
        #expect(!result.errors.contains("secret"))
    }

    @Test(arguments: [
        ("acl role create r read xpath /cib", "group haven"), ("booth setup sites a b", "profile=wan"),
        ("constraint ticket add t a", "profile=wan"), ("tag create t a b", "list the resources"),
        ("qdevice setup model net --enable", "--role witness"),
        ("quorum device add model net host=q", "--role witness"),
        ("quorum expected-votes 1", "quorum unblock"), ("quorum update auto_tie_breaker=1", "--role witness"),
        ("cluster edit", "config export"), ("cluster kill", "stonith fence"), ("resource unban a", "resource clear"),
        ("cluster config update totem token=1", "profile="), ("cluster link add a=10.0.0.1", "node address"),
        ("cluster node add-remote r", "--role satellite"), ("cluster uidgid add uid=1", "usermod"),
        ("stonith sbd enable", "self-fence=watchdog"), ("resource bundle create b container podman", "podman image="),
        ("resource debug-stop a", "resource manage"), ("resource create a Dummy bundle b", "podman"),
        ("stonith create d fence_apc passwd=x pcmk_host_list=controller1", "passwd=@FILE"),
    ])
    func `What has no counterpart says what to use`(line: String, advice: String) {
        CommandLineHarness().refuses(line, advising: advice)
    }

    private static let sample = Checkout.shared + "/cases/operator/pcs-lines.tsv"

    /// The sample's lines assume what the lines between them, which it omits, have created.
    private static let assumed = """
        resource create ClusterIP IPaddr2 ip=198.51.100.3
        resource create WebFS Dummy
        resource create cinder-volume Dummy
        resource create pg2 Stateful
        resource create pgsqld Stateful promotable
        resource create pgsql-pri-ip IPaddr2 ip=198.51.100.4
        resource create pgsql-ip-stby1 IPaddr2 ip=198.51.100.5
        stonith create fence3 fence_ipmilan pcmk_host_list=ctl3
        """

    @Test(.enabled(if: FileManager.default.fileExists(atPath: sample), "needs ../shared/cases/operator/pcs-lines.tsv"))
    func `The sample of lines from public guides works`() throws {
        let cluster = CommandLineHarness.forPcs()
        cluster.files["/etc/haven-lab/ctl2.password"] = "secret"
        cluster.script(Self.assumed)
        let rows = try String(contentsOfFile: Self.sample, encoding: .utf8).split(separator: "\n").dropFirst()
        #expect(rows.count > 50)
        for row in rows {
            let line = String(row.prefix { $0 != "\t" }.trimmingPrefix("haven "))
            if line.contains("no-quorum-policy=ignore") {
                cluster.refuses(line, advising: "run everything twice")
            } else if ["cluster start", "config backup"].contains(where: line.hasPrefix) || line.contains("--wait") {
                #expect(try Self.parsed(line) != nil)
            } else {
                // Haven refuses this policy without fencing, which the sample has turned off by then.
                if line.contains("no-quorum-policy=freeze") { cluster.script("property set stonith-enabled=true") }
                cluster.script(line)
            }
        }
        #expect(
            cluster.configuration.clones?.map(\.name) == [
                "pgsqld-clone", "WebData-clone", "cinder-api-clone", "pgsql-ha",
            ]
        )
    }
}
