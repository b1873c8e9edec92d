import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// Which fence device is asked when, and which answers count (RULE 4.2-d).
@Suite
struct FenceWatchTests {
    /// A watch driven by hand: checks end when the test says so.
    private struct Script {
        var watch = FenceWatch(node: NodeID(1))
        var now = Instant.zero
        /// Checks that were begun and not ended, by device.
        var open: [String: UInt64] = [:]
        var timeouts: [Duration] = []
        /// Whose power was asked for, by device.
        var nodes: [String: [NodeName]] = [:]
        var known = DeviceChecks()

        mutating func give(_ input: FenceWatch.Input) {
            var effects: [FenceWatch.Effect] = []
            watch.receive(input, now: now, wallClock: now.nanoseconds / 1_000_000, into: &effects)
            for effect in effects {
                switch effect {
                case .check(let number, let device, let nodes, let timeout):
                    open[device.name] = number
                    self.nodes[device.name] = nodes
                    timeouts.append(timeout)
                case .changed(let checks): known = checks
                }
            }
        }

        mutating func end(_ device: String, _ failure: String? = nil) {
            end(device, failure.map { .failed($0, nodes: nil) } ?? .passed)
        }

        mutating func end(_ device: String, _ result: CheckResult) {
            guard let number = open.removeValue(forKey: device) else { return }
            give(.ended(number: number, result))
        }

        /// Lets time pass as a shell does: from deadline to deadline.
        mutating func run(until milliseconds: Int64) {
            let end = Instant.zero + .milliseconds(milliseconds)
            while let deadline = watch.nextDeadline, deadline <= end {
                now = max(now, deadline)
                give(.tick)
            }
            now = end
        }

        var asked: [String] { open.keys.sorted() }
        var fenceable: [UInt8] { known.fenceable.map(\.rawValue) }
        var failures: [String] { known.checks.compactMap(\.failure) }
    }

    private static func configuration(_ interval: Milliseconds? = 10_000) -> ClusterConfiguration {
        var configuration = Clusters.three()
        configuration.properties.checkInterval = interval
        return configuration
    }

    private static func passed() -> Script {
        var script = Script()
        script.give(.configuration(configuration()))
        script.run(until: 5000)
        for device in script.asked { script.end(device) }
        return script
    }

    @Test
    func `Every device that can power off another node is asked, spread over the first seconds`() {
        var script = Script()
        script.give(.configuration(Self.configuration()))
        #expect(script.open.isEmpty)
        script.run(until: 5000)
        let names = Clusters.three().fenceDevices.filter { $0.targets["n1"] == nil }.map(\.name)
        #expect(names.count == 2 && script.asked == names.sorted())
        #expect(script.timeouts == [.seconds(10), .seconds(10)])
        #expect(names.flatMap { script.nodes[$0] ?? [] }.sorted() == ["n2", "n3"])
        #expect(script.fenceable.isEmpty)
        for device in names { script.end(device) }
        #expect(script.fenceable == [2, 3])
        #expect(script.known.checks.map(\.checkedAt) == [5000, 5000])
    }

    @Test
    func `A device is asked once per interval, and no sooner because it failed`() {
        var script = Self.passed()
        script.run(until: 20_000)
        let device = script.asked[0]
        script.end(device, "wrong password")
        #expect(script.failures == ["wrong password"] && script.fenceable.count == 1)
        script.now = script.now + .milliseconds(1)
        script.give(.tick)
        #expect(!script.asked.contains(device))
        let failedAt = script.now
        while !script.asked.contains(device), let deadline = script.watch.nextDeadline {
            script.now = deadline
            script.give(.tick)
        }
        #expect(script.now - failedAt > .seconds(1))
        script.end(device)
        #expect(script.failures.isEmpty && script.fenceable == [2, 3])
    }

    @Test
    func `A check that passed counts for three intervals`() {
        var script = Self.passed()
        script.now = script.now + .milliseconds(29_999)
        script.give(.tick)
        #expect(script.fenceable == [2, 3])
        script.now = script.now + .milliseconds(1)
        script.give(.tick)
        #expect(script.fenceable.isEmpty && script.failures.isEmpty)
    }

    @Test
    func `A check without an answer fails in time, and its late answer changes nothing`() {
        var script = Script()
        script.give(.configuration(Self.configuration()))
        script.run(until: 5000)
        let late = script.open
        // Ten seconds for logging in, ten for the power of the one node, and five more.
        script.now = script.now + .seconds(15)
        script.give(.tick)
        #expect(script.failures.isEmpty)
        script.now = script.now + .seconds(10)
        script.give(.tick)
        #expect(script.failures == ["the check timed out", "the check timed out"])
        for number in late.values { script.give(.ended(number: number, .passed)) }
        #expect(script.failures.count == 2 && script.fenceable.isEmpty)
    }

    @Test
    func `A device that was changed counts for nothing until it was asked anew`() throws {
        var script = Self.passed()
        script.run(until: 16_000)
        var changed = Self.configuration()
        let index = try #require(changed.fenceDevices.firstIndex { $0.targets["n2"] != nil })
        changed.fenceDevices[index].parameters["ip"] = "elsewhere"
        let name = changed.fenceDevices[index].name
        // One answer about what it was is still on its way.
        let stale = try #require(script.open[name])
        script.give(.configuration(changed))
        #expect(script.fenceable == [3])
        script.give(.ended(number: stale, .passed))
        #expect(script.fenceable == [3])
        script.open = [:]
        script.run(until: 22_000)
        script.end(name)
        #expect(script.fenceable == [2, 3])
        changed.fenceDevices = []
        script.give(.configuration(changed))
        #expect(script.known == DeviceChecks())
    }

    @Test
    func `No more than four are asked at once, and those that passed before those that did not`() {
        var script = Script()
        var configuration = Self.configuration()
        for number in 0..<8 {
            let device = FenceDevice(name: "d\(number)", agent: "fence_x", targets: ["n2": ""])
            configuration.fenceDevices.append(device)
        }
        script.give(.configuration(configuration))
        script.run(until: 5000)
        #expect(script.open.count == FenceWatch.mostChecks)
        // Two of them pass, everything else fails.
        var passing: Set<String> = []
        while let device = script.asked.first {
            if passing.count < 2 { passing.insert(device) }
            script.end(device, passing.contains(device) ? nil : "dead")
        }
        #expect(script.known.checks.count == 10 && script.failures.count == 8)
        script.now = script.now + .seconds(20)
        script.give(.tick)
        #expect(script.open.count == FenceWatch.mostChecks && passing.isSubset(of: script.open.keys))
    }

    @Test
    func `One that refuses the password is left alone until it is changed or an operator asks`() throws {
        var script = Self.passed()
        script.run(until: 16_000)
        let names = script.asked
        let device = try #require(names.first)
        script.end(device, .refused("wrong password"))
        #expect(script.failures.count == 1 && script.failures[0].hasPrefix("wrong password; not checked again"))
        #expect(script.fenceable.count == 1)
        for _ in 0..<500 {
            script.now = script.now + .seconds(10)
            script.give(.tick)
            #expect(!script.asked.contains(device))
            for other in script.asked { script.end(other) }
        }
        // It passed from another node, so it is asked from here too.
        script.give(.askAgain([device]))
        #expect(script.asked.contains(device))
        script.end(device, .refused("wrong password"))
        // The operator asks from here, and it is mended.
        let known = try #require(Self.configuration().fenceDevices.first { $0.name == device })
        script.give(.told(known, .passed))
        #expect(script.failures.isEmpty && script.fenceable == [2, 3])
        script.run(until: script.now.nanoseconds / 1_000_000 + 10_000)
        #expect(script.asked.contains(device))
        script.end(device, .refused("wrong password"))
        var changed = Self.configuration()
        let index = try #require(changed.fenceDevices.firstIndex { $0.name == device })
        changed.fenceDevices[index].secrets["password"] = Secret("another")
        script.give(.configuration(changed))
        script.run(until: script.now.nanoseconds / 1_000_000 + 5000)
        #expect(script.asked.contains(device))
    }

    @Test
    func `One that does not know one of its nodes still counts for the others, and is asked as before`() {
        var configuration = Self.configuration()
        configuration.fenceDevices = [FenceDevice(name: "pdu", agent: "fence_x", targets: ["n2": "2", "n3": "33"])]
        var script = Script()
        script.give(.configuration(configuration))
        script.run(until: 5000)
        #expect(script.nodes["pdu"] == ["n2", "n3"])
        for _ in 0..<5 {
            script.end("pdu", .failed("no plug 33", nodes: ["n3"]))
            #expect(script.fenceable == [2] && script.failures == ["no plug 33"])
            script.run(until: script.now.nanoseconds / 1_000_000 + 10_000)
            #expect(script.asked == ["pdu"])
        }
    }

    @Test
    func `One that had to serve a fence keeps what was known of it`() throws {
        var script = Self.passed()
        script.run(until: 16_000)
        for device in script.asked { script.end(device, .gaveWay) }
        #expect(script.failures.isEmpty && script.fenceable == [2, 3])
    }
}
