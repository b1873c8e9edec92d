public import FenceProtocol
public import Primitives

/// Who a controller proved to be.
public struct ControllerIdentity: Hashable, Sendable, CustomStringConvertible {
    /// For `Login.guid`, so that no other controller with the same password is taken for this one.
    public let guid: Random128
    /// The cipher suite that was used.
    public let suite: CipherSuite
    /// The answer to Get System GUID in wire order, if the task asked for it; `guid` may be that of the BMC itself.
    public internal(set) var systemGUID: Random128?

    /// The text form.
    public var description: String { "GUID \(guid), cipher suite \(suite.rawValue)" }
}

/// Why a task failed; for the operator, without secrets.
public struct PowerFailure: Error, Hashable, Sendable, CustomStringConvertible {
    /// What went wrong.
    public let reason: Reason
    /// Whether "off" was sent, so that the machine may still go off.
    public let mayGoOff: Bool
    /// How many datagrams were dropped, and why the last one was.
    public let dropped: DroppedDatagrams

    /// Whether another try may help.
    public var kind: FailureKind {
        switch reason {
        case .session(let problem): problem.kind
        case .refused(_, .noPrivilege): .lasting
        case .refused, .late, .withdrawn: .passing
        }
    }

    /// What went wrong.
    public enum Reason: Hashable, Sendable {
        /// There was no session.
        case session(SessionProblem)
        /// A command was refused.
        case refused(Awaited, CompletionCode)
        /// The time was over; what the network said last, if anything.
        case late(Awaited, network: String?)
        /// The task had lost its purpose.
        case withdrawn
    }

    /// What a task was waiting for.
    public enum Awaited: Hashable, Sendable, CustomStringConvertible {
        /// Any answer at all.
        case controller
        /// A step of the log-in.
        case login(LoginStep)
        /// The answer to "off".
        case off
        /// The answer to "on".
        case on
        /// The answer to the interrupt.
        case diagnosticInterrupt
        /// A reading of the power.
        case reading
        /// The machine, which stayed on.
        case powerOff
        /// The machine, which stayed off.
        case powerOn

        /// The text form.
        public var description: String {
            switch self {
            case .controller: "the BMC did not answer"
            case .login(let step): "\(step): the BMC did not answer"
            case .off: "\"off\" was not answered"
            case .on: "\"on\" was not answered"
            case .diagnosticInterrupt: "the diagnostic interrupt was not answered"
            case .reading: "the power state could not be read"
            case .powerOff: "the BMC accepted \"off\" but the power stayed on"
            case .powerOn: "the BMC accepted \"on\" but the power stayed off"
            }
        }

        var command: String {
            switch self {
            case .off: "\"off\""
            case .on: "\"on\""
            case .diagnosticInterrupt: "the diagnostic interrupt"
            default: "reading the power status"
            }
        }
    }

    /// The text form.
    public var description: String {
        var text: String
        switch reason {
        case .session(let problem): text = problem.description
        case .refused(let awaited, let code): text = "\(awaited.command) was refused: \(code)"
        case .late(let awaited, let network):
            text = "timed out: \(awaited)"
            if let network { text += "; network error: \(network)" }
        case .withdrawn: text = "cancelled: no longer needed"
        }
        if let last = dropped.last { text += "; datagrams dropped: \(dropped.count), the last one \(last)" }
        if mayGoOff { text += "; \"off\" was sent, so the node may still power off" }
        return text
    }
}

/// Datagrams that were no answers.
public struct DroppedDatagrams: Hashable, Sendable {
    /// How many.
    public private(set) var count = 0
    /// Why the last one was dropped; nil for none.
    public private(set) var last: Rejection?

    mutating func note(_ rejection: Rejection) {
        count += 1
        last = rejection
    }
}
