import ClusterModel
import Foundation
import TestSupport
import Testing

@testable import HavenCommands

@Suite
struct StoredTakeoverTests {
    /// An undo after an upgrade needs it.
    @Test
    func `The journal of a release's takeover is read`() throws {
        let text: String = try Fixture.third.text("takeover-journal.json")
        let journal: TakeoverJournal = try JSONDecoder().decode(TakeoverJournal.self, from: Data(text.utf8))
        #expect(journal.isComplete && journal.nodes(running: .pacemaker) == ["ctl1", "ctl2"])
        #expect(journal.loaded?.resources.count == 8)
    }
}
