internal import LinuxIO
internal import LoadBalancerModel
import Synchronization

/// Manages the files of Unix listeners with a timeout, because their directory or the lookup of their owner can hang.
enum SocketFiles {
    /// Closes sockets that were opened too late to be collected.
    private final class Opened: Sendable {
        let sockets: Mutex<ListeningSockets>

        init(_ bind: LocalBind, count: Int) throws(SystemError) {
            let own: ListeningSockets = try ListeningSockets(bind, count: count)
            sockets = Mutex(own)
        }
    }

    private static let timeout: Duration = .seconds(1)
    private static let openings: BlockingCalls<LocalBind, Opened> = BlockingCalls(timeout: timeout)
    private static let changes: BlockingCalls<LocalBind, Void> = BlockingCalls(timeout: timeout)
    private static let removals: BlockingCalls<String, Void> = BlockingCalls(timeout: timeout)

    /// Opens the sockets of any bind.
    static func open(_ place: ListeningPlace, of listener: Listener, count: Int) throws(SystemError) -> ListeningSockets
    {
        guard let bind: LocalBind = listener.localBinds?.first(where: { .local($0.path) == place }) else {
            return try ListeningSockets(place, of: listener, count: count)
        }
        let opened: Opened = try openings.run(bind, subject: bind.path) { () throws(SystemError) in
            try Opened(bind, count: count)
        }
        return ListeningSockets(owning: opened.sockets.withLock { $0.take() })
    }

    static func setRights(of bind: LocalBind) throws(SystemError) {
        try changes.run(bind, subject: bind.path) { () throws(SystemError) in
            try LocalListener.set(bind.rights, of: bind.path)
        }
    }

    static func remove(_ path: String) { try? removals.run(path, subject: path) { LocalListener.remove(path: path) } }
}
