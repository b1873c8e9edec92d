import AdminAPI
import AdminIO
import Foundation
import LoadBalancerModel
import Primitives
import ReplicatedState
import TestSupport
import Testing

/// docs/reference/json.md has every command with `--json`, and the keys that it really prints.
@Suite
struct JSONReferenceTests {
    /// The arguments that commands need.
    static let arguments = [
        "resource relations": "Web", "constraint ref": "Web", "resource describe": "ocf:heartbeat:nginx",
        "stonith describe": "fence_ipmilan", "config validate": "cluster.yaml",
        "why": "Web", "history show": "\(exampleDecision().entry.number)", "replay": "decision.json",
        "lb rule list": "web", "lb file show": "/etc/office.lst", "lb stick": "web", "lb log": "--local",
        "lb cert show": "/a.pem", "lb why": "--local", "lb explain": "http://192.168.0.30/",
    ]

    /// These need more than the harness has: a failover, or kept versions.
    static let testedElsewhere = ["failover test", "config log", "config diff", "config backup", "config checkpoint"]

    private static func rows() throws -> [[String]] {
        let text = try String(contentsOfFile: Checkout.root + "/docs/reference/json.md", encoding: .utf8)
        return text.split(separator: "\n").filter { $0.hasPrefix("| `haven ") }.map { line in
            line.dropFirst().dropLast().split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) }
        }
    }

    private static func commands(_ row: [String]) -> [String] {
        row[0].matches(of: /`haven ([^`]+)`/).map { String($0.1) }
    }

    private static var survival: Forecast {
        var (forecast, gap) = (Forecast(moves: []), SurvivalView.Gap(.constraint, "banned", remedy: "clear it"))
        gap.add("Web")
        forecast.survival = SurvivalView(scenarios: [
            .init(.node, "a", gaps: [gap]), .init(.nodeWithBMC, "b", gaps: []),
        ])
        return forecast
    }

    static func harness() throws -> CommandLineHarness {
        let harness = try CommandLineHarness.populated()
        harness.files["decision.json"] = try exampleDecision().text()
        harness.answer = { request in
            switch request {
            case .accessLog:
                .accessLog(AccessLogView(node: "controller1", lines: [.init(time: 1, text: "GET /")], cursor: []))
            case .certificates:
                .certificates([
                    CertificateView(
                        StoredCertificate(path: "/a.pem", chain: SampleCertificates.pem("first.crt"), key: .masked),
                        usedBy: []
                    )
                ])
            case .testAlerts:
                .alertTest(
                    AlertTestReport(deliveries: [
                        .init(node: "controller1", alert: "mail", recipient: nil, error: nil, milliseconds: 1)
                    ])
                )
            case .forecast(let supposition) where supposition.checksSurvival == true: .forecast(survival)
            case .forecast:
                .forecast(Forecast(moves: [.init(resource: "Web", from: "controller1", to: "controller2", reason: "")]))
            default: nil
            }
        }
        return harness
    }

    private func objects(at path: String, in value: JSONValue) -> [[String: JSONValue]] {
        var values = [value]
        for step in path.matches(of: /\[\]|\w+/).map(\.output) {
            values = values.flatMap { value -> [JSONValue] in
                switch value {
                case .array(let elements) where step == "[]": elements
                case .object(let object): object[String(step)].map { [$0] } ?? []
                default: []
                }
            }
        }
        return values.compactMap { if case .object(let object) = $0 { object } else { nil } }
    }

    @Test
    func `Every command with --json is documented`() throws {
        let documented = Set(try Self.rows().flatMap(Self.commands).filter { !$0.contains(" --") })
        let actual = Set(ListedCommand.all.filter { $0.options.contains("--json") }.map(\.path))
        #expect(actual.symmetricDifference(documented).sorted() == [])
    }

    @Test
    func `The documented keys are those of the output`() throws {
        let harness = try Self.harness()
        for row in try Self.rows() where row.count == 4 {
            let keys = row[2].matches(of: /`(\w+)`(\??)/)
            let (documented, required) = (Set(keys.map { String($0.1) }), keys.filter(\.2.isEmpty).map { String($0.1) })
            for command in Self.commands(row) {
                let result = harness.run("\(command) \(Self.arguments[command] ?? "") --json")
                let found = (try? JSONValue(result.output)).map { objects(at: row[1], in: $0) } ?? []
                #expect(!found.isEmpty, "\(command) \(row[1]): \(result.errors)")
                let missing = required.filter { key in found.contains { $0[key] == nil } }
                #expect(missing == [], "\(command) \(row[1])")
                if row[2].hasSuffix("…") { continue }
                #expect(Set(found.flatMap(\.keys)).subtracting(documented).sorted() == [], "\(command) \(row[1])")
            }
        }
    }

    @Test
    func `Only the outputs of the first release have synthesized keys`() throws {
        let harness = try Self.harness()
        let old = Set(try Fixture.first.lines("output/commands.txt") + ["lb pool config"])
        for command in ListedCommand.all where command.options.contains("--json") && !old.contains(command.path) {
            if Self.testedElsewhere.contains(where: command.path.hasPrefix) { continue }
            let result = harness.run("\(command.path) \(Self.arguments[command.path] ?? "") --output-format=json")
            #expect((try? JSONValue(result.output)) != nil, "\(command.path): \(result.errors)")
            #expect(!result.output.contains("\"_0\""), "\(command.path)")
        }
    }

    @Test
    func `Without --json, the failover check is a table`() throws {
        #expect(
            try Self.harness().run("failover check").output.split(separator: "\n") == [
                "LOSS OF         SERVICE    DETAILS",
                "a               ENDS       Web: banned",
                "                           -> clear it",
                "b with its BMC  continues",
            ]
        )
    }
}
