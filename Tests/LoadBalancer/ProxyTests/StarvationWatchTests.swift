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

    @Test(arguments: [0, 10, 45])
    func `A starved proxy is waited for until the limit, however much CPU time it adds up`(percent: Int) {
        #expect(verdicts(cpu: .milliseconds(percent)) == [.late: 39, .starved: 560, .hung: 1])
    }

    @Test
    func `A starved proxy that gets a processor and still does not answer is a hang`() {
        var watch = StarvationWatch(allowance: .seconds(4), isBusy: true, cpuTime: .zero)
        #expect(watch.observe(isBusy: true, cpuTime: .zero, after: .seconds(10)) == .starved)
        #expect(watch.observe(isBusy: true, cpuTime: .seconds(9), after: .seconds(9)) == .starved)
        #expect(watch.observe(isBusy: true, cpuTime: .seconds(10), after: .seconds(1)) == .hung)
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
