public import ConfigurationSchema
public import LoadBalancerModel
import RuleLanguage

/// Reads and writes a listener as the `name=value` arguments of `Listener.options`.
public enum ListenerWords {
    /// Reads `name=value …` into a listener or pool without servers.
    public static func parse(
        name: String,
        words: [String],
        isPool: Bool = false,
        context: BindContext = BindContext()
    ) throws(WordProblems) -> Listener {
        var gathering: Gathering = Gathering()
        let settings: [Setting] = Self.settings(words, &gathering)
        let listener: Listener = read(
            name: name,
            isPool: isPool,
            settings: settings,
            bare: .milliseconds,
            context: context,
            &gathering
        )
        try gathering.finish()
        return listener
    }

    /// The settings that `parse` reads back.
    public static func settings(_ listener: Listener) -> [Setting] { Listener.options.settings(of: listener) }

    /// Changes the named options of a listener; the others stay, and its servers follow `default-server`.
    ///
    /// - Parameters:
    ///   - listener: The current listener.
    ///   - words: The options to set, as for `parse`.
    ///   - unset: The options that return to their defaults, together with those that refine them.
    ///   - context: What the meaning of `bind` depends on.
    /// - Returns: The changed listener.
    /// - Throws: All problems of the arguments and of the result.
    public static func change(
        _ listener: Listener,
        words: [String],
        unset: [String] = [],
        context: BindContext = BindContext()
    ) throws(WordProblems) -> Listener {
        var gathering: Gathering = Gathering()
        let given: [Setting] = settings(words, &gathering)
        let givenNames: [String] = given.map { Listener.options.canonicalName($0.name) }
        let unsetNames: [String] = Listener.options.names(toUnset: unset, beside: givenNames, &gathering)
        var removed: Set<String> = Set(givenNames + unsetNames)
        if removed.contains(ListenerConnectionOptions.keepAliveShorthand) {
            removed.formUnion(ListenerConnectionOptions.keepAliveSwitches)
        }
        if ForwardForWords.replacesDetails(given) || unsetNames.contains("forwardfor") {
            removed.formUnion(ForwardForWords.details)
        }
        if unsetNames.contains("stick"), listener.rules?.counterTable == nil { removed.insert("stick-table") }
        let present: [Setting] = settings(listener)
        let sources: Set<String> = ListenerTLSOptions.certificateSources
        let hasCertificate: Bool = (present.filter { !removed.contains($0.name) } + given).contains {
            sources.contains($0.name)
        }
        if !hasCertificate, !removed.isDisjoint(with: sources) { removed.formUnion(ListenerTLSOptions.names) }
        let all: [Setting] = Listener.options.sorted(present.filter { !removed.contains($0.name) } + given)
        var changed: Listener = read(
            name: listener.name,
            isPool: listener.isPool,
            settings: all,
            bare: .milliseconds,
            context: context,
            &gathering
        )
        try gathering.finish()
        changed.servers = listener.servers
        if changed.defaultServer != listener.defaultServer {
            changed.servers = try ServerWords.rebase(listener, onto: ServerDefaults(of: changed))
        }
        return changed
    }

    static func read(
        name: String,
        isPool: Bool,
        settings: [Setting],
        bare: BareTime,
        context: BindContext,
        _ gathering: inout Gathering
    ) -> Listener {
        // Defaults depend on the mode. An invalid one is reported with the other settings.
        let mode: ListenerMode? = settings.first { $0.name == "mode" }.flatMap { ListenerMode(rawValue: $0.value) }
        let impliesHTTP: Bool = settings.contains { Listener.impliesHTTP(option: $0.name) }
        var listener: Listener = Listener(name: name, binds: [], mode: mode ?? (impliesHTTP ? .http : .tcp))
        if isPool { listener.forwardFor = false }
        var given: [String] = []
        for setting in ForwardForWords.expanding(settings, &gathering) {
            gathering.attempt { () throws(WordProblem) in
                let option: String = Listener.options.canonicalName(setting.name)
                if isPool, Listener.clientSideOptions.contains(option) { throw Listener.refusalOnPool(option) }
                let accumulates: Bool =
                    RuleList(rawValue: option) != nil || ["default-server", "log", "capture"].contains(option)
                if given.contains(option), !accumulates {
                    throw WordProblem(setting.name, "\"\(option)\" is given twice")
                }
                given.append(option)
                if option == "bind" { return try BindWords.set(setting.value, of: &listener, in: context) }
                try Listener.options.apply(setting, to: &listener, bare: bare)
            }
        }
        // As in HAProxy, `tcpka` in a pool concerns only the server side.
        if isPool { listener.clientKeepAlive = nil }
        if !isPool, !given.contains("bind") {
            gathering.add("", "listener \"\(listener.name)\" has no bind address", remedy: "add bind=ADDRESS:PORT")
        }
        checkCombination(given, of: listener, &gathering)
        return listener
    }

    private static func settings(_ words: [String], _ gathering: inout Gathering) -> [Setting] {
        words.compactMap { word in
            if let setting: Setting = Setting(word) { return setting }
            gathering.add(word, "\"\(word)\" is not an option", remedy: "use NAME=VALUE, such as mode=http")
            return nil
        }
    }

    private static func checkCombination(_ given: [String], of listener: Listener, _ gathering: inout Gathering) {
        for problem in listener.tlsProblems { gathering.add(WordProblem(problem)) }
        if given.contains("expect-status"), listener.httpCheck?.expect != nil {
            let text: String = "expect-status and http-check expect are mutually exclusive"
            gathering.add("expect-status", text, remedy: "use http-check='expect status …' with the other rules")
        }
        if let stick: Stickiness = listener.stick, stick.lifetime != stick.expire {
            let text: String = "the entry of stick on dst must not expire while clients are connected"
            gathering.add("stick-table", text, remedy: "remove expire")
        }
        if given.contains("stick-table"), !given.contains("stick"), listener.stick != nil {
            gathering.add("stick-table", "\"stick-table\" requires \"stick\"", remedy: "add stick, or store counters")
        }
        for problem in Listener.options.missingParents(among: given) { gathering.add(problem) }
    }
}

extension WordProblem {
    /// A problem of TLS settings, at its option.
    init(_ problem: EncryptionProblem) { self.init(problem.word, problem.text, remedy: problem.remedy) }
}
