import ConfigurationSchema
import LoadBalancerModel
import Primitives

/// The servers of a listener or pool.
extension Lowering {
    /// A server line, or a mapping of `server` to the line and `state` to what the line cannot express.
    mutating func server(_ item: SyntaxNode, of listener: String, _ defaults: ServerDefaults) -> Server? {
        guard case .mapping = item.content else { return server(line: item, of: listener, defaults) }
        var reader: MappingReader = MappingReader(item, "a server", &diagnostics)
        let line: SyntaxEntry? = reader.take("server")
        let state: (text: String, at: SourcePosition)? = optionalText("state", &reader)
        let drain: ServerDrain? = drain(&reader, state: state?.text)
        reader.finish("the server", &diagnostics)
        guard let line else {
            let remedy: String = "add server: NAME ADDRESS:PORT check"
            diagnostics.append(Diagnostic(item.position, "the server has no \"server\"", remedy: remedy))
            return nil
        }
        guard var server: Server = server(line: line.value, of: listener, defaults) else { return nil }
        guard let state else { return server }
        guard let known: ServerAdminState = ServerAdminState(rawValue: state.text) else {
            let remedy: String = "use ready, drain or maint"
            diagnostics.append(Diagnostic(state.at, "state cannot be \"\(state.text)\"", remedy: remedy))
            return nil
        }
        (server.state, server.drain) = (known, drain)
        namedState.insert(.server(listener: listener, name: server.name))
        namedState.insert(.weight(listener: listener, server: server.name))
        return server
    }

    private mutating func drain(_ reader: inout MappingReader, state: String?) -> ServerDrain? {
        let within: (text: String, at: SourcePosition)? = optionalText("within", &reader)
        let cuts: Bool = flag("cut", &reader)
        guard let within else {
            if cuts { diagnostics.append(Diagnostic(reader.position, "\"cut\" requires \"within\"")) }
            return nil
        }
        if state == nil || state == ServerAdminState.ready.rawValue {
            diagnostics.append(Diagnostic(within.at, "\"within\" requires state: drain"))
        }
        return attempt(at: within.at) { () throws(WordProblem) in
            ServerDrain(within: try Values.time("within", within.text, .seconds), cuts: cuts)
        }
    }

    /// `NAME ADDRESS OPTION…` as one string, or as a list whose items may contain spaces.
    private mutating func server(line: SyntaxNode, of listener: String, _ defaults: ServerDefaults) -> Server? {
        let words: [String]
        if case .sequence = line.content {
            words = line.texts("an argument of a server", &diagnostics).map(\.text)
        } else if let text: String = line.text("a server", &diagnostics) {
            words = Self.words(ofServerLine: text)
        } else {
            return nil
        }
        guard let name: String = words.first else {
            diagnostics.append(Diagnostic(line.position, "the server has no name", remedy: "use NAME ADDRESS:PORT"))
            return nil
        }
        do throws(WordProblems) {
            let server: Server = try ServerWords.parse(name: name, words: Array(words.dropFirst()), defaults: defaults)
            noteState(words, of: listener, defaults)
            return server
        } catch {
            for problem in error.problems {
                let text: String = "server \"\(name)\": \(problem.text)"
                diagnostics.append(Diagnostic(line.position, text, remedy: problem.remedy))
            }
            return nil
        }
    }

    /// Splits a server line; a block scalar may spread it over several lines.
    static func words(ofServerLine text: String) -> [String] {
        text.split { $0 == " " || $0 == "\t" || $0 == "\n" }.map(String.init)
    }

    /// Only a server's own line names its state; `default-server disabled` applies to new servers.
    private mutating func noteState(_ words: [String], of listener: String, _ defaults: ServerDefaults) {
        var scratch: Server = Server(name: "", path: "/")
        var gathering: Gathering = Gathering()
        let own: ServerWords.OwnOptions = ServerWords.read(
            words.dropFirst(2),
            into: &scratch,
            defaults: defaults,
            &gathering
        )
        let options: Set<String> = own.negated.union(own.given)
        if !options.isDisjoint(with: ["disabled", "enabled"]) {
            namedState.insert(.server(listener: listener, name: words[0]))
        }
        let pauses: Set<String> = ["check-paused", "agent-paused"]
        if !options.isDisjoint(with: pauses) || defaults.settings.contains(where: { pauses.contains($0.name) }) {
            namedState.insert(.pausedChecks(listener: listener, server: words[0]))
        }
        if scratch.initialWeight != nil || defaults.settings.contains(where: { $0.name == "initial-weight" }) {
            namedState.insert(.weight(listener: listener, server: words[0]))
        }
    }
}
