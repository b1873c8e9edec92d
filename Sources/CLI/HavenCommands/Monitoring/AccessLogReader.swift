import AdminAPI
import AdminIO
import Glibc
import LinuxIO
import LoadBalancerModel
import Primitives

/// Reads access log lines from the nodes that get a listener's clients, for `haven lb log`.
struct AccessLogReader {
    private static let pollInterval: Duration = .milliseconds(200)
    /// The polls between two checks of which nodes hold the virtual IPs.
    private static let pollsPerLookup: Int = 3
    /// The requests to one node in a poll; under heavy traffic there is always more.
    private static let mostPages: Int = 32

    /// Whether each line is printed as a JSON object.
    var printsJSON: Bool = false

    private let request: LogLineQuery
    private let target: ProxyNodeOptions
    private let session: Session
    /// Nil stands for the local node.
    private var nodes: [NodeName?] = []
    private var cursors: [NodeName?: [UInt64]] = [:]
    /// The notice that was printed last for each node that is failing.
    private var failures: [NodeName?: String] = [:]
    private var polls: Int = 0
    /// When the nodes were last looked up, in microseconds since 1970.
    private var lookedUpAt: Int64 = 0

    init(_ request: LogLineQuery, target: ProxyNodeOptions, session: Session) {
        self.request = request
        self.target = target
        self.session = session
    }

    mutating func printNewest() throws(CommandFailure) {
        guard try poll() == 0, request.last > 0 else { return }
        let hint: String = "a listener without a log target has lines only with --follow; see also haven lb why"
        session.printError(request.statuses.isEmpty ? "no lines; \(hint)" : "no line has that status; \(hint)")
    }

    /// Ends if the first request fails or the reader has gone; later it waits for nodes and agents to come back.
    mutating func follow() throws(CommandFailure) {
        while true {
            try poll()
            // Output to a pipe is buffered.
            fflush(nil)
            guard session.terminal?.wait(Self.pollInterval) == true else { return }
        }
    }

    /// Prints the lines since the previous poll, and returns their number.
    @discardableResult
    mutating func poll() throws(CommandFailure) -> Int {
        let isFirst: Bool = polls == 0
        let (former, since): ([NodeName?], Int64) = (nodes, lookedUpAt)
        if polls % Self.pollsPerLookup == 0 || !failures.isEmpty { try lookUpNodes(mayFail: isFirst) }
        polls += 1
        var lines: [AccessLogLine] = []
        // A node that has given up the address is read once more, for the requests that it finished last.
        for node in nodes + former.filter({ !nodes.contains($0) && failures[$0] == nil }) {
            let isNew: Bool = !isFirst && cursors[node] == nil
            do throws(CommandFailure) {
                lines += try read(node, last: isFirst ? request.last : AccessLogCommand.mostLines)
                    .filter { !isNew || $0.time >= since }
                failures[node] = nil
            } catch {
                if isFirst, nodes.count == 1 { throw error }
                if failures.updateValue(error.message, forKey: node) != error.message {
                    session.printError(error.message)
                }
            }
        }
        cursors = cursors.filter { nodes.contains($0.key) }
        failures = failures.filter { nodes.contains($0.key) }
        lines.sort { $0.time < $1.time }
        if isFirst { lines = lines.suffix(request.last) }
        for line in lines { session.print(printsJSON ? (try? AdminCodec.line(line)) ?? "" : line.text) }
        return lines.count
    }

    private mutating func lookUpNodes(mayFail: Bool) throws(CommandFailure) {
        var found: [NodeName?] = [target.node]
        let now: Int64 = Clock.wallMilliseconds() * 1000
        if !target.isExplicit {
            do throws(CommandFailure) {
                let serving: ServingNodes = try session.servingNodes(of: request.listener)
                found = serving.nodes.map { $0 == serving.local ? nil : $0 }
                if found != nodes, request.follows {
                    session.printError("following \(serving.nodes.joined(separator: ", "))")
                }
            } catch {
                if mayFail { throw error }
                return
            }
        }
        (nodes, lookedUpAt) = (found, now)
    }

    private mutating func read(_ node: NodeName?, last: Int) throws(CommandFailure) -> [AccessLogLine] {
        var (lines, skipped): ([AccessLogLine], UInt64) = ([], 0)
        var page: LogLineQuery = request
        (page.last, page.cursor) = (last, cursors[node])
        for _ in 0..<Self.mostPages {
            let view: AccessLogView = try session.query(.accessLog(page), on: node)
            lines += view.lines
            skipped += view.skipped
            page.cursor = view.cursor
            if !view.hasMore { break }
        }
        cursors[node] = page.cursor
        if skipped > 0 {
            session.printError("\(skipped) lines came too fast to be shown; the log targets are not affected")
        }
        return lines
    }
}
