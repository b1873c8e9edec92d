import ClusterModel
import ConfigurationSchema
import ImportReport
import Primitives

/// The lines of `global` and `http-errors` sections that apply to proxies.
struct GlobalSettings {
    private static let listed: [String: ProxyKeywords.Listing] = ProxyKeywords.table([
        (
            .note, Explanation("the agent starts and supervises the proxy"),
            [
                "daemon", "user", "group", "uid", "gid", "chroot", "pidfile", "master-worker", "mworker-max-reloads",
                "quiet", "debug", "zero-warning", "set-dumpable", "grace", "close-spread-time",
                "external-check", "insecure-fork-wanted", "insecure-setuid-wanted", "node", "description", "localpeer",
                "expose-experimental-directives", "expose-deprecated-directives", "strict-limits",
            ]
        ),
        (
            .note, Explanation("Haven sizes its buffers and caches by itself"),
            [
                "nbproc", "thread-groups", "cpu-map", "ulimit-n", "fd-hard-limit", "maxpipes",
                "maxzlibmem", "maxcomprate", "maxcompcpuusage", "noepoll", "nokqueue", "nopoll", "nosplice",
                "noreuseport", "busy-polling", "ssl-mode-async", "tune",
            ]
        ),
        (.missing, Explanation("Haven limits connections by listener", "use maxconn"), ["maxsslconn"]),
        (
            .warning, Explanation(ProxyKeywords.headerCase), ["h1-case-adjust", "h1-case-adjust-file"]
        ),
        (
            .note, Explanation("it only tunes TLS or HTTP/2, and clients get the same responses"),
            [
                "tune.ssl.lifetime", "tune.ssl.maxrecord", "tune.h2.initial-window-size", "tune.h2.max-frame-size",
                "tune.h2.header-table-size",
            ]
        ),
        (.note, Explanation("Haven spreads checks by itself"), ["spread-checks", "max-spread-checks"]),
        (
            .note, Explanation("Haven keeps the state of servers by itself"),
            ["server-state-base", "server-state-file"]
        ),
        (
            .note, Explanation("OpenSSL chooses the parameters for the DHE ciphers that a bind's ciphers name"),
            ["tune.ssl.default-dh-param", "ssl-dh-param-file"]
        ),
    ])

    private var directives: [String: [Directive]] = [:]
    /// The directory of `chroot`, below which HAProxy finds the sockets of servers and log targets.
    private var chroot: String?
    /// The `errorfile` lines of each `http-errors` section.
    private(set) var errorFiles: [String: [Directive]] = [:]
    /// The lines of each `resolvers` section.
    private(set) var resolvers: [String: [Directive]] = [:]
    private(set) var statsSockets: StatsSockets = StatsSockets()

    /// Reads the sections that are neither proxies nor user lists, and lists what does not apply to proxies.
    init(_ sections: [Section], report: inout Report) {
        for section in sections {
            switch section.kind {
            case .defaults, .listen, .frontend, .backend, .userlist: break
            case .global: for directive in section.directives { read(directive, report: &report) }
            case .httpErrors:
                errorFiles[section.name] = section.directives.filter { $0[0] == "errorfile" && $0.defect == nil }
            case .certificateStore: break
            case .peers: list(section, .note, "all nodes of the cluster share the entries of stick rules", &report)
            case .resolvers:
                resolvers[section.name] = section.directives
                list(
                    section,
                    .note,
                    "each node resolves names by itself, and keeps the last answer while that fails",
                    &report
                )
            case .ring, .logForward, .logProfile, .traces:
                list(section, .missing, ProxyKeywords.logging.reason, &report)
            default: list(section, .missing, "Haven has no equivalent of this section", &report)
            }
        }
    }

    /// The cluster properties for the proxy's processes.
    func properties(_ report: inout Report) -> ClusterProperties {
        var properties: ClusterProperties = ClusterProperties()
        for name in ["nbthread", "hard-stop-after"] {
            guard let line: Directive = self[name], let option: OptionDescription = ClusterProperties.options[name]
            else { continue }
            report.carry(line)
            let number: OptionNumber? = OptionNumber(line.value, option)
            if let number, number.isClamped {
                report.add(.warning, line, "it is \(number.text), the nearest that Haven accepts")
            }
            do throws(WordProblem) {
                let setting: Setting = Setting(name: name, value: number?.text ?? line.value)
                try ClusterProperties.options.apply(setting, to: &properties, bare: .milliseconds)
            } catch { report.add(.missing, line, error.text, error.remedy) }
        }
        return properties
    }

    /// The line that sets a keyword.
    subscript(keyword: String) -> Directive? { directives[keyword]?.last }

    /// All lines with a keyword.
    func all(_ keyword: String) -> [Directive] { directives[keyword] ?? [] }

    /// The `ssl-default-SIDE-…` lines, with the words that they stand for on a `bind` or `server` line.
    func tlsDefaults(for side: String) -> [(directive: Directive, words: [String])] {
        ["ciphers", "ciphersuites", "curves", "options"].flatMap { name in
            (directives["ssl-default-\(side)-\(name)"] ?? []).map {
                ($0, (name == "options" ? [] : [name]) + $0.arguments)
            }
        }
    }

    /// The line whose directory precedes a relative path after a TLS keyword.
    func base(for keyword: String) -> Directive? {
        switch keyword {
        case "crt", "crt-list": self["crt-base"]
        case "key": self["key-base"]
        case "ca-file", "crl-file": self["ca-base"]
        default: nil
        }
    }

    private mutating func read(_ directive: Directive, report: inout Report) {
        let keyword: String = directive[0]
        if keyword == "stats" { return statsSockets.read(directive, report: &report) }
        if keyword == "chroot" { chroot = directive.value }
        let support: KeywordTable.Support? = HAProxyKeywords.global[keyword == "no" ? directive[1] : keyword]?.support
        let listing: ProxyKeywords.Listing? =
            Self.listed[keyword] ?? Self.listed[String(keyword.prefix { $0 != "." })]
        if support == .carried {
            if let defect: Explanation = directive.defect {
                return report.add(
                    ["nbthread", "hard-stop-after"].contains(keyword) ? .warning : .missing,
                    directive,
                    defect
                )
            }
            // Red Hat's name for the system's crypto policy, which other builds of OpenSSL reject.
            if directive.value == "PROFILE=SYSTEM" { return report.add(.note, directive, "OpenSSL's defaults apply") }
            directives[keyword, default: []].append(directive)
        } else if let listing {
            report.add(listing.kind, directive, listing.explanation)
        } else if support == .harmless {
            report.add(.note, directive, ProxyKeywords.harmless)
        } else {
            report.add(.missing, directive, directive.defect ?? Explanation("Haven has no equivalent"))
        }
    }

    private func list(_ section: Section, _ kind: ImportFinding.Kind, _ reason: String, _ report: inout Report) {
        report.add(kind, lines: section.lines, element: section.header.redaction.label, reason)
    }
}

extension GlobalSettings {
    /// Where a socket that HAProxy connects to really is; nil if `chroot` makes no difference.
    func outsideChroot(_ path: String) -> String? {
        guard let root: String = chroot, root != "/", path.hasPrefix("/") else { return nil }
        return (root.hasSuffix("/") ? String(root.dropLast()) : root) + path
    }
}

extension Report {
    mutating func noteOutsideChroot(_ socket: String, _ line: Directive) {
        add(.note, line, "outside of HAProxy's chroot the socket is \(socket)", "let the user haven-proxy write to it")
    }
}
