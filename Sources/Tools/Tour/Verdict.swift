/// What a tour found, with safety and speed apart.
struct Verdict {
    /// A timing target that was missed.
    struct Delay {
        var text: String
        /// The load in the least busy run that missed it.
        var load: MachineLoad?
    }

    /// Faults that a busy computer does not excuse.
    var failures: [String] = []
    var delays: [Delay] = []
    var enforcesTimes: Bool = true

    var isGood: Bool { failures.isEmpty && (delays.isEmpty || !enforcesTimes) }

    var text: String {
        var lines: [String] = ["VERDICT: \(summary)"]
        lines += failures.map { "  safety: \($0)" }
        lines += delays.map { delay in "  speed: \(delay.text)" + (delay.load.map { " (\($0.text))" } ?? "") }
        return lines.joined(separator: "\n")
    }

    private var summary: String {
        if !failures.isEmpty { return "NOT GOOD: a safety check failed" }
        if delays.isEmpty {
            return "GOOD: all targets met, never two owners of \(Stage.address), sessions kept unless their "
                + "server died, no wrong answer, never two database writers, no write lost that all replicas had or "
                + "that the shared-disk database had confirmed, no request to a server on a node declared lost"
        }
        guard enforcesTimes else {
            return "SAFE: all safety checks passed; these times missed their targets, which this run does not enforce"
        }
        guard delays.allSatisfy({ $0.load?.isBusy == true }) else {
            return "NOT GOOD: all safety checks passed, but a timing target was missed"
        }
        return "SAFE, SPEED UNKNOWN: all safety checks passed, but this computer was too busy for the timing targets; "
            + "run the tour again when it is idle"
    }
}
