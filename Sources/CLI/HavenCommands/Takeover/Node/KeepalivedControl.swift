import Glibc
import Primitives
import Processes

/// An address of this node.
struct InterfaceAddress {
    let interface: String
    let address: IPAddress
    /// The address with its prefix length.
    let text: String

    var isOnLoopback: Bool { interface == "lo" }
    var prefix: Int { Int(text.drop { $0 != "/" }.dropFirst()) ?? address.bytes.count * 8 }

    static func all(scope: String = "all") throws -> [InterfaceAddress] {
        try SystemProgram.run("ip", ["-oneline", "address", "show", "scope", scope]).split(separator: "\n").compactMap {
            line in
            let words: [String] = line.split(separator: " ").map(String.init)
            guard words.count > 3, let address = IPAddress(String(words[3].prefix { $0 != "/" })) else { return nil }
            return InterfaceAddress(interface: words[1], address: address, text: words[3])
        }
    }

    static func external() throws -> Set<IPAddress> { Set(try all().filter { !$0.isOnLoopback }.map(\.address)) }

    func remove() throws { try SystemProgram.run("ip", ["address", "delete", text, "dev", interface]) }
}

/// Stops and starts the keepalived of this node while its addresses keep serving.
enum KeepalivedControl {
    private static var isRunning: Bool { get throws { try !RunningProcess.all(named: "keepalived").isEmpty } }

    /// An orderly stop would remove the addresses.
    static func kill(_ service: SystemService) throws {
        try service.control("disable")
        guard try isRunning else { return }
        // The daemons that its scripts have started are in its control group.
        try service.forbidRestart(adding: SystemService.inertStop + "SuccessExitStatus=SIGKILL\n")
        let processes: [RunningProcess] = try processes(of: service)
        // Otherwise the VRRP process could notice the death of its parent, and stop in order.
        for process in processes { Glibc.kill(process.id, SIGSTOP) }
        for process in processes { Glibc.kill(process.id, SIGKILL) }
        try Polling.wait(TakeoverLimits.reaction) {
            try isRunning || processes.contains { $0.link("exe") != nil } ? ["keepalived still runs after SIGKILL"] : []
        }
    }

    /// Its children go by their program file, because `process_names` renames them; the main process is the last.
    private static func processes(of service: SystemService) throws -> [RunningProcess] {
        let files: Set<String> = Set(try RunningProcess.all(named: "keepalived").compactMap { $0.link("exe") })
        let main: Int32? = Int32(try service.property("MainPID"))
        let all: [RunningProcess] = listDirectory("/proc").compactMap { Int32($0) }.map { RunningProcess(id: $0) }
            .filter { $0.link("exe").map(files.contains) == true && $0.unit == service.unit }
        return all.filter { $0.id != main } + all.filter { $0.id == main }
    }

    /// keepalived removes its addresses when it starts, and adds them after three advertisement intervals.
    ///
    /// Meanwhile they are on the loopback interface, where the node accepts their packets just the same.
    static func startOnHolder(_ service: SystemService, of addresses: Set<IPAddress>) throws {
        let held: [InterfaceAddress] = try InterfaceAddress.all().filter { addresses.contains($0.address) }
        if try held.isEmpty || isRunning { return }
        for entry in held where !entry.isOnLoopback {
            try SystemProgram.run("ip", ["address", "replace", "\(entry.address)", "dev", "lo"])
            try entry.remove()
        }
        try service.start()
    }

    static func removeFromLoopback(_ addresses: Set<IPAddress>) throws {
        for entry in try InterfaceAddress.all() where entry.isOnLoopback && addresses.contains(entry.address) {
            try entry.remove()
        }
    }
}
