import FenceProtocol
import Primitives
import SimulatedBMC
import Testing

@testable import RMCPPlus

/// What is done for each task, and who may log in.
@Suite
struct TaskTests {
    @Test
    func `Off is one command and two readings a second apart, in sixteen datagrams and two`() {
        var encounter = Encounter(.off)
        #expect(encounter.run()?.isOn == false)
        #expect(encounter.sockets == 1)
        #expect(encounter.count(.off) == 1)
        #expect(encounter.now >= .zero + .seconds(1))
        // Capabilities, three steps of the log-in, privilege, off, two readings, good-bye.
        #expect(encounter.controller.heard.count == 9)
        #expect(encounter.controller.sessionCount == 0)
    }

    @Test
    func `A log-in takes five round trips, and a proven off a second and eight of them`() {
        // On a slow network that is 25 ms of the 30 that a log-in may take, and far below the 2.5 s of a fence.
        var check = Encounter(.check)
        check.wayBack = .milliseconds(5)
        #expect(check.run()?.isOn == true)
        #expect(check.now == .zero + .milliseconds(5 * 6))
        var off = Encounter(.off)
        off.wayBack = .milliseconds(5)
        #expect(off.run()?.isOn == false)
        #expect(off.now == .zero + .milliseconds(1000 + 5 * 8))
    }

    @Test
    func `A controller whose answers come late is waited for, and one that starts anew is asked again`() {
        var late = Encounter(.off, seconds: 25)
        late.wayBack = .milliseconds(1200)
        #expect(late.run()?.isOn == false)
        #expect(late.sockets == 1)
        // Its sessions are forgotten after "off" was accepted: what proves it comes from the next one alone.
        let faults: Set<Fault> = [.restarts(after: 2, for: .seconds(10))]
        var restarting = Encounter(.off, SimulatedBMC(faults: faults), seconds: 25)
        #expect(restarting.run()?.isOn == false)
        #expect(restarting.sockets == 2 && restarting.count(.off) == 2)
        #expect(restarting.now > .zero + .seconds(11))
    }

    @Test
    func `A check that is broken off closes what it knows to be open`() {
        // Between a request for a session and its answer only the controller knows of it, and forgets it by itself.
        for (moment, left) in [(1, 1), (2, 0), (3, 1), (5, 0)] {
            var encounter = Encounter(.check)
            encounter.wayBack = .milliseconds(10)
            encounter.withdrawal = .zero + .milliseconds(Int64(moment) * 10 + 5)
            #expect(encounter.run()?.failure?.reason == .withdrawn)
            #expect(encounter.controller.sessionCount == left, "\(moment)")
        }
    }

    @Test
    func `Who would be locked out is told from who may try again`() {
        func kind(_ faults: Set<Fault>, _ login: Login = .standard) -> FailureKind? {
            var encounter = Encounter(.check, SimulatedBMC(faults: faults), login: login, seconds: 3)
            return encounter.run()?.failure?.kind
        }
        #expect(kind([], .with(password: "wrong")) == .refused)
        #expect(kind([.forgesRAKP4]) == .refused)
        #expect(kind([.onlyIPMI15]) == .passing && kind([.full(9)]) == .passing && kind([.silent]) == .passing)
        #expect(kind([], .with(guid: Random128(high: 0x1234, low: 0x5678))) == .lasting)
    }

    @Test
    func `A machine that is off already is told so once more, and proven`() {
        var controller = SimulatedBMC()
        controller.setPower(false, at: .zero)
        var encounter = Encounter(.off, controller)
        #expect(encounter.run()?.isOn == false)
        #expect(encounter.count(.off) == 1)
    }

    @Test
    func `Controllers that refuse "off" for a machine that is off are believed after two readings`() {
        var controller = SimulatedBMC(faults: [.completes(0x02, with: 0xD5)])
        controller.setPower(false, at: .zero)
        var encounter = Encounter(.off, controller)
        #expect(encounter.run()?.isOn == false)
        #expect(encounter.now >= .zero + .seconds(1))
    }

    @Test
    func `A reboot proves off before it powers on`() {
        var encounter = Encounter(.reboot)
        #expect(encounter.run()?.isOn == true)
        #expect(encounter.now >= .zero + .seconds(1))
        #expect(encounter.controller.carriedOut == [[2, 0], [2, 1]])
    }

    @Test
    func `On, a check and an interrupt`() {
        var controller = SimulatedBMC()
        controller.setPower(false, at: .zero)
        var on = Encounter(.on, controller)
        #expect(on.run()?.isOn == true)
        var check = Encounter(.check)
        let outcome = check.run()
        #expect(outcome?.isOn == true)
        #expect(outcome?.identity?.suite == .sha256)
        #expect(outcome?.identity?.guid == Random128("00112233445566778899aabbccddeeff"))
        #expect(check.controller.carriedOut.isEmpty)
        var interrupt = Encounter(.diagnosticInterrupt)
        #expect(interrupt.run()?.failure == nil)
        #expect(interrupt.controller.carriedOut == [[2, 4]])
    }

    @Test
    func `An interrupt whose answer got lost is not repeated`() {
        var encounter = Encounter(.diagnosticInterrupt, SimulatedBMC(faults: [.losesAnswers(.command(2), 1)]))
        #expect(encounter.run()?.failure?.description.contains("interrupt was not answered") == true)
        #expect(encounter.count(.diagnosticInterrupt) == 1)
    }

    /// What is allowed, what the controller has, what is used.
    private static let choices: [(SuitePolicy, Set<UInt8>, CipherSuite?)] = [
        (.auto, [3, 17], .sha256), (.auto, [3], .sha1), (.auto, [17], .sha256), (.only3, [3, 17], .sha1),
        (.only17, [3], nil), (.only3, [17], nil), (.auto, [0], nil),
    ]

    @Test
    func `The best suite that is allowed and there`() {
        for (policy, suites, expected) in Self.choices {
            var controller = SimulatedBMC()
            controller.suites = suites
            var encounter = Encounter(.check, controller, login: .with(suites: policy))
            #expect(encounter.run()?.identity?.suite == expected, "\(policy) \(suites)")
        }
    }

    @Test(arguments: UInt8(1)...0x12)
    func `Any refusal of a suite leads to the next`(status: UInt8) {
        var controller = SimulatedBMC()
        (controller.suites, controller.suiteRefusal) = ([3], status)
        var encounter = Encounter(.check, controller)
        #expect(encounter.run()?.identity?.suite == .sha1)
    }

    @Test(arguments: [Array(1...16), Array(repeating: 0, count: 16), Array(repeating: 0xFF, count: 16)] as [[UInt8]])
    func `A placeholder GUID blocks no fence, whether it is expected or found`(placeholder: [UInt8]) {
        var controller = SimulatedBMC()
        let real = Random128(controllerBytes: controller.guid)
        var expected = Encounter(.off, controller, login: .with(guid: Random128(controllerBytes: placeholder)))
        #expect(expected.run()?.isOn == false)
        controller.guid = placeholder
        var found = Encounter(.off, controller, login: .with(guid: real))
        #expect(found.run()?.isOn == false)
    }

    @Test
    func `A controller's own key, a password of twenty bytes, and the wrong ones`() {
        var controller = SimulatedBMC()
        controller.users["fence"] = "abcdefghij0123456789"
        controller.controllerKey = [0, 1, 2, 0xFF]
        for policy in [SuitePolicy.only3, .only17] {
            func outcome(_ password: String, _ key: String?) -> PowerOperation.Outcome? {
                var encounter = Encounter(
                    .check,
                    controller,
                    login: .with(password: password, controllerKey: key, suites: policy)
                )
                return encounter.run()
            }
            #expect(outcome("abcdefghij0123456789", "000102ff")?.isOn == true)
            #expect(outcome("abcdefghij012345678", "000102ff")?.failure?.reason == .session(.wrongPassword))
            #expect(outcome("abcdefghij0123456789", nil)?.failure?.reason == .session(.wrongControllerKey))
            #expect(outcome("abcdefghij0123456789", "000102fe")?.failure?.reason == .session(.wrongControllerKey))
        }
    }

    @Test
    func `A wrong password is said once, and nothing that it went into is sent`() {
        var encounter = Encounter(.off, login: .with(password: "wrong"))
        #expect(encounter.run()?.failure?.reason == .session(.wrongPassword))
        #expect(encounter.controller.heard.count == 4)
        // RAKP 3 of eight bytes: the status alone.
        #expect(encounter.controller.heard.last?.count == 24)
        #expect(encounter.controller.sessionCount == 0)
    }

    @Test
    func `Another machine's controller is not asked for anything`() throws {
        let known = try #require(Random128("00112233445566778899aabbccddeeff"))
        var encounter = Encounter(.off, login: .with(guid: known))
        #expect(encounter.run()?.isOn == false)
        var controller = SimulatedBMC()
        controller.guid[15] = 0
        var other = Encounter(.off, controller, login: .with(guid: known))
        #expect(other.run()?.failure?.description.contains("00112233445566778899aabbccddee00") == true)
        #expect(other.count(.off) == 0)
    }

    @Test
    func `A user who may only look cannot fence, and is told so`() {
        var controller = SimulatedBMC()
        controller.privilege = 2
        var asOperator = Encounter(.check, controller)
        #expect(asOperator.run()?.failure?.description.contains("unauthorized role or privilege") == true)
        var asUser = Encounter(.check, controller, login: .with(privilege: .user))
        #expect(asUser.run()?.isOn == true)
        var off = Encounter(.off, controller, login: .with(privilege: .user))
        #expect(off.run()?.failure?.description.contains("insufficient privilege level (D4h)") == true)
        #expect(off.count(.off) == 0)
    }

    @Test
    func `A fence that is withdrawn sends no off, and verifies one that was sent`() {
        var early = Encounter(.off, SimulatedBMC(faults: [.drops(.open, 1)]))
        early.withdrawal = .zero + .milliseconds(500)
        #expect(early.run()?.failure?.reason == .withdrawn)
        #expect(early.count(.off) == 0)
        var late = Encounter(.off)
        late.withdrawal = .zero + .milliseconds(500)
        #expect(late.run()?.isOn == false)
    }

    @Test
    func `A controller that never answers is reported at the deadline, with what the network said`() {
        var operation = PowerOperation(.off, login: .standard, deadline: .zero + .seconds(5), cryptography: .real)
        var effects: [PowerOperation.Effect] = []
        operation.receive(.begin, now: .zero, into: &effects)
        operation.receive(.disconnected("Connection refused"), now: .zero, into: &effects)
        while let next = operation.nextDeadline { operation.receive(.timePassed, now: next, into: &effects) }
        guard case .ended(.failed(let failure)) = effects.last else {
            Issue.record("\(effects)")
            return
        }
        #expect(failure.description == "timed out: the BMC did not answer; network error: Connection refused")
        // 0, 0.5, 1.25, 2.375 and 4.0625 s.
        #expect(effects.count { if case .send = $0 { true } else { false } } == 5)
    }

    @Test
    func `What cannot be a log-in is refused in words`() {
        #expect(throws: Login.Problem.username) { try Login(username: "", password: Secret("x")) }
        #expect(throws: Login.Problem.username) { try Login(username: "seventeen letters", password: Secret("x")) }
        #expect(throws: Login.Problem.password) { try Login(username: "a", password: Secret("")) }
        #expect(throws: Login.Problem.password) {
            try Login(username: "a", password: Secret(String(repeating: "x", count: 21)))
        }
        for key in ["", "0", "xy", String(repeating: "00", count: 21)] {
            #expect(throws: Login.Problem.controllerKey) {
                try Login(username: "a", password: Secret("x"), controllerKey: Secret(key))
            }
        }
    }

    @Test
    func `A window of sequence numbers takes each once, and only near the newest`() {
        var window = ReplayWindow()
        let given: [(UInt32, Bool)] = [
            (0, false), (1, true), (3, true), (2, true), (2, false), (1, false), (19, false), (18, true), (4, true),
            (1, false), (33, true), (48, true), (31, false), (32, true), (32, false),
        ]
        for (number, isNew) in given {
            let accepted = window.accept(number)
            #expect(accepted == isNew, "\(number)")
        }
    }
}
