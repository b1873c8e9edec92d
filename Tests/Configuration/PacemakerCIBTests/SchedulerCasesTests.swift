import CIBReplay
import ClusterModel
import Foundation
import ImportReport
import PacemakerCIB
import TestSupport
import Testing

/// CIBs with Pacemaker's decisions, imported and run through the production cores.
///
/// Pacemaker's own scheduler tests are not part of the repository. `SCHEDULER_CASES` names another directory for them.
@Suite
struct SchedulerCasesTests {
    static let corpus = URL(filePath: Checkout.root + "/Tests/Corpus/scheduler")
    static let folder =
        ProcessInfo.processInfo.environment["SCHEDULER_CASES"].map { URL(filePath: $0) }
        ?? URL(filePath: Checkout.shared + "/data/scheduler")
    static let exists = FileManager.default.fileExists(atPath: folder.appending(path: "index.json").path)
    static let condition: Comment = "needs ../shared/data/scheduler, or SCHEDULER_CASES set to a copy of it"

    /// The cases that end differently because Haven behaves differently, each with the note that says so.
    private static let behaviours: [String: KnownDifference] = [
        "anon-instance-pending": .ties, "clone-order-primitive": .ties, "promoted-role": .ties,
        "site-specific-params": .ties, "stop-failure-no-quorum": .noQuorum,
        "group-anticolocation": .lastNode, "clone-anon-failcount": .lastNode, "rec-node-14": .fencing,
        "systemhealth1": .fencing, "systemhealthn1": .fencing, "stopped-monitor-07": .blocked,
    ]

    /// The cases that end differently because something is not carried over, by a part of that finding.
    private static let losses: [String: [String]] = [
        "it needs Corosync": [
            "bug-lf-2422", "clone-max-zero", "clone-order-16instances", "order-clone", "unfence-definition",
            "unfence-parameters", "unfence-startup",
        ],
        "globally-unique=true": ["force-anon-clone-max", "promoted-0", "promoted-1"],
        "promotable groups": ["bug-1822", "bug-pm-12", "promoted-failed-demote-2"],
        "guest nodes": ["container-1", "container-2", "container-group-3"],
        "rules can only": ["value-source"], "-INFINITY with Unpromoted": ["anti-colocation-unpromoted"],
        "no-quorum-policy=suicide": ["suicide-needed-inquorate"], "external/ssh": ["stonith-3"],
        "shutdown-lock": ["shutdown-lock"],
    ]

    /// Its failed resource has been redefined, which clears the failure in Haven too, but the status cannot show that.
    private static let notReplayed = "bug-5025-4"

    @Test
    func `Each case of the corpus imports without loss and ends as in Pacemaker`() throws {
        let cases = try Self.cases(in: Self.corpus)
        #expect(cases.count >= 18)
        for item in cases {
            let cib = try Self.cib(of: item, in: Self.corpus)
            #expect(cib.isLossless, "\(item.name): \(cib.findings)")
            let outcome = try #require(cib.run(), "\(item.name)")
            #expect(item.differences(from: outcome, ignoring: cib.fenceDevices) == [], "\(item.name)")
        }
    }

    @Test(.enabled(if: exists, condition))
    func `A case ends as in Pacemaker, or the import lists the cause of the difference`() throws {
        var (lossless, agreeing) = (0, 0)
        for item in try Self.cases(in: Self.folder) where item.name != Self.notReplayed {
            let cib = try Self.cib(of: item, in: Self.folder)
            guard let outcome = cib.run() else { continue }
            let differences = item.differences(from: outcome, ignoring: cib.fenceDevices)
            if cib.isLossless { (lossless, agreeing) = (lossless + 1, agreeing + (differences.isEmpty ? 1 : 0)) }
            if let known = Self.behaviours[item.name] {
                #expect(!differences.isEmpty && cib.lists(known), "\(item.name)")
                if known == .ties { #expect(try Self.isTie(item, cib), "\(item.name)") }
            } else if let loss = Self.losses.first(where: { $0.value.contains(item.name) })?.key {
                let isListed = cib.findings.contains { $0.kind == .missing && "\($0)".contains(loss) }
                #expect(!differences.isEmpty && isListed, "\(item.name)")
            } else {
                #expect(differences.isEmpty, "\(item.name)")
            }
        }
        #expect(lossless >= 120 && agreeing * 100 >= lossless * 95, "\(agreeing) of \(lossless)")
    }

    private static func cases(in folder: URL) throws -> [RegressionCase] {
        try JSONDecoder().decode([RegressionCase].self, from: Data(contentsOf: folder.appending(path: "index.json")))
    }

    private static func cib(of item: RegressionCase, in folder: URL) throws -> ReplayedCIB {
        try ReplayedCIB(Array(Data(contentsOf: folder.appending(path: "xml/\(item.name).xml"))))
    }

    /// Whether one point for each of Pacemaker's choices leads to its outcome.
    private static func isTie(_ item: RegressionCase, _ cib: ReplayedCIB) throws -> Bool {
        var configuration = try #require(cib.configuration)
        for place in item.places {
            let name = String(place.name.prefix { $0 != ":" })
            let condition = try NodeRule(expression: "#uname eq \(place.node)")
            var rule = LocationRule(id: "tie", resource: name, rule: condition, score: Score(1))
            rule.role = place.isPromoted ? .promoted : nil
            configuration.locationRules = (configuration.locationRules ?? []) + [rule]
        }
        return item.differences(from: cib.run(configuration), ignoring: cib.fenceDevices).isEmpty
    }
}
