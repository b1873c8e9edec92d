public import CLinux

/// Tells files apart, whatever their paths.
public struct FileIdentity: Equatable, Sendable {
    private let device: dev_t
    private let inode: ino_t

    /// From the result of `stat`.
    public init(_ status: stat) { (device, inode) = (status.st_dev, status.st_ino) }

    /// Follows symbolic links; nil if there is no such file.
    public init?(path: String) {
        var status: stat = stat()
        guard stat(path, &status) == 0 else { return nil }
        self.init(status)
    }
}

/// Changes when a file is written or replaced, so it can validate a cache.
public struct FileStamp: Equatable, Sendable {
    private let identity: FileIdentity
    private let size: Int64
    /// In nanoseconds since 1970.
    private let modified: Int64

    /// From the result of `stat`.
    public init(_ status: stat) {
        identity = FileIdentity(status)
        size = Int64(status.st_size)
        modified = Int64(status.st_mtim.tv_sec) &* 1_000_000_000 &+ Int64(status.st_mtim.tv_nsec)
    }
}
