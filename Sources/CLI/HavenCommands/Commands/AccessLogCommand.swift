import AdminAPI
import ArgumentParser
import LoadBalancerModel

/// `lb log`.
struct AccessLogCommand: AgentCommand {
    static let mostLines: Int = 1000

    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "log",
        abstract: "Show the access log of the node that holds the virtual IP.",
        discussion: """
            Prints each line in its listener's format. Without --follow it shows the newest lines of listeners that \
            have a log target. With --follow it also shows listeners without one, and keeps following when the \
            virtual IP moves. Notices go to standard error, so the output can be piped into a log parser.
            """
    )

    @Argument(help: "The listener or pool (default: all).")
    var listener: String?

    @Flag(name: .shortAndLong, help: "Keep printing new lines until interrupted.")
    var follow: Bool = false

    @Option(help: ArgumentHelp("Show only these status codes, such as 5xx, 404 or 401-403,5xx.", valueName: "codes"))
    var status: [String] = []

    @Option(help: "How many of the newest lines to begin with.")
    var last: Int = 20

    @OptionGroup var target: ProxyNodeOptions

    @Flag(help: "Print each line as a JSON object on one line.")
    var json: Bool = false

    func validate() throws {
        guard (0...Self.mostLines).contains(last) else {
            throw ValidationError("--last cannot be \(last); expected 0 to \(Self.mostLines)")
        }
        for word in statusWords where Self.range(word) == nil {
            throw ValidationError(
                "--status cannot be \"\(word)\"; expected a code, a class or a range: 404, 5xx, 401-403"
            )
        }
    }

    func run(_ session: Session) throws(CommandFailure) {
        var request: LogLineQuery = LogLineQuery(listener: listener, last: last)
        request.statuses = statusWords.compactMap(Self.range)
        request.follows = follow
        var reader: AccessLogReader = AccessLogReader(request, target: target, session: session)
        reader.printsJSON = json
        if follow { try reader.follow() } else { try reader.printNewest() }
    }

    private var statusWords: [Substring] {
        status.flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }
    }

    private static func range(_ word: Substring) -> StatusRange? {
        if word.lowercased().hasSuffix("xx") {
            return Int(word.dropLast(2)).flatMap { (1...5).contains($0) ? StatusRange($0 * 100, $0 * 100 + 99) : nil }
        }
        let ends: [Int?] = word.split(separator: "-", omittingEmptySubsequences: false).map { Int($0) }
        guard ends.count <= 2, let first: Int = ends[0], let last: Int = ends[ends.count - 1],
            first >= 100, first <= last, last <= 599
        else { return nil }
        return StatusRange(first, last)
    }
}
