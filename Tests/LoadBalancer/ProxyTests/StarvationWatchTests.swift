import ProxyControl
import Testing

@Suite
struct StarvationWatchTests {
    /// The number of each verdict for a runnable proxy that gets `cpu` in every 100 ms, until it counts as hung.
    private func verdicts(cpu: Duration) -> [StarvationWatch.Verdict: Int] {
        var watch = StarvationWatch(allowance: .seconds(4), isBusy: true, cpuTime: .seconds(1000))
        var counts: [StarvationWatch.Verdict: Int] = [:]
        for slice in 1...1000 where counts[.hung] == nil {
            let verdict = watch.observe(isBusy: true, cpuTime: .seconds(1000) + cpu * slice, after: .milliseconds(100))
            counts[verdict, default: 0] += 1
        }
        return counts
    }

    @Test(arguments: [60, 100, 400])
    func `An endless loop is a hang when the allowance ends, however many threads run`(percent: Int) {
        #expect(verdicts(cpu: .milliseconds(percent)) == [.late: 39, .hung: 1])
    }

    @Test
    func `A starved proxy is waited for until it has had enough CPU time to answer`() {
        #expect(verdicts(cpu: .milliseconds(10)) == [.late: 39, .starved: 160, .hung: 1])
    }

    @Test
    func `The wait for a proxy that never runs is bounded`() {
        #expect(verdicts(cpu: .zero) == [.late: 39, .starved: 560, .hung: 1])
    }

    @Test
    func `Two idle samples in a row are a hang, and one is not`() {
        var watch = StarvationWatch(allowance: .seconds(4), isBusy: false, cpuTime: .zero)
        let verdicts = [true, false, true, false, false].map {
            watch.observe(isBusy: $0, cpuTime: .zero, after: .milliseconds(100))
        }
        #expect(verdicts == [.late, .late, .late, .late, .hung])
    }
}
