extension ListenerRules {
    /// Parses all rules for a listener or pool in HTTP or TCP mode.
    ///
    /// - Throws: One problem for each bad line.
    public func parse(isHTTP: Bool) throws(RuleProblems) -> ParsedRules {
        var parser: RuleParser = RuleParser(isHTTP: isHTTP)
        parser.readRules(self)
        parser.readSettings(self)
        return try parser.finish()
    }
}

/// Parses a listener's options line by line, and collects the problems.
private struct RuleParser {
    private var rules: ParsedRules = ParsedRules()
    private var problems: [RuleProblem] = []
    private var acls: ACLTable
    private var actions: ActionParser

    init(isHTTP: Bool) {
        acls = ACLTable(isHTTP: isHTTP)
        actions = ActionParser(isHTTP: isHTTP)
    }

    mutating func finish() throws(RuleProblems) -> ParsedRules {
        guard problems.isEmpty else { throw RuleProblems(problems: problems) }
        rules.references = actions.collector.references
        return rules
    }

    private enum List: String {
        case acl, redirect, errorfile, compression, stick
        case ignorePersist = "ignore-persist"
        case useServer = "use-server"
        case tcpRequest = "tcp-request"
        case monitorFail = "monitor-fail"
        case httpRequest = "http-request"
        case statsRequest = "stats-http-request"
        case useBackend = "use_backend"
        case httpResponse = "http-response"
        case httpAfterResponse = "http-after-response"

        var needsHTTP: Bool { ![.acl, .tcpRequest, .useBackend, .useServer, .ignorePersist, .stick].contains(self) }
    }

    private enum Setting: String {
        case forwarded
        case monitorURI = "monitor-uri"
        case uniqueIDFormat = "unique-id-format"
        case uniqueIDHeader = "unique-id-header"
        case forwardForExcept = "forwardfor-except"
        case forwardForHeader = "forwardfor-header"
        case serverSNI = "server-sni"
        case balanceHash = "balance-hash"
    }

    mutating func readRules(_ text: ListenerRules) {
        read(.acl, text.acls)
        read(.tcpRequest, text.tcpRequest)
        read(.monitorFail, text.monitorFail)
        read(.httpRequest, text.httpRequest)
        read(.statsRequest, text.statsRequest)
        readStatsAuth(text)
        read(.redirect, text.redirects)
        read(.useBackend, text.useBackend)
        read(.ignorePersist, text.ignorePersist)
        read(.useServer, text.useServer)
        read(.stick, text.stickRules, limit: RuleLimits.stickRules)
        read(.compression, text.compression)
        read(.httpResponse, text.httpResponse)
        read(.httpAfterResponse, text.httpAfterResponse)
        read(.errorfile, text.errorFiles)
    }

    mutating func readSettings(_ text: ListenerRules) {
        let settings: [(Setting, String?)] = [
            (.monitorURI, text.monitorURI), (.uniqueIDFormat, text.uniqueIDFormat),
            (.uniqueIDHeader, text.uniqueIDHeader), (.forwardForExcept, text.forwardForExcept),
            (.forwardForHeader, text.forwardForHeader), (.forwarded, text.forwarded), (.serverSNI, text.serverSNI),
            (.balanceHash, text.balanceHash),
        ]
        for case (let setting, let value?) in settings {
            actions.collector.location = RuleLocation(option: setting.rawValue)
            do throws(RuleError) {
                if setting != .serverSNI, setting != .balanceHash { try requireHTTP() }
                try Words.checkLength(value)
                try parse(setting, value)
            } catch { problems.append(actions.collector.location.problem(error)) }
        }
    }

    /// Appends the rule that asks for a password; an earlier `allow` skips it, as in HAProxy.
    private mutating func readStatsAuth(_ text: ListenerRules) {
        guard let list: String = text.statsAuth, actions.isHTTP else { return }
        let realm: String = text.statsRealm ?? (text.service == nil ? ListenerRules.defaultStatsRealm : "Haven")
        actions.collector.location = RuleLocation(option: "stats-auth")
        do throws(RuleError) {
            let line: [String] = ["auth", "realm", realm, "unless", "{", "http_auth(\(list))", "}"]
            var words: Words = try Words(RuleText.line(line))
            var challenge: Rule = try rule(.request, &words)
            challenge.text = "stats-auth \(list)"
            rules.stats.append(challenge)
        } catch { problems.append(actions.collector.location.problem(error)) }
    }

    private mutating func read(_ list: List, _ lines: [String]?, limit: Int = RuleLimits.linesPerList) {
        guard let lines else { return }
        guard lines.count <= limit else {
            let error: RuleError = .tooMany("lines", limit: limit, remedy: "use a map or a file")
            problems.append(RuleLocation(option: list.rawValue).problem(error))
            return
        }
        for (index, line): (Int, String) in lines.enumerated() where problems.count < RuleLimits.reportedProblems {
            actions.collector.location = RuleLocation(option: list.rawValue, index: index)
            do throws(RuleError) {
                if list.needsHTTP { try requireHTTP() }
                var words: Words = try Words(line)
                try parse(list, &words)
            } catch { problems.append(actions.collector.location.problem(error)) }
        }
    }

    private func requireHTTP() throws(RuleError) {
        guard !actions.isHTTP else { return }
        let option: String = actions.collector.location.option
        throw RuleError("\(option) is not available in TCP mode", remedy: "set mode to http, or remove it")
    }

    private mutating func parse(_ list: List, _ words: inout Words) throws(RuleError) {
        switch list {
        case .acl: try acls.define(&words, collector: &actions.collector)
        case .errorfile: try parseErrorFile(&words)
        case .tcpRequest:
            switch try words.require("the stage", usage: "connection, session or content") {
            case "connection": rules.connection.append(try rule(.connection, &words))
            case "session": rules.session.append(try rule(.session, &words))
            case "content": rules.content.append(try rule(.content, &words))
            case "inspect-delay": throw RuleError("inspect-delay is not a rule", remedy: "set the option inspect-delay")
            case let word: throw .unknown("stage", word, among: ["connection", "session", "content"])
            }
        case .monitorFail: rules.monitor.append(try rule(.monitor, &words))
        case .httpRequest: rules.request.append(try rule(.request, &words))
        case .statsRequest:
            let known: [String] = ["allow", "auth", "deny"]
            if let name: String = words.first, !known.contains(name) { throw .unknown("action", name, among: known) }
            var access: Rule = try rule(.request, &words)
            access.text = "stats http-request \(words.line)"
            rules.stats.append(access)
        case .redirect: rules.redirects.append(try rule(.redirect, &words))
        case .useBackend: rules.routing.append(try rule(.routing, &words))
        case .ignorePersist: rules.persistence.append(try rule(.persistence, &words))
        case .useServer: rules.serverChoice.append(try rule(.serverChoice, &words))
        case .stick: try parseStick(&words)
        case .compression:
            var compression: Compression = rules.compression ?? Compression()
            try compression.read(&words)
            rules.compression = compression
        case .httpResponse: rules.response.append(try rule(.response, &words))
        case .httpAfterResponse:
            if let name: String = words.first, ["deny", "redirect", "return", "set-timeout"].contains(name) {
                throw RuleError("\(name) is not available in http-after-response", remedy: "use it in http-response")
            }
            rules.afterResponse.append(try rule(.response, &words))
        }
    }

    private mutating func rule(_ phase: Phase, _ words: inout Words) throws(RuleError) -> Rule {
        actions.phase = phase
        let action: Action =
            switch phase {
            case .connection, .session, .content: try actions.tcpAction(&words)
            case .monitor: .failMonitor
            case .redirect: .redirect(try actions.redirect(&words))
            case .routing: try actions.poolChoice(&words)
            case .persistence: .ignorePersistence
            case .serverChoice: try actions.serverChoice(&words)
            default: try actions.httpAction(&words)
            }
        let condition: Condition? = try acls.condition(&words, in: phase, collector: &actions.collector)
        switch action {
        case .setPath, .setQuery, .replacePath: actions.followsRewrite = true
        default: break
        }
        let keyword: String = phase == .monitor ? "monitor fail" : actions.collector.location.option
        return Rule(action, condition: condition, text: "\(keyword) \(words.line)")
    }

    private mutating func parseStick(_ words: inout Words) throws(RuleError) {
        let usage: String = "on|match|store-request|store-response EXPRESSION [CONDITION]"
        let word: String = try words.require("the action", usage: usage)
        guard let use: StickUse = StickUse(rawValue: word) else {
            throw .unknown("action", word, among: StickUse.allCases.map(\.rawValue))
        }
        if use == .storeResponse, !actions.isHTTP {
            throw RuleError("store-response is not available in TCP mode", remedy: "set mode to http")
        }
        actions.phase = use == .storeResponse ? .response : .stick
        let key: Expression = try actions.expression(try words.require("the expression", usage: usage))
        if words.first == "table" { throw .unsupported("a stick rule with another pool's table") }
        if key.fetch == .destination {
            throw RuleError("dst is the single writer's key", remedy: "use 'on dst' alone, without a condition")
        }
        let condition: Condition? = try acls.condition(&words, in: actions.phase, collector: &actions.collector)
        let rule: Rule = Rule(.stick(use, key), condition: condition, text: "stick \(words.line)")
        if use == .storeResponse { rules.responseSticks.append(rule) } else { rules.requestSticks.append(rule) }
    }

    private mutating func parseErrorFile(_ words: inout Words) throws(RuleError) {
        let status: Int = try words.status(of: "errorfile", in: 200...599)
        try ActionParser.checkErrorStatus(status)
        let path: String = try words.require("the path", usage: "STATUS PATH")
        guard words.first == nil else {
            throw RuleError("unexpected text after the path", remedy: "quote a path that contains spaces")
        }
        try actions.collector.add(file: path, as: .errorPage)
        rules.errorFiles[status] = path
    }

    private mutating func parse(_ setting: Setting, _ value: String) throws(RuleError) {
        guard !value.isEmpty else { throw RuleError("the value is empty", remedy: "give a value, or unset the option") }
        switch setting {
        case .forwarded:
            var words: Words = try Words(value)
            rules.forwarded = try actions.forwarded(&words)
        case .serverSNI:
            actions.phase = .serverChoice
            rules.serverName = try actions.expression(value)
        case .balanceHash:
            actions.phase = .balanceHash
            rules.balanceHash = try actions.expression(value)
        case .monitorURI: try HTTPText.checkTarget(value, of: "the URI")
        case .uniqueIDHeader, .forwardForHeader: try HTTPText.checkWritableName(value)
        case .forwardForExcept: rules.forwardForExcept = try MatchPattern(value, method: .address)
        case .uniqueIDFormat:
            actions.phase = .uniqueID
            // HAProxy merges spaces in this format, as in a log format.
            let merged: String = value.split(separator: " ").joined(separator: " ")
            rules.uniqueID = try actions.headerFormat(merged, of: "the format")
        }
    }
}
