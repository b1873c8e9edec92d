import AdminAPI
import AdminIO
import LinuxIO
import Primitives

/// The tools as they are run; exit codes and output are Pacemaker's 2.1, and what is not supported fails and names the form.
extension AgentTool {
    /// The version of Pacemaker that agents see.
    static let version = "2.1.5"

    /// The tool that a program's path names; nil for none.
    init?(path: String) {
        self.init(rawValue: path.split(separator: "/").last.map(String.init) ?? "")
    }

    /// Runs it.
    ///
    /// - Parameters:
    ///   - words: The command line without the program's name.
    ///   - resource: `OCF_RESOURCE_INSTANCE`: the resource whose agent calls; nil where none does.
    ///   - session: The agent of this node, and the terminal.
    /// - Returns: The exit code.
    func run(_ words: [String], resource: String?, _ session: Session) -> Int32 {
        do throws(ToolFailure) {
            if words == ["-$"] || words == ["--version"] {
                session.print("Pacemaker \(Self.version)\nEmulated by Haven on this node")
                return 0
            }
            let call = ToolCall(tool: self, session: session, resource: resource)
            switch self {
            case .attribute: try call.attribute(words)
            case .master: try call.master(words)
            case .updater: try call.update(words)
            case .node: try call.node(words)
            case .resource: try call.locate(words)
            case .monitor: try call.monitor(words)
            case .administration: try call.search(words)
            case .daemon: throw unsupported(words.joined(separator: " "))
            }
            return 0
        } catch {
            if !error.message.isEmpty { session.printError("\(rawValue): \(error.message)") }
            return error.code.rawValue
        }
    }

    /// A form that hardly any agent uses.
    func unsupported(_ form: String) -> ToolFailure {
        ToolFailure(.usage, "Haven does not support the form \"\(form)\"")
    }
}

/// Why a tool does not do what it was called for.
struct ToolFailure: Error {
    /// Pacemaker's exit codes (crm_exit_e).
    enum Code: Int32 {
        /// It was refused.
        case failed = 1
        /// The command line is wrong, or not supported.
        case usage = 64
        /// There is no agent to ask.
        case disconnected = 102
        /// There is no such thing.
        case missing = 105
    }

    var code: Code
    var message: String

    init(_ code: Code, _ message: String) {
        self.code = code
        self.message = message
    }

    /// What Pacemaker says of an attribute that is not set.
    static let noAttribute = ToolFailure(.missing, "Error performing operation: No such device or address")
}

/// One call of a tool.
struct ToolCall {
    let tool: AgentTool
    let session: Session
    /// The resource whose agent calls.
    var resource: String?

    func query<Reply>(_ query: AdminQuery<Reply>) throws(ToolFailure) -> Reply {
        guard let reply = query.reply(try ask(query.request)) else {
            throw ToolFailure(.failed, Session.unexpected.message)
        }
        return reply
    }

    func ask(_ request: AdminRequest) throws(ToolFailure) -> AdminResponse {
        let response: AdminResponse
        do throws(AdminClientError) {
            response = try insist(request)
        } catch {
            throw ToolFailure(.disconnected, CommandFailure(error).message)
        }
        if case .failed(let failure) = response { throw ToolFailure(.failed, CommandFailure(failure).message) }
        return response
    }

    /// Of many that call at once some are turned away; what tools ask for can be asked for twice.
    private func insist(_ request: AdminRequest) throws(AdminClientError) -> AdminResponse {
        for pause in Self.pauses {
            do throws(AdminClientError) {
                return try session.send(request)
            } catch {
                guard error == .disconnected else { throw error }
                Pause.until(Clock.monotonic() + pause)
            }
        }
        return try session.send(request)
    }

    private static let pauses = [20, 50, 100, 200].map { Duration.milliseconds($0) }

    func facts() throws(ToolFailure) -> ClusterFacts { try query(.facts) }

    /// The node of that name, or the one on which the tool was called.
    func node(_ name: String?, in facts: ClusterFacts) throws(ToolFailure) -> ClusterFacts.Node {
        let wanted = name == nil || name == "localhost" ? facts.node : name
        // Pacemaker ignores the case of node names.
        let alike: [ClusterFacts.Node] = facts.nodes.filter { $0.name.lowercased() == wanted?.lowercased() }
        guard let node = facts.nodes.first(where: { $0.name == wanted }) ?? alike.first else {
            throw ToolFailure(.missing, "Could not map name=\(wanted ?? "") to a UUID")
        }
        return node
    }
}
