import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives
import Testing

@Suite
struct FenceDeviceWordsTests {
    private func parse(_ words: String...) throws(WordProblems) -> FenceDeviceDraft {
        try FenceDeviceWords.parse(name: "ipmi", agent: "fence_ipmilan", words: words)
    }

    @Test
    func `Hosts come from list and map, secrets from files`() throws {
        let draft = try parse(
            "ip=10.0.0.11",
            "lanplus=1",
            "password=@/etc/p",
            "pcmk_host_list=ctl1, ctl2",
            "pcmk_host_map=ctl2:2;ctl3:3"
        )
        #expect(draft.device.parameters == ["ip": "10.0.0.11", "lanplus": "1"])
        #expect(draft.device.targets == ["ctl1": "", "ctl2": "2", "ctl3": "3"])
        #expect(draft.secrets == ["password": .file("/etc/p")])
        #expect(draft.resolved { _, _ in Secret("x") }.secrets == ["password": Secret("x")])
        #expect(try parse("passwd=", "pcmk_host_list=a").secrets == ["passwd": .prompt])
    }

    @Test
    func `A secret on the command line is refused and not repeated`() {
        do throws(WordProblems) {
            _ = try parse("password=hunter2", "pcmk_host_list=a")
            Issue.record("accepted")
        } catch {
            #expect(error.problems.count == 1)
            #expect(
                "\(error)".hasPrefix(
                    "password is a secret and cannot be passed on the command line; write it to a file with mode"
                )
            )
            #expect(!"\(error)".contains("hunter2"))
        }
    }

    @Test(arguments: ["apikey", "API-Key", "token", "secret_key", "snmp_priv_passwd", "community", "hexadecimal_kg"])
    func `What is masked elsewhere is taken from no command line either`(name: String) throws {
        #expect(throws: WordProblems.self) { try parse("\(name)=hunter2", "pcmk_host_list=a") }
        #expect(try parse("\(name)=@/k", "pcmk_host_list=a").secrets == [name: .file("/k")])
        // What an earlier version took in is not shown, and is stored as a secret with the next change.
        let old = FenceDevice(name: "d", agent: "fence_x", parameters: [name: "hunter2"], targets: ["a": ""])
        #expect(FenceDeviceWords.settings(old).allSatisfy { $0.value != "hunter2" })
        let draft = try FenceDeviceWords.update(old, words: ["ip=10.0.0.1"])
        #expect(draft.secrets == [name: .stored] && draft.device.parameters == ["ip": "10.0.0.1"])
        let changed = draft.resolved { _, _ in Secret.masked }
        var configuration = ClusterConfiguration(name: "c", nodes: [Node(id: NodeID(1), name: "a", addresses: [])])
        configuration.fenceDevices = [old]
        #expect(try configuration.unmasking(changed).secrets == [name: Secret("hunter2")])
        #expect(!ClusterYAML.text(configuration).contains("hunter2"))
    }

    @Test(arguments: ["password_file", "password_script", "token_file", "key", "access_key"])
    func `Files and programs that a secret comes from are no secrets`(name: String) throws {
        #expect(try parse("\(name)=/etc/x", "pcmk_host_list=a").device.parameters == [name: "/etc/x"])
    }

    @Test
    func `Delays and what becomes of the node are the cluster's own, and are written as they are read`() throws {
        let words = ["pcmk_delay_base=5", "pcmk_delay_max=10s", "pcmk_reboot_action=off", "pcmk_host_list=a"]
        let slow: FenceDevice = try parse("pcmk_monitor_timeout=120", "pcmk_host_list=a").device
        #expect(try FenceDeviceWords.update(slow, words: []).device.monitorTimeout == 120_000)
        let limit = try parse("pcmk_action_limit=-1", "pcmk_host_list=a").device
        #expect(limit.actionLimit == FenceDevice.unlimitedActions && limit.parameters.isEmpty)
        #expect(try parse("pcmk_action_limit=2", "pcmk_host_list=a").device.actionLimit == 2)
        #expect(throws: WordProblems.self) { try parse("pcmk_action_limit=0", "pcmk_host_list=a") }
        let device = try FenceDeviceWords.parse(name: "d", agent: "fence_x", words: words).device
        #expect(device.delay == 5000 && device.longestDelay == 10_000 && device.fencedNodes == .off)
        #expect(device.parameters.isEmpty)
        let written = FenceDeviceWords.settings(device).map { "\($0.name)=\($0.value)" }
        #expect(try FenceDeviceWords.parse(name: "d", agent: "fence_x", words: written).device == device)
        for word in ["pcmk_delay_base=a:5;b:0", "pcmk_reboot_action=cycle", "pcmk_delay_max=soon"] {
            #expect(throws: WordProblems.self) { try parse(word, "pcmk_host_list=a") }
        }
    }

    @Test
    func `An update keeps what it does not name, and takes back what it empties`() throws {
        var device = try parse("ip=10.0.0.1", "lanplus=1", "pcmk_host_list=a b", "pcmk_delay_base=5s").device
        device.secrets = ["password": .masked]
        device.disabled = .byOperator
        let changed = try FenceDeviceWords.update(device, words: ["ip=10.0.0.2", "lanplus=", "pcmk_host_map=c:3"])
        #expect(changed.device.parameters == ["ip": "10.0.0.2"])
        #expect(changed.device.targets == ["c": "3"] && changed.device.delay == 5000)
        #expect(changed.secrets == ["password": .stored] && changed.device.disabled == .byOperator)
        #expect(try FenceDeviceWords.update(device, words: ["password=@/p"]).secrets == ["password": .file("/p")])
        #expect(throws: WordProblems.self) { try FenceDeviceWords.update(device, words: ["password=hunter2"]) }
    }

    @Test
    func `Levels, delays and disabled devices are read back from what is written`() throws {
        var configuration = ClusterConfiguration(
            name: "c",
            nodes: [Node(id: NodeID(1), name: "a", addresses: [try #require(IPAddress("192.0.2.1"))])]
        )
        var device = FenceDevice(name: "d", agent: "fence_x", targets: ["a": ""])
        (device.delay, device.fencedNodes, device.disabled) = (5000, .reboot, .byOperator)
        device.actionLimit = 3
        configuration.fenceDevices = [device]
        configuration.fencingLevels = [FencingLevel(node: "a", number: 3, devices: ["d"])]
        configuration.properties.priorityFencingDelay = 15_000
        configuration.resources = ["r", "s", "t", "u"].map {
            Resource(name: $0, kind: .process(ProcessSpecification(command: ["/bin/true"])))
        }
        configuration.groups = [ResourceGroup(name: "g", resources: ["s", "r"])]
        configuration.clones = [ResourceClone(of: "t"), ResourceClone(of: "u", name: "v", maximum: 1)]
        configuration.resources.append(Resource(name: "w", kind: .ocf(.init(provider: "heartbeat", type: "redis"))))
        configuration.clones?.append(ResourceClone(of: "w", promoted: 1))
        configuration.clones?[1].interleave = false
        configuration.clones?[2].notify = true
        configuration.clones?.append(ResourceClone(of: "g", maximum: 2))
        configuration.clones?[3].minimum = 2
        configuration.clones?[3].ordered = true
        configuration.resources.append(
            Resource(name: "x", kind: .process(ProcessSpecification(command: ["/bin/true"])))
        )
        configuration.resources[0].critical = false
        var unique = ResourceClone(of: "x", maximum: 4)
        (unique.unique, unique.maximumPerNode) = (true, 2)
        configuration.clones?.append(unique)
        configuration.properties.withoutQuorum = .freeze
        var leading = ColocationConstraint(id: "i", resource: "r", with: "w", score: .infinity)
        (leading.withRole, leading.influence) = (.promoted, false)
        var reading = ColocationConstraint(id: "j", resource: "w", with: "r", score: Score(5))
        (reading.role, reading.withRole) = (.promoted, nil)
        configuration.colocations = [leading, reading]
        let text = ClusterYAML.text(configuration)
        #expect(try ClusterDocument(yaml: text).configuration == configuration, "\(text)")
        let wrong = text.replacing("level: 3", with: "level: 12")
        #expect(throws: Diagnostics.self) { try ClusterDocument(yaml: wrong) }
        // A process has no agent that could be told anything.
        let notified = text.replacing("clone-max: 1", with: "notify: true")
        #expect(throws: Diagnostics.self) { try ClusterDocument(yaml: notified) }
    }

    @Test
    func `Other words of pcs are refused by name`() {
        do throws(WordProblems) {
            _ = try parse("pcmk_off_retries=3", "op", "monitor", "interval=60s")
            Issue.record("accepted")
        } catch {
            #expect(error.problems.count == 3, "\(error)")
            #expect(error.problems[0].text == "\"pcmk_off_retries\" is not supported")
        }
    }
}
