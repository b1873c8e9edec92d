import ConfigurationSchema
import ImportReport
import LoadBalancerModel
import RuleLanguage

/// Converts the log targets, format, captures and filters of a proxy.
///
/// A line that cannot be converted is listed; it never keeps a proxy from being imported.
struct LogConverter {
    static let keywords: Set<String> = Set(
        formats + switches.map { "option \($0)" } + ["log", "log-tag", "capture", checks]
    )
    private static let checks: String = "option log-health-checks"
    /// The last of these lines counts.
    private static let formats: [String] = ["log-format", "option httplog", "option httpslog", "option tcplog"]
    private static let switches: [String] = ["dontlognull", "dontlog-normal", "log-separate-errors"]

    private let draft: ProxyDraft
    private let lines: [Directive]

    init(draft: ProxyDraft) {
        self.draft = draft
        lines = draft.proxy.directives.filter { Self.keywords.contains($0.keyword) }
    }

    func convert() {
        if let line: Directive = last(Self.checks), !line.isNegated, draft.hasLevel7, hasServers {
            draft.set("log-health-checks", "true", from: line)
        }
        guard draft.proxy.isFrontend else { return convertBackend() }
        for line in lines { draft.report.carry(line) }
        for name in Self.switches {
            guard let line: Directive = last("option \(name)"), !line.isNegated else { continue }
            draft.set(name, "true", from: line)
        }
        let hasAllCaptures: Bool = convertCaptures()
        if draft.context.globals.all("log").isEmpty {
            for line in lines where line.keyword == "log" && line.value == "global" {
                draft.report.add(.note, line, "the global section has no log line, so nothing is logged")
            }
        }
        convertTargets(sources(in: lines))
        convertFormat(hasAllCaptures: hasAllCaptures)
    }

    private var hasServers: Bool { !draft.proxy["server"].isEmpty || !draft.proxy["server-template"].isEmpty }

    /// A backend logs the events of its servers, which its listeners' targets get anyway.
    private func convertBackend() {
        let topology: Topology = draft.context.topology
        let served: [[String]] = topology.sources[draft.index].flatMap { sources(in: topology.proxies[$0].directives) }
            .map(\.words)
        // Events go only to syslog, and a target that Haven lacks must not refuse a sync that used to pass.
        let own: [Directive] = sources(in: lines).filter { line in
            !served.contains(line.words) && line.defect == nil
                && (try? LogTarget(words: line.arguments))?.destination.isSyslog == true
        }
        if draft.hasLevel7, hasServers { convertTargets(own) }
        for line in lines {
            let isKept: Bool =
                line.keyword == Self.checks
                ? draft.origins["log-health-checks"] != nil
                : ["log", "log-tag"].contains(line.keyword) && draft.origins["log"] != nil
            if isKept {
                draft.report.carry(line)
            } else if !line.isInherited {
                draft.report.add(.note, line, "the listener logs the requests and the changes of servers")
            }
        }
    }

    private func last(_ keyword: String) -> Directive? { lines.last { $0.keyword == keyword } }

    /// Lists a line whose words are uncertain, such as one with an unknown variable.
    private func isUsable(_ line: Directive) -> Bool {
        if let defect: Explanation = line.defect { draft.report.add(.missing, line, defect) }
        return line.defect == nil
    }

    // MARK: Targets

    /// The lines that name a proxy's targets, with those of the `global` section in the place of `log global`.
    private func sources(in directives: [Directive]) -> [Directive] {
        directives.filter { $0.keyword == "log" }.reduce([]) { sources, line in
            line.isNegated ? [] : sources + (line.value == "global" ? draft.context.globals.all("log") : [line])
        }
    }

    private func convertTargets(_ sources: [Directive]) {
        for line in sources where isUsable(line) {
            draft.report.carry(line)
            guard let target: LogTarget = target(of: line), draft.listener.accessLog?.targets?.contains(target) != true
            else { continue }
            draft.set("log", RuleText.line(target.words), from: line)
        }
        guard let origin: Directive = draft.origins["log"] else { return }
        // Syslog daemons sort lines by the program's name.
        let tag: Directive? = last("log-tag") ?? draft.global("log-tag")
        draft.set("log-tag", tag.flatMap { isUsable($0) ? $0.value : nil } ?? "haproxy", from: tag ?? origin)
    }

    private func target(of line: Directive) -> LogTarget? {
        var target: LogTarget
        do throws(WordProblem) {
            target = try LogTarget(words: line.arguments)
        } catch {
            draft.report.add(.missing, line, error.text, error.remedy)
            return nil
        }
        guard target.accepts(draft.listener.requestLogLevel) || target.destination.isSyslog else {
            draft.report.add(.note, line, "requests are below its level, and changes of servers are in the journal")
            return nil
        }
        if target.header == nil, let line: Directive = draft.global("log-send-hostname") {
            target.header = .rfc3164
            if !line.value.isEmpty { draft.report.add(.note, line, "each node sends its own host name") }
        }
        if target.header == nil, !target.destination.isSyslog { target.header = .local }
        // Haven's proxy has no chroot. In HAProxy's, /dev/log stands for the host's syslog socket.
        if case .socket(let path) = target.destination, path != "/dev/log",
            let outside: String = draft.context.globals.outsideChroot(path)
        {
            target.destination = .socket(path: outside)
            draft.report.noteOutsideChroot("\(target.destination)", line)
        }
        return target
    }

    // MARK: Formats

    private func convertFormat(hasAllCaptures: Bool) {
        let fallback: String = draft.isHTTP ? "httplog" : "tcplog"
        guard let line: Directive = lines.last(where: { Self.formats.contains($0.keyword) }), !line.isNegated else {
            guard let origin: Directive = draft.origins["log"] else { return }
            return draft.report.add(.note, origin, "a proxy without a log format gets httplog or tcplog, by its mode")
        }
        guard line.keyword == "log-format" else {
            // HAProxy falls back on the TCP format in TCP mode.
            let name: String = draft.isHTTP ? line[1] : "tcplog"
            draft.set(name, name == "httplog" && line.value == "clf" ? "clf" : "true", from: line)
            return
        }
        guard isUsable(line) else { return }
        if !hasAllCaptures, line.value.contains("capture.req.hdr") || line.value.contains("capture.res.hdr") {
            return draft.report.add(.missing, line, "not all of its captures are carried over, so \(fallback) applies")
        }
        do throws(RuleError) {
            _ = try (draft.listener.accessLog ?? AccessLogSettings()).parse(line.value, isHTTP: draft.isHTTP)
        } catch {
            return draft.report.add(.missing, line, "\(error.text), so \(fallback) applies", error.remedy)
        }
        guard line.value.contains("%"), line.value.utf8.count <= ConfigurationLimits.textLength else {
            return draft.report.add(.missing, line, "it has no tag or is too long, so \(fallback) applies")
        }
        draft.set("log-format", line.value, from: line)
    }

    // MARK: Captures

    /// Returns false if a capture is lost, which shifts the indices of those after it.
    private func convertCaptures() -> Bool {
        var isComplete: Bool = true
        for line in draft.proxy.directives {
            var words: [String] = line.arguments
            if line.keyword != "capture" {
                guard ["http-request", "tcp-request", "declare"].contains(line[0]),
                    line.words.prefix(3).contains("capture")
                else { continue }
                guard draft.isHTTP, let header: String = Self.capturedHeader(line) else {
                    isComplete = false
                    continue
                }
                draft.take(line)
                words = ["request", "header", header, "len", line[4]]
            }
            guard draft.isHTTP else {
                draft.report.add(
                    .warning,
                    line,
                    "HAProxy ignores it in TCP mode",
                    "add mode http if it is meant to apply"
                )
                continue
            }
            if !isUsable(line) || !draft.set("capture", RuleText.line(words), from: line) { isComplete = false }
        }
        return isComplete
    }

    /// The header of `http-request capture req.hdr(NAME) len N` without a converter or a condition.
    private static func capturedHeader(_ line: Directive) -> String? {
        let parts: [Substring] = line[2].split(omittingEmptySubsequences: false) { "(),".contains($0) }
        guard line[0] == "http-request", line.words.count == 5, line[3] == "len", line.defect == nil, parts.count == 3,
            ["hdr", "req.hdr", "req.fhdr"].contains(parts[0]), !parts[1].isEmpty
        else { return nil }
        return String(parts[1])
    }
}
