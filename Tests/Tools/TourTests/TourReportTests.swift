import Foundation
import Testing

@testable import Tour

@Suite
struct TourReportTests {
    private func report(_ change: (inout StepResult) -> Void = { _ in }) -> TourReport {
        var report = TourReport()
        for step in StepName.allCases {
            var result = StepResult(step)
            result.web = 40
            result.solo = 90
            for service in TourService.allCases { result.services[service] = 30 }
            if step == .serverLoss { result.loss = ServerLoss(lastRequest: -4) }
            for target in Target.allCases { result.figures[target] = 0 }
            change(&result)
            report.results.append(result)
        }
        return report
    }

    @Test
    func `Two owners are never allowed, not even while an agent hangs`() {
        #expect(report().objections == [])
        for step in StepName.allCases {
            let objections = report { if $0.step == step { $0.doubleOwner = 5 } }.objections
            #expect(objections == ["\(step.rawValue): two owners of the address for 5 ms"])
        }
    }

    @Test
    func `A lost session, a wrong answer and a step that was not reached spoil the verdict`() {
        #expect(report { if $0.step == .standby { $0.lostSessions = 2 } }.objections.count == 1)
        #expect(report { if $0.step == .return { $0.wrong = ["web status-503"] } }.objections.count == 1)
        #expect(report { $0.movedSessions = 3 }.objections == [])
        let blind = report { if $0.step == .hang { $0.services[.redis] = nil } }.objections
        #expect(blind == ["hang: redis was not measured"])
        #expect(TourReport().objections.count == StepName.allCases.count)
    }

    @Test
    func `The file has a line per step with medians over runs, the process's outage where that is the step`() throws {
        var twice = report()
        twice.results += report { if $0.step == .powerOff { ($0.web, $0.fence) = (60, 2000) } }.results
        let data = Data(try twice.json().utf8)
        let file = try #require(try JSONSerialization.jsonObject(with: data) as? [String: Any])
        let steps = try #require(file["steps"] as? [[String: Any]])
        #expect(file["wrong_answers"] as? Int == 0)
        #expect(steps.map { $0["name"] as? String } == StepName.allCases.map(\.rawValue))
        let power = try #require(steps.first { $0["name"] as? String == "power-off" })
        #expect(power["runs"] as? Int == 2)
        #expect(power["outage_ms_median"] as? Double == 50 && power["outage_ms_max"] as? Double == 60)
        #expect(
            power["services_ms_median"] as? [String: Double] == [
                "https": 30, "websocket": 30, "database": 30, "redis": 30, "shop": 30,
            ]
        )
        #expect(power["fence_ms"] as? Double == 2000 && power["double_owner_ms"] as? Double == 0)
        let death = try #require(steps.first { $0["name"] as? String == "process-death" })
        #expect(death["outage_ms_median"] as? Double == 90 && death["fence_ms"] is NSNull)
    }

    @Test
    func `Requests to a server whose node was given up spoil the verdict, and so does not having looked`() throws {
        #expect(report().lossLine?.contains("its last request 4 ms before") == true)
        let late = report { if $0.step == .serverLoss { $0.loss = ServerLoss(lastRequest: 90) } }
        #expect(
            late.objections == [
                "server-loss: a server on a dead node got its last request 90 ms after the node was declared lost"
            ]
        )
        #expect(try late.json().contains("\"last_request_after_loss_ms\" : 90"))
        #expect(report { $0.loss = nil }.objections.count == 1)
    }

    @Test
    func `A request is late a millisecond after the loss, and a server that was not in use tells nothing`() {
        let attempts = [nil, 10_000 - ServerLoss.disuse, 9700, 10_000, 10_001]
        let verdicts = attempts.map { ServerLoss(lastAttempt: $0, lostAt: 10_000)?.isLate }
        #expect(verdicts == [nil, nil, false, false, true])
    }

    @Test(
        arguments: [
            (StepName.standby, Target.failedRequests, 0.0), (.standby, .longestDelay, 3000),
            (.carrierLoss, .outage, 300), (.proxyLoss, .outage, 2000),
            (.switchReboot, .answerAfterCarrier, 1000), (.switchReboot, .restarts, 0), (.idleLeaderLoss, .restarts, 0),
            (.idleLeaderLoss, .connectionsCut, 0), (.idleLeaderLoss, .pause, 50),
            (.powerOff, .resetAfterTakeover, 1000),
            (.blip, .fences, 0), (.blip, .restarts, 0), (.blip, .outage, 800), (.powerOff, .outage, 800),
            (.powerOff, .processOutage, 2200), (.linkDown, .outage, 800), (.linkDown, .processOutage, 7500),
            (.hang, .outage, 800), (.hang, .processOutage, 7500),
        ] as [(StepName, Target, Double)]
    )
    func `A target is missed by its worst run`(step: StepName, target: Target, limit: Double) throws {
        func runs(_ value: Double) -> TourReport {
            var all = report()
            all.results +=
                report { result in
                    guard result.step == step else { return }
                    if target == .outage || target == .pause {
                        result.web = value
                    } else if target == .processOutage {
                        result.solo = value
                    } else {
                        result.figures[target] = value
                    }
                }.results
            return all
        }
        #expect(runs(limit).objections == [])
        let missed = runs(limit + 1)
        let text = "\(step.rawValue): target missed: \(target.rawValue) is \(Int(limit) + 1), at most \(Int(limit))"
        #expect(missed.objections == [text] && missed.targetTable.contains("MISSED"))
        #expect(try missed.json().contains("\"met\" : false") && missed.json().contains("\"targets_missed\" : 1"))
    }

    @Test
    func `A busy computer explains a late answer, and nothing else`() {
        func verdict(busy: [Int], _ change: (inout StepResult) -> Void) -> String {
            var all = TourReport()
            for percent in busy {
                all.results +=
                    report {
                        $0.load = MachineLoad(cpuPercent: percent, loadAverage: 7.5, cpus: 2)
                        change(&$0)
                    }.results
            }
            return all.verdict.text
        }
        let late: (inout StepResult) -> Void = { if $0.step == .hang { $0.web = 900 } }
        #expect(verdict(busy: [100]) { _ in }.hasPrefix("VERDICT: GOOD"))
        #expect(verdict(busy: [100], late).hasPrefix("VERDICT: SAFE, SPEED UNKNOWN"))
        #expect(verdict(busy: [100], late).hasSuffix("is 900, at most 800 (2 CPUs 100% busy, load average 7.5)"))
        #expect(verdict(busy: [100, 40], late).hasPrefix("VERDICT: NOT GOOD: all safety checks passed"))
        let unsafe = "VERDICT: NOT GOOD: a safety check failed"
        #expect(verdict(busy: [100]) { $0.figures[.failedRequests] = 1 }.hasPrefix(unsafe))
        #expect(verdict(busy: [100]) { $0.figures[.resetAfterTakeover] = nil }.hasPrefix(unsafe))
        #expect(verdict(busy: [100]) { $0.doubleOwner = 5 }.hasPrefix(unsafe))
    }

    @Test
    func `A tour for safety only lists a late answer, and fails on everything else`() {
        func verdict(_ change: (inout StepResult) -> Void) -> Verdict {
            var verdict = report(change).verdict
            verdict.enforcesTimes = false
            return verdict
        }
        let late: (inout StepResult) -> Void = { if $0.step == .hang { $0.web = 900 } }
        #expect(!report(late).verdict.isGood && verdict(late).isGood)
        #expect(verdict(late).text.hasPrefix("VERDICT: SAFE: ") && verdict(late).text.hasSuffix("is 900, at most 800"))
        #expect(!verdict { $0.doubleOwner = 5 }.isGood && !verdict { $0.wrong = ["body"] }.isGood)
        #expect(!verdict { $0.figures[.failedRequests] = 1 }.isGood && !verdict { $0.lostSessions = 1 }.isGood)
        #expect(!verdict { $0.figures[.resetAfterTakeover] = nil }.isGood)
    }

    @Test
    func `A client that is never reset misses its target`() throws {
        let hanging = report { $0.figures[.resetAfterTakeover] = nil }
        #expect(hanging.objections == ["power-off: target missed: reset_after_takeover_ms is unbounded, at most 1000"])
        #expect(try hanging.json().contains("\"worst\" : null"))
    }

    @Test
    func `Each table has a line per step and lines up`() {
        for table in [report().table, report().serviceTable] {
            let lines = table.split(separator: "\n")
            #expect(lines.count == StepName.allCases.count + 1)
            #expect(Set(lines.map(\.count)).count == 1)
        }
    }
}

extension TourReport {
    /// Everything that spoils the verdict.
    fileprivate var objections: [String] { verdict.failures + verdict.delays.map(\.text) }
}
