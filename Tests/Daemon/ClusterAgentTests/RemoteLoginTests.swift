import ClusterModel
import ClusterSetup
import Primitives
import Testing

@Suite
struct RemoteLoginTests {
    @Test(arguments: [
        ("echo 0", "true", ""), ("echo Welcome; echo 1000", "true", "sudo -n "), ("echo 1000", "false", ""),
        ("false", "true", ""),
    ])
    func `A remote command uses sudo if the login needs and has it`(id: String, sudo: String, prefix: String) throws {
        let script = "case $* in 'id -u') \(id) ;; *--version) \(sudo) ;; *) echo $* $(cat) ;; esac"
        let node = Node(id: NodeID(1), name: "a", addresses: [])
        let output = try RemoteShell(words: ["sh", "-c", script]).run(
            ["haven", "join"],
            on: node,
            step: "join",
            input: Array("token".utf8)
        )
        #expect(output == prefix + "haven join token\n")
    }

    @Test(arguments: [("*", 255, "a"), ("10.*|fd*", 255, "10.0.0.1"), ("fd*", 255, "fd00::1"), ("10.*", 1, "10.0.0.1")])
    func `A node is reached by name, or else at the first address that answers`(
        hosts: String,
        code: Int,
        used: String
    ) throws {
        let node: Node = try PlannedNode.parse(["a=10.0.0.1,fd00::1"])[0]
        let script: String = "case $0 in \(hosts)) echo $0 ;; *) exit \(code) ;; esac"
        let shell: RemoteShell = try RemoteShell(words: ["sh", "-c", script]).reaching(node)
        #expect(try shell.run(["haven"], on: node, step: "join") == used + "\n")
    }

    @Test
    func `The error for an unreachable node lists every attempt`() throws {
        let node: Node = try PlannedNode.parse(["a=10.0.0.1"])[0]
        let shell: RemoteShell = RemoteShell(words: ["sh", "-c", "echo no route >&2; exit 255"])
        let error: SetupError? = #expect(throws: SetupError.self) { try shell.reaching(node) }
        let text: String = error?.description ?? ""
        #expect(text.hasPrefix("a: join failed: at a: no route") && text.contains("; at 10.0.0.1: no route"))
    }
}
