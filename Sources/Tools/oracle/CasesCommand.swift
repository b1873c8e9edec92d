import ArgumentParser
import CIBReplay
import Foundation
import ImportReport

/// Compares Haven with Pacemaker's scheduler tests.
struct CasesCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "cases",
        abstract:
            "Imports and runs Pacemaker's scheduler tests, and prints each difference in placement and transition."
    )

    @Argument(help: "The directory with index.json and xml/.")
    var directory: String

    @Argument(help: "Only these cases, with the import's list and every score.")
    var names: [String] = []

    func run() throws {
        let folder: URL = URL(filePath: directory)
        let index: Data = try Data(contentsOf: folder.appending(path: "index.json"))
        let cases: [RegressionCase] = try JSONDecoder().decode([RegressionCase].self, from: index)
            .filter { names.isEmpty || names.contains($0.name) }
        var counts: [String: Int] = [:]
        var tally: TransitionTally = TransitionTally()
        let simulator: Simulator = try Simulator()
        defer { simulator.remove() }
        for item in cases {
            let document: Data = try Data(contentsOf: folder.appending(path: "xml/\(item.name).xml"))
            let cib: ReplayedCIB = try ReplayedCIB(Array(document))
            if !names.isEmpty { for finding in cib.findings { print(finding.reportLine) } }
            guard let outcome: ReplayOutcome = cib.run() else {
                counts["refused by apply until corrected", default: 0] += 1
                continue
            }
            let differences: [String] = item.differences(from: outcome, ignoring: cib.fenceDevices)
            let kind: String =
                "\(cib.isLossless ? "without" : "with") loss, \(differences.isEmpty ? "same" : "different") outcome"
            counts[kind, default: 0] += 1
            if !differences.isEmpty { print("\(item.name) (\(kind)): \(differences.joined(separator: "; "))") }
            if !names.isEmpty { print(outcome.explanation) }
            guard cib.isLossless, differences.isEmpty else { continue }
            guard let graph: TransitionGraph = try simulator.plan(String(decoding: document, as: UTF8.self))?.graph
            else { throw ValidationError("crm_simulate fails on \(item.name)") }
            tally.add(graph, outcome, of: cib, title: item.name)
        }
        print("\(cases.count) cases")
        for (kind, count) in counts.sorted(by: { $0.key > $1.key }) { print("\(count) \(kind)") }
        print(tally.text)
        if !tally.unexplained.isEmpty { throw ExitCode(1) }
    }
}
