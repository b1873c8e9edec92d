import FenceProtocol
import Primitives
import SimulatedRedfish

@testable import Redfish

/// A task and a service on an invented clock, with a millisecond of network between them.
struct Encounter {
    var service: SimulatedRedfish
    private(set) var operation: PowerOperation
    private(set) var now = Instant.zero
    private(set) var outcome: PowerOperation.Outcome?
    /// How many connections were begun.
    private(set) var connections = 0
    /// Called with every answer on its way; what it returns arrives, piece by piece.
    var network: ([UInt8]) -> [[UInt8]] = { [$0] }
    /// When the task is withdrawn.
    var withdrawal: Instant?
    /// How many connections are refused before one stands.
    var refusedConnections = 0

    private var arrivals: [(at: Instant, input: PowerOperation.Input)] = []

    static let wayBack = Duration.milliseconds(1)

    init(
        _ task: PowerTask,
        _ service: SimulatedRedfish = SimulatedRedfish(),
        login: Login = .standard,
        seconds: Int64 = 20
    ) {
        self.service = service
        operation = PowerOperation(task, login: login, deadline: .zero + .seconds(seconds))
    }

    /// Runs until all is over.
    mutating func run() -> PowerOperation.Outcome? {
        step(.begin)
        // Bounded: no task takes more steps than that.
        for _ in 0..<10_000 {
            guard outcome == nil, let next = operation.nextDeadline else { break }
            if let withdrawal, withdrawal <= min(next, arrivals.first?.at ?? next) {
                now = withdrawal
                self.withdrawal = nil
                step(.withdrawn)
            } else if let first = arrivals.first, first.at <= next {
                now = first.at
                arrivals.removeFirst()
                step(first.input)
            } else {
                now = max(now, next)
                step(.timePassed)
            }
        }
        return outcome
    }

    private mutating func step(_ input: PowerOperation.Input) {
        var effects: [PowerOperation.Effect] = []
        operation.receive(input, now: now, into: &effects)
        for effect in effects {
            switch effect {
            case .connect:
                connections += 1
                let isRefused = connections <= refusedConnections
                arrivals = [(now + Self.wayBack, isRefused ? .disconnected("Connection refused") : .connected)]
            case .send(let bytes):
                guard let answer = service.receive(bytes, now: now) else { preconditionFailure("half a request") }
                for piece in answer.bytes.map(network) ?? [] { arrivals.append((now + Self.wayBack, .received(piece))) }
                if answer.isLast {
                    arrivals.append((now + Self.wayBack, .disconnected("the service closed the connection")))
                }
            case .ended(let result): outcome = result
            }
        }
    }
}

extension Login {
    static let standard = with()

    static func with(
        host: String = "bmc1",
        password: String = "s3cret",
        root: String = "/redfish/v1",
        system: SystemChoice = .only,
        uuid: String? = nil
    ) -> Login {
        do throws(Problem) {
            return try Login(
                host: host,
                username: "fence",
                password: Secret(password),
                root: ResourcePath(root) ?? .serviceRoot,
                system: system,
                uuid: uuid.flatMap(SystemUUID.init)
            )
        } catch { preconditionFailure("\(error)") }
    }
}

extension PowerOutcome<SystemIdentity, PowerFailure> {
    var failure: PowerFailure? { if case .failed(let failure) = self { failure } else { nil } }
    var isOn: Bool? { if case .done(let isOn, _) = self { isOn } else { nil } }
    var identity: SystemIdentity? { if case .done(_, let identity) = self { identity } else { nil } }
}

extension SimulatedRedfish {
    /// With its only machine off.
    static func off(_ faults: Set<ServiceFault> = []) -> SimulatedRedfish {
        var service = SimulatedRedfish(faults: faults)
        service.machines[0].setPower(false, at: .zero)
        return service
    }
}
