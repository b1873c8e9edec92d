import ClusterModel
import Netlink
import Primitives
import Processes

/// Lists the addresses of a host's interfaces; a list is empty if that fails.
enum AddressListing {
    /// Not a haven command, which an older release would lack; a user's own PATH may omit sbin.
    private static let command: [String] = ["env", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "ip", "-o", "address", "show"]

    static func local() -> [IPAddress] {
        do {
            var socket: RouteSocket = try RouteSocket()
            return try socket.addresses().map(\.address)
        } catch { return [] }
    }

    static func remote(_ node: Node, over shell: RemoteShell) -> [IPAddress] {
        // sudo may allow only haven.
        let result: RunResult? = try? shell.call(
            command,
            on: node,
            step: "list addresses",
            outputLimit: 1 << 22,
            needsRoot: false,
            timeout: RemoteShell.timeout
        )
        guard let result, result.isSuccess else { return [] }
        return parse(result.output.text)
    }

    /// Reads lines such as `2: eth0 inet 10.0.0.1/24 …`, and skips those of a login script.
    static func parse(_ output: String) -> [IPAddress] {
        output.split(whereSeparator: \.isNewline).compactMap { (line: Substring) -> IPAddress? in
            let fields: [Substring] = line.split(whereSeparator: \.isWhitespace)
            guard fields.count > 3, fields[2] == "inet" || fields[2] == "inet6" else { return nil }
            return IPAddress(String(fields[3].prefix { $0 != "/" }))
        }
    }
}
