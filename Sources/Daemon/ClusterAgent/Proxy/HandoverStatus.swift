/// The progress of a handover from one `haven-proxy` to the next, for `haven status`.
struct HandoverStatus: Sendable {
    /// Why the new proxy did not take over.
    var fault: String?
    /// Whether the agent will make another attempt with the same executable.
    var willRetry: Bool = false
    /// Whether the new proxy waits for usable certificates and keys.
    var waitsForFiles: Bool = false
    /// The open connections of each earlier proxy that is still draining.
    var finishing: [Int] = []

    var warnings: [String] {
        var warnings: [String] = []
        if let fault {
            let end: String = willRetry ? "a further attempt succeeds" : "the executable changes again"
            let rest: String = "the previous process keeps running until \(end)"
            warnings.append("the new haven-proxy did not take over: \(fault); \(rest)")
        }
        if waitsForFiles {
            warnings.append("the new haven-proxy waits until all certificates and keys can be used")
        }
        return warnings
    }

    /// The warnings that are part of every upgrade, and no fault.
    var drainNotices: [String] {
        finishing.map { "an earlier haven-proxy is still draining \($0) connection\($0 == 1 ? "" : "s")" }
    }
}
