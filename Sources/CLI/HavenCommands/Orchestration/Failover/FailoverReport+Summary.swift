import Primitives

extension FailoverReport {
    /// The most addresses that the summary names for one phase.
    private static let mostNamed: Int = 5

    /// The closing lines, whose number does not grow with the listeners.
    ///
    /// They avoid the phrases of `Measurement.lines`, which scripts search for.
    var summary: [String] {
        let all: [Measurement] = (away ?? []) + (back ?? [])
        let failing: Int = Set(all.filter { $0.failed > 0 }.map(\.address)).count
        let verdict: String =
            if error != nil {
                "the test did not finish"
            } else if all.isEmpty {
                "nothing was measured"
            } else {
                "\(failing == 0 ? "no errors on" : "errors on \(failing) of") \(Self.addresses(Set(all.map(\.address)).count))"
            }
        var lines: [String] = [
            "Summary of the \(fault == .power ? "power loss" : fault.rawValue) of \(node): \(verdict)"
        ]
        lines += Self.lines("failover", away ?? []) + Self.lines("failback", back ?? [])
        if !unmeasured.isEmpty {
            let names: [String] = unmeasured.map { $0.listener ?? $0.address }
            lines.append("  skipped, already failing: \(names.listed(atMost: Self.mostNamed))")
        }
        if fault == .fence, away != nil {
            lines.append("  \(node) was told first, and handed over; --fault power measures an unannounced loss")
        }
        return lines
    }

    private static func lines(_ phase: String, _ results: [Measurement]) -> [String] {
        let worstFirst: [Measurement] = results.sorted { $0.gapMilliseconds > $1.gapMilliseconds }
        guard let worst: Measurement = worstFirst.first else { return [] }
        let failing: [Measurement] = worstFirst.filter { $0.failed > 0 }
        let errors: String = StatusText.count(failing.reduce(0) { $0 + $1.failed }, "error")
        let requests: String = StatusText.count(results.reduce(0) { $0 + $1.requests }, "request")
        let median: String = results.count > 2 ? ", median \(worstFirst[results.count / 2].gapMilliseconds) ms" : ""
        let gap: String = "longest gap \(worst.gapMilliseconds) ms (\(worst.listener ?? worst.address))\(median)"
        let slowest: Int64 = results.map(\.slowestMilliseconds).max() ?? 0
        var lines: [String] = ["  \(phase): \(errors) in \(requests); \(gap); slowest request \(slowest) ms"]
        for result in failing.prefix(mostNamed) {
            let name: String = result.listener.map { "\($0) at \(result.address)" } ?? result.address
            let commonest: String = result.failures.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key ?? ""
            let cause: String = (result.failures.count > 1 ? "most often " : "") + commonest
            lines.append(
                "    \(name): \(StatusText.count(result.failed, "error")) (\(cause)), gap \(result.gapMilliseconds) ms"
            )
        }
        if failing.count > mostNamed { lines.append("    and \(failing.count - mostNamed) more, listed above") }
        return lines
    }

    private static func addresses(_ count: Int) -> String { count == 1 ? "1 address" : "\(count) addresses" }
}
