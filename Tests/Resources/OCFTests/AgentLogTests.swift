import ClusterModel
import OCF
import Primitives
import Testing

@Suite
struct AgentLogTests {
    private func lines(_ text: String, isTruncated: Bool = false) -> [AgentLogLine] {
        let parameters = ["check_passwd": "hunter2", "erlang_cookie": "CRUMB", "user": "nova"]
        let agent = OCFSpecification(provider: "test", type: "T", parameters: parameters)
        return AgentLogLine.lines(in: Array(text.utf8), isTruncated: isTruncated, of: agent)
    }

    @Test
    func `Lines lose their prefix, their secrets and their control characters`() {
        let text = """
            Dec 26 10:35:45 INFO: nova logs in with hunter2 and CRUMB
            az(r)[7]:\tDec 26 10:35:45 DEBUG: hidden
            az(r)[7]:\tDec 26 10:35:45 WARNING: slow

            sh: 1: \u{1B}[2Jforged\rline\u{202E}
            Dec 26 10:35:46 ERROR: no socket
            ocf-exit-reason:bad hunter2
            """
        #expect(
            lines(text) == [
                .init(.info, "nova logs in with **** and ****"), .init(.warning, "slow"),
                .init(.info, #"sh: 1: \u{1b}[2Jforged\u{d}line\u{202e}"#), .init(.error, "no socket"),
                .init(.exitReason, "bad ****"),
            ]
        )
        #expect(lines("nter2 is cut\nwhole", isTruncated: true) == [.init(.info, "whole")])
        #expect(lines(String(repeating: "x", count: 9000)).map(\.text.count) == [AgentLogLine.longest])
    }

    @Test
    func `A failure is explained by the exit reason, or the errors, or the last lines`() {
        func explanation(_ text: String) -> String? { AgentLogLine.explanation(in: lines(text)) }
        #expect(explanation("ocf-exit-reason:first\nocf-exit-reason:last\nJan 1 00:00:00 ERROR: e\n") == "last")
        #expect(explanation("Jan 1 00:00:00 ERROR: no socket\nJan 1 00:00:00 INFO: cleaning up\n") == "no socket")
        #expect(explanation("a\nb\nc\n") == "b; c")
        #expect(explanation("\n") == nil)
        let long = "ocf-exit-reason:" + String(repeating: "x", count: 9000)
        #expect(explanation(long)?.count == AgentLogLine.longestExplanation)
    }

    @Test
    func `A repeating monitor is logged once in a window, and chatter displaces no error`() {
        var filter = AgentLogFilter()
        func admit(_ text: String, _ action: OCFAction = .monitor, at now: Instant = .zero) -> [String] {
            filter.admit(lines(text), of: "db", action: action, now: now).map(\.text)
        }
        #expect(admit("fine") == ["fine"])
        #expect(admit("fine") == [])
        #expect((0..<1000).flatMap { admit("lag \($0)") }.count == AgentLogFilter.monitorLines)
        #expect(admit("ocf-exit-reason:down") == ["down"])
        #expect(admit("ocf-exit-reason:down") == [])
        #expect(admit("fine", at: .zero + AgentLogFilter.window) == ["fine"])
        let start = admit((1...90).map { "step \($0)\n" }.joined(), .start, at: .zero + AgentLogFilter.window)
        #expect(start == ["(earlier lines omitted)"] + (41...90).map { "step \($0)" })
        #expect(admit("fine", at: .zero + AgentLogFilter.window) == ["fine"])
    }

    @Test(arguments: [
        ("ran --db=mysql://nova:Plum7Orchard@db/nova", "ran --db=mysql://nova:****@db/nova"),
        ("login with Plum7Orchard refused", "login with **** refused"),
        ("read amqp://a:other@mq and token=abc", "read amqp://a:****@mq and token=****"),
        ("curl -H 'X-Auth-Token: abc' failed", "curl -H 'X-Auth-Token: ****' failed"),
        ("cannot get a token: connection refused", "cannot get a token: connection refused"),
        ("Basic authentication failed; ssh_key=/a", "Basic authentication failed; ssh_key=/a"),
    ])
    func `A reason loses embedded and unknown secrets, and keeps its cause`(text: String, expected: String) {
        let parameters = ["cmdline_options": "--db=mysql://nova:Plum7Orchard@db/nova"]
        let agent = OCFSpecification(provider: "test", type: "T", parameters: parameters)
        #expect(AgentLogLine.lines(in: Array(text.utf8), isTruncated: false, of: agent).map(\.text) == [expected])
    }
}
