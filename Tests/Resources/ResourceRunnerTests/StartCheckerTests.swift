import CLinux
import ClusterModel
import LinuxIO
import OCF
import Primitives
import ResourceRunner
import TestSupport
import Testing

@Suite
struct StartCheckerTests {
    private func lack(of kind: ResourceKind) async throws -> StartLack? {
        let checker = try StartChecker(settings: RunnerSettings(node: "n1", nodeNumber: NodeID(1)))
        return await withCheckedContinuation { result in
            #expect(checker.check(Resource(name: "checked", kind: kind)) { result.resume(returning: $0) })
        }
    }

    @Test
    func `A process needs its program, its user and its directory`() async throws {
        #expect(try await lack(of: .process(.init(command: ["/bin/sleep"], directory: "/", user: "root"))) == nil)
        #expect(
            try await lack(of: .process(.init(command: ["/usr/bin/no-such-program"])))
                == StartLack(.none, "there is no program /usr/bin/no-such-program")
        )
        #expect(
            try await lack(of: .process(.init(command: ["/bin/sleep"], user: "no-such-user")))
                == StartLack(.none, "there is no user no-such-user")
        )
        #expect(
            try await lack(of: .process(.init(command: ["/bin/sleep"], directory: "/srv/no-such-directory")))
                == StartLack(.storage, "there is no directory /srv/no-such-directory")
        )
    }

    @Test
    func `An OCF agent is asked to validate the node`() async throws {
        var agent = OCFSpecification(provider: "heartbeat", type: "Dummy")
        let scratch = try TemporaryDirectory()
        defer { withExtendedLifetime(scratch) {} }
        agent.parameters["state"] = "\(scratch.path)/checked.state"
        #expect(try await lack(of: .ocf(agent)) == nil)
        agent.parameters["state"] = "/no-such-directory/checked.state"
        #expect(try await lack(of: .ocf(agent))?.text.contains("/no-such-directory") == true)
        agent.type = "NoSuchAgent"
        #expect(try await lack(of: .ocf(agent))?.source == StartLack.Source.none)
    }
}
