internal import CLinux
internal import Glibc
internal import LinuxIO

/// A file that holds disk space back for the store, so that votes and failovers go on when the disk is full.
///
/// It is released in slices, because whatever filled the disk takes all that a write leaves.
public struct SpaceReserve: Sendable {
    /// How much space the file system has besides the reserve.
    public enum Space: Hashable, Sendable {
        /// Enough.
        case ample
        /// Less than a tenth of its size, and less than 256 MiB.
        case low
        /// None.
        case exhausted
    }

    /// The size of the reserve; a small file system gives an eighth of its own.
    private static let largest: Int = 16 << 20
    /// Enough for a vote or an assignment.
    private static let slice: Int = 64 << 10
    private static let lowSpace: Int = 256 << 20

    private let directory: StateDirectory
    private var path: String { directory.path(of: .reserve) }

    /// Names the reserve of a directory, which is empty until `replenish`.
    public init(in directory: StateDirectory) { self.directory = directory }

    var size: Int {
        var status: stat = stat()
        return stat(path, &status) == 0 ? Int(status.st_size) : 0
    }

    /// Fills the reserve if as much again stays free, and returns what is left; nil if the file system does not tell.
    public func replenish() -> Space? {
        var system: statvfs = statvfs()
        guard statvfs(directory.path, &system) == 0, system.f_blocks > 0 else { return nil }
        let total: Int = Int(clamping: UInt128(system.f_blocks) * UInt128(system.f_frsize))
        let free: Int = Int(clamping: UInt128(system.f_bavail) * UInt128(system.f_frsize))
        let wanted: Int = min(Self.largest, total / 8)
        let missing: Int = wanted - size
        if missing > 0, free >= missing + wanted, let file = try? Descriptor.open(path, O_RDWR | O_CREAT, mode: 0o600) {
            // btrfs frees an extent only as a whole, so each slice gets its own. After a failure, the next call goes on.
            for offset in stride(from: size, to: wanted, by: Self.slice) {
                if posix_fallocate(file.number, off_t(offset), off_t(min(Self.slice, wanted - offset))) != 0 { break }
            }
        }
        return free < Self.slice ? .exhausted : free < min(Self.lowSpace, total / 10) ? .low : .ample
    }

    /// Allocates the reserve again if there is ample space, because earlier releases made it one extent.
    public func renew() {
        if replenish() == .ample, release(size) { _ = replenish() }
    }

    /// Whether the disk completes a write and a sync of this file.
    public func isWritable() -> Bool {
        guard let file = try? Descriptor.open(path, O_WRONLY | O_CREAT | O_SYNC, mode: 0o600) else { return false }
        return (try? file.writeAll([0])) != nil
    }

    /// Frees space for a few small files that are about to be written beside the store.
    public func releaseForFiles() { _ = release(Self.slice * 2) }

    /// Repeats a write that finds the disk full with ever larger slices, until the reserve is used up.
    func spending<Result>(_ write: () throws(StoreError) -> Result) throws(StoreError) -> Result {
        var bytes: Int = Self.slice
        while true {
            do throws(StoreError) { return try write() } catch {
                guard case .diskFull = error, release(bytes) else { throw error }
                bytes = min(bytes * 2, Self.largest)
            }
        }
    }

    private func release(_ bytes: Int) -> Bool {
        let held: Int = size
        return held > 0 && truncate(path, off_t(max(0, held - bytes))) == 0
    }
}
