import AdminAPI
import AdminIO
import HavenCommands
import Testing

@Suite
struct ExchangeTextTests {
    @Test
    func `What was done and why is one line each`() {
        let result = CommandLineHarness().run("lb why horizon")
        #expect(result.code == 0)
        #expect(
            result.output == """
                Seen by controller1
                  horizon: cookies V 12, N 3; in responses N 12, I 3
                    answered or cut by the proxy: servers-down 4, server-timeout 2
                      the servers are silent for timeout-server; if they need longer: haven lb listener set horizon \
                timeout-server=TIME
                    controller1: cookie 12, noCookie 3, 2 retried; not served: server-timeout 2
                    controller2: never picked
                  2026-11-22 18:04:05 UTC controller1 192.0.2.7:4711 200 cookie VN 0/11/12 ms
                  2026-11-22 18:04:05 UTC controller1 192.0.2.7:4711 200 cut redispatch DI +2 retries 0/11/12 ms
                  2026-11-22 18:04:06 UTC - [2001:db8::7]:4711 503 servers-down - NN -/-/0 ms
                """
        )
    }

    @Test
    func `Who stays with which server is one line each`() {
        let cluster = CommandLineHarness()
        #expect(
            cluster.run("lb stick horizon").output == """
                horizon: 7 entries, known to controller1
                  192.0.2.7 controller1, used 2026-11-22 18:04:05 UTC
                  2001:db8::7 (removed), used 2026-11-22 18:04:04 UTC
                """
        )
        #expect(cluster.run("lb stick horizon --clear everything").code != 0)
        #expect(cluster.run("lb stick horizon --last 0").code != 0)
    }

    @Test
    func `Nothing yet is said so, and JSON has everything`() {
        let cluster = CommandLineHarness()
        cluster.answer = { request throws(AdminClientError) in
            guard case .exchanges(let listener, _) = request else { return nil }
            let listeners =
                listener == nil
                ? [] : [ListenerReasonsView(name: "l", clientCookies: [:], serverCookies: [:], servers: [])]
            return .exchanges(ExchangesView(node: "controller1", listeners: listeners, exchanges: []))
        }
        #expect(cluster.run("lb why l").output == "Seen by controller1\n  l\n  no requests yet")
        #expect(cluster.run("lb why").output.hasSuffix("no listeners; haven lb listener create adds one"))
        cluster.answer = nil
        let json = cluster.run("lb why --json").output
        #expect(json.contains("\"pick\" : \"redispatch\"") && json.contains("\"answer\" : \"servers-down\""))
    }
}
