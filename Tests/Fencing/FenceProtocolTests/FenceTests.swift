import ClusterModel
import FenceProtocol
import OCF
import Primitives
import Testing

private let ipmi = FenceDevice(
    name: "bmc1",
    agent: "fence_ipmilan",
    parameters: ["ip": "10.0.0.1", "username": "fence"],
    secrets: ["password": Secret("a b=c")],
    targets: ["ctl1": "7", "ctl2": ""]
)

private func metadata(_ parameters: [String]) throws -> AgentMetadata {
    let elements = parameters.map { "<parameter name=\"\($0)\"/>" }.joined()
    let text = "<resource-agent name=\"f\"><parameters>\(elements)</parameters></resource-agent>"
    return try AgentMetadata(parsing: Array(text.utf8))
}

private func lines(
    _ action: FenceAction,
    to device: FenceDevice = ipmi,
    node: String? = "ctl1",
    _ metadata: AgentMetadata?,
    time: Duration = .seconds(60)
) throws -> [String] {
    let request = try FenceRequest(action, node: node, device: device, metadata: metadata, time: time)
    #expect(request.input.last == 10)
    return String(decoding: request.input, as: UTF8.self).split(separator: "\n").map(String.init)
}

@Suite
struct FenceRequestTests {
    @Test
    func `Standard input carries action, node, plug, parameters and secrets`() throws {
        let agent = try metadata(["plug", "port", "power_timeout", "disable_timeout"])
        #expect(
            try lines(.off, agent) == [
                "action=off", "disable_timeout=0", "ip=10.0.0.1", "nodename=ctl1", "password=a b=c", "plug=7",
                "power_timeout=59", "username=fence",
            ]
        )
    }

    @Test(arguments: [
        ("2", FenceAction.off, ["power_wait=1"]), ("4", .off, ["power_wait=3"]), ("0", .off, []), ("2", .on, []),
    ])
    func `The readings overlap an agent's default power_wait, but not the operator's`(
        wait: String,
        action: FenceAction,
        expected: [String]
    ) throws {
        let parameter = "<parameter name=\"power_wait\"><content default=\"\(wait)\"/></parameter>"
        let text = "<resource-agent name=\"f\"><parameters>\(parameter)</parameters></resource-agent>"
        let agent = try AgentMetadata(parsing: Array(text.utf8))
        #expect(try lines(action, agent).filter { $0.hasPrefix("power_wait") } == expected)
        var device = ipmi
        device.parameters["power_wait"] = "7"
        #expect(try lines(action, to: device, agent).contains("power_wait=7"))
    }

    @Test
    func `The plug goes by the name that the agent has, and is the node's name where no other is given`() throws {
        #expect(try lines(.off, try metadata(["port"])).contains("port=7"))
        #expect(try lines(.off, node: "ctl2", try metadata(["plug"])).contains("plug=ctl2"))
        #expect(try !lines(.off, try metadata([])).contains { $0.hasPrefix("plug") || $0.hasPrefix("port") })
        #expect(try lines(.off, nil).contains("plug=7"))
        #expect(try lines(.off, nil).contains("port=7"))
        #expect(try !lines(.monitor, node: nil, nil).contains { $0.hasPrefix("plug") || $0.hasPrefix("nodename") })
    }

    @Test
    func `The agent's own wait ends before ours, unless the operator says otherwise`() throws {
        let names: [String] = ["power_timeout", "shell_timeout", "login_timeout"]
        let agent = try metadata(names)
        for name in names { #expect(try lines(.off, agent, time: .seconds(300)).contains("\(name)=299")) }
        #expect(try lines(.off, agent, time: .seconds(2)).contains("power_timeout=1"))
        var device = ipmi
        device.parameters["power_timeout"] = "3"
        #expect(try lines(.off, to: device, agent).contains("power_timeout=3"))
    }

    @Test
    func `A parameter cannot change the action`() throws {
        var device = ipmi
        device.parameters["action"] = "reboot"
        device.parameters["option"] = "reboot"
        let sent = try lines(.off, to: device, nil)
        #expect(sent.contains("action=off"))
        #expect(!sent.contains { $0.contains("reboot") })
    }

    @Test
    func `Blanks and quotes at the ends of a password survive the agent's reading`() throws {
        let agent = AgentInterface(
            name: "fence_x",
            summary: "",
            description: "",
            options: [.init("password", is: .secret, summary: "")],
            actions: []
        )
        for password in ["a b=c", " a b ", "\"quoted\"", "\"", "\"\"", "'a' \"b\"", "\"a"] {
            var device = ipmi
            device.secrets["password"] = Secret(password)
            let request = try FenceRequest(.off, node: nil, device: device, metadata: nil, time: .seconds(9))
            #expect(agent.values(input: request.input) == ["password": password])
        }
    }

    @Test
    func `A line break in a value is refused, and the refusal does not show the value`() throws {
        var device = ipmi
        device.secrets["password"] = Secret("x\naction=on")
        let error = #expect(throws: FenceRequest.Refusal.self) { try lines(.off, to: device, nil) }
        #expect(error == .lineBreak(parameter: "password"))
        #expect(error?.description.contains("action=on") == false)
    }

    @Test
    func `Only exact answers to status are readings`() {
        func answer(_ action: FenceAction, _ code: Int32) -> FenceAnswer {
            FenceAnswer(action: action, exitCode: code, reason: "why")
        }
        #expect(answer(.status, 0) == .on)
        #expect(answer(.status, 2) == .off)
        #expect(answer(.status, 1) == .failed("status returned 1: why"))
        #expect(answer(.status, 77) == .failed("status returned 77: why"))
        #expect(answer(.off, 0) == .done)
        #expect(answer(.off, 2) == .failed("off returned 2: why"))
    }

    @Test
    func `Secrets are masked before anything is cut, and only the last lines stay`() {
        var device = ipmi
        device.parameters["snmp_priv_passwd"] = "hunter2"
        let mask = Redactor(device)
        #expect(
            mask.summary(Array("login fence/a b=c failed\u{7}\n\n hunter2!\n".utf8))
                == "login fence/**** failed ; ****!"
        )
        #expect(mask.summary(Array("1\n2\n3\n4\n".utf8)) == "2; 3; 4")
        let long = String(repeating: "x", count: Redactor.longestSummary - 3) + "a b=c"
        #expect(!mask.summary(Array(long.utf8)).contains("b=c"))
        #expect(mask.summary([]).isEmpty)
    }
}
