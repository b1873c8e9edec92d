import Testing

@testable import HavenCommands

struct ReportPartTests {
    @Test
    func `On a terminal the status goes into the report, without colour`() {
        let cluster = CommandLineHarness()
        var written: [String] = []
        cluster.terminal = Terminal(
            isTerminal: true,
            environment: [:],
            write: { written.append($0) },
            size: { nil },
            wait: { _ in false }
        )
        let text = NodeReportPart.output(of: ["status", "--check"], cluster.session)
        #expect(text.hasPrefix("HAVEN CRITICAL - "))
        #expect(written.isEmpty)
    }

    @Test
    func `A log keeps the daemons' lines and crashes, and no access log`() {
        let own = """
            2026-03-01T09:12:05.007+01:00 warning haven-proxy: server a/b is DOWN
            {"time":"2026-03-01T09:12:05.007+01:00","level":"info","program":"havend","message":"a, b"}
            Proxy/Loop.swift:12: Fatal error: Index out of range

            """
        let access = """
            <134>Mar  1 09:12:05 haven-proxy[7]: 192.0.2.7:1 "GET /?sig=1 info havend: x"
            {"time":"2026-03-01T09:12:05.007+01:00","client":"192.0.2.7","uri":"/?sig=1","status":200}
            """
        #expect(DaemonLog.lines(inFile: own + access) == own + "(other lines left out, such as access logs: 2)\n")
    }

    @Test
    func `The journal has the proxy's own lines in their order`() {
        let lines = ["T1 n havend[1]: started\n", "T2 n havend[2]: haven-proxy: up\n", "T4 n systemd[1]: Stopped\n"]
        let stream = lines[0] + lines[1] + "T3 n havend[2]: 192.0.2.7:1 GET /?sig=1\n"
        #expect(DaemonLog.lines(inJournalOfRoot: lines[0] + lines[2], stream: stream) == lines.joined())
    }
}
