import FenceProtocol
import Testing

@Suite
struct DeviceTurnsTests {
    private struct Line {
        var turns = DeviceTurns()

        mutating func ask(
            _ number: UInt64,
            _ urgency: DeviceTurns.Urgency,
            of device: String = "pdu",
            limit: Int = 1
        ) -> [DeviceTurns.Effect] {
            var effects: [DeviceTurns.Effect] = []
            let hasRoom = turns.ask(number, of: device, limit: limit, urgency, into: &effects)
            #expect(hasRoom)
            return effects
        }

        mutating func end(_ number: UInt64) -> [DeviceTurns.Effect] {
            var effects: [DeviceTurns.Effect] = []
            turns.end(number, into: &effects)
            return effects
        }
    }

    @Test
    func `One request at a time for each device, in the order in which they asked`() {
        var line = Line()
        #expect(line.ask(1, .fence) == [.begin(1)])
        #expect(line.ask(2, .fence) == [])
        #expect(line.ask(3, .fence, of: "bmc") == [.begin(3)])
        #expect(line.ask(4, .fence) == [])
        #expect(line.end(1) == [.begin(2)])
        // Whoever does not want to wait any longer leaves the line.
        #expect(line.end(4) == [])
        #expect(line.end(2) == [])
        #expect(line.end(2) == [])
    }

    @Test
    func `A fence goes before checks, and a check that runs gives way once`() {
        var line = Line()
        #expect(line.ask(1, .check) == [.begin(1)])
        #expect(line.ask(2, .check) == [])
        #expect(line.ask(3, .fence) == [.interrupt(1)])
        #expect(line.ask(4, .check) == [])
        #expect(line.end(1) == [.begin(3)])
        #expect(line.end(3) == [.begin(2)])
        #expect(line.end(2) == [.begin(4)])
    }

    @Test
    func `No node that has to go off waits for one that comes on again`() {
        var line = Line()
        #expect(line.ask(1, .fence) == [.begin(1)])
        #expect(line.ask(2, .check) == [] && line.ask(3, .powerOn) == [] && line.ask(4, .fence) == [])
        #expect(line.end(1) == [.begin(4)])
        #expect(line.end(4) == [.begin(3)])
        #expect(line.end(3) == [.begin(2)])
    }

    @Test
    func `A device that takes more at a time gets more`() {
        var line = Line()
        #expect((1...3).flatMap { line.ask($0, .check, limit: 2) } == [.begin(1), .begin(2)])
        #expect(line.ask(4, .fence, limit: 2) == [.interrupt(1)])
        #expect(line.end(2) == [.begin(4)])
        #expect(line.end(1) == [.begin(3)])
        #expect((5...9).flatMap { line.ask($0, .fence, of: "any", limit: .max) }.count == 5)
    }

    @Test
    func `The line is bounded`() {
        var turns = DeviceTurns()
        var effects: [DeviceTurns.Effect] = []
        let taken = (0...DeviceTurns.mostRequests).filter { number in
            turns.ask(UInt64(number), of: "pdu", limit: 1, .check, into: &effects)
        }
        #expect(taken.count == DeviceTurns.mostRequests && effects == [.begin(0)])
    }
}
