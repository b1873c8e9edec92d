import AdminAPI
import Foundation
import Processes

extension TCPSocket {
    static func all(on host: HostAccess) -> [TCPSocket] { tables.flatMap { parse((try? host.read($0)) ?? []) } }
}

/// A process of this node, as /proc describes it.
struct RunningProcess {
    let id: Int32

    /// The programs that work only as root; load balancers drop their privileges, and Corosync can.
    private static let privileged: Set<String> = ["keepalived", "pacemakerd", "sbd", "dlm_controld"]

    /// The processes of a program in this network namespace.
    static func all(named name: String) throws -> [RunningProcess] {
        try ProcessTable.running([name])[name, default: []]
            .filter { try !privileged.contains(name) || ProcessTable.belongsToRoot($0) }.map { RunningProcess(id: $0) }
    }

    /// The TCP sockets that the processes of a program have open.
    static func sockets(of name: String) throws -> [TCPSocket] {
        var open: Set<String> = []
        for process in try all(named: name) {
            open.formUnion(listDirectory("/proc/\(process.id)/fd").compactMap { process.link("fd/\($0)") })
        }
        return TCPSocket.tables
            .flatMap { TCPSocket.parse(readFile($0, limit: TakeoverLimits.outputBytes) ?? []) }
            .filter { open.contains($0.link) }
    }

    var arguments: ProgramArguments { ProgramArguments(commandLine: content("cmdline")) }

    var environment: [String: String] {
        let pairs: [(String, String)] = strings("environ", separator: "\0").map { entry in
            (String(entry.prefix { $0 != "=" }), String(entry.drop { $0 != "=" }.dropFirst()))
        }
        return Dictionary(pairs) { $1 }
    }

    /// The systemd service whose control group has the process.
    var unit: String? {
        strings("cgroup", separator: "\n").compactMap { $0.split(separator: "/").last.map(String.init) }
            .last { $0.hasSuffix(".service") }
    }

    /// Whether it has exited; a zombie has no program file either.
    var hasEnded: Bool { link("exe") == nil }

    /// A path of its command line, made absolute.
    func resolving(_ path: String) -> String { path.hasPrefix("/") ? path : "\(link("cwd") ?? "")/\(path)" }

    func link(_ name: String) -> String? {
        try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/\(id)/\(name)")
    }

    private func content(_ name: String) -> [UInt8] {
        readFile("/proc/\(id)/\(name)", limit: TakeoverLimits.outputBytes) ?? []
    }

    private func strings(_ name: String, separator: Unicode.Scalar) -> [String] {
        content(name).split(separator: UInt8(ascii: separator)).map { String(decoding: $0, as: UTF8.self) }
    }
}
