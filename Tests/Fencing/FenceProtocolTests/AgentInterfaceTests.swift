import FenceProtocol
import OCF
import Testing

@Suite
struct AgentInterfaceTests {
    private let agent = AgentInterface(
        name: "fence_x",
        summary: "A < B & \"C\"",
        description: "Long",
        options: [
            .init("action", "o", oldName: "option", default: "off", isRequired: true, summary: "What"),
            .init("wait_time", "w", is: .second, default: "5", summary: "How long"),
            .init("loud", "l", is: .boolean, summary: "Noise"),
            .init("kind", is: .choice(["a", "b"]), summary: "One of two"),
            .init("password", "p", is: .secret, summary: "Secret"),
        ],
        actions: ["on", "off"]
    )

    @Test
    func `Lines of standard input`() {
        let text = "# x=1\n\n action = on\noption=off\r\nwait_time=\"a b\"\nother=1\npassword=a b=c\nno equals"
        #expect(
            agent.values(input: Array(text.utf8)) == ["action": "off", "wait_time": "a b", "password": "a b=c"]
        )
    }

    @Test
    func `Words of a command line`() throws {
        let expected = ["action": "on", "wait_time": "7", "loud": "1", "kind": "b=c"]
        #expect(try agent.values(words: ["--wait-time="]) == ["action": "off", "wait_time": "5"])
        #expect(try agent.values(words: ["-o", "on", "--wait-time=7", "-l", "--kind", "b=c"]) == expected)
        #expect(try agent.values(words: ["--option=on", "-w7", "--loud", "--kind=b=c"]) == expected)
        #expect(throws: AgentInterface.Refusal.unknown("--what")) { try agent.values(words: ["--what=secret"]) }
        #expect(throws: AgentInterface.Refusal.unknown("-x")) { try agent.values(words: ["-xsecret"]) }
        #expect(throws: AgentInterface.Refusal.noValue("-o")) { try agent.values(words: ["-o"]) }
        #expect(throws: AgentInterface.Refusal.secret("--password")) { try agent.values(words: ["-psecret"]) }
        #expect(throws: AgentInterface.Refusal.unknown("without a dash")) { try agent.values(words: ["word"]) }
    }

    @Test
    func `Metadata says the same`() throws {
        let read = try AgentMetadata(parsing: Array(agent.metadata.utf8))
        #expect(read.summary == "A < B & \"C\"")
        #expect(read.parameters.map { $0.name } == ["option", "action", "wait_time", "loud", "kind", "password"])
        #expect(read.parameter("action")?.obsoletes == "option")
        #expect(read.parameter("option")?.deprecated == true)
        #expect(read.parameter("kind")?.options == ["a", "b"])
        #expect(read.parameter("wait_time")?.type == "second")
        #expect(read.actions.map { $0.name } == ["on", "off"])
    }
}
