import AdminAPI
import Testing

@testable import HavenCommands

/// What `haven quorum status` says while a shrunken voter set keeps a cluster down.
@Suite
struct ColdStartTextTests {
    @Test
    func `Each wait names the absent nodes and the way out`() {
        let own = QuorumView.Voter(node: "c", incarnation: 4, isHeard: true, lastHeard: nil)
        var view = QuorumView(isQuorate: false, leader: nil, term: 5, needed: 1, voters: [own])
        view.mayHaveContinued = ["a", "b"]
        let end = """
            read off: a, b
            First \(PeerFault.checklist(for: "them")).
            If they are permanently lost: haven quorum unblock a b
            """
        #expect(QuorumText.text(view).hasSuffix(end))
        view.confirmable = ["a", "b"]
        #expect(QuorumText.text(view).hasSuffix("5480.\nIf they are off: haven stonith confirm a b --yes"))
        view.isPeerServing = true
        #expect(!QuorumText.text(view).contains("haven "))
        (view.mayHaveContinued, view.bypassing, view.fencingFailure) = (nil, ["a"], "no route")
        #expect(QuorumText.text(view).contains("fences them and continues: a\nThey cannot be fenced: no route\n"))
    }
}
