import LoadBalancerModel
import ProxyControl

/// Certificates and keys of the plan, built once and kept until they change.
extension Supervisor {
    /// Gives a listener its context: that of `known` where nothing about it has changed.
    ///
    /// A certificate that was spoiled in the middle of a change must not stop a listener that works: then the context in use
    /// stays. But it stays only for the same settings: a listener that shall verify its clients now serves nobody without that.
    func encrypt(_ live: LiveListener, known: LiveListener?) {
        guard let settings = live.planned.listener.tls else { return }
        let before = known?.planned
        let isSameMode = before?.listener.mode == live.planned.listener.mode
        if let known, known.tls != nil, known.tlsFault == nil, known.planned.listener.tls == settings,
            known.planned.tls == live.planned.tls, isSameMode
        {
            live.tls = known.tls
            return
        }
        do throws(TLSFault) {
            guard let planned = live.planned.tls else { throw TLSFault("the agent sent no certificate") }
            let isHTTP = live.planned.listener.mode == .http
            live.tls = try .listener(live.planned.listener.name, settings, planned, isHTTP: isHTTP)
        } catch {
            var settingsBefore = before?.listener.tls
            settingsBefore?.certificates = settings.certificates
            settingsBefore?.lists = settings.lists
            let isAsStrict = live.planned.tls?.asksAs(before?.tls) ?? true
            if settingsBefore == settings, isSameMode, isAsStrict { live.tls = known?.tls }
            live.tlsFault = error.description
        }
    }

    /// Gives a server its context, by the same rule.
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
            before?.configuration.place == server.configuration.place
            && plannedBefore?.listener.mode == planned.listener.mode
        func context(
            _ settings: ServerTLS,
            _ settingsBefore: ServerTLS?,
            _ known: TLSContext?,
            _ faultBefore: String?
        ) -> (TLSContext?, String?) {
            let isSame = isSameServer && settingsBefore == settings
            if let known, faultBefore == nil, isSame, files == filesBefore { return (known, nil) }
            do throws(TLSFault) {
                let isHTTP = planned.listener.mode == .http
                return (try .server(settings, files, isHTTP: isHTTP, authorities: &authorities), nil)
            } catch { return (isSame ? known : nil, error.description) }
        }
        (server.tls, server.tlsFault) = (nil, nil)
        if let settings = server.configuration.tls {
            let former = before?.configuration.tls
            (server.tls, server.tlsFault) = context(settings, former, before?.tls, before?.tlsFault)
        }
        (server.checkContext, server.checkFault) = (server.tls, nil)
        if let settings = server.configuration.checkTLS, settings != server.configuration.tls {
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
    var encryptionFaults: [String] { listeners.flatMap(\.encryptionFaults) }
}

extension LiveListener {
    /// What cannot be used of its files and those of its servers.
    fileprivate var encryptionFaults: [String] {
        let name = planned.listener.name
        var faults: [String] = []
        if let tlsFault {
            faults.append(
                "listener \(name) \(tls == nil ? "cannot serve clients" : "keeps its previous certificates"): "
                    + "\(tlsFault)"
            )
        }
        for index in servers.indices where servers[index].tlsFault != nil || servers[index].checkFault != nil {
            let server = servers[index]
            let label = "server \(name)/\(server.configuration.name)"
            if let fault = server.tlsFault {
                faults.append(
                    "\(label) \(server.tls == nil ? "cannot be used" : "keeps its previous TLS files"): \(fault)"
                )
            } else if let fault = server.checkFault {
                let effect =
                    server.checkContext == nil ? "fails its checks" : "keeps the previous TLS files for its checks"
                faults.append("\(label) \(effect): \(fault)")
            }
        }
        return faults
    }
}

extension PlannedTLS {
    /// Whether certificates that were there before ask of their clients what they asked then.
    fileprivate func asksAs(_ before: PlannedTLS?) -> Bool {
        let former = Dictionary((before?.listed ?? []).map { ($0.file.path, $0) }) { first, _ in first }
        return (listed ?? []).allSatisfy { certificate in
            former[certificate.file.path].map { $0.settings == certificate.settings } ?? true
        }
    }
}
