import FoundationEssentials
import Glibc
import LinuxIO
public import Primitives

/// The host's files, environment and resolver.
public struct HostAccess {
    /// Reads a file in any encoding; `-` is standard input.
    public var read: (_ path: String) throws(CommandFailure) -> [UInt8]
    /// Whether a path leads to a regular file.
    public var isFile: (_ path: String) -> Bool
    /// The names in a directory, in any order; nil if the path is not a readable directory.
    public var entries: (_ path: String) -> [String]?
    /// The environment variables.
    public var environment: [String: String]
    /// The first address of a host name.
    public var resolve: (_ name: String) -> IPAddress?
    /// The addresses of its interfaces.
    public var addresses: () throws(CommandFailure) -> Set<IPAddress> = HostAddresses.read
    /// When a file was last written, in seconds since 1970; nil if that is unknown.
    var modified: (_ path: String) -> Int? = { _ in nil }
    /// Whether a path leads to a Unix socket.
    var isSocket: (_ path: String) -> Bool = { _ in false }
    /// Deletes a file; false on failure.
    var remove: (_ path: String) -> Bool = { _ in false }

    /// Describes a host.
    public init(
        read: @escaping (_ path: String) throws(CommandFailure) -> [UInt8],
        isFile: @escaping (_ path: String) -> Bool,
        entries: @escaping (_ path: String) -> [String]?,
        environment: [String: String],
        resolve: @escaping (_ name: String) -> IPAddress?
    ) {
        self.read = read
        self.isFile = isFile
        self.entries = entries
        self.environment = environment
        self.resolve = resolve
    }

    /// This host.
    static var live: HostAccess {
        var host: HostAccess = HostAccess(
            read: { path throws(CommandFailure) in try Session.readBytes(path) },
            isFile: { path in
                var status: stat = stat()
                return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
            },
            entries: { try? FileManager.default.contentsOfDirectory(atPath: $0) },
            environment: ProcessInfo.processInfo.environment,
            resolve: { if case .addresses(let addresses) = HostLookup.ask($0) { addresses.first } else { nil } }
        )
        host.modified = { path in
            var status: stat = stat()
            return lstat(path, &status) == 0 ? status.st_mtim.tv_sec : nil
        }
        host.isSocket = { path in
            var status: stat = stat()
            return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFSOCK
        }
        host.remove = { unlink($0) == 0 }
        return host
    }
}
