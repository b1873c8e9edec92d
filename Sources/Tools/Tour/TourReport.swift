internal import ClusterModel
internal import FoundationEssentials
internal import Primitives

/// What one run of one step showed.
public struct StepResult: Hashable, Sendable {
    /// Which.
    public var step: StepName
    /// How long the clients got no right answer, in milliseconds: HTTP and TCP listener, and the process.
    public var web = 0.0
    /// See `web`.
    public var stream = 0.0
    /// See `web`.
    public var solo = 0.0
    /// The same of each of the tour's services.
    public var services: [TourService: Double] = [:]
    /// Outages of the HTTP listener after or before the longest one, in milliseconds.
    public var further: [Double] = []
    /// From the fault to the verified power-off, in milliseconds; nil where none was needed.
    public var fence: Double?
    /// What a server got around the moment at which its node was given up; nil where the step is not about that.
    public var loss: ServerLoss?
    /// How long two hosts had the address, in milliseconds.
    public var doubleOwner = 0.0
    /// What moved: `VirtualIP ctl1 -> ctl2`.
    public var moved: [String] = []
    /// Sessions that went to another server though theirs lived.
    public var lostSessions = 0
    /// Sessions that went to another server because theirs died.
    public var movedSessions = 0
    /// Wrong answers, with what was wrong.
    public var wrong: [String] = []
    /// What the step measured for its targets, apart from the outage.
    public var figures: [Target: Double] = [:]
    var load: MachineLoad?

    /// Starts a result.
    public init(_ step: StepName) { self.step = step }

    /// The outage that the step is about.
    public var outage: Double { step == .processDeath ? solo : web }

    func figure(_ target: Target) -> Double? {
        switch target {
        case .outage, .pause: web
        case .processOutage: solo
        default: figures[target]
        }
    }
}

/// All results of a tour, as a table and as a file.
public struct TourReport: Sendable {
    /// In the order in which they came.
    public var results: [StepResult] = []
    /// The cluster's profile, on which some targets depend.
    var profile: TimingProfile = .lan

    /// Starts an empty one.
    public init() {}

    private func results(of step: StepName) -> [StepResult] { results.filter { $0.step == step } }

    private func targets(of step: StepName) -> [TargetResult] {
        TargetResult.all(of: step, runs: results(of: step), profile: profile)
    }

    var verdict: Verdict {
        var objections: [String] = []
        var delays: [Verdict.Delay] = []
        for step in StepName.allCases {
            let results = results(of: step)
            if results.isEmpty { objections.append("\(step.rawValue): did not run") }
            for service in TourService.allCases where results.contains(where: { $0.services[service] == nil }) {
                objections.append("\(step.rawValue): \(service.rawValue) was not measured")
            }
            objections += Self.objections(to: step, losses: results.map(\.loss))
            for target in targets(of: step) where !target.isMet {
                let worst: String = target.worst.map(Self.figure) ?? "unbounded"
                let text: String =
                    "\(step.rawValue): target missed: \(target.name) is \(worst), at most \(Self.figure(target.limit))"
                if target.isLate {
                    delays.append(Verdict.Delay(text: text, load: target.load))
                } else {
                    objections.append(text)
                }
            }
            let double = results.map(\.doubleOwner).max() ?? 0
            if double > 0 {
                objections.append("\(step.rawValue): two owners of the address for \(Self.figure(double)) ms")
            }
            let lost = results.map(\.lostSessions).reduce(0, +)
            if lost > 0 { objections.append("\(step.rawValue): \(lost) sessions left a live server") }
            let wrong = results.flatMap(\.wrong)
            if !wrong.isEmpty {
                let kinds = Set(wrong).sorted().joined(separator: ", ")
                objections.append("\(step.rawValue): \(wrong.count) wrong answers (\(kinds))")
            }
        }
        return Verdict(failures: objections, delays: delays)
    }

    private static func objections(to step: StepName, losses: [ServerLoss?]) -> [String] {
        guard step == .serverLoss else { return [] }
        if losses.contains(nil) { return ["\(step.rawValue): the server got no requests, so nothing was measured"] }
        return losses.compactMap(\.self).filter(\.isLate).map {
            "\(step.rawValue): a server on a dead node got \($0.text)"
        }
    }

    /// When the last request went to a server that died, for people; nil where that was not measured.
    public var lossLine: String? {
        let losses = results.compactMap(\.loss)
        guard let worst = losses.max(by: { $0.lastRequest < $1.lastRequest }) else { return nil }
        return "a proxy sent a server on a dead node \(worst.text)"
    }

    /// The table of outages.
    public var table: String {
        var rows = [
            [
                "step", "runs", "outage ms", "max", "tcp ms", "process ms", "fence ms", "two owners ms", "sessions",
                "moved",
            ]
        ]
        for step in StepName.allCases {
            let results = results(of: step)
            guard let last = results.last else { continue }
            let sessions =
                "\(results.map(\.movedSessions).reduce(0, +)) moved, "
                + "\(results.map(\.lostSessions).reduce(0, +)) lost"
            rows.append([
                step.rawValue, "\(results.count)",
                Self.figure(Series(values: results.map(\.outage)).median),
                Self.figure(results.map(\.outage).max()),
                Self.figure(Series(values: results.map(\.stream)).median),
                Self.figure(Series(values: results.map(\.solo)).median),
                Self.figure(Series(values: results.compactMap(\.fence)).median),
                Self.figure(results.map(\.doubleOwner).max()),
                sessions, last.moved.joined(separator: ", "),
            ])
        }
        return TextTable.text(rows)
    }

    /// The table of the services' outages, in milliseconds: medians, and the longest of all where there are several.
    public var serviceTable: String {
        var rows = [["outage ms"] + TourService.allCases.map(\.rawValue)]
        for step in StepName.allCases {
            let results = results(of: step)
            guard !results.isEmpty else { continue }
            rows.append(
                [step.rawValue]
                    + TourService.allCases.map { service in
                        let outages = results.compactMap { $0.services[service] }
                        let median = Self.figure(Series(values: outages).median)
                        return outages.count > 1 ? "\(median) (\(Self.figure(outages.max())))" : median
                    }
            )
        }
        return TextTable.text(rows)
    }

    /// The table of targets, with the worst run of each.
    var targetTable: String {
        var rows: [[String]] = [["step", "target", "worst", "at most", "result"]]
        for step in StepName.allCases {
            rows += targets(of: step).map {
                [step.rawValue, $0.name, Self.figure($0.worst), Self.figure($0.limit), $0.isMet ? "met" : "MISSED"]
            }
        }
        return TextTable.text(rows)
    }

    var tables: String { [table, serviceTable, targetTable].joined(separator: "\n\n") }

    private struct File: Encodable {
        struct Step: Encodable {
            var name: String
            var runs: Int
            var outageMedian: Double
            var outageMaximum: Double
            /// Written as null where no fence was needed.
            var fence: Double?
            var doubleOwner: Double
            /// Medians by name.
            var services: [String: Double]
            /// In milliseconds after the loss, the worst; left out where it is not what the step is about.
            var lastRequest: Double?
            var targets: [TargetResult]
            /// One for each run.
            var loads: [MachineLoad]

            enum CodingKeys: String, CodingKey {
                case name
                case runs
                case outageMedian = "outage_ms_median"
                case outageMaximum = "outage_ms_max"
                case fence = "fence_ms"
                case doubleOwner = "double_owner_ms"
                case services = "services_ms_median"
                case lastRequest = "last_request_after_loss_ms"
                case targets, loads
            }

            func encode(to encoder: any Encoder) throws {
                var container = encoder.container(keyedBy: CodingKeys.self)
                try container.encode(name, forKey: .name)
                try container.encode(runs, forKey: .runs)
                try container.encode(outageMedian, forKey: .outageMedian)
                try container.encode(outageMaximum, forKey: .outageMaximum)
                try container.encode(fence, forKey: .fence)
                try container.encode(doubleOwner, forKey: .doubleOwner)
                try container.encode(services, forKey: .services)
                try container.encodeIfPresent(lastRequest, forKey: .lastRequest)
                try container.encode(targets, forKey: .targets)
                try container.encode(loads, forKey: .loads)
            }
        }

        var steps: [Step]
        var wrongAnswers: Int
        var targetsMissed: Int

        enum CodingKeys: String, CodingKey {
            case steps
            case wrongAnswers = "wrong_answers"
            case targetsMissed = "targets_missed"
        }
    }

    /// The file's content.
    public func json() throws -> String {
        let steps = StepName.allCases.compactMap { step -> File.Step? in
            let results = results(of: step)
            guard !results.isEmpty else { return nil }
            let losses = results.compactMap(\.loss)
            return File.Step(
                name: step.rawValue,
                runs: results.count,
                outageMedian: Self.rounded(Series(values: results.map(\.outage)).median ?? 0),
                outageMaximum: Self.rounded(results.map(\.outage).max() ?? 0),
                fence: Series(values: results.compactMap(\.fence)).median.map(Self.rounded),
                doubleOwner: Self.rounded(results.map(\.doubleOwner).max() ?? 0),
                services: Dictionary(
                    uniqueKeysWithValues: TourService.allCases.map { service in
                        let outages = results.compactMap { $0.services[service] }
                        return (service.rawValue, Self.rounded(Series(values: outages).median ?? 0))
                    }
                ),
                lastRequest: losses.map(\.lastRequest).max(),
                targets: targets(of: step),
                loads: results.compactMap(\.load)
            )
        }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted]
        let missed: Int = steps.flatMap(\.targets).count { !$0.isMet }
        let file = File(steps: steps, wrongAnswers: results.flatMap(\.wrong).count, targetsMissed: missed)
        return String(decoding: try encoder.encode(file), as: UTF8.self) + "\n"
    }

    private static func rounded(_ value: Double) -> Double { (value * 10).rounded() / 10 }

    /// A whole number of milliseconds, `-` for none.
    static func figure(_ value: Double?) -> String {
        value.map { "\(Int($0.rounded()))" } ?? "-"
    }
}
