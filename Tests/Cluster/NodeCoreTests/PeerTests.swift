import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState
import Testing
import Timing

@testable import NodeCore

@Suite
struct PeerRegistryTests {
    private func report(_ node: NodeID, incarnation: Incarnation = 1, sequence: UInt64 = 1) -> NodeReport {
        NodeReport(
            node: node,
            incarnation: incarnation,
            session: session(incarnation).id,
            sequence: sequence,
            sheetTerm: 0,
            sheetSequence: 0,
            probed: true,
            resources: []
        )
    }

    @Test
    func `A report counts only for its sender's current session`() {
        var peers = PeerRegistry()
        #expect(!peers.accepts(report(n2), from: n2))
        for node in [n2, n3] { peers.establish(session(1), with: node) }
        #expect(peers.accepts(report(n2), from: n2) && !peers.accepts(report(n2), from: n3))
        let updates = [2, 2, 1].map { peers.store(report(n2, sequence: $0)) }
        #expect(updates == [.changed, .unchanged, .stale])
        peers.establish(session(1), with: n2)
        #expect(peers.reports[n2]?.sequence == 2)
        peers.establish(session(2), with: n2)
        #expect(!peers.hasProbed(n2) && !peers.accepts(report(n2), from: n2))
    }

    @Test
    func `A node is fenceable only by the check of another node that is heard`() {
        var peers = PeerRegistry()
        for (node, targets) in [(n1, [n1, n2]), (n2, [n3])] {
            var report = report(node)
            report.devices = DeviceChecks(fenceable: targets)
            _ = peers.store(report)
        }
        #expect(peers.fenceableNodes { $0 == n1 } == NodeSet([n2]))
    }

    @Test
    func `A restarted node that cannot store the configuration cannot probe its old resources`() {
        var report = report(n2, incarnation: 2)
        report.storageFault = "no space"
        var peers = PeerRegistry()
        _ = peers.store(report)
        let old = ["db": Assignment(node: n2, incarnation: 1, epoch: 1)]
        #expect(peers.cannotProbe(n2, version: 1, assignments: old))
        #expect(!peers.cannotProbe(n2, version: 0, assignments: old))
        #expect(!peers.cannotProbe(n2, version: 1, assignments: ["db": Assignment(node: n2, incarnation: 2, epoch: 1)]))
    }
}

@Suite
struct ContactDiscoveryTests {
    private func peer(
        hasLeader: Bool = false,
        isOnOtherBranch: Bool = false,
        isBehind: Bool = true,
        hears: [NodeID] = [n1]
    ) -> ContactDiscovery.Peer {
        .init(id: n2, hasLeader: hasLeader, isOnOtherBranch: isOnOtherBranch, isBehind: isBehind, hears: NodeSet(hears))
    }

    @Test
    func `A peer that neither follows nor hears the leader may not know it`() {
        let contacts = ContactDiscovery(own: n1, contacts: [], now: at(0))
        #expect(contacts.mayNotKnow(n3, peer()))
        #expect(contacts.mayNotKnow(n3, peer(hasLeader: true, isOnOtherBranch: true)))
        #expect(!contacts.mayNotKnow(n3, peer(hasLeader: true)))
        #expect(!contacts.mayNotKnow(n3, peer(hears: [n1, n3])))
        #expect(!contacts.mayNotKnow(n1, peer(hears: [])))
    }

    @Test
    func `Without a leader, a peer with a shorter log gets the list after a timeout`() {
        var contacts = ContactDiscovery(own: n1, contacts: [], now: at(0))
        contacts.leaderLost(now: at(10))
        let (heard, due) = (NodeSet([n2, n3]), at(10) + CoreTimes.leaderlessTimeout)
        #expect(!contacts.mayNotKnow(anyOf: heard, peer(), now: at(11)))
        #expect(contacts.mayNotKnow(anyOf: heard, peer(), now: due))
        #expect(!contacts.mayNotKnow(anyOf: heard, peer(isBehind: false), now: due))
        #expect(!contacts.mayNotKnow(anyOf: heard, peer(hears: [n3]), now: due))
    }

    @Test
    func `Lists are rate-limited for each peer`() {
        var contacts = ContactDiscovery(own: n1, contacts: [], now: at(0))
        let sends = [(n2, at(0)), (n3, at(0)), (n2, at(0)), (n2, at(0) + CoreTimes.contactsInterval)]
        let admitted = sends.map { contacts.admitSend(to: $0, now: $1) }
        #expect(admitted == [true, true, false, true])
    }

    @Test(arguments: [false, true])
    func `A list adds contacts, and its index counts only on the same branch`(isSameBranch: Bool) {
        var contacts = ContactDiscovery(own: n1, contacts: [], now: at(0))
        let list = ContactList(nodes: threeNodes().configuration.nodes, appliedIndex: 9)
        let tooLong = ContactList(nodes: list.nodes.flatMap { repeatElement($0, count: 100) }, appliedIndex: 99)
        let learned = [tooLong, list, list].map {
            contacts.learn($0, configured: NodeSet([n1, n2]), isSameBranch: isSameBranch)
        }
        #expect(learned == [false, true, false])
        #expect(contacts.nodes.contains(n3))
        #expect(contacts.requiredIndex == (isSameBranch ? 9 : 0))
    }
}

@Suite
struct ConsensusSettingsTests {
    @Test
    func `A profile change that ends where it began still counts`() {
        var settings = ConsensusSettings(profile: .lan, formerProfile: nil)
        let changes = [nil, TimingProfile.wan, .wan].map { settings.update(profile: .lan, formerProfile: $0) }
        #expect(changes == [false, true, false])
        #expect(settings.formerTiming == ConsensusTiming(.wan))
    }

    @Test
    func `Without fencing no node is fenceable, and one of two continues alone`() {
        var settings = ConsensusSettings(profile: .lan, formerProfile: nil)
        _ = settings.update(fenceable: NodeSet([n2]))
        var state = threeNodes()
        state.configuration.nodes.removeLast()
        var quorum = settings.quorum(for: state, contacts: NodeSet([n3]), arbiters: [])
        #expect(quorum.members == NodeSet([n1, n2, n3]) && quorum.eligible == NodeSet([n1, n2]))
        #expect(quorum.fenceable == NodeSet([n2]) && quorum.holdsByHalf && !quorum.actsAlone)
        state.configuration.properties.stonithEnabled = false
        quorum = settings.quorum(for: state, contacts: NodeSet(), arbiters: [])
        #expect(quorum.fenceable.isEmpty && !quorum.holdsByHalf && quorum.actsAlone)
        state.stopped = [n1: 1]
        quorum = settings.quorum(for: state, contacts: NodeSet(), arbiters: [])
        #expect(quorum.keepsVoters && !quorum.actsAlone)
    }
}

@Suite
struct LeaderTermTests {
    @Test
    func `Only an entry of its own term establishes a leader`() {
        var (leader, follower) = (LeaderTerm(5), LeaderTerm(nil))
        leader.applied(entryOf: 4)
        #expect(!leader.isEstablished)
        leader.applied(entryOf: 5)
        follower.applied(entryOf: 5)
        #expect(leader.isEstablished && !follower.isEstablished)
    }

    @Test
    func `A one-way link counts only while heartbeats keep showing it`() {
        let timeout = CoreTimes.leasePatience
        var term = LeaderTerm(1)
        for now in [at(0), at(0) + timeout / 2] { _ = term.heartbeat(from: n2, hearsLeader: false, now: now) }
        #expect(!term.isUnreachable(n2, now: at(0) + timeout / 2))
        #expect(term.isUnreachable(n2, now: at(0) + timeout))

        var healed = term
        let changes = (1...2).map { _ in healed.heartbeat(from: n2, hearsLeader: true, now: at(0) + timeout) }
        #expect(changes == [true, false])
        #expect(!healed.isUnreachable(n2, now: at(0) + timeout))

        let afterSilence = at(0) + timeout * 2
        #expect(!term.isUnreachable(n2, now: afterSilence))
        _ = term.heartbeat(from: n2, hearsLeader: false, now: afterSilence)
        #expect(!term.isUnreachable(n2, now: afterSilence))
    }

    @Test
    func `A node stays heard elsewhere while it is suspect`() {
        var term = LeaderTerm(1)
        #expect(term.update(heardElsewhere: NodeSet([n2])) { _ in false } == NodeSet([n2]))
        #expect(term.update(heardElsewhere: NodeSet()) { _ in true } == nil)
        #expect(term.update(heardElsewhere: NodeSet()) { _ in false } == NodeSet())
    }
}
