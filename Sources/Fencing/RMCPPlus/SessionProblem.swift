internal import FenceProtocol
public import Primitives

/// A step of the log-in to a controller.
public enum LoginStep: Hashable, Sendable, CustomStringConvertible {
    /// Both agree on a cipher suite.
    case openSession
    /// The user is named, and the controller proves that it knows the password (RAKP 1 and 2).
    case name
    /// We prove the same, and both prove that they have the same keys (RAKP 3 and 4).
    case proof

    /// The text form.
    public var description: String {
        switch self {
        case .openSession: "opening a session"
        case .name: "logging in (RAKP 1)"
        case .proof: "logging in (RAKP 3)"
        }
    }
}

/// Why there is no session with a controller; for the operator, without secrets.
public enum SessionProblem: Error, Hashable, Sendable, CustomStringConvertible {
    /// It does not speak IPMI 2.0, or that is switched off.
    case tooOld
    /// It refused a step.
    case refused(LoginStep, LoginStatus)
    /// It answered with other algorithms than those that it was asked for.
    case otherSuite
    /// It does not know the password, or we do not.
    case wrongPassword
    /// Its own key is not the one that we have, or it has one and we have none.
    case wrongControllerKey
    /// It knows the password and is another machine's.
    case otherController(Random128)
    /// It does not grant the privilege.
    case privilege(CompletionCode)
    /// It stopped answering in a session.
    case lost
    /// This machine's cryptography refuses what the session needs.
    case cryptography

    /// Whether another try may help; what anybody could have forged may have passed by then.
    var kind: FailureKind {
        switch self {
        case .wrongPassword, .wrongControllerKey: .refused
        case .refused(_, let status) where status.refusesUser: .refused
        case .refused(_, let status) where status.refusesRole: .lasting
        case .otherController, .privilege: .lasting
        case .tooOld, .refused, .otherSuite, .lost, .cryptography: .passing
        }
    }

    /// The text form.
    public var description: String {
        switch self {
        case .tooOld:
            "the BMC does not offer IPMI 2.0: enable \"IPMI over LAN\" with RMCP+, or update its firmware"
        case .refused(let step, let status) where status.refusesSuite:
            "\(step): the BMC supports none of the allowed cipher suites: \(status)"
        case .refused(let step, let status): "\(step) was refused: \(status)"
        case .otherSuite: "the BMC answered with a different cipher suite than requested"
        case .wrongPassword: "wrong password for this BMC user"
        case .wrongControllerKey:
            "the password is correct, but the BMC key (Kg) is wrong or set on only one side"
        case .otherController(let guid):
            "a BMC with an unexpected GUID answered; if it is the right one, set guid=\(guid)"
        case .privilege(let code): "the BMC does not grant the requested privilege level: \(code)"
        case .lost: "the BMC stopped answering"
        case .cryptography: "this node's libcrypto rejects the algorithms of the cipher suite"
        }
    }
}
