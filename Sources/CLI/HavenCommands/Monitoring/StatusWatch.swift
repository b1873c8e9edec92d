import AdminAPI
import AdminIO
import ClusterModel
import LinuxIO
import LoadBalancerModel
import Primitives
import ReplicatedState

/// `haven status --watch`: redraws a terminal, and writes each change to a pipe.
struct StatusWatch {
    /// One line of `--watch --json`.
    private struct Record: Encodable {
        let time: Int64
        let health: ClusterHealth
        let status: StatusView?
    }

    private static let home: String = "\u{1b}[H"
    private static let clearLine: String = "\u{1b}[K"
    private static let clearBelow: String = "\u{1b}[J"
    private static let clearScreen: String = "\u{1b}[2J"

    let session: Session
    let terminal: Terminal
    let interval: Duration
    let timeout: Duration
    let isJSON: Bool

    /// Runs until the reader goes or a signal ends the process; it changes no mode that would need restoring.
    func run() throws(CommandFailure) {
        var last: [String]?
        repeat {
            let reading: StatusReading = StatusReading(session, timeout: timeout)
            let now: Int64 = Clock.wallMilliseconds()
            let facts: [String] = Self.facts(reading)
            if terminal.isInteractive, !isJSON {
                terminal.write((last == nil ? Self.clearScreen : "") + screen(text(reading, now: now)))
            } else if facts != last {
                terminal.write(isJSON ? try json(reading, now: now) + "\n" : text(reading, now: now) + "\n\n")
            }
            last = facts
        } while terminal.wait(interval)
    }

    private func text(_ reading: StatusReading, now: Int64) -> String {
        let head: String = "\(TimeText.date(now)): \(CheckText.verdict(reading.health))"
        return reading.status.map { "\(head)\n\n\(StatusText.text($0))" } ?? head
    }

    private func json(_ reading: StatusReading, now: Int64) throws(CommandFailure) -> String {
        let record: Record = Record(time: now, health: reading.health, status: reading.status)
        do {
            return TerminalText.escaped(try AdminCodec.line(record))
        } catch {
            throw CommandFailure(.failed, "cannot encode the status as JSON: \(error)")
        }
    }

    /// Overwrites the previous frame line by line, which does not flicker, and never scrolls the top away.
    private func screen(_ text: String) -> String {
        var lines: [Substring] = text.split(separator: "\n", omittingEmptySubsequences: false)
        if let (rows, columns) = terminal.size() {
            // Writing the last column or row would move the cursor on.
            lines = lines.flatMap { Self.wrapped($0, width: max(1, columns - 1)) }
            if lines.count >= rows {
                let shown: Int = max(1, rows - 2)
                lines = lines.prefix(shown) + ["(\(lines.count - shown) more lines)"]
            }
        }
        let body: String = lines.map { line in
            (terminal.usesColour ? TerminalText.coloured(String(line)) : String(line)) + Self.clearLine + "\n"
        }.joined()
        return Self.home + body + Self.clearBelow
    }

    private static func wrapped(_ line: Substring, width: Int) -> [Substring] {
        var pieces: [Substring] = []
        var rest: Substring = line
        repeat {
            pieces.append(rest.prefix(width))
            rest = rest.dropFirst(width)
        } while !rest.isEmpty
        return pieces
    }

    /// What counts as a change: states, and not the ages and counters that differ at every reading.
    private static func facts(_ reading: StatusReading) -> [String] {
        var facts: [String] = [reading.health.summary] + reading.health.problems.map(\.message)
        guard let status: StatusView = reading.status else { return facts }
        facts.append("\(status.version) \(status.quorum.leader ?? "") \(status.quorum.term)")
        facts += status.nodes.map { "\($0.name) \($0.state) \($0.standby)" }
        facts += status.resources.map { "\(StatusText.line($0)) \($0.failures.map(\.count)) \($0.orders?.count ?? 0)" }
        facts += status.fences.map { "\($0.node) \($0.record.orderedAt) \($0.record.outcome)" }
        return facts + status.listeners.flatMap(\.servers).map { "\($0.name) \($0.health) \($0.state)" }
    }
}
