import AdminAPI
import AdminIO
import ClusterModel
import Lab
import Primitives
import Processes
import Testing

extension IntegrationTests {
    @Suite(.serialized, .lab("itchecked"), .timeLimit(.minutes(5)))
    struct CheckedEditTests {
        @Test
        func `Every agent checks an edit of another client than haven`() throws {
            let cluster = try TestCluster.current()
            func create(_ name: String, _ program: String, dryRun: Bool = false) -> AdminRequest {
                let resource = Resource(name: name, kind: .process(ProcessSpecification(command: [program, "600"])))
                return .checkedEdit(.createResource(resource), expected: nil, dryRun: dryRun)
            }
            for (number, host) in cluster.lab.hosts.enumerated() {
                let pid = try #require(host.firstProcess).pid
                let client = AdminClient(path: "/proc/\(pid)/root/run/haven/agent.sock", timeoutSeconds: 60)
                let refused = try client.send(create("bad", "/no/such/program"))
                guard case .failed(let failure) = refused else { return #expect(Bool(false), "\(refused)") }
                #expect(failure.kind == .refused && failure.message.contains("/no/such/program"))
                #expect(try client.send(create("dry", "/bin/sleep", dryRun: true)) == .checks(CheckReport()))
                let done = try client.send(create("good\(number)", "/bin/sleep"))
                guard case .done = done else { return #expect(Bool(false), "\(done)") }
            }
            #expect(cluster.status("ctl1")?.resources.map(\.name).sorted() == ["good0", "good1", "good2"])
        }
    }
}
