import AdminAPI
import AdminIO
import ClusterConfig
import ClusterModel

/// Warns of a change that the next `haven lb sync` would undo.
enum SyncedEdits {
    /// The session for a command other than a sync.
    static func warning(_ session: Session) -> Session {
        var wrapped: Session = session
        wrapped.send = { request throws(AdminClientError) in
            guard let edit: ConfigurationEdit = loadBalancerEdit(in: request),
                let before: ClusterConfiguration = try? session.configuration().0, before.sync != nil
            else { return try session.send(request) }
            let response: AdminResponse = try session.send(request)
            if case .done = response, let after = try? before.applying(edit), isUndone(from: before, to: after) {
                session.printError(
                    "warning: this changes what haven lb sync took from haproxy.cfg, so the next sync undoes it; "
                        + "make the same change in the files"
                )
            }
            return response
        }
        return wrapped
    }

    /// Plans a sync of files that equal the configuration before the change.
    private static func isUndone(from before: ClusterConfiguration, to after: ClusterConfiguration) -> Bool {
        var files: ClusterConfiguration = ClusterConfiguration(name: before.name, nodes: before.nodes)
        if before.sync?.properties?.contains("nbthread") == true {
            files.properties.proxyThreads = before.properties.proxyThreads
        }
        if before.sync?.properties?.contains("hard-stop-after") == true {
            files.properties.hardStopAfter = before.properties.hardStopAfter
        }
        let source: SyncSource = SyncSource(
            merged: FormerFiles.base(loaded: files, current: before),
            ownAddresses: Dictionary(
                uniqueKeysWithValues: before.nodes.map { ($0.name, Set(before.sync?.ownAddresses[$0.name] ?? [])) }
            )
        )
        guard let plan = try? SyncPlan(source, author: before.sync?.author ?? "", current: after, version: 0) else {
            return false
        }
        return !ConfigurationDifference.between(after, OperatorState.keeping(of: after, in: plan.configuration)).isEmpty
    }

    private static func loadBalancerEdit(in request: AdminRequest) -> ConfigurationEdit? {
        switch request {
        case .edit(let edit, _), .checkedEdit(let edit, _, dryRun: false):
            switch edit {
            case .replaceListener, .deleteListener, .addServer, .replaceServer, .removeServer,
                .setServer(_, _, weight: .some, _), .storeListener, .storeRuleFiles, .removeRuleFile, .storeUser,
                .removeUser, .replaceAll, .setProperty(.named):
                edit
            default: nil
            }
        default: nil
        }
    }
}
