import ClusterModel
import LoadBalancerModel
import Primitives
import Readiness
import ReplicatedState
import StandbyChecks
import Testing

@testable import ClusterAgent

@Suite
struct StartCheckTests {
    private static func process(_ name: String, on holder: UInt8 = 1) -> StartCheckSchedule.Subject {
        .init(resource: Resource(name: name, kind: .process(.init(command: ["/bin/app"]))), holder: NodeID(holder))
    }

    @Test
    func `Resources are checked one at a time: after a move, at the interval, and on request`() {
        var schedule = StartCheckSchedule()
        let (one, two) = (Self.process("one"), Self.process("two"))
        let passed = StartCheckSchedule.Outcome(verdict: StandbyVerdict(), isCompared: true)
        var (failed, now) = (passed, Instant.zero)
        failed.verdict.add("gone", isCertain: true)
        schedule.follow([one, two], isReconfigured: true, now: now)
        #expect(schedule.next(now: now) == nil && schedule.outcomes.values.allSatisfy { $0.verdict.doubt != nil })
        now = now + StartCheckSchedule.settleTime
        #expect(schedule.next(now: now)?.resource.name == "one")
        #expect(schedule.next(now: now) == nil)
        schedule.take(passed, for: one, now: now)
        #expect(schedule.isConfirmed("one", on: NodeID(1)) && !schedule.isConfirmed("one", on: NodeID(2)))
        #expect(schedule.next(now: now)?.resource.name == "two")
        schedule.take(failed, for: two, now: now)
        #expect(schedule.isIdle(now: now) && schedule.outcomes.compactMapValues(\.verdict.missing) == ["two": "gone"])
        now = now + StartCheckSchedule.retryInterval
        #expect(schedule.next(now: now)?.resource.name == "two")
        // The comparison with the former holder ends after a move.
        schedule.follow([one, Self.process("two", on: 2)], isReconfigured: false, now: now)
        schedule.take(passed, for: two, now: now)
        #expect(schedule.outcomes["two"]?.verdict.doubt != nil && schedule.isIdle(now: now))
        #expect(!schedule.isIdle(now: now + StartCheckSchedule.interval))
        schedule.expedite(now: now)
        #expect(schedule.next(now: now)?.resource.name == "one")
    }

    @Test
    func `A holder that does not run the resource yet is asked again, less and less often`() {
        var (schedule, times) = (StartCheckSchedule(), [Int]())
        schedule.follow([Self.process("one")], isReconfigured: true, now: .zero)
        for second in 0..<200 {
            guard let subject = schedule.next(now: .zero + .seconds(second)) else { continue }
            schedule.take(
                .init(verdict: StandbyVerdict(doubt: "starting")),
                for: subject,
                now: .zero + .seconds(second)
            )
            times.append(second)
        }
        #expect(times == [2, 4, 8, 16, 32, 64, 124, 184])
    }

    @Test
    func `Lasting loss and a black hole are findings, but an outage that has ended is none`() {
        func findings(_ sample: (Int) -> (loss: Int, mtu: Int, failed: Int)) -> [String] {
            var watch = LinkQualityWatch()
            var result: [String] = []
            for second in 0..<60 {
                let (loss, mtu, failed) = sample(second)
                let link = LinkQualityWatch.Sample(
                    peer: "b",
                    interface: "eth0",
                    interfaceMTU: 1500,
                    loss: loss,
                    mtu: mtu,
                    failedMTU: failed
                )
                watch.take([link], now: .zero + .seconds(second))
                if result.isEmpty { result = watch.findings.map { "\(second) \($0.code.rawValue)" } }
            }
            return result
        }
        #expect(findings { _ in (0, 1500, 3980) } == [])
        #expect(findings { (180 + $0 % 3 * 20, 1500, 3980) } == ["15 packet-loss"])
        #expect(findings { (900 - $0 * 15, 1500, 3980) } == [])
        #expect(findings { _ in (0, 1400, 1430) } == ["15 mtu-mismatch"])
    }

    @Test
    func `A missing certificate is excused until its disk has arrived, and not again`() {
        var files = AwaitedFiles()
        let file = AwaitedFiles.Expectation(listener: "www", address: "vip", path: "/srv/site.pem")
        let fault = ListenerFault.notListening("no file", missing: MissingFile(file.path, isBehindLink: false))
        func seen(_ faults: [String: ListenerFault], isExpected: Bool, at time: Duration) -> ProxyCondition {
            files.excuse(.running(faults, version: 1), expecting: isExpected ? [file] : [], now: .zero + time)
        }
        let busy = ["www": ListenerFault.notListening("the port is in use")]
        #expect(seen(busy, isExpected: true, at: .zero) == .running(busy, version: 1))
        let longer = MissingFile("/backup/srv/site.pem", isBehindLink: false)
        let other = ["www": ListenerFault.notListening("\(longer.path): there is no such file", missing: longer)]
        #expect(seen(other, isExpected: true, at: .zero) == .running(other, version: 1))
        #expect(!files.expects(longer) && files.expects(MissingFile(file.path, isBehindLink: false)))
        #expect(seen(["www": fault], isExpected: true, at: .zero) == .running([:], version: 1))
        #expect(files.unverified == ["vip": "listener www needs /srv/site.pem"])
        #expect(seen(["www": fault], isExpected: false, at: .seconds(1)) == .running(["www": .uncertain], version: 1))
        #expect(
            seen(["www": fault], isExpected: false, at: AwaitedFiles.readTime) == .running(["www": fault], version: 1)
        )
        #expect(seen(["www": fault], isExpected: true, at: .seconds(60)) == .running(["www": fault], version: 1))
        files.forgetDisproofs()
        #expect(seen(["www": fault], isExpected: true, at: .seconds(61)) == .running([:], version: 1))
    }
}
