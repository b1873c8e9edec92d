import AdminAPI
import AdminIO
import CLinux
import ClusterSetup
import FoundationEssentials
import Glibc
import LinuxIO
import Logging
import Primitives
import Supervision

/// The listening sockets of the stats socket and their files.
///
/// During a migration HAProxy may own a path, take it back, or remove its directory when it stops. The configured paths
/// are therefore checked periodically.
final class StatsSocketFiles {
    private struct Listening {
        let socket: Int32
        let file: FileIdentity?
        let watch: EventLoop.Token
    }

    private let paths: AgentPaths
    private let loop: EventLoop
    private let log: Logger
    private let faults: Locked<[String]>
    private let accept: (Int32) -> Bool
    private var listening: [String: Listening] = [:]
    private var nextCheck: EventLoop.Token?

    init(paths: AgentPaths, loop: EventLoop, log: Logger, faults: Locked<[String]>, accept: @escaping (Int32) -> Bool) {
        (self.paths, self.loop, self.log, self.faults, self.accept) = (paths, loop, log, faults, accept)
    }

    /// Listens at the standard path and at these, and nowhere else.
    func serve(extraPaths: [String]) {
        let wanted: [String] = [paths.run + "/stats.sock"] + extraPaths
        for (path, entry) in listening where !wanted.contains(path) || FileIdentity(path: path) != entry.file {
            loop.remove(entry.watch)
            _ = haven_close(entry.socket)
            if FileIdentity(path: path) == entry.file { unlink(path) }
            listening[path] = nil
        }
        let current: [String] = wanted.compactMap { path in
            open(path).map { "the stats socket is not served at \(path): \($0)" }
        }
        let known: [String] = faults.withLock { texts in
            defer { texts = current }
            return texts
        }
        for text in current where !known.contains(text) { log.warning("\(text)") }
        loop.remove(nextCheck)
        guard !extraPaths.isEmpty || !current.isEmpty else { return }
        nextCheck = loop.schedule(at: Clock.monotonic() + StatsSocketLimits.fileCheckInterval) { [self] in
            serve(extraPaths: extraPaths)
        }
    }

    /// Listens at a path unless it does already; returns why it cannot.
    private func open(_ path: String) -> String? {
        // Two paths may name one file, as those under /run and /var/run do.
        if let file: FileIdentity = FileIdentity(path: path), listening.values.contains(where: { $0.file == file }) {
            return nil
        }
        if path == paths.socket || path.hasPrefix(paths.proxySocket) { return "Haven needs this path; choose another" }
        let directory: String = String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
        try? FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        do throws(SystemError) {
            let descriptor: Descriptor = try LocalListener.open(path: path, Self.rights)
            let socket: Int32 = descriptor.number
            let watch: EventLoop.Token = try loop.watch(socket, [.read, .edge]) { [self] _ in takeClients(at: path) }
            listening[path] = Listening(socket: descriptor.release(), file: FileIdentity(path: path), watch: watch)
            return nil
        } catch {
            switch error.code {
            case EADDRINUSE: return "another program listens there; stop it, and Haven takes over"
            case EEXIST: return "the file is not a socket; remove it, or change the property stats-socket"
            default: return error.reason
            }
        }
    }

    private func takeClients(at path: String) {
        guard let socket: Int32 = listening[path]?.socket, !accept(socket) else { return }
        loop.schedule(at: Clock.monotonic() + StatsSocketLimits.acceptPause) { [self] in takeClients(at: path) }
    }

    /// Those of the admin socket, which belongs to the group only where that exists.
    private static var rights: LocalListener.Rights {
        var id: gid_t = 0
        let hasGroup: Bool = geteuid() == 0 && haven_find_group(AdminLimits.group, &id) >= 0
        return LocalListener.Rights(mode: 0o660, group: hasGroup ? AdminLimits.group : nil)
    }
}
