import FenceProtocol
import Primitives
import SimulatedRedfish
import Testing

@testable import Redfish

/// Services that are slow, broken, peculiar or dishonest.
@Suite
struct FaultTests {
    /// What may go wrong without harm.
    private static let harmless: [Set<ServiceFault>] = [
        [.closes], [.closesUnsaid], [.chunks], [.tasks], [.closes, .chunks, .tasks],
        [.wantsSlashes()], [.wantsSlashes(host: "https://bmc1.example.com")], [.slowOff(.seconds(8))],
        [.comesBack(.milliseconds(500))], [.answers(.any, 503, times: 4)], [.answers(.reset, 503, after: 2, times: 2)],
        [.answers(.system, 500, after: 3600, times: 1)], [.silent(.system, times: 1)], [.silent(.reset, times: 1)],
        [.hangsUp(.any, times: 3)], [.cuts(10, times: 2)], [.talks(900_000)], [.knows(["ForceOff"])],
    ]

    @Test(arguments: harmless)
    func `Off is proven all the same`(faults: Set<ServiceFault>) {
        var encounter = Encounter(.off, SimulatedRedfish(faults: faults))
        #expect(encounter.run()?.isOn == false, "\(String(describing: encounter.outcome))")
        #expect(!encounter.service.machines[0].isOn(now: encounter.now))
        #expect(encounter.service.carriedOut.allSatisfy { $0 == "1 ForceOff" })
    }

    /// What must never look like success, and what the operator is told.
    private static let doubts: [(faults: Set<ServiceFault>, words: String)] = [
        ([.stuck], "the service accepted \"ForceOff\" but the power stayed on"),
        ([.saysPower(nil)], "the power state could not be read"),
        ([.saysPower("Standby")], "the power state could not be read"),
        ([.saysPower("off")], "the power state could not be read"),
        ([.saysPower("PoweringOff")], "the power stayed on"),
        ([.slowOff(.seconds(30))], "may still power off"), ([.answers(.any, 401, times: 1)], "HTTP status 401"),
        ([.answers(.reset, 403, times: 1)], "role Operator"), ([.answers(.reset, 400, times: 99)], "HTTP status 400"),
        ([.answers(.reset, 405, times: 1)], "\"ForceOff\" was refused with HTTP status 405"),
        ([.answers(.any, 503, times: 99)], "the service is busy or faulty (HTTP status 503)"),
        ([.silent(.any, times: 99)], "timed out: the service did not answer"),
        ([.hangsUp(.any, times: 99)], "the service closed the connection"),
        ([.cuts(10, times: 99)], "the response is invalid JSON at byte 10"),
        ([.talks(1 << 20)], "the response is larger than 1024 KiB"),
        ([.knows(["GracefulShutdown"])], "does not support \"ForceOff\" for this system, only GracefulShutdown"),
        ([.wantsSlashes(host: "https://bmc1:8443")], "redirects to https://bmc1:8443/redfish/v1/Systems/"),
        ([.wantsSlashes(host: "http://bmc1")], "redirects to http://bmc1/redfish/v1/Systems/"),
    ]

    @Test(arguments: doubts)
    func `Doubt is failure`(faults: Set<ServiceFault>, words: String) {
        var encounter = Encounter(.off, SimulatedRedfish(faults: faults))
        let text = encounter.run()?.failure?.description ?? "\(String(describing: encounter.outcome))"
        #expect(text.contains(words), "\(text)")
        #expect(encounter.outcome?.isOn == nil)
        #expect(encounter.now <= .zero + .seconds(20))
    }

    @Test
    func `A wrong password is said once, for services lock users out`() {
        var encounter = Encounter(.off, login: .with(password: "wrong"))
        #expect(encounter.run()?.failure?.reason == .wrongPassword)
        #expect(encounter.service.heard.count == 1)
    }

    @Test
    func `Without a state of the power a check says neither on nor off`() {
        for word in [nil, "", "off", "Standby"] {
            var encounter = Encounter(.check, SimulatedRedfish(faults: [.saysPower(word)]))
            #expect(encounter.run()?.failure?.reason == .unknownPower)
        }
        for word in ["On", "PoweringOn", "PoweringOff", "Paused"] {
            var encounter = Encounter(.check, SimulatedRedfish(faults: [.saysPower(word)]))
            #expect(encounter.run()?.isOn == true)
        }
    }

    @Test
    func `A power that never changes is commanded again after ten seconds, not before`() {
        var encounter = Encounter(.off, SimulatedRedfish(faults: [.stuck]), seconds: 25)
        #expect(encounter.run()?.failure?.mayGoOff == true)
        #expect(encounter.service.carriedOut.count == 3)
    }

    @Test
    func `Connections that are refused are tried again, and named at the deadline`() {
        var late = Encounter(.off)
        late.refusedConnections = 3
        #expect(late.run()?.isOn == false)
        var never = Encounter(.off)
        never.refusedConnections = .max
        #expect(never.run()?.failure?.description == "timed out: Connection refused")
        #expect(never.connections == 20)
    }

    @Test
    func `Somebody else at the other end is told nothing`() {
        var operation = PowerOperation(.off, login: .standard, deadline: .zero + .seconds(5))
        var effects: [PowerOperation.Effect] = []
        operation.receive(.begin, now: .zero, into: &effects)
        operation.receive(.untrusted("another certificate"), now: .zero, into: &effects)
        #expect(effects.count == 2)
        #expect(effects.first == .connect)
        guard case .ended(.failed(let failure)) = effects.last else { return #expect(Bool(false)) }
        #expect(failure.description == "another certificate")
        #expect(operation.nextDeadline == nil)
    }

    @Test
    func `Answers that come after the deadline prove nothing`() {
        var encounter = Encounter(.off, seconds: 1)
        #expect(encounter.run()?.failure?.mayGoOff == true)
        #expect(encounter.outcome?.isOn == nil)
    }
}
