import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives
import Testing

/// IPaddr2's parameters, monitors by role and `on-fail` of all operations.
@Suite
struct ResourceOptionTests {
    private func parse(_ agent: String, _ line: String) throws -> Resource {
        try ResourceWords.parse(name: "r", agent: agent, words: line.split(separator: " ").map(String.init))
    }

    private func configuration(_ resource: Resource) throws -> ClusterConfiguration {
        let node = Node(id: NodeID(1), name: "n1", addresses: [try #require(IPAddress("10.1.0.1"))])
        var configuration = ClusterConfiguration(name: "c", nodes: [node])
        configuration.resources = [resource]
        return configuration
    }

    private func problems(_ agent: String, _ line: String) -> String {
        do { return try configuration(parse(agent, line)).validate().map(\.description).joined() } catch {
            return "\(error)"
        }
    }

    private func address(_ line: String) throws -> VirtualIP? {
        if case .virtualIP(let address) = try parse("IPaddr2", line).kind { address } else { nil }
    }

    @Test
    func `A virtual IP has options only when one is set`() throws {
        let plain = try address("ip=10.0.0.9 cidr_netmask=255.255.255.0 nic=eth0 nodad=false preferred_lft=forever")
        #expect(plain?.options == nil && plain?.prefix == 24)
        #expect(try address("ip=10.0.0.9")?.options?.detectsPrefix == true)
        let full = try address("ip=10.0.0.9 nic=eth0:0 broadcast=+ arp_interval=50 arp_count=3 arp_bg=no")
        #expect(full?.interface == "eth0" && full?.options?.label == "0" && full?.options?.broadcast == .highest)
        #expect(full?.options?.arpInterval == 50 && full?.options?.arpCount == 3)
        #expect(full?.options?.arpBackground == false)
        let updated = try ResourceWords.update(parse("IPaddr2", "ip=10.0.0.9"), words: ["cidr_netmask=24"])
        #expect(try configuration(updated).level == 1)
    }

    @Test
    func `native=false selects the distribution's agent until it is taken back`() throws {
        let resource = try parse("IPaddr2", "ip=10.0.0.9 native=false lvs_support=true")
        let parameters = ["ip": "10.0.0.9", "lvs_support": "true"]
        #expect(resource.kind == .ocf(OCFSpecification(provider: "heartbeat", type: "IPaddr2", parameters: parameters)))
        #expect(try ResourceWords.update(resource, words: ["meta", "priority=1"]).kind == resource.kind)
        let native = try ResourceWords.update(resource, words: ["native=", "lvs_support="])
        #expect(try native.kind == parse("IPaddr2", "ip=10.0.0.9").kind)
    }

    @Test
    func `Each role has its monitor and each operation its on-fail`() throws {
        let resource = try parse(
            "redis",
            "op monitor interval=3s role=Master on-fail=demote monitor role=Slave interval=7s "
                + "start on-fail=block stop on-fail=standby promote on-fail=demote demote on-fail=restart"
        )
        let operations = resource.operations
        #expect(operations.monitorInterval == 7000 && operations.onFail == nil)
        #expect(operations.whilePromoted.monitorInterval == 3000 && operations.whilePromoted.onFail == .demote)
        let policies = operations.failurePolicies
        #expect(
            [policies?.start, policies?.stop, policies?.promote, policies?.demote] == [.block, .standby, .demote, nil]
        )
        let reset = "op monitor role=Promoted interval= on-fail= start on-fail= stop on-fail=fence promote on-fail="
        let plain = try ResourceWords.update(resource, words: reset.split(separator: " ").map(String.init))
        #expect(plain.operations.promotedMonitor == nil && plain.operations.failurePolicies == nil)
    }

    @Test(arguments: [
        ("IPaddr2", "ip=10.0.0.9"), ("IPaddr2", "ip=10.0.0.9 native=false mac=01:00:5e:00:00:01"),
        ("IPaddr2", "ip=10.0.0.9 nic=eth0:a broadcast=- noprefixroute=true arp_count_refresh=2 arp_interval=9"),
        ("IPaddr2", "ip=fd00::9 cidr_netmask=64 preferred_lft=0 nodad=false arp_bg=true arp_count=2"),
        ("redis", "op monitor role=Promoted interval=2s OCF_CHECK_LEVEL=0"),
        ("redis", "op monitor role=Stopped interval=11s timeout=3s"),
        ("redis", "op monitor interval=5s monitor role=Promoted timeout=2s stop on-fail=block promote on-fail=stop"),
    ])
    func `A cluster file keeps every setting`(agent: String, line: String) throws {
        let original = try configuration(parse(agent, line))
        #expect(original.validate() == [])
        #expect(try ClusterDocument(yaml: ClusterYAML.text(original)).configuration == original)
    }

    @Test
    func `A difference names the monitor of the promoted role`() throws {
        let changed = try configuration(parse("redis", "op monitor role=Promoted interval=2s"))
        let differences = ConfigurationDifference.between(try configuration(parse("redis", "")), changed)
        #expect(differences.map(\.text) == ["resource r: promoted-monitor-interval (default) -> 2s"])
    }

    @Test(arguments: [
        ("IPaddr2", "ip=10.0.0.9 lvs_support=true", "native=false runs the distribution's IPaddr2"),
        ("IPaddr2", "ip=10.0.0.9 preferred_lft=0", "applies only to IPv6"),
        ("IPaddr2", "ip=fd00::9 iflabel=a", "applies only to IPv4"),
        ("IPaddr2", "ip=10.0.0.9 nic=enp0s31f6:toolong", "longer than 15 bytes"),
        ("IPaddr2", "ip=10.0.0.9 arp_interval=0", "arp_interval"),
        ("IPaddr2", "ip=10.0.0.9 op monitor role=Promoted interval=1s", "only OCF resources"),
        ("redis", "op stop on-fail=restart", "use one of fence, block, ignore, standby"),
        ("redis", "op start on-fail=demote", "start on-fail cannot be"),
        ("redis", "op monitor role=Paused", "use Promoted, Unpromoted, Started or Stopped"),
        ("redis", "op monitor role=Promoted timeout=1ms", "promoted monitor timeout"),
    ])
    func `Wrong settings are refused`(agent: String, line: String, message: String) {
        #expect(problems(agent, line).contains(message))
    }

    @Test
    func `promoted-node-max holds from 1 up`() throws {
        let clone = try CloneWords.parse(resource: "r", words: ["promoted-node-max=1", "master-node-max=2"])
        #expect(clone == ResourceClone(of: "r"))
        #expect(throws: WordProblems.self) { try CloneWords.parse(resource: "r", words: ["promoted-node-max=0"]) }
    }

    @Test(
        arguments: [
            ("redis", "", 0), ("redis", "op monitor role=Stopped interval=11s", 11000),
            ("systemd:a", "op monitor interval=7s", 7000), ("systemd:a", "op monitor role=Stopped interval=0", 0),
        ] as [(String, String, Milliseconds)]
    )
    func `Only systemd units are monitored on idle nodes by default`(
        agent: String,
        line: String,
        interval: Milliseconds
    ) throws {
        #expect(try parse(agent, line).stoppedMonitorInterval == interval)
    }
}
