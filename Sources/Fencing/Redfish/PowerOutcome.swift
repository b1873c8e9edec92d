public import FenceProtocol

/// Which system a task was about.
public struct SystemIdentity: Hashable, Sendable, CustomStringConvertible {
    /// Where the service has it.
    public let path: ResourcePath
    /// For `Login.uuid`, so that no other machine is taken for this one; nil if the service does not know it.
    public let uuid: SystemUUID?

    /// The text form.
    public var description: String { "\(path), \(uuid.map { "UUID \($0)" } ?? "no UUID")" }
}

/// Why a task failed; for the operator, without secrets.
public struct PowerFailure: Error, Hashable, Sendable, CustomStringConvertible {
    /// What went wrong.
    public let reason: Reason
    /// Whether "off" was sent, so that the machine may still go off.
    public let mayGoOff: Bool

    /// Whether another try may help.
    public var kind: FailureKind {
        switch reason {
        case .wrongPassword, .forbidden: .refused
        case .untrusted, .noRight, .severalSystems, .noSystem, .otherSystem, .unable: .lasting
        case .moved, .noSystems, .unknownPower, .refused, .late, .withdrawn: .passing
        }
    }

    /// What went wrong.
    public enum Reason: Hashable, Sendable {
        /// The other end of the connection was not the right one.
        case untrusted(String)
        /// The service does not know the user, or has another password for it.
        case wrongPassword
        /// The user has no right to do that.
        case forbidden
        /// The user has a role that may not switch the power.
        case noRight(role: String)
        /// The service is somewhere else.
        case moved(String)
        /// There are none, or no list of them.
        case noSystems
        /// There are these, and none was chosen.
        case severalSystems([ResourcePath])
        /// What is there has no power that can be switched.
        case noSystem(ResourcePath)
        /// It is another machine, or does not say which one it is.
        case otherSystem(SystemUUID?)
        /// The service says that it can only do these things to the power.
        case unable(String, [String])
        /// The system does not say whether it is on.
        case unknownPower
        /// The service refused this request, with an HTTP status and perhaps a sentence.
        case refused(String, Int, String?)
        /// The time was over.
        case late(Awaited, Trouble?)
        /// The task had lost its purpose.
        case withdrawn
    }

    /// What a task was waiting for.
    public enum Awaited: Hashable, Sendable, CustomStringConvertible {
        /// The way to the system.
        case service
        /// The answer to a change of the power.
        case command(String)
        /// A reading of the power.
        case reading
        /// The machine, which stayed on.
        case powerOff
        /// The machine, which stayed off.
        case powerOn

        /// The text form.
        public var description: String {
            switch self {
            case .service: "the service did not answer"
            case .command(let name): "\"\(name)\" was not answered"
            case .reading: "the power state could not be read"
            case .powerOff: "the service accepted \"ForceOff\" but the power stayed on"
            case .powerOn: "the service accepted \"On\" but the power stayed off"
            }
        }
    }

    /// The text form.
    public var description: String {
        reason.description + (mayGoOff ? "; \"ForceOff\" was sent, so the node may still power off" : "")
    }
}

extension PowerFailure.Reason: CustomStringConvertible {
    /// The text form.
    public var description: String {
        switch self {
        case .untrusted(let reason): reason
        case .wrongPassword: "the service rejected the user name or password (HTTP status 401)"
        case .forbidden: "permission denied (HTTP status 403); power control requires the role Operator"
        case .noRight(let role):
            "the user has the role \(role); power control requires the role Operator"
        case .moved(let location): "the service redirects to \(location)"
        case .noSystems: "the service lists no systems"
        case .severalSystems(let members):
            "the service has several systems and none was selected: "
                + members.map(\.description).joined(separator: ", ")
        case .noSystem(let path): "\(path) is not a computer system with power control"
        case .otherSystem(nil): "the system does not report a UUID, but one is expected"
        case .otherSystem(let uuid?):
            "a system with an unexpected UUID answered; if it is the right one, set uuid=\(uuid)"
        case .unable(let name, let others):
            "the service does not support \"\(name)\" for this system, only \(others.joined(separator: ", "))"
        case .unknownPower: "the system does not report whether it is on or off"
        case .refused(let request, let status, let complaint):
            "\(request) was refused with HTTP status \(status)" + (complaint.map { ": \($0)" } ?? "")
        case .late(.service, let trouble?): "timed out: \(trouble)"
        case .late(let awaited, let trouble): "timed out: \(awaited)" + (trouble.map { "; \($0)" } ?? "")
        case .withdrawn: "cancelled: no longer needed"
        }
    }
}
