internal import CLinux
internal import LinuxIO

/// Reads /proc and cgroups, and tells an entry that is gone from a read that failed, as for lack of descriptors.
enum KernelFiles {
    /// The entry has vanished, is hidden from this user, or is a threaded cgroup, whose parent lists its processes.
    private static let absence: Set<Int32> = [ENOENT, ESRCH, ENODEV, EACCES, EPERM, EOPNOTSUPP]
    private static let readSize: Int = 16 * 1024

    /// The content, which is empty if the file is gone.
    static func read(_ path: String, limit: Int) throws(SystemError) -> [UInt8] {
        do throws(SystemError) {
            return try content(of: try Descriptor.open(path, O_RDONLY), limit: limit)
        } catch {
            guard absence.contains(error.code) else { throw error }
            return []
        }
    }

    static func content(of file: borrowing Descriptor, limit: Int) throws(SystemError) -> [UInt8] {
        var bytes: [UInt8] = []
        while bytes.count < limit {
            let more: [UInt8] = try file.read(upTo: min(readSize, limit - bytes.count))
            if more.isEmpty { break }
            bytes += more
        }
        return bytes
    }

    static func subdirectories(of path: String) throws(SystemError) -> [String] {
        try entries(of: path).filter { $0.isDirectory && $0.name != "." && $0.name != ".." }.map(\.name)
    }

    static func entries(of path: String, limit: Int = .max) throws(SystemError) -> [(name: String, isDirectory: Bool)] {
        guard let directory: OpaquePointer = opendir(path) else {
            let code: Int32 = haven_errno()
            guard absence.contains(code) else { throw SystemError(call: "opendir", subject: path, code: code) }
            return []
        }
        defer { closedir(directory) }
        var result: [(name: String, isDirectory: Bool)] = []
        while result.count < limit, let entry: UnsafeMutablePointer<dirent> = readdir(directory) {
            let name: String = withUnsafePointer(to: &entry.pointee.d_name) { tuple in
                tuple.withMemoryRebound(to: CChar.self, capacity: Int(NAME_MAX) + 1) { String(cString: $0) }
            }
            result.append((name, Int(entry.pointee.d_type) == Int(DT_DIR)))
        }
        return result
    }
}
