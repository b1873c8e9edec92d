import LoadBalancerModel

/// A `listen`, `frontend` or `backend` section with the lines that it inherits.
struct ProxySection {
    let section: Section
    /// Inherited lines first, all in current words.
    let directives: [Directive]
    /// Why its lines cannot be known.
    let defect: Explanation?
    let mode: ListenerMode
    let isDisabled: Bool
    /// Whether it accepts clients.
    ///
    /// An enabled `listen` section without `bind` is only a backend.
    let isFrontend: Bool
    /// The positions in `directives` of each keyword; a frontend's lines are consulted for each of its backends.
    private let positions: [String: [Int]]

    var name: String { section.name }
    var header: Directive { section.header }
    var isBackend: Bool { section.kind != .frontend }

    /// The proxies among the sections.
    static func all(in sections: [Section]) -> [ProxySection] {
        var latest: Defaults = Defaults()
        var named: [String: Defaults] = [:]
        var proxies: [ProxySection] = []
        for section in sections where [.defaults, .listen, .frontend, .backend].contains(section.kind) {
            var inherited: Defaults = section.kind == .defaults ? Defaults() : latest
            if let parent: String = section.parent {
                let unknown: Explanation = Explanation(
                    "there is no defaults section \(parent)",
                    "import its file first"
                )
                inherited = named[parent] ?? Defaults(defect: unknown)
            }
            if section.kind == .defaults {
                latest = inherited.extended(by: section)
                named[section.name] = latest
            } else {
                proxies.append(ProxySection(section, inheriting: inherited))
            }
        }
        return proxies
    }

    private init(_ section: Section, inheriting defaults: Defaults) {
        var own: [Directive] = section.directives.map(OldSpellings.translate)
        if section.parent == nil, section.kind != .backend, section.header.words.count > 2 {
            var bind: Directive = section.header
            bind.words = ["bind"] + bind.words.dropFirst(2)
            own.insert(bind, at: 0)
        }
        self.section = section
        directives = defaults.directives(beside: own) + own
        positions = Dictionary(grouping: directives.indices) { [directives] in directives[$0].keyword }
        defect = section.header.defect ?? defaults.defect
        mode = directives.last { $0[0] == "mode" }?.value == "http" ? .http : .tcp
        isDisabled = directives.last { $0[0] == "disabled" || $0[0] == "enabled" }?[0] == "disabled"
        isFrontend = section.kind != .backend && !isDisabled && own.contains { $0[0] == "bind" }
    }

    /// The lines with a keyword.
    subscript(keyword: String) -> [Directive] { positions[keyword]?.map { directives[$0] } ?? [] }
}

/// The lines of a `defaults` section and of those that it inherits from.
private struct Defaults {
    var directives: [Directive] = []
    var defect: Explanation?

    func extended(by section: Section) -> Defaults {
        guard directives.count + section.directives.count <= ImportLimits.defaultsLines else {
            let reason: String = "its defaults have more than \(ImportLimits.defaultsLines) lines"
            return Defaults(defect: Explanation(reason, "move rules into the proxies"))
        }
        let own: [Directive] = section.directives.map { line in
            var directive: Directive = OldSpellings.translate(line)
            directive.isInherited = true
            return directive
        }
        return Defaults(directives: directives + own, defect: defect ?? section.header.defect)
    }

    /// The lines for a proxy.
    ///
    /// The ACLs of a `defaults` section are its own, so they are renamed where names collide.
    func directives(beside own: [Directive]) -> [Directive] {
        let shared: Set<String> = Self.aclNames(directives).intersection(Self.aclNames(own))
        if shared.isEmpty { return directives }
        return directives.map { original in
            var directive: Directive = original
            var isInCondition: Bool = false
            var isInBraces: Bool = false
            for (index, word) in original.words.enumerated() {
                let isName: Bool = original[0] == "acl" ? index == 1 : isInCondition && !isInBraces
                if isName, shared.contains(String(word.drop { $0 == "!" })) { directive.words[index] += ".defaults" }
                if word == "if" || word == "unless" { isInCondition = true }
                if word.hasSuffix("{") || word == "}" { isInBraces = word != "}" }
            }
            return directive
        }
    }

    private static func aclNames(_ directives: [Directive]) -> Set<String> {
        Set(directives.filter { $0[0] == "acl" }.map(\.value))
    }
}
