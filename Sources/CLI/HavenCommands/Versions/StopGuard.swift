import AdminAPI
import AdminIO
import ClusterModel

/// Carries `refuse-unsafe-stop` through exports and backups; while it is unset, it depends on the cluster's past.
struct StopGuard {
    /// The protocol level from which the property can be set.
    private static let protocolLevel: UInt8 = 6

    let session: Session

    /// The running configuration with the property set if it applies, and if all nodes can read that.
    func explicit(in current: ClusterConfiguration) -> ClusterConfiguration {
        guard current.properties.refusesUnsafeStop == nil, let status: StatusView = try? session.status(),
            status.level ?? 0 >= Self.protocolLevel, status.effectiveRefusesUnsafeStop
        else { return current }
        var result: ClusterConfiguration = current
        result.properties.refusesUnsafeStop = true
        return result
    }

    /// What `wanted` is compared with, so that turning off the cluster's default is a difference.
    func base(_ current: ClusterConfiguration, for wanted: ClusterConfiguration) -> ClusterConfiguration {
        wanted.properties.refusesUnsafeStop == false ? explicit(in: current) : current
    }

    /// `wanted` without the property if the cluster refuses by its default, so that an export shows no difference.
    func implicit(in wanted: ClusterConfiguration, current: ClusterConfiguration) -> ClusterConfiguration {
        guard wanted.properties.refusesUnsafeStop == true, current.properties.refusesUnsafeStop == nil,
            (try? session.status())?.effectiveRefusesUnsafeStop == true
        else { return wanted }
        var result: ClusterConfiguration = wanted
        result.properties.refusesUnsafeStop = nil
        return result
    }

    /// The value with which a backup behaves as it did; nil where the cluster's default does that.
    func value(
        restoring backup: BackupFile,
        over current: ClusterConfiguration,
        _ client: VersionClient
    ) throws(CommandFailure) -> Bool? {
        if let value: Bool = backup.configuration.properties.refusesUnsafeStop { return value }
        // Later releases wrote backups of level 5 too; one that this cluster has made needs nothing.
        let isOfLevel5: Bool =
            backup.mayBeOfLevel5 && (try? client.masked(backup.version).0) != backup.configuration.maskingSecrets()
        guard let wanted: Bool = isOfLevel5 ? true : backup.refusesUnsafeStop else { return nil }
        let status: StatusView = try session.status()
        guard status.level ?? 0 >= Self.protocolLevel else { return nil }
        let isDefault: Bool = current.properties.refusesUnsafeStop == nil && status.effectiveRefusesUnsafeStop == wanted
        return isDefault ? nil : wanted
    }
}
