import AdminAPI
import Balancing
import Bytes
import ClusterModel
import ClusterSetup
import Guard
import NodeCore
import Primitives
import Processes
import ProxyControl
import TestSupport
import Testing

@testable import ClusterAgent
@testable import Consensus

/// Messages between agents and to their helper programs, and the facts in the store, have the bytes of each release.
@Suite
struct BinaryFormatTests {
    private static let voters = VoterSet([
        Voter(node: NodeID(1), incarnation: 21), Voter(node: NodeID(2), incarnation: 22),
    ])
    private static let mark = BranchMark(id: 31, generation: 2, base: 33, founder: NodeID(4), founderLed: true)
    private static let last = LogPosition(index: 17, term: 5)

    private static var heartbeat: Heartbeat {
        var beat = Heartbeat(
            incarnation: 11,
            term: 6,
            leader: NodeID(3),
            last: last,
            commitIndex: 16,
            configurationDigest: 0xFEED,
            sentAt: 12
        )
        (beat.hears, beat.reaches) = (NodeSet([NodeID(1), NodeID(3)]), NodeSet([NodeID(1)]))
        (beat.holdsLease, beat.wantsLease, beat.isHolder, beat.lacksQuorum) = (true, true, true, true)
        _ = beat.deaths.learn(DeathFact(node: NodeID(2), incarnation: 7, proof: .left))
        _ = beat.deaths.learn(DeathFact(node: NodeID(4), incarnation: 9, proof: .poweredOff))
        (beat.lostAfter, beat.promise) = (.milliseconds(600), .milliseconds(3000))
        (beat.branch, beat.changes, beat.meets, beat.gaveWay) = (mark, 13, 14, [15])
        return beat
    }

    private static var consensus: [Message] {
        let entries = [
            LogEntry(index: 18, term: 5, payload: .noop), LogEntry(index: 19, term: 6, payload: .command([1, 2])),
            LogEntry(index: 20, term: 6, payload: .voters(voters)),
        ]
        let listed = ListedVoters(index: 9, set: voters)
        return [
            .heartbeat(heartbeat), .heartbeatAck(HeartbeatAck(term: 6, echo: 12, remaining: 480)),
            .preVote(VoteRequest(term: 7, last: last, isTransfer: false)),
            .preVoteAnswer(PreVoteAnswer(term: 6, asked: 7, granted: false, retryAfter: 8)),
            .vote(VoteRequest(term: 7, last: last, isTransfer: true)),
            .voteAnswer(VoteAnswer(term: 7, granted: true, sinceAcknowledgement: 8)),
            .append(Append(term: 6, sentAt: 12, previous: last, commitIndex: 16, entries: entries)),
            .appendAnswer(.agreed(term: 6, echo: 12, through: 20)),
            .snapshotPart(
                SnapshotPart(term: 6, sentAt: 12, last: last, total: 4, offset: 1, data: [8], voters: listed)
            ),
            .snapshotAnswer(SnapshotAnswer(term: 6, echo: 12, lastIndex: 17, received: 2)),
            .standNow(StandNow(term: 6)),
        ]
    }

    /// The messages and fields that protocol level 5 added to the consensus.
    private static var pledging: [(String, Message)] {
        var (beat, ack) = (heartbeat, HeartbeatAck(term: 6, echo: 12, remaining: 480))
        beat.wantsPledges = true
        (ack.pledges.recent, ack.pledges.standing, ack.pledges.uptime) = ([NodeID(2)], [NodeID(4)], 71)
        let listed = ListedVoters(index: 9, set: voters)
        return [
            ("heartbeat-for-pledges", .heartbeat(beat)), ("heartbeat-ack-with-pledges", .heartbeatAck(ack)),
            ("pledge", .pledge(Pledge(echo: 12, length: .milliseconds(72), voters: listed))),
            ("standing-pledge", .pledge(Pledge(echo: 12, length: nil, voters: listed))),
        ]
    }

    /// The field that protocol level 6 added to the consensus.
    private static var servingHeartbeat: Heartbeat {
        var beat: Heartbeat = heartbeat
        beat.service = ServiceStanding(isSurvivor: true, seconds: 73, yieldsToChanges: false)
        return beat
    }

    /// Exhaustive, so that a new kind of message does not compile before it is considered here.
    private static func name(_ envelope: PeerEnvelope) -> String {
        switch envelope {
        case .core(.consensus(let message)):
            switch message {
            case .heartbeat: "heartbeat"
            case .heartbeatAck: "heartbeat-ack"
            case .preVote: "pre-vote"
            case .preVoteAnswer: "pre-vote-answer"
            case .vote: "vote"
            case .voteAnswer: "vote-answer"
            case .append: "append"
            case .appendAnswer: "append-answer"
            case .snapshotPart: "snapshot-part"
            case .snapshotAnswer: "snapshot-answer"
            case .pledge: "pledge"  // Level 5.
            case .standNow: "stand-now"
            }
        case .core(.sheet): "actions"
        case .core(.report): "report"
        case .core(.contacts): "contacts"
        case .core(.fence): "fence"  // Level 5.
        case .core(.attributes): "attributes"  // Level 7.
        case .request: "request"
        case .answer: "response"
        case .sticks: "sticks"
        case .sticksTaken: "sticks-taken"
        case .stalled: "stalled"
        case .timeline: "timeline"  // Level 3.
        case .summary: "summary"  // Level 3: SummaryExchangeTests has its bytes.
        case .tickets: "tickets"  // Level 5: TicketKeysTests has its bytes.
        case .alerts: "alerts"  // Level 3.
        case .network: "network"  // Level 3: VirtualIPStateTests has its bytes.
        }
    }

    private static func smallest<Value: Decodable>(_ name: String, _ release: Fixture) throws -> Value {
        let line = try #require(release.lines("values/\(name).jsonl").last)
        return try WireJSON.decode(Value.self, from: Array(line.utf8))
    }

    /// A fixture with one name and its bytes in hexadecimal on each line.
    private static func table(
        _ file: String,
        of release: Fixture,
        recording rows: [(String, [UInt8])]
    ) throws -> [String: [UInt8]] {
        try release.record(file) { rows.map { "\($0) \(Hex.encode($1))" } }
        var table: [String: [UInt8]] = [:]
        for words in try release.lines(file).map({ $0.split(separator: " ").map(String.init) }) {
            table[words[0]] = Hex.decode(words[1])
        }
        return table
    }

    @Test(arguments: Fixture.allCases)
    func `Every peer message is read and written as before`(release: Fixture) throws {
        let id = Random128(high: 41, low: 42)
        let version = StickVersion(epoch: 54, count: 55)
        let record = StickRecord(key: StickKey(high: 51, low: 52), server: 53, version: version, age: 56)
        var envelopes: [PeerEnvelope] =
            Self.consensus.map { .core(.consensus($0)) } + [
                .core(.sheet(try Self.smallest("peer-actions", release))),
                .core(.report(try Self.smallest("peer-report", release))),
                .core(.contacts(try Self.smallest("peer-contacts", release))),
                .request(id, .edit(.deleteResource("App"), expected: 43), uid: 44),
                .answer(id, .done(version: 45, notes: ["note"])),
                .sticks(StickBatch(listener: "galera", upTo: 57, records: [record])),
                .sticksTaken("galera", upTo: 57), .stalled(58),
            ]
        if release.protocolLevel >= 3 { envelopes += [.timeline([59]), .alerts([60])] }
        if release.protocolLevel >= 5 { envelopes.append(.core(.fence(try Self.smallest("peer-fence", release)))) }
        var named: [(String, PeerEnvelope)] = envelopes.map { (Self.name($0), $0) }
        if release.protocolLevel >= 5 { named += Self.pledging.map { ($0, .core(.consensus($1))) } }
        if release.protocolLevel >= 6 {
            named.append(("heartbeat-with-service", .core(.consensus(.heartbeat(Self.servingHeartbeat)))))
        }
        let rows = try named.map { ($0, try $1.encoded(level: release.protocolLevel)) }
        let stored = try Self.table("peer-messages.txt", of: release, recording: rows)
        #expect(Set(stored.keys) == Set(rows.map(\.0)))
        for (envelope, (name, written)) in zip(named.map(\.1), rows) {
            let bytes = try #require(stored[name])
            #expect(Hex.encode(written) == Hex.encode(bytes), "\(name)")
            #expect("\(try PeerEnvelope(parsing: bytes, level: release.protocolLevel))" == "\(envelope)")
        }
    }

    @Test(arguments: Fixture.allCases)
    func `The facts and voter entries of a store are read and written as before`(release: Fixture) throws {
        var writes = DurableWrites()
        let listed = ListedVoters(index: 9, set: Self.voters)
        writes.snapshot = Snapshot(lastIndex: 17, lastTerm: 5, data: [], voters: listed)
        (writes.committedVoters, writes.deaths, writes.endsNewcomer) = (9, Self.heartbeat.deaths, true)
        writes.branch = DurableBranch(mark: Self.mark)
        if release.protocolLevel >= 5 { writes.pledges = Self.voters.voters }
        let written = VoterFacts.facts(in: writes).compactMapValues { $0 }
        let rows: [(String, [UInt8])] = written.sorted { $0.key < $1.key }.map { ($0, $1) }
        let stored = try Self.table("store-facts.txt", of: release, recording: rows)
        #expect(written == stored)
        let facts = try #require(VoterFacts(stored))
        #expect(facts.snapshotVoters == listed && facts.committedVoters == 9 && facts.wasListed)
        #expect(facts.deaths == Self.heartbeat.deaths && facts.branch?.mark == Self.mark)
        #expect(facts.pledges == writes.pledges ?? [])
    }

    @Test(arguments: Fixture.allCases)
    func `Every frame between agent and proxy keeps its header`(release: Fixture) throws {
        var kinds: [(String, ControlFrame.Kind)] = [
            ("hello", .hello), ("sockets", .sockets), ("plan", .plan), ("result", .result),
            ("status-request", .statusRequest), ("status", .status), ("ping", .ping), ("pong", .pong),
            ("exchanges-request", .exchangesRequest), ("exchanges", .exchanges), ("stick-update", .stickUpdate),
            ("stick-news", .stickNews), ("sockets-request", .socketsRequest), ("leave", .leave),
            ("plan-change", .planChange),
        ]
        if release.protocolLevel >= 3 {
            kinds += [
                ("drain-request", .drainQuery), ("drain", .drainReport), ("log-lines-request", .logLinesRequest),
                ("log-lines", .logLines), ("log-file", .logFile), ("statistics-request", .statisticsRequest),
                ("statistics", .statistics), ("earlier-statistics", .earlierStatistics),
                ("shutdown-sessions", .shutdownSessions), ("feed", .feed),
            ]
        }
        if release.protocolLevel >= 4 { kinds += [("table-request", .tableRequest), ("table", .tablePage)] }
        if release.protocolLevel >= 5 { kinds.append(("draining-sessions", .drainingSessions)) }
        let rows = try kinds.map { ($0, try ControlFrame($1, [7], descriptorCount: 2).encoded) }
        let stored = try Self.table("proxy-frames.txt", of: release, recording: rows)
        #expect(stored == Dictionary(uniqueKeysWithValues: rows))
        for (name, kind) in kinds {
            var bytes = try #require(stored[name])
            let frame = try #require(try ControlFrame.take(from: &bytes))
            #expect(frame.kind == kind && frame.descriptorCount == 2 && frame.payload == Array("[7]".utf8))
        }
        // The proxy of every release has version 7, and outlives its agent.
        #expect((ProxyHello.oldestVersion...ProxyHello.currentVersion).contains(7))
    }

    @Test(arguments: Fixture.allCases)
    func `The list that an agent leaves for its guard is read`(release: Fixture) throws {
        var list = GuardList(session: "5e55", agent: ProcessIdentity(pid: 61, startTicks: 62))
        list.addresses = Set([IPAddress("192.0.2.7"), IPAddress("2001:db8::7")].compactMap { $0 })
        (list.leased, list.others, list.selfFence) = (["App"], ["Web:0"], .watchdog)
        (list.endsWithoutQuorum, list.watchdogSeconds, list.version) = (true, 63, 64)
        try release.record("guard-list.txt") { [String(decoding: list.encoded.dropLast(), as: UTF8.self)] }
        #expect(GuardList(parsing: Array(try release.text("guard-list.txt").utf8)) == list)
    }
}
