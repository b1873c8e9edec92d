import ImportReport
import LoadBalancerModel
import Primitives
import RuleLanguage

/// Converts the `stats` lines of a proxy into the options that serve the dashboard.
///
/// If a line that restricts the page cannot be kept, the whole page is left out.
struct StatsConverter {
    private let draft: ProxyDraft
    /// The lines that count.
    private let lines: [Directive]

    private static let decorations: [String: String] = [
        "show-node": "the dashboard always names the node", "show-desc": "the dashboard names the cluster instead",
        "show-modules": "Haven has no statistics modules",
    ]

    init(draft: ProxyDraft) {
        self.draft = draft
        let all: [Directive] = draft.take(["stats"])
        // In HAProxy, a proxy's first own line discards all that it has inherited.
        lines = all.allSatisfy(\.isInherited) ? all : all.filter { !$0.isInherited }
    }

    /// Sets the options, after the other rules of the proxy.
    ///
    /// - Parameter rules: The converter that knows the proxy's ACLs.
    func convert(after rules: inout RuleConverter) {
        guard let first: Directive = lines.first else { return }
        var page: ListenerRules = draft.listener.rules ?? ListenerRules()
        for line in lines {
            guard let problem: Explanation = line.defect ?? apply(line, to: &page, &rules) else { continue }
            return leaveOut(because: Obstacle(line, problem))
        }
        if let list: UserList = draft.context.statsAccounts.list(for: self["auth"], of: draft.listener.name) {
            page.statsAuth = list.name
            draft.statsUsers = (list, self["auth"][0])
            draft.report.add(.note, self["auth"][0], "the accounts are in the user list \(list.name)")
        }
        if page.statsURI == nil { page.statsEnable = true }
        if page.statsScope != nil, self["show-legends"].isEmpty { page.statsHideAddresses = true }
        draft.listener.rules = page
        guard page.statsScope == nil else { return }
        let change: String = "the dashboard replaces the page, and also shows the cluster's state and addresses"
        guard page.statsAuth == nil, page.statsRequest == nil else { return draft.report.add(.note, first, change) }
        draft.report.add(.warning, first, "\(change), without a password; set stats-auth or stats-scope to limit that")
    }

    private subscript(option: String) -> [Directive] { lines.filter { $0.value == option } }

    /// - Returns: Why the page cannot be served without this line; nil if it can.
    private func apply(_ line: Directive, to page: inout ListenerRules, _ rules: inout RuleConverter) -> Explanation? {
        switch line.value {
        case "enable", "show-legends": break
        case "hide-version": page.statsHideVersion = true
        case "uri":
            guard line[2].hasPrefix("/") else { return Explanation("no request begins with it", "begin it with /") }
            page.statsURI = line[2]
            draft.origins["stats-uri"] = line
        case "auth":
            guard StatsAccounts.user(line) == nil else { break }
            return Explanation("this is no user with a password", "write stats auth USER:PASSWORD")
        case "realm" where line[2].contains(where: "\"\\".contains):
            draft.report.add(.missing, line, "a realm cannot contain a double quote or a backslash")
        case "realm": page.statsRealm = line[2].isEmpty ? nil : line[2]
        case "scope": page.statsScope = (page.statsScope ?? []) + names(inScope: line[2])
        case "refresh":
            let interval: Milliseconds? = Milliseconds(haproxy: line[2], bare: .seconds)
            if interval == nil { draft.report.add(.missing, line, "the value is not a time") }
            page.statsRefresh = interval.flatMap { $0 == 0 ? nil : min(max($0, 1000), 86_400_000) }
        case "admin": draft.report.add(.note, line, "the dashboard is read-only; haven lb server changes servers")
        case "http-request":
            switch rules.statsRule(line) {
            case .success(let text): page.statsRequest = (page.statsRequest ?? []) + [text]
            case .failure(let problem): return problem
            }
        default:
            guard let reason: String = Self.decorations[line.value] else {
                return Explanation("Haven has no equivalent")
            }
            draft.report.add(.note, line, reason)
        }
        return nil
    }

    /// A frontend and a backend may share a name in HAProxy, but not in Haven.
    private func names(inScope name: String) -> [String] {
        let topology: Topology = draft.context.topology
        let known: [String] = zip(topology.proxies, topology.names).filter { $0.0.name == name }.map(\.1)
        return known.isEmpty ? [name] : known
    }

    private func leaveOut(because obstacle: Obstacle) {
        let hasServers: Bool = !draft.listener.servers.isEmpty || !draft.context.topology.targets[draft.index].isEmpty
        // Such a page takes every request, so without it clients would reach servers that they did not before.
        if hasServers, self["uri"].last?[2] == "/" { return draft.exclude(obstacle.directive, obstacle.explanation) }
        let reason: String = "the page is left out, because it depends on line \(obstacle.directive.line.number)"
        for line in lines {
            draft.report.add(
                .missing,
                line,
                line.line == obstacle.directive.line ? obstacle.explanation : .init(reason)
            )
        }
    }
}

/// Turns the accounts of `stats auth` into user lists, one for all proxies that share the same lines.
final class StatsAccounts {
    private var names: UniqueNames = UniqueNames()
    private var lists: [[SourceLine]: UserList] = [:]

    init(beside others: [UserList]) {
        for list in others { _ = names.reserve(list.name) }
    }

    static func user(_ line: Directive) -> UserList.User? {
        let parts: [Substring] = line[2].split(separator: ":", maxSplits: 1)
        guard parts.count == 2, !line[2].hasPrefix(":") else { return nil }
        return UserList.User(name: String(parts[0]), password: Secret(String(parts[1])), isHashed: false)
    }

    /// The list for these lines; nil if there are none.
    ///
    /// As in HAProxy, a second account of the same name is ignored.
    func list(for lines: [Directive], of listener: String) -> UserList? {
        guard let first: Directive = lines.first else { return nil }
        if let known: UserList = lists[lines.map(\.line)] { return known }
        var seen: Set<String> = []
        let list: UserList = UserList(
            name: names.derive(from: first.isInherited ? "stats-users" : "\(listener)-users"),
            users: lines.compactMap(Self.user).filter { seen.insert($0.name).inserted }
        )
        lists[lines.map(\.line)] = list
        return list
    }
}
