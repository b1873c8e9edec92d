import XML

/// What the `lrm_rsc_op` elements of one resource on one node add up to.
struct OperationHistory {
    /// An operation that failed.
    struct Failure {
        /// `monitor`, `start`, `stop`, `promote` or `demote`.
        let operation: String
        /// The agent's exit code.
        let code: Int
        /// Whether the resource has been stopped or started since.
        var isRecovered: Bool = false
        /// Whether a probe found it failed, with nothing to suggest that the agent cannot work.
        var isProbe: Bool = false
    }

    private(set) var isActive: Bool = false
    private(set) var isPromoted: Bool = false
    private(set) var isStartPending: Bool = false
    private(set) var failure: Failure?

    /// OCF exit codes.
    enum Code {
        static let success: Int = 0
        static let notInstalled: Int = 5
        static let notConfigured: Int = 6
        static let notRunning: Int = 7
        static let promoted: Int = 8
        static let degraded: Int = 190
        static let degradedPromoted: Int = 191
        /// The agent cannot work on this node: bad arguments, no permission, not installed.
        static let hard: Set<Int> = [2, 4, notInstalled]

        static func isRefusal(_ code: Int) -> Bool { hard.contains(code) || code == notConfigured }
    }

    /// Values of `op-status`.
    private enum Status {
        static let pending: Int = -1
        static let cancelled: Int = 1
        static let timedOut: Int = 2
    }

    init(_ operations: [XMLElement]) {
        // A pending operation has no call id yet.
        func call(_ operation: XMLElement) -> Int {
            operation.attributes["call-id"].flatMap { Int($0) }.flatMap { $0 < 0 ? nil : $0 } ?? .max
        }
        for operation in operations.sorted(by: { call($0) < call($1) }) { read(operation) }
    }

    /// Makes a failed start an ordinary failure of a running resource.
    mutating func forgiveStart() {
        guard let failure, failure.operation == "start", !failure.isRecovered else { return }
        self.failure = Failure(operation: "monitor", code: failure.code)
    }

    private mutating func read(_ operation: XMLElement) {
        func number(_ name: String) -> Int { operation.attributes[name].flatMap { Int($0) } ?? 0 }
        let name: String = operation.attributes["operation"] ?? ""
        let status: Int = number("op-status")
        if status == Status.cancelled { return }
        if status == Status.pending {
            if name == "start" { isStartPending = true }
            if name == "start" || name == "promote" { succeed(name, Code.success) }
            return
        }
        let code: Int =
            [Code.degraded: Code.success, Code.degradedPromoted: Code.promoted][number("rc-code")] ?? number("rc-code")
        // ACTION:TRANSITION:EXPECTED-CODE:UUID
        let key: [Substring] = (operation.attributes["transition-key"] ?? "").split(separator: ":")
        let expected: Int = (key.count == 4 ? Int(key[2]) : nil) ?? Code.success
        let isProbe: Bool = name == "monitor" && number("interval") == 0
        let isState: Bool = [Code.success, Code.notRunning, Code.promoted].contains(code)
        if status != Status.timedOut, code == expected || isProbe && isState { return succeed(name, code) }
        failure = Failure(operation: name, code: code)
        failure?.isProbe = isProbe && !Code.isRefusal(code)
        isActive = !(isProbe && code == Code.notInstalled) && !(name == "demote" && code == Code.notRunning)
        isPromoted = isActive && (isPromoted || name == "promote" || name == "demote")
    }

    private mutating func succeed(_ name: String, _ code: Int) {
        isActive = name != "stop" && code != Code.notRunning
        if !isActive || name == "start" || name == "demote" { isPromoted = false }
        if name == "promote" || code == Code.promoted { isPromoted = true }
        if !isActive || ["start", "promote", "demote"].contains(name) || name == failure?.operation {
            failure?.isRecovered = true
        }
    }
}
