import FenceProtocol
import Primitives
import SimulatedBMC
import Testing

@testable import RMCPPlus

/// What becomes of "off" with each fault of a controller.
@Suite
struct FaultTests {
    struct Row: CustomTestStringConvertible {
        let fault: Fault
        let expected: Expected
        /// How often the controller carried "off" out.
        var offs: ClosedRange<Int> = 1...1

        var testDescription: String { "\(fault)" }
    }

    enum Expected {
        /// Proven off, after so many milliseconds.
        case proven(ClosedRange<Int64>)
        /// A failure with these words, at once.
        case refused(String)
        /// A failure with these words, at the deadline and not before.
        case late(String)
    }

    static let rows = [
        Row(fault: .drops(.capabilities, 1), expected: .proven(1500...1510)),
        Row(fault: .losesAnswers(.capabilities, 1), expected: .proven(1500...1510)),
        Row(fault: .drops(.open, 1), expected: .proven(2000...2010)),
        Row(fault: .drops(.rakp1, 1), expected: .proven(2000...2010)),
        Row(fault: .drops(.rakp3, 1), expected: .proven(2000...2010)),
        Row(fault: .losesAnswers(.rakp3, 1), expected: .proven(2000...2010)),
        Row(fault: .drops(.command(0x02), 1), expected: .proven(1500...1510)),
        Row(fault: .losesAnswers(.command(0x02), 1), expected: .proven(1500...1510), offs: 2...2),
        Row(fault: .doubles, expected: .proven(1000...1010)),
        Row(fault: .reorders, expected: .proven(1000...1010)),
        Row(fault: .wrongChecksum, expected: .proven(1000...1010)),
        Row(fault: .busy(2), expected: .proven(1500...1510)),
        Row(fault: .full(2), expected: .proven(4000...4010)),
        Row(fault: .slowOff(.seconds(3)), expected: .proven(4000...4600)),
        Row(fault: .comesBack(.milliseconds(500)), expected: .proven(2000...2020), offs: 2...2),
        Row(fault: .forgets(after: 2), expected: .proven(6500...8000), offs: 2...2),

        Row(fault: .forgesRAKP2, expected: .refused("wrong password"), offs: 0...0),
        Row(fault: .forgesRAKP4, expected: .refused("key (Kg) is wrong"), offs: 0...0),
        Row(fault: .downgrades, expected: .refused("a different cipher suite"), offs: 0...0),
        Row(fault: .onlyIPMI15, expected: .refused("BMC does not offer IPMI 2.0"), offs: 0...0),
        Row(fault: .refusesOpen(0x11, short: false), expected: .refused("no such cipher suite (11h)"), offs: 0...0),
        Row(fault: .refusesOpen(0x04, short: true), expected: .refused("algorithm (04h)"), offs: 0...0),
        Row(fault: .wantsLongNames, expected: .refused("illegal parameter (12h)"), offs: 0...0),
        Row(
            fault: .completes(0x02, with: 0xD4),
            expected: .refused("\"off\" was refused: insufficient privilege"),
            offs: 0...0
        ),
        Row(fault: .completes(0x02, with: 0xD1), expected: .refused("firmware is being updated (D1h)"), offs: 0...0),
        Row(
            fault: .completes(0x3B, with: 0x81),
            expected: .refused("does not grant the requested privilege"),
            offs: 0...0
        ),

        Row(fault: .wrongSession, expected: .late("not a response to the pending request"), offs: 0...0),
        Row(fault: .wrongTag, expected: .late("opening a session: the BMC did not answer"), offs: 0...0),
        Row(
            fault: .refusesOpen(0x01, short: false),
            expected: .late("insufficient resources for another session (01h)"),
            offs: 0...0
        ),
        Row(fault: .wrongSignature, expected: .late("with a wrong signature"), offs: 0...0),
        Row(fault: .wrongPadding, expected: .late("with wrong padding"), offs: 0...0),
        Row(fault: .plainAnswers, expected: .late("not signed and encrypted"), offs: 0...0),
        Row(fault: .unsignedAnswers, expected: .late("not signed and encrypted"), offs: 0...0),
        Row(fault: .sameSequence, expected: .late("may still power off"), offs: 1...20),
        Row(fault: .completes(0x02, with: 0xD5), expected: .late("the present state (D5h)"), offs: 0...0),
        Row(fault: .stuck, expected: .late("accepted \"off\" but the power stayed on"), offs: 2...2),
        Row(fault: .completes(0x01, with: 0xFF), expected: .late("unspecified error (FFh)"), offs: 1...1),
    ]

    @Test(arguments: rows)
    func `Only a proof counts`(row: Row) throws {
        var encounter = Encounter(.off, SimulatedBMC(faults: [row.fault]))
        let end = encounter.run()
        let outcome = try #require(end)
        #expect(row.offs.contains(encounter.count(.off)), "\(encounter.count(.off))")
        #expect(encounter.controller.carriedOut.allSatisfy { $0 == [2, 0] })
        switch row.expected {
        case .proven(let times):
            #expect(outcome.isOn == false, "\(outcome)")
            #expect(times.contains((encounter.now - .zero).milliseconds), "\(encounter.now)")
            #expect(!encounter.controller.isOn(now: encounter.now))
        case .refused(let words):
            #expect(outcome.failure?.description.contains(words) == true, "\(outcome)")
            #expect(encounter.now < .zero + .milliseconds(100))
            #expect(outcome.failure?.mayGoOff == false)
        case .late(let words):
            #expect(outcome.failure?.description.contains(words) == true, "\(outcome)")
            #expect(encounter.now == .zero + .seconds(20))
        }
    }

    @Test(arguments: FaultTests.rows)
    func `Only the cipher suites 3 and 17 are ever asked for, and the password is in no datagram`(row: Row) {
        var encounter = Encounter(.reboot, SimulatedBMC(faults: [row.fault]))
        _ = encounter.run()
        for datagram in encounter.controller.heard {
            #expect(!datagram.contains("s3cret".utf8))
            guard datagram[4] == 6, datagram[5] == 0x10 else { continue }
            #expect([[3, 4, 1], [1, 1, 1]].contains([datagram[28], datagram[36], datagram[44]]))
        }
        #expect(encounter.controller.carriedOut.allSatisfy { [[2, 0], [2, 1]].contains($0) })
    }

    @Test
    func `A refusal without tag and session is reported at once, but no such success is taken`() {
        var controller = SimulatedBMC(faults: [.blankRefusals])
        controller.users = [:]
        var refused = Encounter(.off, controller)
        #expect(refused.run()?.failure?.description.contains("no such user (0Dh)") == true)
        #expect(refused.now < .zero + .milliseconds(100))
        var untagged = Encounter(.off, SimulatedBMC(faults: [.zeroTag]))
        #expect(untagged.run()?.failure?.description.contains("did not answer") == true)
    }

    @Test
    func `Pieces of datagrams are dropped, whatever they are pieces of`() {
        var encounter = Encounter(.reboot)
        encounter.network = { answer in (0..<answer.count).map { Array(answer[..<$0]) } + [answer] }
        let outcome = encounter.run()
        #expect(outcome?.isOn == true)
        #expect(encounter.count(.off) == 1)
    }
}
