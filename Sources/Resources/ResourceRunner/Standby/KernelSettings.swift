internal import ClusterModel
internal import Primitives
internal import Processes

/// The kernel settings that decide whether a service starts, and that are often made on one node only.
enum KernelSettings {
    private static let forServices: [String] = [
        "net.ipv4.ip_unprivileged_port_start", "net.ipv4.ip_nonlocal_bind", "net.ipv6.ip_nonlocal_bind",
        "net.ipv6.conf.all.disable_ipv6", "kernel.shmmax", "vm.max_map_count", "vm.nr_hugepages",
        "vm.overcommit_memory",
    ]
    /// A virtual IP may be a gateway.
    private static let forAddresses: [String] = ["net.ipv4.ip_forward", "net.ipv6.conf.all.forwarding"]
    private static let longestValue: Int = 32

    /// By their names in `sysctl`.
    static func read(for resource: Resource) -> [String: String] {
        var settings: [String: String] = [:]
        for name in resource.isAddress ? forAddresses : forServices {
            let bytes: [UInt8]? = readFile("/proc/sys/" + name.replacing(".", with: "/"), limit: longestValue)
            settings[name] = bytes.map { String(decoding: $0, as: UTF8.self).filter(\.isNumber) }
        }
        return settings
    }
}
