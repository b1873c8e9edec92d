import AdminAPI
import AdminIO
import Placement
import Testing
import Timeline

@testable import HavenCommands

@Suite
struct TimelineCommandTests {
    /// 2026-11-22 18:04:05 UTC, a Sunday.
    private static let base: Int64 = 1_795_370_645_000

    private static func event(_ offset: Int64, _ kind: EventKind, _ message: String, _ node: String) -> TimelineEvent {
        var event = TimelineEvent(
            id: message,
            time: base + offset,
            kind: kind,
            severity: .info,
            origin: node,
            message: message
        )
        event.node = node
        event.resource = message.hasPrefix("App") ? "App" : nil
        return event
    }

    private static var excerpt: TimelineExcerpt {
        var failover = FailoverSummary(
            id: "f",
            trigger: .nodeLost,
            cause: "controller1 was lost",
            node: "controller1",
            detectedAt: base - 50
        )
        (failover.lastHeardAt, failover.vipAnsweringAt) = (base - 650, base + 120)
        (failover.fenceVerifiedAt, failover.completedAt) = (base + 2000, base + 3000)
        failover.resources = [.init(resource: "App", node: "controller2", startedAt: base + 3000)]
        let events = [
            event(-50, .nodeLost, "controller1 was lost", "controller1"),
            event(3000, .resourceStarted, "App started on controller2", "controller2"),
            event(60_000, .resourceStopped, "App stopped on controller2", "controller2"),
        ]
        return TimelineExcerpt(events: events, failovers: [failover])
    }

    private static let lines = [
        "-    2026-11-22 18:04:04 UTC  controller1 was lost",
        "7.3  2026-11-22 18:04:05 UTC  App failed over from controller1 to controller2: controller1 is lost",
        "-    2026-11-22 18:04:08 UTC  App started on controller2",
        "-    2026-11-22 18:04:08 UTC  failover: controller1 was lost; detected 18:04:04.950 after 0.600s of silence; "
            + "VIP answered 18:04:05.120 (+0.170s); fence verified 18:04:07.000 (+2.050s); "
            + "complete 18:04:08.000 (+3.050s); App on controller2",
        "7.4  2026-11-22 18:05:05 UTC  App stopped on controller2: it is disabled",
    ]

    private func cluster() -> CommandLineHarness {
        let cluster = CommandLineHarness()
        let change = PlacementChange(resource: "App", .stopped, from: "controller2", to: nil, cause: "it is disabled")
        let stop = HistoryEntry(
            number: .init(term: 7, place: 4),
            decidedAt: Self.base + 61_000,
            leader: "controller2",
            changes: [change]
        )
        cluster.answer = { request throws(AdminClientError) in
            switch request {
            case .history: .history(HistoryView([exampleDecision().entry, stop]))
            case .timeline: .timeline(TimelineView(excerpt: Self.excerpt, cursor: .init(session: 1, revision: 1)))
            default: nil
            }
        }
        return cluster
    }

    @Test(arguments: [
        ("", [0, 1, 2, 3, 4]), (" App", [1, 2, 3, 4]), (" controller1", [0, 1, 3]),
        (" --since 2026-11-22T18:05Z", [4]), (" --until 2026-11-22T18:04:05Z", [0, 1, 3]),
        (" --since -900y", [0, 1, 2, 3, 4]),
    ])
    func `Decisions, events and failovers are one list, each happening once`(words: String, expected: [Int]) {
        #expect(cluster().run("history\(words)").output == expected.map { Self.lines[$0] }.joined(separator: "\n"))
    }

    @Test
    func `A start that failed is not called a start, nor dated by an earlier one`() {
        let change = PlacementChange(resource: "App", .started, from: nil, to: "n1", cause: "why")
        let entry = HistoryEntry(
            number: .init(term: 1, place: 1),
            decidedAt: Self.base,
            leader: "n1",
            changes: [change]
        )
        let events = [
            Self.event(-60_000, .resourceStarted, "App started on n1", "n1"),
            Self.event(1000, .resourceFailed, "App failed to start on n1", "n1"),
        ]
        #expect(
            TimelineText.lines(HistoryDocument(entries: [entry], events: events))[1]
                == "1.1  2026-11-22 18:04:05 UTC  App was assigned to n1: why"
        )
    }

    @Test
    func `A wrong period is a usage error`() {
        #expect(cluster().run("history --since soon").errors.contains("--since: \"soon\" is not a time"))
        #expect(cluster().run("history --since now --until -1h").code == 2)
    }

    @Test
    func `Following ends when the reader has gone`() throws {
        var waits = 0
        var session = cluster().session
        session.terminal = Terminal(
            isTerminal: false,
            environment: [:],
            write: { _ in },
            size: { nil },
            wait: { _ in
                waits += 1
                return waits < 2
            }
        )
        var follower = HistoryFollower(HistorySelection(), printsJSON: true, session: session)
        try follower.run()
        #expect(waits == 2)
    }

    @Test
    func `Following prints nothing twice when the agent repeats itself`() throws {
        var printed: [String] = []
        var session = cluster().session
        session.print = { printed.append($0) }
        var follower = HistoryFollower(HistorySelection(), printsJSON: true, session: session)
        for _ in 1...2 { try follower.poll() }
        #expect(printed.map { $0.prefix(8) } == ["{\"event\"", "{\"event\"", "{\"event\"", "{\"failov"])
    }

    @Test(
        arguments: [
            ("now", 0), ("-1h", -3_600_000), ("+90s", 90_000), ("1h 30min ago", -5_400_000),
            ("2 days ago", -172_800_000),
            ("1.5h ago", -5_400_000), ("5min left", 300_000), ("10m", -600_000), ("@1795370645.25", 250),
            ("2026-11-22 18:04:05 UTC", 0), ("Sun 2026-11-22 18:04:05.5 UTC", 500), ("2026-11-22T20:04:05+02:00", 0),
            ("2026-11-22 13:04 -0500", -5000), ("18:04 UTC", -5000), ("26-11-22 18:04:05Z", 0),
            ("today UTC", -65_045_000), ("yesterday UTC", -151_445_000), ("2026-11-23 UTC", 21_355_000),
        ] as [(String, Int64)]
    )
    func `Times are read as journalctl reads them`(text: String, offset: Int64) throws {
        #expect(try TimeArgument(now: Self.base).parse(text, of: "--since") == Self.base + offset)
    }

    @Test(arguments: [
        "", "5", "-", "ago", "UTC", "25:00", "2026-02-30", "2026-11-22 18", "1 parsec ago", "@", "-9999999999y",
    ])
    func `Anything else is refused`(text: String) {
        #expect(throws: CommandFailure.self) { try TimeArgument(now: Self.base).parse(text, of: "--since") }
    }
}
