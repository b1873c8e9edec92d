internal import FoundationEssentials
internal import Lab
internal import LinuxIO
internal import Primitives

/// Everything that watches the cluster from outside while the tour does something to it.
final class Clients {
    let web: ProbeLog
    let stream: ProbeLog
    let solo: ProbeLog
    let sessions: ProbeLog
    let questions: ProbeLog
    /// What uses the tour's services, in their order.
    let services: [ProbeLog]
    let watch: OwnerWatch
    /// Where the clients write their records.
    let directory: String
    private let stage: Stage

    /// How many sessions are held.
    static let sessionCount = 6
    /// How long clients must be answered without a break until a fault counts as over.
    private static let calm = Duration.milliseconds(600)
    /// How long they may take for that, with a fence before it.
    private static let patience = Duration.seconds(60)

    /// Starts all of them; what they write goes into a directory.
    init(_ stage: Stage, directory: String) throws {
        self.stage = stage
        self.directory = directory
        func probe(_ name: String, _ port: UInt16, _ words: [String] = []) throws -> ProbeLog {
            let endpoint = "\(Stage.address):\(port)"
            return try ProbeLog(name, stage.lab, ["haven-lab", "probe", endpoint] + words, directory: directory)
        }
        web = try probe("web", Stage.webPort)
        stream = try probe("stream", Stage.streamPort)
        solo = try probe("solo", Stage.soloPort)
        sessions = try probe("sessions", Stage.webPort, ["--sessions", "\(Self.sessionCount)"])
        questions = try ProbeLog("arp", stage.lab, ["haven-lab", "owners", Stage.address], directory: directory)
        services = try TourService.allCases.map { service in
            try ProbeLog(service.rawValue, stage.lab, ServiceClient.words(service), directory: directory)
        }
        watch = OwnerWatch(stage.lab, address: Stage.address, countsSilent: false)
        watch.begin()
    }

    /// Ends all of them.
    func end() {
        watch.end()
        for probe in all { probe.end() }
    }

    private var all: [ProbeLog] { serving + [sessions, questions] }
    /// What asks services, all of them.
    var serving: [ProbeLog] { [web, stream, solo] + services }

    /// Reads what they wrote since the last call.
    func read() throws { for probe in all { try probe.read() } }

    /// Waits until services have answered without a break for a while, all of it after a moment.
    func waitUntilAnswered(_ probes: [ProbeLog], after moment: Instant) throws {
        let names = probes.map(\.name).joined(separator: ", ")
        var missing: [ProbeLog] = []
        do {
            try stage.wait(for: "responses to \(names)", patience: Self.patience, interval: .milliseconds(50)) {
                try read()
                let since = Clock.monotonic() - Self.calm
                missing = probes.filter { !$0.isGood(since: since.nanoseconds) }
                return since > moment && missing.isEmpty
            }
        } catch let error as TourError where !missing.isEmpty {
            throw TourError("\(error); last: \(missing.map(\.newest).joined(separator: "; "))")
        }
    }

    /// What they saw.
    ///
    /// - Parameters:
    ///   - step: Which step it was.
    ///   - start: When the step before ended: wrong answers and owners are counted from then on.
    ///   - fault: When something was done to the cluster.
    ///   - end: Until when.
    ///   - victims: The hosts whose servers were made unreachable.
    /// - Returns: All but the fence and what moved.
    func result(_ step: StepName, start: Instant, fault: Instant, end: Instant, victims: [String]) -> StepResult {
        let (start, fault, end) = (start.nanoseconds, fault.nanoseconds, end.nanoseconds)
        var result = StepResult(step)
        func outage(_ probe: ProbeLog) -> Double {
            Outage.longest(in: probe.records(from: fault, to: end), from: fault, to: end)?.milliseconds ?? 0
        }
        result.web = outage(web)
        result.further = Outage.all(in: web.records(from: fault, to: end), from: fault, to: end).map(\.milliseconds)
            .sorted(by: >).dropFirst().map(\.self)
        result.stream = outage(stream)
        result.solo = outage(solo)
        for (service, probe) in zip(TourService.allCases, services) { result.services[service] = outage(probe) }
        result.doubleOwner = max(
            watch.doubleMilliseconds(from: start, to: end),
            questions.doubleMilliseconds(from: start, to: end)
        )
        for probe in serving + [sessions] {
            for record in probe.records where record.ended >= start && record.ended < end {
                switch record.outcome {
                case .wrong(let reason): result.wrong.append("\(probe.name) \(reason)")
                case .moved(let from, _):
                    if victims.contains(from) { result.movedSessions += 1 } else { result.lostSessions += 1 }
                case .good, .none: break
                }
            }
        }
        return result
    }

    /// When the HTTP listener first answered a request that began after a moment.
    func firstAnswer(begunAfter moment: Instant) -> Int64? {
        web.records.filter { $0.isGood && $0.began > moment.nanoseconds }.map(\.ended).min()
    }

    /// Whose servers gave the newest answers, about half a second long.
    func hostsThatAnswered(after moment: Instant) -> [String] {
        Set(web.records.suffix(50).filter { $0.ended > moment.nanoseconds }.compactMap(\.host)).sorted()
    }

    /// The hardware addresses that answered the last question, for people.
    var newestAnswer: String {
        questions.answers.last.map { $0.owners.isEmpty ? "nobody" : $0.owners.joined(separator: " and ") } ?? "nobody"
    }
}
