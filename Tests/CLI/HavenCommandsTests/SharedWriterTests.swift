import AdminAPI
import ClusterModel
import Primitives
import Testing

/// Another load balancer listens on 192.0.2.30:3306.
@Suite
struct SharedWriterTests {
    private let harness = CommandLineHarness()
    private static let create = "lb listener create db bind=192.0.2.30:3306 mode=tcp stick='on dst'"

    @Test(arguments: [
        [create], ["\(create) --if-not-exists"],
        ["lb listener create db bind=192.0.2.30:1 mode=tcp stick='on dst'", "lb listener set db bind=192.0.2.30:3306"],
        [
            "lb pool create galera mode=tcp stick='on dst'",
            "lb listener create db bind=192.0.2.30:3306 mode=tcp default_backend=galera",
        ],
    ])
    func `A listener command warns of a single writer on that port`(lines: [String]) throws {
        harness.listening = [try #require(Endpoint("192.0.2.30:3306"))]
        for line in lines {
            let result = harness.run(line)
            #expect(result.code == 0)
            #expect(result.output.contains("Warning: another program listens") == (line == lines.last))
        }
    }

    @Test(arguments: [["apply -f db.yaml"], ["-f s \(create)", "cluster cib-push s"]])
    func `A whole configuration with a single writer on that port is refused, unless it is forced`(
        lines: [String]
    ) throws {
        harness.listening = [try #require(Endpoint("192.0.2.30:3306"))]
        harness.files["db.yaml"] =
            "cluster: openstack\nlisteners: [{name: db, bind: '192.0.2.30:3306', mode: tcp, stick: on dst}]"
        for line in lines.dropLast() { #expect(harness.run(line).code == 0) }
        let (last, version) = (try #require(lines.last), harness.version)
        let refused = harness.run(last)
        #expect(refused.errors.contains("another program listens on 192.0.2.30:3306"))
        #expect(refused.code == 1 && harness.version == version)
        #expect(harness.run("\(last) --force").code == 0)
        #expect(harness.run("lb listener set db retries=2").code == 0)
    }

    @Test(
        arguments: [("0CEA", "0A", true), ("0CEA", "01", false), ("0CEB", "0A", false)],
        [AdminFailure(.malformed, "older"), AdminFailure(.refused, "behind").unchecked]
    )
    func `The command checks for an agent that cannot`(socket: (String, String, Bool), failure: AdminFailure) {
        harness.files["/proc/net/tcp"] = "0: 1E0200C0:\(socket.0) 00000000:0000 \(socket.1) 0:0 0:0 0 0 0 4711 1\n"
        harness.answer = { if case .checkedEdit = $0 { .failed(failure) } else { nil } }
        #expect(harness.run(Self.create).output.contains("another program listens") == socket.2)
        #expect(harness.configuration.listeners.count == 1)
    }
}
