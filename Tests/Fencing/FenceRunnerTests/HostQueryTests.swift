import ClusterModel
import FenceProtocol
import OCF
import Primitives
import TestSupport
import Testing

@testable import FenceRunner

/// Which nodes a device without a host list turns out to control.
@Suite(.timeLimit(.minutes(1)))
struct HostQueryTests {
    private let scratch: TemporaryDirectory
    private let stand: Stand

    /// `list` prints the file of that name, and `status` knows the plugs in the file `plugs`, or with `*` any.
    private static func agent(actions: String) -> String {
        """
        #!/bin/sh
        cd "$(dirname "$0")"
        while IFS= read -r line; do
          case $line in action=*) action=${line#*=};; plug=*) plug=${line#*=};; esac
        done
        case $action in
          metadata) echo '<resource-agent name="mock"><parameters><parameter name="plug"/></parameters><actions>'
            for name in off status monitor \(actions); do echo "<action name='$name'/>"; done
            echo '</actions></resource-agent>';;
          list) [ -e hang ] && echo yes >hanging && exec tail -f /dev/null; cat list;;
          status) grep -qxF -e "$plug" -e '*' plugs;;
        esac

        """
    }

    init() throws {
        scratch = try TemporaryDirectory()
        try scratch.write("fence_list", Self.agent(actions: "list"), mode: 0o700)
        try scratch.write("fence_status", Self.agent(actions: ""), mode: 0o700)
        stand = try Stand(searchPath: [scratch.path, "/usr/sbin"])
    }

    private func ask(
        _ agent: String,
        known: [NodeName] = [],
        _ change: (inout FenceDevice) -> Void = { _ in }
    ) async -> FenceHosts {
        var device = FenceDevice(name: "dev", agent: agent, targets: [:])
        change(&device)
        let request = HostRequest(device, nodes: ["n1", "n2", "n3"], known: known)
        return await withCheckedContinuation { continuation in
            stand.runner.hosts(request) { continuation.resume(returning: $0) }
        }
    }

    @Test(arguments: [
        ("n1,\r\nn3,\r\n", ["n1", "n3"]), ("1,n2\n2,other\n", ["n2"]), ("n1 n2\n", ["n1", "n2"]),
        ("n1    4f2a-77 on\n", ["n1"]), ("n10,\nN2,\nn3 backup,\n", []), ("N/A\n", []),
    ])
    func `A list covers exactly the nodes that it names`(output: String, nodes: [NodeName]) async throws {
        try scratch.write("list", output)
        #expect(await ask("fence_list", known: ["n3"]) == FenceHosts(nodes: nodes))
    }

    @Test
    func `The wait behind another request does not shorten the timeout`() async throws {
        try scratch.write("hang", "")
        async let ahead = ask("fence_list") { $0.monitorTimeout = 4000 }
        #expect(try await eventually { !scratch.read("hanging").isEmpty })
        let failure = try #require(await ask("fence_list") { $0.monitorTimeout = 10_000 }.failure)
        let granted = try #require(failure.firstMatch(of: /no answer within (\d+) ms/).flatMap { Int($0.1) })
        #expect(granted > 9000)
        _ = await ahead
    }

    @Test
    func `A map, a host list and a fixed plug narrow the list`() async throws {
        try scratch.write("list", "n1,\nn2,\n7,n3\n8,\n")
        let mapped = await ask("fence_list") { ($0.targets, $0.hostCheck) = (["n1": "9", "n2": "7,8"], .dynamicList) }
        #expect(mapped.nodes == ["n2", "n3"])
        #expect(await ask("fence_list") { ($0.targets, $0.hostCheck) = (["n1": ""], .dynamicList) }.nodes == ["n1"])
        #expect(await ask("fence_list") { $0.parameters["plug"] = "n2" }.nodes == ["n2"])
        #expect(await ask("fence_list") { $0.parameters["port"] = "7" }.failure?.contains("always addresses") == true)
        #expect(await ask("fence_list") { $0.parameters["missing_as_off"] = "1" }.nodes == ["n1", "n2"])
    }

    @Test
    func `A list that fails or is too long keeps the last answer`() async throws {
        let failed = await ask("fence_list", known: ["n2"])
        #expect(failed.nodes == ["n2"] && failed.failure?.hasPrefix("list returned 1") == true)
        try scratch.write("list", String(repeating: "n1,\n", count: 300_000))
        #expect(await ask("fence_list") == FenceHosts(nodes: [], failure: "list printed more than 1048576 bytes"))
    }

    @Test(arguments: [nil, HostCheck.status, .unchecked])
    func `Status counts only from an agent that rejects an unknown name`(check: HostCheck?) async throws {
        try scratch.write("plugs", "n1\nn3\n")
        #expect(await ask("fence_status") { $0.hostCheck = check } == FenceHosts(nodes: ["n1", "n3"]))
        try scratch.write("plugs", "*\n")
        let any = await ask("fence_status") { $0.hostCheck = check }
        #expect(any.nodes.isEmpty && any.failure?.contains("for any name") == true)
    }

    @Test(arguments: ["fence_haven_ipmi", "fence_haven_redfish", "fence_ipmilan", "fence_redfish"])
    func `An agent for one BMC covers no node, whatever the check`(agent: String) async throws {
        for check in [nil, HostCheck.status, .unchecked, .dynamicList] {
            let hosts = await ask(agent) { ($0.hostCheck, $0.parameters) = (check, ["ip": "127.0.0.1"]) }
            #expect(hosts.nodes.isEmpty && hosts.failure?.contains("pcmk_host_list") == true, "\(hosts)")
        }
    }
}
