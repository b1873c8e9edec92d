import ClusterModel
import ConfigurationSchema
public import ImportReport
public import LoadBalancerModel
public import Primitives
public import RuleLanguage

/// What became of one `listen`, `frontend` or `backend` section.
public struct ImportedProxy: Hashable, Sendable {
    /// The keyword of a section.
    public enum Section: String, Hashable, Sendable {
        case listen, frontend, backend
    }

    /// Its keyword.
    public let section: Section
    /// Its name in HAProxy.
    public let name: String
    /// The name of its listener or pool; nil if it is left out.
    public let listener: String?
    /// The file that has the section.
    public let file: String
    /// The line that opens it, from 1.
    public let line: Int
}

/// HAProxy's configuration as listeners and pools, with a report of everything that differs or is missing.
public struct ImportedProxies: Sendable {
    /// The listeners and pools, in the order of their sections.
    public private(set) var listeners: [Listener] = []
    /// The files that their rules read.
    public private(set) var ruleFiles: [RuleFile] = []
    /// The `userlist` sections.
    public private(set) var userLists: [UserList] = []
    /// The paths of `stats socket`.
    public private(set) var statsSockets: [String] = []
    /// `nbthread`.
    public private(set) var threads: Int?
    /// `hard-stop-after`.
    public private(set) var hardStopAfter: Milliseconds?
    /// Every proxy of the input, in order.
    public private(set) var proxies: [ImportedProxy] = []
    /// The report, in the order of files and lines.
    public private(set) var findings: [ImportFinding] = []

    /// Converts files as HAProxy reads them when each follows a `-f`.
    public init(files: [HAProxyFile], host: HAProxyHost = HAProxyHost()) {
        let reader: SectionReader = SectionReader(files, environment: host.environment)
        var report: Report = reader.report
        if !reader.isRefused { convert(reader.sections, of: files, host: host, report: &report) }
        findings = report.findings(in: files)
    }

    private mutating func convert(
        _ sections: [Section],
        of files: [HAProxyFile],
        host: HAProxyHost,
        report: inout Report
    ) {
        let cache: FileCache = FileCache(reading: host.readFile)
        let declared: UserLists = UserLists(sections, report: &report)
        let context: ImportContext = ImportContext(
            host: host,
            files: cache,
            globals: GlobalSettings(sections, report: &report),
            stores: CertificateStores(sections, report: &report),
            userLists: declared,
            statsAccounts: StatsAccounts(beside: declared.lists),
            topology: Topology(ProxySection.all(in: sections), files: cache, protocolLevel: host.protocolLevel)
        )
        let conversion: ProxyConversion = ProxyConversion(context)
        conversion.report(to: &report)
        let kept: [ProxyDraft] = conversion.kept
        listeners = kept.map(\.listener)
        var names: Set<String> = []
        let accounts: [(list: UserList, origin: Directive)] = kept.compactMap(\.statsUsers).filter {
            names.insert($0.list.name).inserted
        }
        userLists = declared.lists + accounts.map(\.list)
        statsSockets = context.globals.statsSockets.paths
        let properties: ClusterProperties = context.globals.properties(&report)
        (threads, hardStopAfter) = (properties.proxyThreads, properties.hardStopAfter)
        ruleFiles = Set(kept.flatMap(\.files)).sorted().map { RuleFile(path: $0, content: cache[$0] ?? "") }
        proxies = conversion.drafts.map { draft in
            ImportedProxy(
                section: ImportedProxy.Section(rawValue: draft.proxy.section.kind.rawValue) ?? .listen,
                name: draft.proxy.name,
                listener: conversion.isKept(draft) ? draft.listener.name : nil,
                file: files[draft.proxy.header.line.file].name,
                line: draft.proxy.header.line.number
            )
        }
        reportFaults(of: kept, userLists: declared.headers + accounts.map(\.origin), &report)
        for directive in sections.flatMap(\.directives) where !report.accounts(for: directive) {
            report.add(.note, directive, "it applies to no proxy that is carried over")
        }
    }

    /// Reports what `haven apply` would refuse, at the nearest line.
    private func reportFaults(of drafts: [ProxyDraft], userLists headers: [Directive], _ report: inout Report) {
        var configuration: ClusterConfiguration = ClusterConfiguration(name: "imported", nodes: [])
        configuration.listeners = listeners
        configuration.ruleFiles = ruleFiles.isEmpty ? nil : ruleFiles
        configuration.userLists = userLists.isEmpty ? nil : userLists
        for problem in configuration.validate() where problem.place.section != .nodes {
            let place: ConfigurationPlace = problem.place
            var origin: Directive? = drafts.first?.proxy.header ?? headers.first
            if place.section == .listeners, let draft: ProxyDraft = place.index.map({ drafts[$0] }) {
                origin = place.server.map { draft.serverOrigins[$0] } ?? place.field.flatMap { draft.origins[$0] }
                origin = origin ?? draft.proxy.header
            } else if place.section == .userLists {
                origin = headers[place.index ?? 0]
            }
            if let origin { report.add(.fault, origin, problem.text, problem.remedy) }
        }
    }
}
