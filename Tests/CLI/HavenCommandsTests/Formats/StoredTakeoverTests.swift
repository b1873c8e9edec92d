import ClusterModel
import Foundation
import TestSupport
import Testing

@testable import HavenCommands

@Suite
struct StoredTakeoverTests {
    /// An undo after an upgrade needs it.
    @Test(arguments: [Fixture.third, .fourth, .fifth])
    func `The journal of a release's takeover is read`(release: Fixture) throws {
        let text: String = try release.text("takeover-journal.json")
        let journal: TakeoverJournal = try JSONDecoder().decode(TakeoverJournal.self, from: Data(text.utf8))
        let (program, resources): (FormerProgram, Int) = release == .third ? (.pacemaker, 8) : (.keepalived, 1)
        let nodes: [String] = release == .fifth ? ["ctl1", "ctl2", "ctl3"] : ["ctl1", "ctl2"]
        #expect(journal.isComplete && journal.nodes(running: program) == nodes)
        #expect(journal.loaded?.resources.count == resources)
    }
}
