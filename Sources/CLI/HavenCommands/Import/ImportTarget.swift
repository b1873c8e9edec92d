import AdminAPI
import ClusterModel
import LoadBalancerModel

/// What an import of haproxy.cfg knows of the running cluster, so that an unchanged file keeps its meaning.
struct ImportTarget {
    /// The protocol levels of former releases that synced files.
    private static let formerLevels: ClosedRange<UInt8> = 4...6

    /// The level that the result must not exceed.
    var protocolLevel: UInt8 = .max
    /// The Unix sockets of the running servers.
    private var sockets: Set<String> = []

    init(_ running: ClusterConfiguration? = nil) {
        sockets = Set((running?.listeners ?? []).flatMap(\.servers).compactMap(\.path))
    }

    /// Without an agent, nothing is known.
    init(asking session: Session) {
        self.init(try? session.configuration().0)
        if let level: UInt8 = (try? session.status())?.level, Self.formerLevels.contains(level) {
            protocolLevel = level
        }
    }

    /// Releases before protocol level 6 ignored `chroot`, so a site may have given the real path of a socket.
    ///
    /// A running server keeps its path, unless its socket is now only where HAProxy would look for it.
    func ignoresChroot(_ written: String, _ belowChroot: String, _ host: HostAccess) -> Bool {
        if sockets.contains(belowChroot) { return false }
        let (isAsWritten, isBelow): (Bool, Bool) = (host.isSocket(written), host.isSocket(belowChroot))
        return sockets.contains(written) ? isAsWritten || !isBelow : isAsWritten && !isBelow
    }
}
