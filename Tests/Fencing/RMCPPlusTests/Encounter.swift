import FenceProtocol
import Primitives
import SimulatedBMC

@testable import RMCPPlus

/// A task and a controller on an invented clock, with a millisecond of network between them.
struct Encounter {
    private(set) var controller: SimulatedBMC
    private(set) var operation: PowerOperation
    private(set) var now = Instant.zero
    private(set) var outcome: PowerOperation.Outcome?
    /// How many sockets were taken.
    private(set) var sockets = 0
    /// Called with every answer on its way; what it returns arrives in its place.
    var network: ([UInt8]) -> [[UInt8]] = { [$0] }
    /// When the task is withdrawn.
    var withdrawal: Instant?

    private var arrivals: [(at: Instant, bytes: [UInt8])] = []

    /// How long an answer takes.
    var wayBack = Duration.milliseconds(1)

    init(
        _ task: PowerTask,
        _ controller: SimulatedBMC = SimulatedBMC(),
        login: Login = .standard,
        seconds: Int64 = 20
    ) {
        self.controller = controller
        operation = PowerOperation(task, login: login, deadline: .zero + .seconds(seconds), cryptography: .real)
    }

    /// How often that command of the power was carried out.
    func count(_ control: ChassisControl) -> Int { controller.carriedOut.count { $0 == [2, control.rawValue] } }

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
                step(.received(first.bytes))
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
                sockets += 1
                arrivals = []
            case .send(let bytes):
                let answers = controller.receive(bytes, now: now).flatMap(network)
                arrivals += answers.map { (now + wayBack, $0) }
            case .ended(let result): outcome = result
            }
        }
    }
}

extension Login {
    static let standard = with()

    static func with(
        password: String = "s3cret",
        controllerKey: String? = nil,
        privilege: Privilege = .operator,
        suites: SuitePolicy = .auto,
        guid: Random128? = nil
    ) -> Login {
        do throws(Problem) {
            return try Login(
                username: "fence",
                password: Secret(password),
                controllerKey: controllerKey.map { Secret($0) },
                privilege: privilege,
                suites: suites,
                guid: guid
            )
        } catch { preconditionFailure("\(error)") }
    }
}

extension PowerOutcome<ControllerIdentity, PowerFailure> {
    var failure: PowerFailure? { if case .failed(let failure) = self { failure } else { nil } }
    var isOn: Bool? { if case .done(let isOn, _) = self { isOn } else { nil } }
    var identity: ControllerIdentity? { if case .done(_, let identity) = self { identity } else { nil } }
}
