import OCF
import Testing

@Suite
struct RunEvidenceTests {
    /// Plays calls such as `probe=5`; `!` follows a kill, `-` is a missing agent and `?` a timeout.
    private func play(_ calls: String, inherited: Bool = false) throws -> (last: OCFVerdict?, mayRun: Bool) {
        var evidence = RunEvidence(mayRun: inherited)
        var last: OCFVerdict?
        for parts in calls.split(separator: " ").map({ $0.split(separator: "=") }) {
            let name = String(parts[0].prefix { $0 != "!" })
            var call = OCFCall(try #require(OCFAction(rawValue: name == "probe" ? "monitor" : name)))
            (call.isProbe, call.followsKill) = (name == "probe", parts[0].last == "!")
            evidence.begin(call)
            let answer = Int32(parts[1]).map { RunEvidence.Answer.code(OCFExitCode(rawValue: $0)) } ?? .missingAgent
            last = parts[1] == "?" ? nil : evidence.end(call, answer)
        }
        return (last, evidence.mayRun)
    }

    @Test(
        arguments: ["start=0", "start=1", "start=?", "probe=0", "probe=8", "probe=9", "start=6 stop=1"],
        ["2", "5", "6", "-"]
    )
    func `A refusal proves nothing about what may have run`(before: String, code: String) throws {
        for calls in ["probe=X", "stop=X", "stop=X probe!=X", "stop=X probe!=7 stop!=X", "start=X stop=X probe!=X"] {
            let (last, mayRun) = try play(before + " " + calls.flatMap { $0 == "X" ? code : String($0) })
            let hasFailed = if case .failed? = last { true } else { false }
            #expect(hasFailed && mayRun, "\(calls)")
        }
    }

    @Test(arguments: [
        "probe=5", "probe=2", "probe=-", "start=0 stop=0 probe=5", "probe=7 start=- stop=-", "probe=5 start=5 stop=5",
        "probe=5 start=5 stop=1 probe!=5 stop!=1", "probe=7 start=6 stop=6 probe!=6",
        "probe=7 start=6 stop=6 probe!=6 stop!=6", "probe=7 start=2 stop=2 probe!=2 stop!=2",
    ])
    func `What never could start does not run`(calls: String) throws {
        let (last, mayRun) = try play(calls)
        #expect(last == .notRunning && !mayRun)
    }

    @Test
    func `Wrong parameters leave a resource in doubt unless its start was refused`() throws {
        #expect(try play("probe=6").last == .failed("monitor failed: not configured"))
        #expect(try play("start=6 stop=6 probe!=0").mayRun)
    }

    @Test
    func `What ran under an earlier havend needs a stop`() throws {
        #expect(try play("probe=7", inherited: true) == (.exited, true))
        #expect(try play("probe=5", inherited: true) == (.failed("monitor failed: not installed"), true))
    }

    @Test(arguments: [("mixed", "3", true), ("mixed", "[not set]", false), ("process", "3", false)])
    func `A systemd unit is not stopped while processes outlast its timeout`(mode: String, tasks: String, runs: Bool) {
        let text = "ActiveState=failed\nResult=timeout\nKillMode=\(mode)\nTasksCurrent=\(tasks)\n"
        #expect(SystemdUnitState(parsing: Array(text.utf8))?.condition == (runs ? .lingering : .failed("timeout")))
    }

    @Test(arguments: [false, true])
    func `A stop whose failure is ignored counts only once it has ended`(timesOut: Bool) {
        var (evidence, stop) = (RunEvidence(mayRun: true), OCFCall(.stop))
        stop.ignoresFailure = true
        evidence.begin(stop)
        #expect(evidence.mayRun)
        if timesOut { evidence.begin(OCFCall(.monitor)) } else { _ = evidence.end(stop, .missingAgent) }
        #expect(!evidence.mayRun)
    }
}
