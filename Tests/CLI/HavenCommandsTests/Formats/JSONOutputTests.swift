import AdminAPI
import AdminIO
import ArgumentParser
import Foundation
import Lab
import TestSupport
import Testing

@testable import HavenCommands

/// Every key path that a `--json` output had in a release is still there, with the same type.
///
/// The commands get the stored responses of that release's agent, in which every optional field is filled.
@Suite
struct JSONOutputTests {
    struct Output: CustomTestStringConvertible {
        let command: String
        let arguments: String
        /// The cases of `AdminResponse` from which the output is made.
        let response: String
        var testDescription: String { arguments.isEmpty ? command : "\(command) \(arguments)" }
        var file: String { "output/\(testDescription.split { !$0.isLetter }.joined(separator: "-")).jsonl" }

        init(_ command: String, _ arguments: String = "", from response: String) {
            (self.command, self.arguments, self.response) = (command, arguments, response)
        }
    }

    static let outputs = [
        Output("status", from: "status"),
        Output("why", "App", from: "placement"),
        Output("quorum status", from: "quorum"),
        Output("link status", from: "links"),
        Output("key status", from: "keys"),
        Output("property show", from: "configuration"),
        Output("property show", "--derived", from: "timing"),
        Output("node attribute", from: "facts"),
        Output("node utilization", from: "facts"),
        Output("resource config", from: "configuration"),
        Output("resource group list", from: "configuration"),
        Output("resource utilization", from: "configuration"),
        Output("resource failcount show", from: "status"),
        Output("constraint location config", from: "configuration"),
        Output("constraint colocation config", from: "configuration"),
        Output("constraint order config", from: "configuration"),
        Output("stonith config", from: "configuration"),
        Output("stonith history", from: #"fencing":{"_0":{"history"#),
        Output("stonith check", from: #"fencing":{"_0":{"checks"#),
        Output("lb status", from: "loadBalancer"),
        Output("lb listener config", from: "configuration"),
        Output("lb why", from: "exchanges"),
        Output("lb stick", "galera", from: "stickTable"),
        Output("plan", "--lost controller1", from: "forecast"),
        Output("history list", from: "history"),
    ]

    /// What the command prints for each stored response of its kind, without the indentation.
    private func printed(_ output: Output, of release: Fixture) throws -> [String] {
        let responses = try release.lines("values/response.jsonl").filter { $0.hasPrefix("{\"\(output.response)\"") }
        return try responses.map { line in
            let response = try AdminCodec.decodeResponse(Data(line.utf8))
            let harness = CommandLineHarness()
            // A command may fetch the configuration before it asks for what it prints.
            harness.answer = { $0 == .configuration && output.response != "configuration" ? nil : response }
            let result = harness.run("\(output.testDescription) --json")
            #expect(!result.output.isEmpty, "\(result.errors)")
            return result.output.split(separator: "\n").map { $0.drop { $0 == " " } }.joined()
        }
    }

    @Test(arguments: outputs, Fixture.allCases)
    func `No key is gone or has another type`(output: Output, release: Fixture) throws {
        let current = try printed(output, of: release)
        try release.record(output.file) { current }
        let stored = try release.lines(output.file)
        try #require(!stored.isEmpty && stored.count == current.count)
        for (old, new) in zip(stored, current) {
            #expect(try JSONValue(old).shape().subtracting(JSONValue(new).shape()) == [])
        }
    }

    @Test(arguments: Fixture.allCases)
    func `The status of a lab keeps its keys`(release: Fixture) throws {
        let stored = try release.text("output/lab-status.json")
        let status = try JSONDecoder().decode(LabStatus.self, from: Data(stored.utf8))
        #expect(try JSONValue(stored).losses(in: JSONValue(AdminCodec.text(status))) == [])
    }

    @Test(arguments: Fixture.allCases)
    func `Every command that had --json still has it`(release: Fixture) throws {
        func commands(below parent: any ParsableCommand.Type, path: [String]) -> [String] {
            parent.configuration.subcommands.flatMap { command in
                let words = path + [command._commandName]
                let hasJSON = Mirror(reflecting: command.init()).children.contains { $0.label == "_json" }
                return (hasJSON ? [words.joined(separator: " ")] : []) + commands(below: command, path: words)
            }
        }
        let current = commands(below: HavenCommand.self, path: [])
        try release.record("output/commands.txt") { current }
        let stored = Set(try release.lines("output/commands.txt"))
        // The lab's commands are in haven-lab.
        #expect(stored.subtracting(current) == (release == .first ? ["lab status"] : []))
        if release == .first { #expect(stored == Set(Self.outputs.map(\.command) + ["lab status"])) }
    }

    /// Many commands since 2f510368 need a consistent configuration, which the sampled responses are not.
    @Test(arguments: Fixture.allCases.dropFirst())
    func `The outputs for the example cluster keep their keys`(release: Fixture) throws {
        let harness: CommandLineHarness = try JSONReferenceTests.harness()
        func printed(_ command: String) -> String {
            harness.run("\(command) --json").output.split(separator: "\n").map { $0.drop { $0 == " " } }.joined()
        }
        try release.record("output/example-cluster.tsv") {
            ListedCommand.all.filter { $0.options.contains("--json") }.map(\.path)
                .filter { $0 != "plan" && !JSONReferenceTests.testedElsewhere.contains(where: $0.hasPrefix) }
                .map { path in JSONReferenceTests.arguments[path].map { "\(path) \($0)" } ?? path }
                .map { "\($0)\t\(printed($0))" }
        }
        for line in try release.lines("output/example-cluster.tsv") {
            let fields: [String] = line.components(separatedBy: "\t")
            let current: Set<String> = try JSONValue(printed(fields[0])).shape()
            #expect(try JSONValue(fields[1]).shape().subtracting(current) == [], "\(fields[0])")
        }
    }
}
