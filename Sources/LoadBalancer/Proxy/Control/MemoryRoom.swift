import CLinux
import LinuxIO

/// How much memory this process may still take.
///
/// Nothing in a program goes on well when memory ends: an allocation that fails ends it, and so does the kernel where a
/// control group is full. So loops count what they hold for clients, and stay below a share of this.
enum MemoryRoom {
    /// The least of what the machine, the control group (`MemoryMax=` of systemd) and the limit of the process's data
    /// (`LimitDATA=`, `ulimit -d`) leave, in bytes.
    static func bytes() -> Int {
        let pageBytes = Int(sysconf(Int32(_SC_PAGESIZE)))
        // size, resident, shared, text, 0, data and stack; in pages (proc(5)).
        let sizes = text("/proc/self/statm").split(separator: " ").map { (Int($0) ?? 0) * pageBytes }
        let (resident, data) = sizes.count > 5 ? (sizes[1], sizes[5]) : (0, 0)
        var rooms = [Int(sysconf(Int32(_SC_PHYS_PAGES))) * pageBytes - resident]
        rooms += groupLimits(of: text("/proc/self/cgroup")).map { $0 - resident }
        if let limit = dataLimit { rooms.append(limit - data) }
        return max(0, rooms.min() ?? 0)
    }

    /// The limits of the process's group and of all above it.
    private static func groupLimits(of groups: String) -> [Int] {
        let own = groups.split(separator: "\n").first { $0.hasPrefix("0::/") }
        guard var path = own?.dropFirst(3) else { return [] }
        var limits: [Int] = []
        while !path.isEmpty {
            // Says "max" where there is none.
            limits += [Int(text("/sys/fs/cgroup\(path)/memory.max").prefix { $0 != "\n" })].compactMap { $0 }
            path = path.prefix(upTo: path.lastIndex(of: "/") ?? path.startIndex)
        }
        return limits
    }

    private static var dataLimit: Int? {
        var limit = rlimit()
        guard getrlimit(Int32(RLIMIT_DATA.rawValue), &limit) == 0 else { return nil }
        return Int(exactly: limit.rlim_cur)
    }

    /// A small file of the kernel's; empty where there is none.
    private static func text(_ path: String) -> String {
        guard let file = try? Descriptor.open(path, O_RDONLY), let bytes = try? file.read(upTo: 4096) else { return "" }
        return String(decoding: bytes, as: UTF8.self)
    }
}
