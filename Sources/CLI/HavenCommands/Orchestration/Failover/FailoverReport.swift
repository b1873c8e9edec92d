import AdminAPI
import Primitives

/// The result of `haven failover test`.
///
/// The property names are the keys of `--json`.
struct FailoverReport: Encodable {
    /// What the clients of one socket saw in one phase.
    struct Measurement: Encodable {
        /// Nil for a virtual IP without a listener.
        var listener: String?
        var address: String
        var requests: Int
        var failed: Int
        /// The failed requests by reason.
        var failures: [String: Int]
        var gapMilliseconds: Int64
        var slowestMilliseconds: Int64

        init(_ target: ProbeTarget, _ tally: RequestTally, now: Instant) {
            listener = target.listener
            address = "\(target.socket)"
            requests = tally.requests
            failed = tally.failed
            failures = tally.failures
            gapMilliseconds = tally.gap(now: now).milliseconds
            slowestMilliseconds = tally.slowest.milliseconds
        }

        /// Scripts read the first line.
        func lines(phase: String) -> [String] {
            let first: String = "\(phase): \(address) did not answer for \(gapMilliseconds) ms"
            guard let listener else { return [first] }
            let reasons: String = failures.sorted { $0.key < $1.key }.map { "\($0.key): \($0.value)" }
                .joined(separator: ", ")
            let count: String = "\(failed) of \(requests) requests failed" + (failed > 0 ? " (\(reasons))" : "")
            return [first, "  listener \(listener): \(count); the slowest answer took \(slowestMilliseconds) ms"]
        }
    }

    /// A socket that gave no answer before the fault.
    struct Unmeasured: Encodable {
        var listener: String?
        var address: String
        var reason: String

        var line: String {
            "not measured: \(address)\(listener.map { " (listener \($0))" } ?? "") fails before the test: \(reason)"
        }
    }

    var node: NodeName
    var fault: FailoverTest.Fault
    var moves: [FailoverView.Move]
    /// Resources that by configuration have no other node, and stop until the node is back.
    var stops: [ResourceName]
    /// The pools that were forecast to depend on the node.
    var pools: [ForecastEffects.Pool] = []
    var unmeasured: [Unmeasured] = []
    /// Nil if the phase was not reached.
    var away: [Measurement]?
    var back: [Measurement]?
    /// The longest time between two requests to a listener that responded promptly.
    var intervalMilliseconds: Int64?
    /// Why the test did not finish.
    var error: String?
}
