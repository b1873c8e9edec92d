internal import Primitives
internal import Processes

/// Tells the file systems that belong to this node from those that a cluster may move to another.
struct LocalMounts {
    private static let systemMounts: Set<String> = [
        "/", "/bin", "/etc", "/lib", "/lib64", "/run", "/sbin", "/tmp", "/usr", "/var", "/var/lib", "/var/log",
    ]
    private static let kernelDirectories: [String] = ["/dev", "/proc", "/sys"]
    private static let memoryTypes: Set<Substring> = ["overlay", "ramfs", "tmpfs"]
    private static let longestTable: Int = 1 << 20

    /// Parents first.
    private(set) var local: [MountTable.Entry] = []
    private var others: [MountTable.Entry] = []

    /// Reads the tables of this node.
    init(clusterPaths: [String]) {
        let fstab: String = String(decoding: readFile("/etc/fstab", limit: Self.longestTable) ?? [], as: UTF8.self)
        self.init(MountTable(process: "self"), fstab: fstab, clusterPaths: clusterPaths)
    }

    init(_ table: MountTable, fstab: String, clusterPaths: [String]) {
        let atBoot: Set<String> = Self.localDisks(in: fstab)
        let systemDevices: Set<Substring> = Set(
            table.entries.filter { Self.systemMounts.contains($0.path) }.map(\.device)
        )
        for entry in table.entries.sorted(by: { $0.path.count < $1.path.count })
        where !AbsolutePath.path(entry.path, isWithinAnyOf: Self.kernelDirectories) {
            let isOwn: Bool =
                systemDevices.contains(entry.device) || atBoot.contains(entry.path)
                || Self.memoryTypes.contains(entry.type)
            if isOwn, !AbsolutePath.path(entry.path, isWithinAnyOf: clusterPaths + others.map(\.path)) {
                local.append(entry)
            } else {
                others.append(entry)
            }
        }
    }

    /// The mount point of the file system that holds a path, unless that belongs to this node.
    func sharedMount(of path: String) -> String? { others.first { AbsolutePath.path(path, isWithin: $0.path) }?.path }

    /// A writable disk that a new mount namespace would keep mounted after the cluster has unmounted it.
    ///
    /// Under systemd there is none, because unmounts propagate.
    var endangeredDisk: String? {
        others.first { entry in
            let parent: MountTable.Entry? = (local + others).filter {
                $0.path != entry.path && AbsolutePath.path(entry.path, isWithin: $0.path)
            }.max { $0.path.count < $1.path.count }
            return entry.source.hasPrefix("/dev/") && entry.options.contains("rw") && parent?.isShared != true
                && !local.contains { $0.device == entry.device }
        }?.path
    }

    private static func localDisks(in fstab: String) -> Set<String> {
        Set(
            fstab.split(separator: "\n").compactMap { line in
                let fields: [Substring] = line.split(whereSeparator: \.isWhitespace)
                guard fields.count >= 4, !fields[0].hasPrefix("#"), !fields[0].hasPrefix("//"),
                    !fields[0].contains(":/"),
                    Set(fields[3].split(separator: ",")).isDisjoint(with: ["noauto", "nofail", "_netdev"])
                else { return nil }
                return AbsolutePath.normalized(String(fields[1]))
            }
        )
    }
}
