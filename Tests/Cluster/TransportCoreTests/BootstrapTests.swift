import ClusterModel
import Primitives
import Testing
import TransportCore

@Suite
struct BootstrapTests {
    private let nodes: [Node] = (1...3).map {
        Node(id: NodeID($0), name: "n\($0)", addresses: [IPAddress(bytes: [10, 0, 0, $0])].compactMap(\.self))
    }
    private let empty: [NodeName: BootstrapAnswer] = [
        "n1": .empty("n1", volume: Self.volume(1)), "n2": .empty("n2", volume: Self.volume(2)),
        "n3": .empty("n3", volume: Self.volume(3)),
    ]

    private static func volume(_ number: UInt64) -> Random128 { Random128(high: 0, low: number) }

    private func core(_ number: UInt64, nodes list: [Node]? = nil) -> BootstrapCore {
        let (own, volume) = ("n\(number)", Self.volume(number))
        return BootstrapCore(cluster: "site", nodes: list ?? nodes, own: own, lastNodeServes: false, volume: volume)
    }

    private func founds(_ number: UInt64, after rounds: [[NodeName: BootstrapAnswer]]) -> Bool {
        var core = core(number)
        return rounds.contains { if case .found = core.conclude($0) { true } else { false } }
    }

    @Test
    func `Only the first node founds, after two equal rounds in which all are empty`() {
        #expect(founds(1, after: [empty, empty]))
        #expect(!founds(1, after: [empty]) && !founds(2, after: [empty, empty, empty]))
        for other in [nil, BootstrapAnswer.wait("no quorum"), .empty("n3", volume: Self.volume(4))] {
            var round = empty
            round["n3"] = other
            #expect(!founds(1, after: [empty, round, empty]))
        }
        let majority = empty.filter { $0.key != "n3" }
        #expect(!founds(1, after: [majority, majority, majority]))
    }

    @Test
    func `The first node joins a member instead of founding`() {
        var core = core(1)
        _ = core.conclude(empty)
        #expect(core.conclude(["n2": .refused("another list"), "n3": .token("t")]) == .join("t"))
    }

    @Test
    func `Nodes with different lists refuse each other`() {
        #expect(core(1).answer(core(2).query) == empty["n1"])
        guard case .refused = core(1).answer(core(2, nodes: nodes.reversed()).query) else {
            Issue.record("both nodes could found a cluster")
            return
        }
    }

    @Test
    func `A wrong secret is an error only on the node that is alone with it`() {
        var core = core(1)
        let (waiting, member) = (
            BootstrapAnswer.otherSecret(isMember: false), BootstrapAnswer.otherSecret(isMember: true)
        )
        #expect(core.conclude(["n2": waiting]) == .wait(["n2 has another secret", "n3 does not answer"]))
        #expect(core.conclude(["n2": member, "n3": .wait("x")]) == .wait(["n2 has another secret", "n3: x"]))
        let remedy = "copy the same file to every node"
        #expect(core.conclude(["n2": member]) == .fail("the secret is not that of n2; \(remedy)"))
        #expect(core.conclude(["n2": waiting, "n3": waiting]) == .fail("the secret is not that of n2, n3; \(remedy)"))
    }

    @Test
    func `Only an unused founding volume votes at once`() {
        var member = BootstrapAdmission(cluster: "site", nodes: nodes)
        func decide(founded: UInt64) -> BootstrapAdmission.Decision {
            member.decide(core(2).query, from: nodes[1].addresses[0], foundingVolumes: ["n2": Self.volume(founded)])
        }
        #expect(decide(founded: 2) == .founder(NodeID(2)))
        #expect("\(decide(founded: 7))".contains("no quorum"))
        member.isCurrent = true
        #expect(decide(founded: 7) == .learner(NodeID(2)))
        member.isOriginalBranch = false
        #expect(decide(founded: 2) == .learner(NodeID(2)))
        (member.isOriginalBranch, member.floors) = (true, [NodeID(2): 5])
        #expect(decide(founded: 2) == .learner(NodeID(2)))
        member.running = [NodeID(2)]
        #expect(decide(founded: 7) == .answer(.wait("it still hears an agent of n2")))
    }

    @Test
    func `The last of a pair continues alone only for the empty peer at its own address`() {
        var member = BootstrapAdmission(cluster: "site", nodes: Array(nodes.prefix(2)))
        func decide(_ query: BootstrapQuery, from: Int = 2) -> BootstrapAdmission.Decision {
            member.decide(query, from: nodes[from - 1].addresses[0], foundingVolumes: [:])
        }
        #expect("\(decide(core(2).query))".contains("haven stonith confirm n2 --yes"))
        member.isLastOfPair = true
        #expect(decide(core(2).query) == .continueAlone)
        let booted = BootstrapQuery(cluster: "site", node: "n2", volume: BootstrapQuery.volumeOfMember, plan: 0)
        for decision in [decide(booted), decide(core(2).query, from: 3), decide(core(3).query, from: 3)] {
            #expect("\(decision)".contains("has no quorum; run haven quorum status"))
        }
        member.running = [NodeID(2)]
        #expect(decide(core(2).query) != .continueAlone)
    }

    @Test
    func `A member learns of its removal only from a node with quorum, and gets no token`() {
        var member = BootstrapAdmission(cluster: "site", nodes: Array(nodes.prefix(2)))
        func answer(_ number: Int) -> BootstrapAnswer? {
            let query = BootstrapQuery(
                cluster: "site",
                node: "n\(number)",
                volume: BootstrapQuery.volumeOfMember,
                plan: 0
            )
            let decision = member.decide(query, from: nodes[number - 1].addresses[0], foundingVolumes: [:])
            return if case .answer(let answer) = decision { BootstrapAnswer(parsing: answer.encoded) } else { nil }
        }
        #expect(answer(3) != nil && !BootstrapCore.isRemoved(answer(3).map { ["n1": $0] } ?? [:]))
        member.isCurrent = true
        #expect(answer(2) == .isConfigured(true) && answer(3) == .isConfigured(false))
        #expect(BootstrapCore.isRemoved(["n1": .isConfigured(false), "n2": .wait("")]))
        #expect(!BootstrapCore.isRemoved(["n1": .isConfigured(false), "n2": .isConfigured(true)]))
        #expect(!BootstrapCore.isRemoved(["n1": .refused("")]))
    }

    @Test
    func `A removed node is refused under its own name and under another`() {
        var member = BootstrapAdmission(cluster: "site", nodes: Array(nodes.prefix(2)))
        member.isCurrent = true
        for claimed in [core(3).query, core(2).query] {
            let volumes = [claimed.node: claimed.volume]
            let decision = member.decide(claimed, from: nodes[2].addresses[0], foundingVolumes: volumes)
            #expect("\(decision)".contains("has no node \(claimed.node) at 10.0.0.3"))
        }
    }
}
