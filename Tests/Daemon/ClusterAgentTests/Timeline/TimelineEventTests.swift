import ClusterModel
import LoadBalancerModel
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import Testing
import Timeline

@testable import ClusterAgent

@Suite
struct TimelineEventTests {
    private static let database = Resource(
        name: "db",
        kind: .ocf(OCFSpecification(provider: "heartbeat", type: "mysql", parameters: ["password": "hunter2"]))
    )

    private static var configuration: ClusterConfiguration {
        var configuration = LoneLeader.configuration
        configuration.resources = [database]
        configuration.fenceDevices = [FenceDevice(name: "bmc", agent: "fence_ipmilan", targets: ["ctl1": ""])]
        return configuration
    }

    /// The messages of the entries that take effect; those with a number are an operator's requests.
    private func messages(_ changes: [(request: UInt64?, Change)]) -> [String] {
        var state = ClusterState(configuration: Self.configuration)
        return changes.enumerated().compactMap { index, change in
            let request = change.request.map { RequestOrigin(id: Random128(high: 0, low: $0), node: NodeID(1), uid: 0) }
            let (command, before) = (Command(change: change.1, request: request, proposedAt: 5), state)
            let answer = state.apply(command)
            return AppliedEntry(index: LogIndex(index), command, answer, before: before, after: state)
                .flatMap { EntryEvents(entry: $0, origin: "ctl1", user: request.map { _ in "anna" }).event?.text }
        }
    }

    @Test
    func `A change names who and what, but no parameter value`() {
        var wanted = Self.configuration
        wanted.nodes[0].standby = true
        wanted.resources[0].enabled = false
        wanted.resources[0].kind = .ocf(
            OCFSpecification(provider: "heartbeat", type: "mysql", parameters: ["password": "swordfish", "user": "x"])
        )
        wanted.resources.append(
            Resource(name: "app", kind: .process(ProcessSpecification(command: ["/a", "--key=1"])))
        )
        wanted.fenceDevices[0].secrets["password"] = Secret("letmein")
        #expect(
            messages([(1, .configure(expected: 0, wanted))]) == [
                "anna on ctl1 changed the configuration (version 1): node ctl1: standby false -> true; resource db: "
                    + "parameter password changed, parameter user added, target-role (default) -> Stopped; "
                    + "resource app added; fence device bmc: parameter password added"
            ]
        )
    }

    @Test(arguments: [
        ("abcd", "abcd", ""), ("abcd", "bcd", "listener a removed"), ("abcd", "abcde", "listener e added"),
        ("abcd", "aBcd", "listener b: mode changed"), ("abcd", "acbd", "other settings"),
        ("abcd", "Abe", "listener a: mode changed; listener e added; listener c removed; listener d removed"),
    ])
    func `A change names only the listeners that differ`(old: String, new: String, text: String) throws {
        let bind = try #require(Endpoint("192.0.2.1:80"))
        // A capital letter is the same listener in another mode.
        func configuration(_ letters: String) -> ClusterConfiguration {
            var configuration = Self.configuration
            configuration.listeners = letters.map {
                Listener(name: $0.lowercased(), binds: [bind], mode: $0.isUppercase ? .http : .tcp)
            }
            return configuration
        }
        #expect(ConfigurationChanges(from: configuration(old), to: configuration(new)).text == text)
    }

    @Test
    func `Only the node on which a command ran looks its user up`() {
        #expect(LocalEvents.userName(65534, isLocal: true) == "nobody")
        #expect(LocalEvents.userName(65534, isLocal: false) == "uid 65534")
        #expect(LocalEvents.userName(3_999_999_999, isLocal: true) == "uid 3999999999")
    }

    @Test
    func `A refused, repeated or stale entry is no event`() {
        let failure = Change.failure(
            resource: "db",
            node: NodeID(1),
            reason: "start: x",
            stopFailed: false,
            epoch: 1,
            number: 1
        )
        let changes: [(UInt64?, Change)] = [
            (1, .configure(expected: 9, LoneLeader.configuration)), (2, .cleanup(resource: "none", node: nil)),
            (nil, failure), (nil, failure), (3, .cleanup(resource: "db", node: nil)),
            (3, .cleanup(resource: "db", node: nil)),
            (nil, .fenceEnded(node: NodeID(1), incarnation: 4, failure: nil)),
        ]
        #expect(messages(changes) == ["db failed to start on ctl1: x", "anna on ctl1 cleaned up the failures of db"])
    }

    @Test(arguments: [OperationOutcome.succeeded, .notRunning, .timedOut])
    func `A monitor that calls off a restart ends the failure`(outcome: OperationOutcome) {
        var journal = ResourceJournal(node: "ctl1", incarnation: 1)
        var operation = Operation(id: 1, kind: .monitor, resource: Self.database, timeout: .zero)
        operation.isRecheck = true
        journal.began(operation, time: 1)
        let event = journal.ended(1, of: "db", outcome, exitCode: nil, time: 2)
        #expect(event?.kind == (outcome == .succeeded ? .resourceStarted : nil))
        #expect(event?.message == (outcome == .succeeded ? "db recovered without a restart on ctl1" : nil))
    }

    @Test
    func `Operations become events with their names and exit codes, and a failure is reported once`() {
        var journal = ResourceJournal(node: "ctl1", incarnation: 1)
        var role = Self.database
        role.name = "db:promoted"
        role.copy = ResourceCopy(resource: "db", node: nil, number: 0, count: 3, promoted: 1)
        var events: [TimelineEvent?] = []
        let steps: [(Resource, OperationKind, OperationOutcome, Int32)] = [
            (Self.database, .start, .succeeded, 0), (role, .start, .succeeded, 0), (role, .stop, .notRunning, 7),
            (Self.database, .monitor, .succeeded, 0), (Self.database, .kill, .succeeded, 0),
            (Self.database, .probe, .succeeded, 0), (Self.database, .kill, .succeeded, 0),
            (Self.database, .probe, .notRunning, 7), (Self.database, .stop, .succeeded, 0),
            (Self.database, .stop, .failed("no"), 5),
        ]
        for (number, (resource, kind, outcome, code)) in steps.enumerated() {
            var operation = Operation(id: UInt64(number), kind: kind, resource: resource, timeout: .zero)
            operation.followsKill = number > 0 && steps[number - 1].1 == .probe
            journal.began(operation, time: 1)
            events.append(journal.ended(UInt64(number), of: resource.name, outcome, exitCode: code, time: 2))
        }
        var report = NodeReport(
            node: NodeID(1),
            incarnation: 1,
            session: Random128(high: 0, low: 1),
            sequence: 1,
            sheetTerm: 1,
            sheetSequence: 1,
            probed: true,
            resources: [ResourceReport(resource: "db", epoch: 1, state: .unknown, failures: 1, reason: "stop: no")]
        )
        report.obstacles = ["db": "down"]
        for _ in 1...2 { events += journal.reported(report, configuration: Self.configuration, time: 3) }
        #expect(
            events.compactMap(\.self).map { "\($0.text) \($0.operation ?? "") \($0.resultCode ?? -1)" } == [
                "db started on ctl1 start 0", "db promoted on ctl1 promote 0", "db demoted on ctl1 demote 0",
                "db was killed on ctl1 stop 0", "db failed to stop on ctl1: no stop 5",
                "db cannot run on ctl1: down monitor 1",
            ]
        )
    }

    @Test(arguments: [false, true])
    func `A failure is described by its cause, or by the reason of an older record`(isOld: Bool) {
        let failure: ResourceEvents.Failure = ResourceEvents.Failure(
            epoch: 1,
            number: 1,
            reason: isOld ? "stop: timed out; it was killed" : "too slow",
            cause: isOld ? nil : FailureCause(.stop, .timedOut)
        )
        let events: ResourceEvents = ResourceEvents(node: "ctl1", origin: "ctl1")
        let event: TimelineEvent = events.failed(ResourceEvents.Unit("db", nil), failure, exitCode: nil, time: 1)
        #expect(event.operation == "stop")
        #expect(event.isTimeout)
        #expect((event.timedOut == nil) == isOld)
    }
}
