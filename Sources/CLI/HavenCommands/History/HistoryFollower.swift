import AdminAPI
import AdminIO
import Glibc
import LinuxIO
import Primitives
import Timeline

/// `haven history --follow`: prints events as they reach this node, and each failover once it is complete.
struct HistoryFollower {
    /// How many earlier events it begins with, unless `--since` is given.
    private static let backlog: Int = 10
    private static let pollInterval: Duration = .milliseconds(200)
    /// Above what a timeline holds; a restarted agent replies in full, and what was printed must be recognized.
    private static let mostRemembered: Int = 50_000

    private let selection: HistorySelection
    private let printsJSON: Bool
    private let session: Session
    private var cursor: TimelineCursor?
    /// The IDs of the events that were seen, each with the number of events before it.
    private var seen: [String: Int] = [:]
    private var seenCount: Int = 0
    private var completed: Set<String> = []

    init(_ selection: HistorySelection, printsJSON: Bool, session: Session) {
        self.selection = selection
        self.printsJSON = printsJSON
        self.session = session
    }

    /// Returns once `--until` has passed or the reader has gone; it waits for an agent that restarts.
    mutating func run() throws(CommandFailure) {
        var isConnected: Bool = true
        while true {
            let isLast: Bool = Clock.wallMilliseconds() > selection.until ?? .max
            do throws(CommandFailure) {
                try poll()
                isConnected = true
            } catch {
                guard cursor != nil, error.code == .unreachable, !isLast else { throw error }
                if isConnected { session.printError("the agent on this node is not running; waiting for it") }
                isConnected = false
            }
            if isLast { return }
            if let terminal: Terminal = session.terminal {
                guard terminal.wait(Self.pollInterval) else { return }
            } else {
                Pause.until(Clock.monotonic() + Self.pollInterval)
            }
        }
    }

    mutating func poll() throws(CommandFailure) {
        let query: TimelineQuery = TimelineQuery(since: selection.since, until: selection.until, after: cursor)
        let view: TimelineView = try session.query(.timeline(query))
        var new: HistoryDocument = selection.apply(
            to: HistoryDocument(events: view.excerpt.events, failovers: view.excerpt.failovers)
        )
        new.events.removeAll { seen[$0.id] != nil }
        new.failovers.removeAll { $0.completedAt == nil || completed.contains($0.id) }
        remember(new)
        if cursor == nil, selection.since == nil {
            new.events = new.events.suffix(Self.backlog)
            new.failovers.removeAll { $0.lastPhaseAt < new.events.first?.time ?? .max }
        }
        cursor = view.cursor
        if printsJSON {
            for event in new.events { try printLine(["event": event]) }
            for failover in new.failovers { try printLine(["failover": failover]) }
        } else {
            for line in TimelineText.lines(new) { session.print(line) }
        }
        // Output to a pipe is buffered.
        fflush(nil)
    }

    private mutating func remember(_ document: HistoryDocument) {
        for event in document.events {
            seen[event.id] = seenCount
            seenCount += 1
        }
        completed.formUnion(document.failovers.map(\.id))
        guard seen.count > 2 * Self.mostRemembered else { return }
        seen = seen.filter { $0.value >= seenCount - Self.mostRemembered }
    }

    private func printLine(_ value: some Encodable) throws(CommandFailure) {
        do { session.print(try AdminCodec.line(value)) } catch {
            throw CommandFailure(.failed, "cannot encode an event as JSON: \(error)")
        }
    }
}
