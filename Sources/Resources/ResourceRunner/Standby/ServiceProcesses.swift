internal import CLinux
internal import LinuxIO
internal import Primitives
internal import Processes

/// What the running processes of a service show of its needs.
struct ServiceProcesses {
    private static let mostProcesses: Int = 64
    private static let mostDescriptors: Int = 1024
    /// systemd makes these accounts up for one run of a unit.
    private static let dynamicUsers: ClosedRange<uid_t> = 61184...65519

    /// The names of the programs, by path.
    private(set) var programs: [String: String] = [:]
    private(set) var users: [uid_t: String] = [:]
    /// When the oldest one started, in milliseconds since 1970.
    private(set) var started: Int64?
    private var processes: [Int32] = []

    init() {}

    /// The processes of resources, and the descendants of the main processes of units.
    init(of resources: Set<ResourceName>, units: [Int32], cgroups: ResourceCgroups) {
        guard let table: ResourceProcesses = try? ResourceProcesses(of: resources, cgroups: cgroups) else { return }
        let members: Set<Int32> = table.withDescendants(units).union(resources.flatMap { table.members(of: $0) })
        let oldestFirst: [ProcessFacts] = members.compactMap { table[$0] }.sorted { $0.startTime < $1.startTime }
        let boot: Int64 = Clock.wallMilliseconds() - (Clock.monotonic() - .zero).milliseconds
        started = oldestFirst.first.map { boot + Int64($0.startTime) * 1000 / Int64(sysconf(Int32(_SC_CLK_TCK))) }
        for process in oldestFirst.prefix(Self.mostProcesses) {
            processes.append(process.pid)
            let link: String = "/proc/\(process.pid)/exe"
            var (running, installed): (stat, stat) = (stat(), stat())
            // Otherwise it is in a container, or has been replaced.
            guard let path: String = linkTarget(of: link), stat(link, &running) == 0, stat(path, &installed) == 0,
                (running.st_dev, running.st_ino) == (installed.st_dev, installed.st_ino)
            else { continue }
            programs[path] = programs[path] ?? process.name
            if let user: uid_t = Self.user(of: process.pid), user != 0, !Self.dynamicUsers.contains(user) {
                users[user] = users[user] ?? UserIdentity.name(of: user)
            }
        }
    }

    /// The inodes of their sockets.
    var sockets: Set<UInt32> { Self.sockets(of: processes) }

    static func sockets(of processes: [Int32]) -> Set<UInt32> {
        Set(
            processes.flatMap { pid in
                listDirectory("/proc/\(pid)/fd").prefix(Self.mostDescriptors).compactMap { number -> UInt32? in
                    guard let target: String = linkTarget(of: "/proc/\(pid)/fd/\(number)"), target.hasPrefix("socket:[")
                    else { return nil }
                    return UInt32(target.filter(\.isNumber))
                }
            }
        )
    }

    private static func user(of pid: Int32) -> uid_t? {
        let status: String = String(decoding: readFile("/proc/\(pid)/status", limit: 4096) ?? [], as: UTF8.self)
        let fields: [Substring]? = status.split(separator: "\n").first { $0.hasPrefix("Uid:") }?.split(separator: "\t")
        return fields?.dropFirst(2).first.flatMap { uid_t($0) }
    }
}
