import ClusterModel
import LoadBalancerModel
import OCF
import Primitives
import Readiness
import Testing

@testable import ClusterAgent

@Suite
struct StartCheckTests {
    private static func process(_ name: String, _ program: String = "/bin/app") -> Resource {
        Resource(name: name, kind: .process(.init(command: [program])))
    }

    @Test
    func `Resources are checked one at a time: after a change, at the interval, and on request`() {
        var schedule = StartCheckSchedule()
        let (one, two) = (Self.process("one"), Self.process("two"))
        var now = Instant.zero
        schedule.follow([one, two], now: now)
        #expect(schedule.next(now: now)?.name == nil && schedule.lacks.values.map(\.source) == [.unknown, .unknown])
        now = now + StartCheckSchedule.settleTime
        #expect(schedule.next(now: now)?.name == "one")
        #expect(schedule.next(now: now)?.name == nil)
        schedule.take(nil, for: one, isRetried: false, now: now)
        #expect(schedule.next(now: now)?.name == "two")
        schedule.take(StartLack(.none, "gone"), for: two, isRetried: true, now: now)
        #expect(schedule.isIdle(now: now) && schedule.lacks.mapValues(\.text) == ["two": "gone"])
        now = now + StartCheckSchedule.retryInterval
        #expect(schedule.next(now: now)?.name == "two")
        // The result for the former definition arrives after a change.
        schedule.follow([one, Self.process("two", "/bin/other")], now: now)
        schedule.take(nil, for: two, isRetried: false, now: now)
        #expect(schedule.lacks["two"]?.source == .unknown && schedule.isIdle(now: now))
        #expect(!schedule.isIdle(now: now + StartCheckSchedule.interval))
        schedule.expedite(now: now)
        #expect(schedule.next(now: now)?.name == "one")
    }

    @Test
    func `Only what no earlier resource can bring is certainly missing`() throws {
        let address = Resource(
            name: "vip",
            kind: .virtualIP(VirtualIP(address: try #require(IPAddress("192.0.2.1")), prefixLength: 24))
        )
        var mount = OCFSpecification(provider: "heartbeat", type: "Filesystem")
        mount.parameters["directory"] = "/etc/app"
        let earlier = [[], [address], [address, Resource(name: "disk", kind: .ocf(mount))]]
        func certainty(_ source: StartLack.Source, _ text: String = "/usr/bin/app") -> [Bool] {
            earlier.map(StartLack(source, text).isCertain)
        }
        #expect(certainty(.none) == [true, true, true] && certainty(.none, "/etc/app/run") == [true, true, false])
        #expect(certainty(.storage) == [true, true, false] && certainty(.anyResource) == [true, false, false])
        #expect(certainty(.unknown) == [false, false, false])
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
