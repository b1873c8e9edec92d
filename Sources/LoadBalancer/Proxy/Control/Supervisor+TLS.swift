import LoadBalancerModel
import ProxyControl
import RuleLanguage

/// Certificates and keys of the plan, built once and kept until they change.
extension Supervisor {
    /// Gives a server its context.
    ///
    /// If its files cannot be used, the previous context stays under the same settings.
    ///
    /// - Parameters:
    ///   - server: The server of the new plan.
    ///   - planned: Its listener there.
    ///   - before: The server as it was.
    ///   - plannedBefore: Its listener then.
    func encrypt(
        _ server: inout LiveServer,
        of planned: PlannedListener,
        before: LiveServer?,
        _ plannedBefore: PlannedListener?
    ) {
        let name = server.configuration.name
        let files = planned.serverTLS?[name] ?? PlannedServerTLS()
        let filesBefore = plannedBefore?.serverTLS?[name] ?? PlannedServerTLS()
        // Sessions with the server of one address are no business of another one's.
        let isSameServer =
            before?.configuration.place == server.configuration.place && planned.sharesSessions(with: plannedBefore)
        func context(
            _ settings: ServerTLS,
            _ settingsBefore: ServerTLS?,
            _ known: TLSContext?,
            _ faultBefore: TLSFault?
        ) -> (TLSContext?, TLSFault?) {
            let isSame = isSameServer && settingsBefore == settings
            if let known, faultBefore == nil, isSame, files == filesBefore { return (known, nil) }
            do throws(TLSFault) {
                let isHTTP = planned.listener.mode == .http
                return (try .server(settings, files, isHTTP: isHTTP, authorities: &authorities), nil)
            } catch { return (isSame ? known : nil, error) }
        }
        (server.tls, server.tlsFault) = (nil, nil)
        if let settings = server.configuration.trafficTLS {
            let former = before?.configuration.trafficTLS
            (server.tls, server.tlsFault) = context(settings, former, before?.tls, before?.tlsFault)
        }
        (server.checkContext, server.checkFault) = (server.tls, nil)
        if let settings = server.configuration.checkTLS, settings != server.configuration.trafficTLS {
            let former = before?.configuration.checkTLS
            (server.checkContext, server.checkFault) = context(
                settings,
                former,
                before?.checkContext,
                before?.checkFault
            )
        }
    }

    /// What cannot be used of the files of the plan, for operators.
    var encryptionFaults: [TLSFault] { listeners.flatMap(\.encryptionFaults) }

    /// The certificates in use that expire first.
    var expiries: [CertificateExpiry] {
        var all: Set<CertificateExpiry> = []
        for live in listeners {
            for entry in live.encryption { all.formUnion(entry.context?.expiries ?? []) }
            for index in live.servers.indices {
                if let context: TLSContext = live.servers[index].tls ?? live.servers[index].checkContext {
                    all.formUnion(context.expiries)
                }
            }
        }
        return Array(
            all.sorted { ($0.notAfter, $0.path) < ($1.notAfter, $1.path) }.prefix(CertificateExpiry.mostReported)
        )
    }

    /// The OCSP responses of the certificates in use that need attention first.
    var staples: [StapleReport] {
        let all: Set<StapleReport> = Set(listeners.flatMap(\.encryption).flatMap { $0.context?.staples ?? [] })
        func rank(_ report: StapleReport) -> (Int64, String) {
            (report.isRevoked ? .min : report.validity?.upperBound ?? 0, report.path)
        }
        return Array(all.sorted { rank($0) < rank($1) }.prefix(StapleReport.mostReported))
    }
}

extension PlannedListener {
    /// Whether TLS sessions with its servers stay valid after a change from another plan.
    fileprivate func sharesSessions(with former: PlannedListener?) -> Bool {
        former?.listener.mode == listener.mode && former?.listener.rules?.serverSNI == listener.rules?.serverSNI
    }
}

extension LiveListener {
    /// What cannot be used of its files and those of its servers.
    fileprivate var encryptionFaults: [TLSFault] {
        let name = planned.listener.name
        var faults: [TLSFault] = []
        func add(_ effect: String, _ fault: TLSFault) {
            faults.append(TLSFault("\(effect): \(fault)", missing: fault.missing))
        }
        for entry in encryption {
            guard let fault: TLSFault = entry.fault else { continue }
            let binds: [ListeningPlace] = places.filter { planned.listener.tls(at: $0) == entry.settings }
            let part: String =
                binds.count == places.count ? "" : " on " + binds.map(\.description).joined(separator: ",")
            let effect: String = entry.context == nil ? "cannot serve clients" : "keeps its previous certificates"
            add("listener \(name) \(effect)\(part)", fault)
        }
        for index in servers.indices where servers[index].tlsFault != nil || servers[index].checkFault != nil {
            let server = servers[index]
            let label = "server \(name)/\(server.configuration.name)"
            if let fault = server.tlsFault {
                add("\(label) \(server.tls == nil ? "cannot be used" : "keeps its previous TLS files")", fault)
            } else if let fault = server.checkFault {
                let effect =
                    server.checkContext == nil ? "fails its checks" : "keeps the previous TLS files for its checks"
                add("\(label) \(effect)", fault)
            }
        }
        return faults
    }
}
