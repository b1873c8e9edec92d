public import AdminAPI
public import AdminIO
public import ClusterConfig
public import ClusterModel
public import Primitives

/// What commands reach the world through: the agent, the terminal and files.
///
/// Tests give others.
public struct Session {
    /// Sends a request to the agent of this node.
    public var send: (AdminRequest) throws(AdminClientError) -> AdminResponse
    /// Writes a text and a line end to standard output.
    public var print: (String) -> Void
    /// Writes a text and a line end to standard error.
    public var printError: (String) -> Void
    /// Reads a text file; `-` is standard input.
    public var readFile: (_ path: String) throws(CommandFailure) -> String
    /// Writes a text into a file that only its owner may read, in the place of one that is there; makes its directory.
    public var writeFile: (_ path: String, _ text: String) throws(CommandFailure) -> Void
    /// Fetches a secret that is for `parameter`.
    public var readSecret: (_ parameter: String, SecretSource) throws(CommandFailure) -> Secret
    /// The files, environment and resolver that an import reads.
    public var host: HostAccess
    /// Standard output for colour and redrawing; nil where there is only `print`.
    public var terminal: Terminal?
    /// Standard output for a backup; nil where there is only `print`.
    public var privateOutput: PrivateOutput?
    /// As `send`, but waits at most the given seconds; nil where `send` cannot hang.
    public var sendWithin: ((AdminRequest, _ seconds: Int) throws(AdminClientError) -> AdminResponse)?
    /// The terminal to ask the operator on; nil if there is none.
    ///
    /// The argument says whether standard input was data.
    public var prompt: (_ hasReadInput: Bool) -> Prompt? = { _ in nil }
    /// Whether changes go to a file instead of the cluster.
    var isStaged: Bool = false
    /// Whether `send` leaves out what exists already, for `--if-not-exists`.
    var skipsExisting: Bool = false

    /// Joins all.
    public init(
        send: @escaping (AdminRequest) throws(AdminClientError) -> AdminResponse,
        print: @escaping (String) -> Void,
        printError: @escaping (String) -> Void,
        readFile: @escaping (_ path: String) throws(CommandFailure) -> String,
        writeFile: @escaping (_ path: String, _ text: String) throws(CommandFailure) -> Void,
        readSecret: @escaping (_ parameter: String, SecretSource) throws(CommandFailure) -> Secret,
        host: HostAccess
    ) {
        self.send = send
        self.print = print
        self.printError = printError
        self.readFile = readFile
        self.writeFile = writeFile
        self.readSecret = readSecret
        self.host = host
    }

    /// The reply to a query; a reported failure is thrown.
    public func query<Reply>(_ query: AdminQuery<Reply>) throws(CommandFailure) -> Reply {
        guard let reply = query.reply(try Self.success(try answer(to: query.request))) else { throw Self.unexpected }
        return reply
    }

    /// Has a request carried out, and returns the agent's notes on it; a reported failure is thrown.
    public func perform(_ request: AdminRequest) throws(CommandFailure) -> [String] {
        try Self.notes(of: try answer(to: request))
    }

    /// Has something carried out, and prints what the agent notes about it.
    public func carryOut(_ request: AdminRequest) throws(CommandFailure) { try conclude(try answer(to: request)) }

    func answer(to request: AdminRequest) throws(CommandFailure) -> AdminResponse {
        do throws(AdminClientError) {
            return try send(request)
        } catch {
            throw CommandFailure(error)
        }
    }

    private static func success(_ response: AdminResponse) throws(CommandFailure) -> AdminResponse {
        if case .failed(let failure) = response { throw CommandFailure(failure) }
        return response
    }

    private static func notes(of response: AdminResponse) throws(CommandFailure) -> [String] {
        guard case .done(_, let notes) = try success(response) else { throw unexpected }
        return notes
    }

    func conclude(_ response: AdminResponse) throws(CommandFailure) {
        for note in try Self.notes(of: response) { print(note) }
    }

    /// Changes the configuration; `force` skips the agent's checks.
    public func edit(_ edit: ConfigurationEdit, force: Bool = false) throws(CommandFailure) {
        if edit.addsConstraint, !skipsExisting { return try add(constraint: edit, force: force) }
        try conclude(try submit(edit, expected: nil, force: force))
    }

    /// Longer than the agent takes to answer an edit.
    private static let pendingChangesSeconds: Int = 60

    /// Waits until every earlier change is decided, and returns the version; nil without a running agent.
    ///
    /// A command must call it before it concludes from the configuration that it has nothing to do.
    @discardableResult
    func awaitPendingChanges() throws(CommandFailure) -> ConfigurationVersion? {
        switch try? sendWithin?(.barrier, Self.pendingChangesSeconds) {
        case .done(let version, _)?: return version
        case .failed(let failure)? where failure.kind == .timeout:
            throw CommandFailure(
                .failed,
                "an earlier change is still undecided, so nothing was changed; see haven status"
            )
        case .failed(let failure)?: throw CommandFailure(failure)
        // The command's own request reports why the agent does not answer.
        default: return nil
        }
    }

    /// How often a change is made anew when others change the configuration at the same time.
    private static let mostRevisions = 8

    /// Makes a change that follows from what is configured; anew where somebody else was faster, so that both are made.
    func revise(
        force: Bool = false,
        _ change: (ClusterConfiguration) throws(CommandFailure) -> ConfigurationEdit
    ) throws(CommandFailure) {
        var left = Self.mostRevisions
        while true {
            let (present, version) = try configuration()
            let response: AdminResponse = try submit(try change(present), expected: version, force: force)
            left -= 1
            if left > 0, case .failed(let failure) = response, failure.kind == .conflict { continue }
            return try conclude(response)
        }
    }

    /// The status.
    public func status() throws(CommandFailure) -> StatusView { try query(.status) }

    /// The configuration with its version; secrets are masked.
    public func configuration() throws(CommandFailure) -> (ClusterConfiguration, ConfigurationVersion) {
        try query(.configuration)
    }

    /// An answer to another question than was asked.
    public static var unexpected: CommandFailure {
        CommandFailure(.failed, "unexpected response from the agent; check that haven and havend have the same version")
    }

    /// Prints a part of an answer as JSON.
    func printJSON(_ value: some Encodable) throws(CommandFailure) {
        do {
            print(try AdminCodec.text(value))
        } catch {
            throw CommandFailure(.failed, "cannot encode the response as JSON: \(error)")
        }
    }

    /// Prints the names that hold a text; where there are none, that is a failure.
    func list(_ names: [String], containing text: String, json: Bool, otherwise failure: String) throws(CommandFailure)
    {
        let exact: [String] = names.filter { text.isEmpty || $0.contains(text) }
        let chosen: [String] = exact.isEmpty ? names.filter { $0.lowercased().contains(text.lowercased()) } : exact
        if json { try printJSON(chosen) } else if !chosen.isEmpty { print(chosen.joined(separator: "\n")) }
        if chosen.isEmpty { throw CommandFailure(.failed, failure) }
    }
}
