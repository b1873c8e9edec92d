import FenceProtocol
import Primitives
import Testing

/// Plays a fence: each line is an input, followed by what it must lead to.
private struct Play {
    var sequence: FenceSequence
    var now = Instant.zero
    let end: Instant

    init(_ devices: [String], seconds: Int64 = 60, powersOn: Bool = true, delay: Duration = .zero) {
        end = .zero + delay + .seconds(seconds)
        let levels = devices.map { FenceSequence.Level($0.split(separator: "+").map(String.init), powersOn: powersOn) }
        sequence = FenceSequence(levels: levels, timeout: .seconds(seconds), delay: delay)
    }

    mutating func send(_ input: FenceSequence.Input, after delay: Duration = .zero) -> [FenceSequence.Effect] {
        now = now + delay
        var effects: [FenceSequence.Effect] = []
        sequence.receive(input, now: now, into: &effects)
        return effects
    }
}

@Suite
struct FenceSequenceTests {
    @Test
    func `An agent that needs most of the timeout for off is still verified`() {
        var play = Play(["vcenter"], powersOn: false)
        _ = play.send(.begin)
        let reading = play.send(.answered(.done), after: .seconds(50))
        #expect(reading == [.run(device: 0, .status, deadline: play.now + .seconds(102))])
        #expect(play.send(.answered(.off), after: .seconds(45)) == [])
        _ = play.send(.timePassed, after: .seconds(1))
        #expect(play.send(.answered(.off), after: .seconds(45)) == [.verified(level: 0), .ended])
    }

    @Test(arguments: [FenceAnswer.done, .provenOff])
    func `The time to off leaves out the delay, failed levels and the verification`(answer: FenceAnswer) {
        var play = Play(["bmc", "pdu"], delay: .seconds(5))
        _ = play.send(.begin)
        _ = play.send(.timePassed, after: .seconds(5))
        _ = play.send(.answered(.failed("silent")), after: .seconds(20))
        _ = play.send(.answered(answer), after: .seconds(8))
        #expect(play.sequence.timeToOff == .seconds(answer == .done ? 8 : 7))
    }

    @Test
    func `An aborted fence neither verifies nor powers on`() {
        var play = Play(["bmc", "pdu"])
        _ = play.send(.begin)
        #expect(play.send(.aborted) == [.failed("cancelled: no longer needed"), .ended])
        #expect(play.send(.answered(.provenOff)) == [])
    }

    @Test
    func `Off, two readings a second apart, verified, on`() {
        var play = Play(["bmc"])
        #expect(play.send(.begin) == [.run(device: 0, .off, deadline: play.end)])
        #expect(play.send(.answered(.done), after: .seconds(2)) == [.run(device: 0, .status, deadline: play.end)])
        #expect(play.send(.answered(.off)) == [])
        #expect(play.sequence.nextDeadline == play.now + .seconds(1))
        #expect(play.send(.timePassed, after: .milliseconds(999)) == [])
        #expect(play.send(.timePassed, after: .milliseconds(1)) == [.run(device: 0, .status, deadline: play.end)])
        let on = play.send(.answered(.off))
        #expect(on == [.verified(level: 0), .run(device: 0, .on, deadline: play.now + .seconds(60))])
        var again = play
        #expect(
            play.send(.answered(.hopeless("no power", .refused))) == [.poweredOn(failure: "bmc: no power"), .ended]
        )
        #expect(play.sequence.nextDeadline == nil)
        // Another fence of the node begins: the answer comes too late for anything.
        #expect(again.send(.superseded) == [.poweredOn(failure: "the node is being fenced again"), .ended])
        #expect(again.send(.answered(.done)) == [])
    }

    @Test
    func `A node that another one has powered off is only powered on, by all devices of the level`() {
        var play = Play(["a+b", "c"])
        let limit = play.now + .seconds(60)
        #expect(play.send(.beginPoweringOn) == [.run(device: 0, .on, deadline: limit)])
        #expect(play.send(.answered(.done)) == [.run(device: 1, .on, deadline: limit)])
        #expect(play.send(.answered(.done)) == [.poweredOn(failure: nil), .ended])
    }

    @Test
    func `A device that has proven off by itself is not asked again, unless it is one of several`() {
        var alone = Play(["bmc"], powersOn: false)
        _ = alone.send(.begin)
        #expect(alone.send(.answered(.provenOff)) == [.verified(level: 0), .ended])
        var both = Play(["a+b"], powersOn: false)
        _ = both.send(.begin)
        #expect(both.send(.answered(.provenOff)) == [.run(device: 1, .off, deadline: both.end)])
        #expect(both.send(.answered(.provenOff)) == [.run(device: 0, .status, deadline: both.end)])
    }

    @Test
    func `Without powering on, a verified off is the end`() {
        var play = Play(["bmc"], powersOn: false)
        _ = play.send(.begin)
        _ = play.send(.answered(.done))
        _ = play.send(.answered(.off))
        _ = play.send(.timePassed, after: .seconds(1))
        #expect(play.send(.answered(.off)) == [.verified(level: 0), .ended])
    }

    @Test
    func `All devices of a level switch off before any is read, and both rounds need all of them`() {
        var play = Play(["a+b"])
        #expect(play.send(.begin) == [.run(device: 0, .off, deadline: play.end)])
        #expect(play.send(.answered(.done)) == [.run(device: 1, .off, deadline: play.end)])
        #expect(play.send(.answered(.done)) == [.run(device: 0, .status, deadline: play.end)])
        #expect(play.send(.answered(.off)) == [.run(device: 1, .status, deadline: play.end)])
        // One outlet is on again: only that one is told once more, and counting begins anew.
        #expect(play.send(.answered(.on)) == [.run(device: 1, .off, deadline: play.end)])
        #expect(play.send(.answered(.done)) == [.run(device: 0, .status, deadline: play.end)])
        for _ in 0..<2 { _ = play.send(.answered(.off)) }
        #expect(play.send(.timePassed, after: .seconds(1)) == [.run(device: 0, .status, deadline: play.end)])
        _ = play.send(.answered(.off))
        let on = play.send(.answered(.off))
        #expect(on == [.verified(level: 0), .run(device: 0, .on, deadline: play.now + .seconds(60))])
        let next = play.send(.answered(.failed("dead")))
        #expect(next == [.run(device: 1, .on, deadline: play.now + .seconds(60))])
        #expect(play.send(.answered(.done), after: .seconds(59)) == [.poweredOn(failure: "a: dead"), .ended])
    }

    @Test
    func `A refused power-on is repeated for as long as the fence may take`() {
        var play = Play(["a+b"])
        _ = play.send(.beginPoweringOn)
        _ = play.send(.answered(.failed("409")))
        #expect(play.send(.answered(.done)) == [])
        var superseded = play
        #expect(superseded.send(.superseded).last == .ended && superseded.sequence.nextDeadline == nil)
        while let pauseEnd = play.sequence.nextDeadline {
            #expect(play.send(.timePassed, after: pauseEnd - play.now) == [.run(device: 0, .on, deadline: play.end)])
            var accepted = play
            #expect(accepted.send(.answered(.done)) == [.poweredOn(failure: nil), .ended])
            let isLast = play.now == play.end - FenceSequence.leastShare
            #expect(play.send(.answered(.failed("late"))) == (isLast ? [.poweredOn(failure: "a: 409"), .ended] : []))
        }
        #expect(play.now == play.end - FenceSequence.leastShare)
    }

    @Test
    func `A level of which one device fails has failed, and what it switched off is told`() {
        var play = Play(["a+b", "c"])
        _ = play.send(.begin)
        _ = play.send(.answered(.done))
        #expect(play.send(.answered(.failed("no plug"))) == [.run(device: 2, .off, deadline: play.end)])
        let end = play.send(.answered(.failed("silent")), after: .seconds(57))
        #expect(end == [.failed("b: no plug (a switched off and stays off); c: silent"), .ended])
    }

    @Test
    func `A delay passes before anything is sent, does not shorten the fence, and is the time to take it back`() {
        var play = Play(["bmc"], delay: .seconds(5))
        #expect(play.send(.begin) == [])
        #expect(play.send(.timePassed, after: .milliseconds(4999)) == [])
        #expect(play.send(.timePassed, after: .milliseconds(1)) == [.run(device: 0, .off, deadline: play.end)])
        var back = Play(["bmc"], delay: .seconds(5))
        _ = back.send(.begin)
        #expect(back.send(.withdrawn) == [.failed("cancelled: no longer needed"), .ended])
    }

    @Test
    func `The next device is tried, with a fair share of the time, and all reasons are told`() {
        var play = Play(["bmc", "pdu"])
        #expect(play.send(.begin) == [.run(device: 0, .off, deadline: .zero + .seconds(30))])
        let second = play.send(.answered(.failed("no answer")), after: .seconds(30))
        #expect(second == [.run(device: 1, .off, deadline: play.end)])
        let end = play.send(.answered(.failed("no plug 7")), after: .seconds(27))
        #expect(end == [.failed("bmc: no answer; pdu: no plug 7"), .ended])
    }

    @Test
    func `A reading that fails is repeated, and two readings of off in a row are needed`() {
        var play = Play(["bmc"])
        _ = play.send(.begin)
        _ = play.send(.answered(.done))
        #expect(play.send(.answered(.off)) == [])
        _ = play.send(.timePassed, after: .seconds(1))
        #expect(play.send(.answered(.failed("link lost"))) == [])
        _ = play.send(.timePassed, after: .seconds(1))
        #expect(play.send(.answered(.off)) == [])
        _ = play.send(.timePassed, after: .seconds(1))
        #expect(play.send(.answered(.off)).first == .verified(level: 0))
    }

    @Test
    func `A node found on after off is powered off again, a bounded number of times`() {
        var play = Play(["bmc"])
        _ = play.send(.begin)
        for _ in 0..<FenceSequence.mostRepetitions {
            _ = play.send(.answered(.done))
            #expect(play.send(.answered(.on)) == [.run(device: 0, .off, deadline: play.end)])
        }
        _ = play.send(.answered(.done))
        let end = play.send(.answered(.on), after: .seconds(57))
        #expect(end == [.failed("bmc: the power came back on after off, 4 times"), .ended])
    }

    @Test
    func `A withdrawn fence sends no off any more, neither a first nor another one, and no other device is tried`() {
        var early = Play(["bmc", "pdu"])
        let failure = "cancelled: no longer needed"
        #expect(early.send(.withdrawn) == [.failed(failure), .ended])
        #expect(early.send(.begin) == [])
        var refused = Play(["bmc", "pdu"])
        _ = refused.send(.begin)
        #expect(refused.send(.withdrawn) == [])
        #expect(refused.send(.answered(.failed("busy"))) == [.failed("bmc: busy; \(failure)"), .ended])
        var back = Play(["bmc", "pdu"])
        _ = back.send(.begin)
        _ = back.send(.answered(.done))
        _ = back.send(.withdrawn)
        let reason = "bmc: the power came back on after off, 1 times; \(failure)"
        #expect(back.send(.answered(.on)) == [.failed(reason), .ended])
    }

    @Test
    func `What was sent before a fence was withdrawn is verified, and the node switched on again`() {
        var play = Play(["bmc"])
        _ = play.send(.begin)
        _ = play.send(.withdrawn)
        #expect(play.send(.answered(.done)) == [.run(device: 0, .status, deadline: play.end)])
        _ = play.send(.answered(.off))
        _ = play.send(.timePassed, after: .seconds(1))
        let effects = play.send(.answered(.off))
        #expect(effects.first == .verified(level: 0) && effects.count == 2)
    }

    @Test(arguments: [FenceAnswer.off, .on, .failed("busy")])
    func `A proof after a withdrawal is dated by one more reading`(reading: FenceAnswer) {
        var play = Play(["bmc"])
        _ = play.send(.begin)
        _ = play.send(.withdrawn)
        let effects = play.send(.answered(.provenOff), after: .seconds(3))
        #expect(effects == [.run(device: 0, .status, deadline: .zero + .seconds(5))])
        #expect(play.send(.answered(reading), after: .seconds(1)).first == .verified(level: 0))
        #expect(play.sequence.offAfter == (reading == .off ? .zero + .seconds(3) : nil))
    }

    @Test
    func `Off that is never verified is a failure at the deadline`() {
        var play = Play(["bmc"], seconds: 5)
        _ = play.send(.begin)
        var effects = play.send(.answered(.done))
        while !effects.contains(.ended) {
            effects = play.send(.answered(.failed("silent")))
            if play.sequence.nextDeadline != nil { effects = play.send(.timePassed, after: .seconds(1)) }
        }
        #expect(effects == [.failed("bmc: off was accepted but not verified in time: silent"), .ended])
        #expect(play.now <= play.end)
    }

    @Test
    func `Answers that nobody asked for change nothing`() {
        var play = Play(["bmc"])
        #expect(play.send(.answered(.off)) == [])
        #expect(play.send(.timePassed) == [])
        _ = play.send(.begin)
        #expect(play.send(.begin) == [])
        #expect(play.send(.timePassed, after: .seconds(57)) == [])
        #expect(play.send(.answered(.off)) == [.failed("bmc: the agent answered off with a power status"), .ended])
        #expect(play.send(.answered(.done)) == [])
    }

    @Test
    func `All levels are tried again while there is time, after pauses that double`() {
        var play = Play(["bmc", "pdu"], seconds: 20)
        var asked: [(device: Int, at: Instant)] = []
        var effects = play.send(.begin)
        while !effects.contains(.ended) {
            if case .run(let device, .off, _)? = effects.first {
                asked.append((device, play.now))
                effects = play.send(.answered(.failed("busy")))
            } else {
                let deadline = play.sequence.nextDeadline ?? play.end
                effects = play.send(.timePassed, after: deadline - play.now)
            }
        }
        #expect(asked.map(\.device) == [0, 1, 0, 1, 0, 1, 0, 1])
        #expect(asked.map { ($0.at - .zero).components.seconds } == [0, 0, 2, 2, 6, 6, 14, 14])
        #expect(effects == [.failed("tried 4 times: bmc: busy; pdu: busy"), .ended])
        // The second try helps.
        var lucky = Play(["bmc"], powersOn: false)
        _ = lucky.send(.begin)
        #expect(lucky.send(.answered(.failed("starting"))) == [])
        #expect(lucky.send(.timePassed, after: .seconds(2)) == [.run(device: 0, .off, deadline: lucky.end)])
        #expect(lucky.send(.answered(.provenOff)) == [.verified(level: 0), .ended])
    }

    @Test
    func `A device that refused the password is asked once, and the others go on`() {
        var play = Play(["bmc", "pdu"])
        _ = play.send(.begin)
        _ = play.send(.answered(.failure("wrong password", .refused)))
        #expect(play.send(.answered(.failed("busy"))) == [])
        #expect(play.send(.timePassed, after: .seconds(2)) == [.run(device: 1, .off, deadline: play.end)])
        let end = play.send(.answered(.failure("no such agent", .lasting)))
        #expect(end == [.failed("tried 2 times: bmc: wrong password; pdu: no such agent"), .ended])
        var back = Play(["bmc"])
        _ = back.send(.begin)
        _ = back.send(.answered(.failed("busy")))
        #expect(back.send(.withdrawn) == [.failed("bmc: busy; cancelled: no longer needed"), .ended])
    }

    @Test
    func `No device and no time are failures`() {
        var none = Play([])
        #expect(none.send(.begin) == [.failed("no fence device for this node"), .ended])
        var late = Play(["bmc"], seconds: 1)
        #expect(late.send(.begin) == [.failed("bmc: no time was left to try it"), .ended])
    }

    /// All sequences of answers up to a length: success is only ever told after done, off, off.
    @Test
    func `Nothing but two readings of off after an accepted off is success`() {
        let answers: [FenceAnswer] = [.done, .on, .off, .failed("x")]
        for number in 0..<1024 {
            var play = Play(["a"], powersOn: false)
            var story = number
            var accepted = false
            var offs = 0
            var effects = play.send(.begin)
            for _ in 0..<5 {
                let answer = answers[story % 4]
                story /= 4
                switch (effects.last, answer) {
                case (.run(_, .off, _), .done): (accepted, offs) = (true, 0)
                case (.run(_, .off, _), _): accepted = false
                case (.run(_, .status, _), .off): offs += 1
                default: offs = 0
                }
                effects = play.send(.answered(answer))
                if effects.contains(.verified(level: 0)) { #expect(accepted && offs == 2) }
                if play.sequence.nextDeadline != nil { effects = play.send(.timePassed, after: .seconds(1)) }
            }
        }
    }
}
