import FenceProtocol
import Primitives
import SimulatedRedfish
import Testing

@testable import Redfish

/// What is asked for each task, and which system it is about.
@Suite
struct TaskTests {
    private static let reset = "POST /redfish/v1/Systems/1/Actions/ComputerSystem.Reset"

    @Test
    func `Off is one command and two readings a second apart, over one connection`() {
        var encounter = Encounter(.off)
        #expect(encounter.run()?.isOn == false)
        #expect(encounter.connections == 1)
        #expect(
            encounter.service.heard == [
                "GET /redfish/v1/", "GET /redfish/v1/Systems", "GET /redfish/v1/Systems/1",
                "\(Self.reset) {\"ResetType\":\"ForceOff\"}", "GET /redfish/v1/Systems/1", "GET /redfish/v1/Systems/1",
            ]
        )
        #expect(encounter.now >= .zero + .seconds(1))
    }

    private static let roles: [(role: String, rights: [String]?, isFine: Bool)] = [
        ("Operator", nil, true), ("Administrator", nil, true), ("ReadOnly", nil, false),
        ("Fencing", ["Login", "ConfigureComponents"], true), ("Looking", ["Login"], false),
    ]

    @Test
    func `A check finds a user out whose role may not switch the power, where the service tells it`() {
        for (role, rights, isFine) in Self.roles {
            var service = SimulatedRedfish()
            service.accounts = [("root", "Administrator", nil), ("fence", role, rights)]
            var encounter = Encounter(.monitor, service)
            let outcome = encounter.run()
            #expect(outcome?.isOn == (isFine ? true : nil), "\(role)")
            if !isFine {
                #expect(outcome?.failure?.description.contains("the role \(role); power control requires") == true)
            }
        }
        // It shows no accounts, or not this one, or takes too long: then nothing speaks against the user.
        var silent = Encounter(.monitor)
        #expect(silent.run()?.isOn == true)
        var service = SimulatedRedfish()
        service.accounts = [("root", "Administrator", nil)]
        var hidden = Encounter(.monitor, service)
        #expect(hidden.run()?.isOn == true)
        #expect(hidden.connections == 1)
        // A mere reading, as fences make them, asks for none of that.
        var reading = Encounter(.check, service)
        #expect(reading.run()?.isOn == true)
        #expect(reading.service.heard.count == 3)
    }

    @Test
    func `A machine that is off already is told so once more, and proven`() {
        var encounter = Encounter(.off, .off())
        #expect(encounter.run()?.isOn == false)
        #expect(encounter.service.carriedOut == ["1 ForceOff"])
    }

    @Test(arguments: [400, 409, 500])
    func `Services that refuse what changes nothing are believed after their readings`(status: Int) {
        var off = Encounter(.off, .off([.refusesNoChange(status)]))
        #expect(off.run()?.isOn == false)
        #expect(off.now >= .zero + .seconds(1))
        var on = Encounter(.on, SimulatedRedfish(faults: [.refusesNoChange(status)]))
        #expect(on.run()?.isOn == true)
    }

    @Test(arguments: [400, 405, 409])
    func `A list of reset types that follows the power state refuses no task`(status: Int) {
        let services = [true: SimulatedRedfish(faults: [.listsByState(status)]), false: .off([.listsByState(status)])]
        for (wasOn, service) in services {
            let tasks: [(PowerTask, Bool)] = [
                (.off, false), (.on, true), (.reboot, true), (.check, wasOn), (.monitor, wasOn),
            ]
            for (task, isOn) in tasks {
                var encounter = Encounter(task, service)
                #expect(encounter.run()?.isOn == isOn, "\(task) of a system that is \(wasOn ? "on" : "off")")
            }
        }
    }

    @Test
    func `ForceOff is sent although the list lacks it, and a check reports the list`() {
        let service = SimulatedRedfish(faults: [.lists(["On"])])
        var off = Encounter(.off, service)
        #expect(off.run()?.isOn == false)
        var check = Encounter(.monitor, service)
        #expect(check.run()?.failure?.reason == .unable("ForceOff", ["On"]))
    }

    @Test
    func `A reboot proves off before it powers on`() {
        var encounter = Encounter(.reboot)
        #expect(encounter.run()?.isOn == true)
        #expect(encounter.now >= .zero + .seconds(1))
        #expect(encounter.service.carriedOut == ["1 ForceOff", "1 On"])
    }

    @Test
    func `A machine that does not come on again stays fenced`() {
        var encounter = Encounter(.reboot, SimulatedRedfish(faults: [.knows(["ForceOff"])]))
        guard case .staysOff(let failure) = encounter.run() else {
            Issue.record("\(String(describing: encounter.outcome))")
            return
        }
        #expect(failure.description == "the service does not support \"On\" for this system, only ForceOff")
    }

    @Test
    func `On, a check and an interrupt`() {
        var on = Encounter(.on, .off())
        #expect(on.run()?.isOn == true)
        #expect(on.service.carriedOut == ["1 On"])
        var check = Encounter(.check)
        #expect(check.run()?.isOn == true)
        #expect(check.outcome?.identity?.uuid?.description == "00112233-4455-6677-8899-aabbccddeeff")
        #expect(check.outcome?.identity?.path.description == "/redfish/v1/Systems/1")
        #expect(check.service.carriedOut.isEmpty)
        var interrupt = Encounter(.diagnosticInterrupt)
        #expect(interrupt.run()?.failure == nil)
        #expect(interrupt.service.carriedOut == ["1 Nmi"])
    }

    @Test
    func `An interrupt whose answer got lost is not repeated`() {
        for fault in [ServiceFault.silent(.reset, times: 1), .hangsUp(.reset, times: 1)] {
            var encounter = Encounter(.diagnosticInterrupt, SimulatedRedfish(faults: [fault]))
            #expect(encounter.run()?.failure?.description.contains("\"Nmi\" was not answered") == true)
            #expect(encounter.service.carriedOut == ["1 Nmi"])
        }
    }

    // MARK: Which system

    @Test
    func `Of several systems none is taken that was not chosen, and all are named`() throws {
        var service = SimulatedRedfish(faults: [.pages])
        service.machines = [.init("blade1"), .init("blade2"), .init("blade3")]
        for system in [SystemChoice.only, .preferring("ctl1")] {
            var encounter = Encounter(.off, service, login: .with(system: system))
            let text = encounter.run()?.failure?.description
            #expect(text?.hasSuffix("Systems/blade1, /redfish/v1/Systems/blade2, /redfish/v1/Systems/blade3") == true)
            #expect(encounter.service.carriedOut.isEmpty)
        }
        let path = try #require(ResourcePath("/redfish/v1/Systems/blade2"))
        for system in [SystemChoice.preferring("Blade2"), .at(path)] {
            var encounter = Encounter(.off, service, login: .with(system: system))
            #expect(encounter.run()?.isOn == false)
            #expect(encounter.service.carriedOut == ["blade2 ForceOff"])
        }
    }

    @Test
    func `The only system is taken whatever the cluster calls the node`() {
        var encounter = Encounter(.off, login: .with(system: .preferring("ctl1")))
        #expect(encounter.run()?.isOn == false)
    }

    @Test(arguments: ["00112233-4455-6677-8899-aabbccddeeff", "33221100554477668899AABBCCDDEEFF"])
    func `A UUID fits in both byte orders, and another machine is left alone`(uuid: String) {
        var right = Encounter(.off, login: .with(uuid: uuid))
        #expect(right.run()?.isOn == false)
        for other in ["00112233-4455-6677-8899-aabbccddee00", nil] {
            var service = SimulatedRedfish()
            service.machines[0].uuid = other
            var wrong = Encounter(.off, service, login: .with(uuid: uuid))
            #expect(wrong.run()?.failure?.reason == .otherSystem(other.flatMap(SystemUUID.init)))
            #expect(wrong.service.carriedOut.isEmpty)
        }
    }

    @Test
    func `A service that speaks of another machine in between proves nothing`() {
        let fault = ServiceFault.turnsInto("ffffffff-4455-6677-8899-aabbccddeeff")
        var encounter = Encounter(.off, SimulatedRedfish(faults: [fault]))
        #expect(encounter.run()?.failure?.mayGoOff == true)
        #expect(encounter.outcome?.isOn == nil)
    }

    @Test
    func `A path that leads to nothing, or to no system, is named`() throws {
        var nothing = Encounter(.off, login: .with(system: .at(try #require(ResourcePath("/redfish/v1/Systems/9")))))
        #expect(
            nothing.run()?.failure?.description
                == "reading /redfish/v1/Systems/9 was refused with HTTP status 404: No such thing."
        )
        var root = Encounter(.off, login: .with(system: .at(.serviceRoot)))
        #expect(root.run()?.failure?.reason == .noSystem(.serviceRoot))
        var service = SimulatedRedfish()
        service.machines = []
        var none = Encounter(.off, service)
        #expect(none.run()?.failure?.reason == .noSystems)
    }

    // MARK: Withdrawal

    @Test
    func `A fence that is withdrawn sends no off, and verifies one that was accepted`() {
        var early = Encounter(.off, SimulatedRedfish(faults: [.silent(.root, times: 1)]))
        early.withdrawal = .zero + .milliseconds(500)
        #expect(early.run()?.failure?.reason == .withdrawn)
        #expect(early.service.carriedOut.isEmpty)
        var late = Encounter(.off)
        late.withdrawal = .zero + .milliseconds(500)
        #expect(late.run()?.isOn == false)
        // It was not answered, and is not sent again.
        var open = Encounter(.off, SimulatedRedfish(faults: [.silent(.reset, times: 9)]))
        open.withdrawal = .zero + .milliseconds(500)
        #expect(open.run()?.failure?.reason == .withdrawn)
        #expect(open.outcome?.failure?.mayGoOff == true)
        #expect(open.service.carriedOut == ["1 ForceOff"])
    }
}
