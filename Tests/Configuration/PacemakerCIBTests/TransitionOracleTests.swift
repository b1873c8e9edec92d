import CIBReplay
import Foundation
import TestSupport
import Testing

/// What agents see in a transition, against the installed `crm_simulate`.
@Suite
struct TransitionOracleTests {
    private static let canRun: Bool =
        FileManager.default.isExecutableFile(atPath: "/usr/sbin/crm_simulate") && BuiltPrograms.find("oracle") != nil

    @Test(
        .enabled(if: canRun, "needs the package pacemaker-cli-utils and the program oracle"),
        arguments: [
            ["transitions", "1..+50", "--recoveries-only"], ["transitions", "51..+8"],
            ["cases", SchedulerCasesTests.corpus.path],
        ]
    )
    func `Transitions equal Pacemaker's, or differ as the reference says`(arguments: [String]) throws {
        let (process, pipe): (Process, Pipe) = (Process(), Pipe())
        process.executableURL = URL(filePath: BuiltPrograms.path("oracle"))
        (process.arguments, process.standardOutput) = (arguments, pipe)
        try process.run()
        let output: String = String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        process.waitUntilExit()
        #expect(process.terminationStatus == 0, "\(output)")
    }

    @Test
    func `An action that Haven lacks is unexplained`() throws {
        let file: URL = SchedulerCasesTests.corpus.appending(path: "xml/primary-outscored.xml")
        let cib: ReplayedCIB = try ReplayedCIB(Array(Data(contentsOf: file)))
        var outcome: ReplayOutcome = try #require(cib.run())
        let call: AgentCall = try #require(outcome.calls.first)
        let graph: String = """
            <transition_graph><synapse><action_set><rsc_op id="1" operation="demote" on_node="\(call.node)">
            <primitive id="\(call.resource)"/></rsc_op></action_set></synapse></transition_graph>
            """
        outcome.calls = []
        var tally: TransitionTally = TransitionTally()
        tally.add(try TransitionGraph(Array(graph.utf8)), outcome, of: cib, title: "")
        #expect(tally.unexplained.count == 1 && tally.equal == 0)
    }

    @Test
    func `The reference names every known difference`() throws {
        let page: String = try String(contentsOfFile: Checkout.root + "/docs/reference/transitions.md", encoding: .utf8)
        #expect(TransitionDifference.allCases.filter { !page.contains("| \($0.rawValue) |") } == [])
    }
}
