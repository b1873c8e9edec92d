public import FenceProtocol
internal import LinuxIO
public import Primitives
public import RMCPPlus
public import Redfish
internal import Supervision

/// A machine's management controller as one of our own clients reaches it.
public struct NativeDevice: Hashable, Sendable {
    /// What it speaks, and who logs in.
    public enum Service: Hashable, Sendable {
        /// IPMI 2.0.
        case ipmi(RMCPPlus.Login)
        /// Redfish; its certificate has to bear the name or the address that it is configured by.
        case redfish(Redfish.Login, ServiceTrust, host: String)
    }

    /// Where it listens.
    public let address: Endpoint
    /// What it speaks, and who logs in.
    public private(set) var service: Service
    /// Whether the controller has to stay the one that it was; `guid=any` says no.
    let keepsController: Bool
    private let loginTimeout: Duration
    private let powerTimeout: Duration
    private let delay: Duration

    /// Reads an agent's parameters.
    ///
    /// - Parameters:
    ///   - agent: Whose they are.
    ///   - values: The parameters by the names of its interface, defaults included. Empty ones count as absent.
    ///   - resolve: Finds the address of a host name; only where a wait for the name service is no harm.
    /// - Throws: The first thing that is wrong, for the operator, without secrets.
    public init(
        _ agent: NativeAgent,
        _ values: [String: String],
        resolve: (String) -> IPAddress? = { IPAddress($0) }
    ) throws(FenceFailure) {
        let values = NativeValues(values)
        let (host, port) = try values.place()
        guard let ip = resolve(host) else { throw FenceFailure("ip=\(host) cannot be resolved on this node") }
        address = Endpoint(address: ip, port: port)
        loginTimeout = try values.seconds("login_timeout")
        powerTimeout = try values.seconds("power_timeout")
        delay = try values.seconds("delay")
        keepsController = !values.acceptsAnyController
        service =
            switch agent {
            case .ipmi: .ipmi(try values.controllerLogin())
            case .redfish: .redfish(try values.serviceLogin(host: host, port: port), try values.trust(), host: host)
            }
    }

    /// The same, if its controller has to have a GUID that it was seen with and no other was asked for.
    ///
    /// A Redfish service is known by its certificate, and may forget its machine's UUID while that is off.
    func expecting(_ seen: Random128?) -> NativeDevice {
        guard let seen, keepsController, case .ipmi(let login) = service, login.guid == nil else { return self }
        var result = self
        result.service = .ipmi(login.pinned(to: seen))
        return result
    }
}

/// Which machine a task was about.
public struct NativeIdentity: Hashable, Sendable, CustomStringConvertible {
    /// The GUID of an IPMI controller.
    let guid: Random128?
    /// The values that may be the DMI UUID of the host.
    public let systemUUIDs: [String]
    /// The text form, for the operator.
    public let description: String

    fileprivate init(ipmi identity: ControllerIdentity) {
        (guid, description) = (identity.guid, identity.description)
        systemUUIDs = [identity.systemGUID, identity.guid].compactMap { $0?.description }
    }

    fileprivate init(redfish identity: SystemIdentity) {
        (guid, description) = (nil, identity.description)
        systemUUIDs = identity.uuid.map { [$0.description] } ?? []
    }
}

extension NativeDevice {
    /// How a task ended.
    public typealias Outcome = PowerOutcome<NativeIdentity, FenceFailure>

    /// Begins a task on a loop that may carry many.
    ///
    /// - Parameters:
    ///   - task: What is wanted. "Off" waits for the device's `delay` first.
    ///   - deadline: When it has failed at the latest; the device's own time-outs may end it before.
    ///   - loop: Where it is carried out.
    ///   - report: Gets the outcome, once, and not before this returns.
    /// - Returns: Takes the task's purpose away: no "off" is sent from then on, and one that was sent is still verified.
    /// - Throws: When the certificates that it names cannot be used.
    func begin(
        _ task: PowerTask,
        until deadline: Instant? = nil,
        on loop: EventLoop,
        report: @escaping (Outcome) -> Void
    ) throws(FenceFailure) -> Cancel {
        let start = Clock.monotonic() + ([.off, .reboot].contains(task) ? delay : .zero)
        let ownDeadline = start + loginTimeout + ([.check, .monitor, .identify].contains(task) ? .zero : powerTimeout)
        let deadline = min(deadline ?? ownDeadline, ownDeadline)
        let address = address
        switch service {
        case .ipmi(let login):
            let operation = RMCPPlus.PowerOperation(task, login: login, deadline: deadline, cryptography: .system)
            return PowerConversation(operation, from: start, on: loop) { loop, report throws(SystemError) in
                try DatagramWire(to: address, on: loop, report: report)
            } report: {
                report($0.translated(NativeIdentity.init(ipmi:), kind: \.kind))
            }.cancel
        case .redfish(let login, let trust, let host):
            let context = try ServiceContext(trust, host: host)
            let operation = Redfish.PowerOperation(task, login: login, deadline: deadline)
            return PowerConversation(operation, from: start, on: loop) { loop, report throws(SystemError) in
                try SecureConnection(to: address, context, on: loop, handler: report)
            } report: {
                report($0.translated(NativeIdentity.init(redfish:), kind: \.kind))
            }.cancel
        }
    }

    /// Carries one task out on the calling thread, for a program that does nothing else.
    ///
    /// - Throws: `FenceFailure` when the certificates that it names cannot be used, `SystemError` when the kernel has no
    ///   descriptor left.
    public func perform(_ task: PowerTask) throws -> Outcome {
        let loop = try EventLoop()
        var end: Outcome?
        _ = try begin(task, on: loop) {
            end = $0
            loop.stop()
        }
        try loop.run()
        guard let end else { throw FenceFailure("no result") }
        return end
    }
}

extension PowerOutcome {
    /// The same without what only one protocol knows.
    fileprivate func translated(
        _ identity: (Identity) -> NativeIdentity,
        kind: (Failure) -> FailureKind
    ) -> NativeDevice.Outcome {
        switch self {
        case .done(let isOn, let who): .done(isOn: isOn, identity(who))
        case .staysOff(let failure): .staysOff(FenceFailure("\(failure)", kind(failure)))
        case .failed(let failure): .failed(FenceFailure("\(failure)", kind(failure)))
        }
    }
}
