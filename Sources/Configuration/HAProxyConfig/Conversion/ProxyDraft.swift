import ConfigurationSchema
import ImportReport
import LoadBalancerModel
import Primitives
import RuleLanguage

/// What the conversion of each proxy may consult.
struct ImportContext {
    let host: HAProxyHost
    let files: FileCache
    let globals: GlobalSettings
    let stores: CertificateStores
    let userLists: UserLists
    let statsAccounts: StatsAccounts
    let topology: Topology
}

/// A proxy on its way to a listener.
///
/// Converters take the lines that they understand, and `finish` lists the rest, so no line is lost unnoticed.
final class ProxyDraft {
    let context: ImportContext
    /// The position of the proxy in the topology.
    let index: Int
    let proxy: ProxySection
    var listener: Listener
    var report: Report = Report()
    /// The first reason why the proxy cannot be kept.
    private(set) var obstacle: Obstacle?
    /// Other proxies that its rules test, and without which it cannot be kept.
    var dependencies: Set<Int> = []
    /// The paths of the files that its rules read.
    var files: [String] = []
    /// The user list for its `stats auth` lines, and the first of them.
    var statsUsers: (list: UserList, origin: Directive)?
    /// The line behind each listener option.
    var origins: [String: Directive] = [:]
    /// The line behind each server.
    var serverOrigins: [Directive] = []
    /// The `sni` of its servers, if that is an expression.
    var computedName: ServerOption?
    /// The expression that its `balance` line hashes.
    var balanceHash: (expression: String, line: Directive)?
    /// Whether a TLS server has no `sni`, and would get the computed one too.
    var hasUnnamedTLSServer: Bool = false
    private var pending: [(keyword: String, directive: Directive)] = []

    init(_ index: Int, in context: ImportContext) {
        self.context = context
        self.index = index
        proxy = context.topology.proxies[index]
        listener = Listener(name: context.topology.names[index], binds: [], mode: context.topology.modes[index])
        obstacle = proxy.defect.map { Obstacle(proxy.header, $0) }
        for directive in proxy.directives { admit(directive) }
        obstacle = obstacle ?? context.topology.obstacles[index]
    }

    var isHTTP: Bool { listener.mode == .http }

    /// Whether every node knows the settings of protocol level 7.
    var hasLevel7: Bool { context.host.protocolLevel >= 7 }

    /// Removes and returns the lines with these keywords, in their order.
    func take(_ keywords: [String]) -> [Directive] {
        let taken: [Directive] = pending.filter { keywords.contains($0.keyword) }.map(\.directive)
        if taken.isEmpty { return [] }
        pending.removeAll { keywords.contains($0.keyword) }
        for directive in taken { report.carry(directive) }
        return taken
    }

    /// Removes one line from those that are left for other converters.
    func take(_ directive: Directive) {
        pending.removeAll { $0.directive.line == directive.line }
        report.carry(directive)
    }

    /// The same for a setting of which the last line counts; nil if that is `no option …`.
    func takeLast(_ keywords: String...) -> Directive? { take(keywords).last.flatMap { $0.isNegated ? nil : $0 } }

    /// A line of the `global` section, which then counts as converted.
    func global(_ keyword: String) -> Directive? {
        let directive: Directive? = context.globals[keyword]
        if let directive { report.carry(directive) }
        return directive
    }

    /// The value of a TLS keyword, with `ca-base` or `crt-base` before a relative path.
    func tlsValue(_ value: String, of keyword: String) -> String {
        let value: String = (keyword == "crt" ? context.stores.files[value]?.certificate : nil) ?? value
        if keyword == "ca-file", value == "@system-ca" { return "/etc/ssl/certs/ca-certificates.crt" }
        guard !value.hasPrefix("/"), let base: Directive = context.globals.base(for: keyword) else { return value }
        report.carry(base)
        return base.value + (base.value.hasSuffix("/") ? "" : "/") + value
    }

    /// The key that a `crt-store` names for a value of `crt`.
    func storedKey(of name: String) -> String? { context.stores.files[name]?.key.map { tlsValue($0, of: "key") } }

    /// The versions that HAProxy's `ssl-min-ver` accepts and Haven's does not.
    static let oldTLSVersions: Set<String> = ["SSLv3", "TLSv1.0", "TLSv1.1"]

    /// Lists an `ssl-min-ver` below TLS 1.2, which OpenSSL 3 honours only at security level 0.
    func listOldTLSVersion(_ directive: Directive, ciphers: String?) {
        let reason: String = "the lowest version that Haven accepts is TLSv1.2"
        if ciphers?.contains("@SECLEVEL=0") == true { return report.add(.missing, directive, reason) }
        report.add(.warning, directive, "\(reason), as for HAProxy with OpenSSL 3")
    }

    /// Sets a listener option, or lists the line.
    @discardableResult
    func set(_ option: String, _ value: String, from directive: Directive) -> Bool {
        var changed: Listener = listener
        guard apply(Listener.options, Setting(name: option, value: value), to: &changed, from: directive) else {
            return false
        }
        // Nodes of an older release leave the line out, and would take the option away again with their next sync.
        guard hasLevel7 || Listener.options.level(of: changed, atLeast: 6) < 7 else {
            report.add(.missing, directive, .needsLevel(7))
            return false
        }
        listener = changed
        origins[option] = directive
        return true
    }

    /// Sets an option of any table, or lists the line.
    ///
    /// A number outside Haven's range becomes the nearest one in it.
    func apply<Model>(
        _ table: OptionTable<Model>,
        _ setting: Setting,
        to model: inout Model,
        from directive: Directive
    ) -> Bool {
        var setting: Setting = setting
        if let option: OptionDescription = table[setting.name], let number: OptionNumber = .init(setting.value, option)
        {
            setting.value = number.text
            if number.isClamped {
                // A process runs out of file descriptors before it reaches the highest `maxconn`.
                let kind: ImportFinding.Kind = setting.name == "maxconn" && number.text != "1" ? .warning : .missing
                report.add(kind, directive, "\(setting.name) is \(number.text), the nearest that Haven accepts")
            }
        }
        do throws(WordProblem) {
            try table.apply(setting, to: &model, bare: .milliseconds)
            return true
        } catch {
            report.add(.missing, directive, error.text, error.remedy)
            return false
        }
    }

    /// Leaves the whole proxy out, because without this line it would admit or reach more than in HAProxy.
    func exclude(_ directive: Directive, _ explanation: Explanation) {
        if obstacle == nil { obstacle = Obstacle(directive, explanation) }
    }

    /// Lists a line that has no equivalent, or leaves the proxy out if access depends on it.
    func drop(_ directive: Directive, _ explanation: Explanation) {
        if AccessRestriction.isImposed(by: directive) || AccessRestriction.mayInfluence(directive, testedWords) {
            return exclude(directive, explanation)
        }
        report.add(.missing, directive, explanation)
    }

    /// The words of the restrictions that a request meets in this proxy and in its backends.
    private(set) lazy var testedWords: Set<Substring> = context.topology.targets[index]
        .reduce(into: AccessRestriction.testedWords(in: proxy.directives)) { words, target in
            words.formUnion(AccessRestriction.testedWords(in: context.topology.proxies[target].directives))
        }

    /// Lists the lines that no converter took.
    func finish() {
        let unknown: Explanation = Explanation("Haven has no equivalent")
        for (keyword, directive) in pending {
            let listing: ProxyKeywords.Listing? = ProxyKeywords.unsupported[keyword]
            if directive.isNegated {
                report.add(.note, directive, "Haven does not have this option")
            } else if keyword == "timeout tarpit", !context.topology.hasTarpit {
                report.add(.note, directive, "no rule uses tarpit")
            } else if let listing, listing.kind != .missing {
                report.add(listing.kind, directive, listing.explanation)
            } else if AccessRestriction.isSuggested(by: directive) {
                exclude(directive, listing?.explanation ?? unknown)
            } else {
                drop(directive, listing?.explanation ?? unknown)
            }
        }
        pending = []
    }

    private func admit(_ directive: Directive) {
        let keyword: String = directive.keyword
        if LogConverter.keywords.contains(keyword) { return }
        if let listing: ProxyKeywords.Listing = ProxyKeywords.incidental[keyword] {
            report.add(listing.kind, directive, listing.explanation)
        } else if let reason: Explanation = reasonToIgnore(directive, keyword) {
            // Defaults are meant for proxies of every kind.
            if !directive.isInherited { report.add(proxy.isDisabled ? .note : .warning, directive, reason) }
        } else if let defect: Explanation = directive.defect, keyword != "stats" {
            // `StatsConverter` judges a bad `stats` line, which need not cost the whole proxy.
            exclude(directive, defect)
        } else {
            pending.append((keyword, directive))
        }
    }

    /// Why HAProxy ignores a line in this proxy; nil if it does not.
    private func reasonToIgnore(_ directive: Directive, _ keyword: String) -> Explanation? {
        let isForClients: Bool =
            ProxyKeywords.frontendOnly.contains(keyword)
            || keyword == "tcp-request" && ["connection", "session"].contains(directive.value)
        if isForClients, !proxy.isFrontend {
            if proxy.isDisabled { return Explanation("the proxy is disabled, so it accepts no clients") }
            return Explanation("HAProxy ignores it in a backend", "move it to a frontend")
        }
        if ProxyKeywords.backendOnly.contains(keyword), !proxy.isBackend {
            return Explanation("HAProxy ignores it in a frontend", "move it to a backend")
        }
        // Unlike rules, this option stays off after the upgrade of a TCP frontend.
        let mode: ListenerMode = keyword == "option forwardfor" ? proxy.mode : listener.mode
        guard ProxyKeywords.httpOnly.contains(keyword), mode != .http else { return nil }
        return Explanation("HAProxy ignores it in TCP mode", "add mode http if it is meant to apply")
    }
}
