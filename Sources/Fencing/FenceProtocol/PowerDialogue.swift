public import Primitives

/// A task for a management controller as a value: it decides what is said, and somebody else says it.
public protocol PowerDialogue: Sendable {
    /// Who a controller proved to be.
    associatedtype Identity: Hashable, Sendable
    /// Why a task failed; for the operator, without secrets.
    associatedtype Failure: Error, Hashable, CustomStringConvertible

    /// What happened.
    typealias Input = PowerInput
    /// What is to be done.
    typealias Effect = PowerEffect<Identity, Failure>
    /// How the task ended.
    typealias Outcome = PowerOutcome<Identity, Failure>

    /// When `timePassed` is due; nil when all is over.
    var nextDeadline: Instant? { get }

    /// Takes one step.
    mutating func receive(_ input: Input, now: Instant, into effects: inout [Effect])
}

/// What happens to a `PowerDialogue`.
public enum PowerInput: Sendable {
    /// The task begins.
    case begin
    /// The connection stands, and its other end has proven to be the right one; datagrams go without.
    case connected
    /// Bytes came from the controller's address and port.
    case received([UInt8])
    /// There is no connection, or no longer, or a datagram did not arrive; in words for the operator.
    case disconnected(String)
    /// The other end is not the right one, for this reason; another try would find it again.
    case untrusted(String)
    /// The time that `nextDeadline` named has come.
    case timePassed
    /// The task has lost its purpose: no "off" is sent from now on. One that was sent is still verified.
    case withdrawn
    /// The task ends now; not even an unanswered "off" is repeated.
    case aborted
}

/// What a `PowerDialogue` wants to be done.
public enum PowerEffect<Identity: Hashable & Sendable, Failure: Error & Hashable>: Hashable, Sendable {
    /// Give up the connection or the socket, if there is one, and take another: what comes over the old one counts no
    /// more.
    case connect
    /// Send bytes, which may hold the password.
    case send([UInt8])
    /// All is over; after `off` and `reboot` the machine was proven off (see `PowerCourse`) unless it says `failed`.
    case ended(PowerOutcome<Identity, Failure>)
}

/// How a task ended.
public enum PowerOutcome<Identity: Hashable & Sendable, Failure: Error & Hashable>: Hashable, Sendable {
    /// As wanted; what the last reading said, or nil where none was needed. A machine between on and off counts as on.
    case done(isOn: Bool?, Identity)
    /// Only for `reboot`: the machine was off, proven, and could not be powered on again.
    case staysOff(Failure)
    /// Not as wanted. Whether the machine is on is not known.
    case failed(Failure)
}
