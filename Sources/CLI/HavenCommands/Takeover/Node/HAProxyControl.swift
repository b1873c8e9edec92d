import AdminAPI
import CLinux
import Foundation
import LinuxIO
import Primitives
import Processes

/// Talks to the HAProxy of this node, and stops and starts it without ending a connection.
struct HAProxyControl {
    private let path: String
    /// On the master socket, this selects the current worker.
    private let prefix: String

    private var level: Substring? { (try? send(["show cli level"]))?.prefix { !$0.isNewline } }

    private static var isListening: Bool {
        get throws { try RunningProcess.sockets(of: "haproxy").contains(where: \.isListening) }
    }

    static func softStop(_ service: SystemService) throws {
        try service.control("disable")
        guard try isListening else { return }
        try service.forbidRestart()
        try service.control("kill", "--kill-who=main", "--signal=SIGUSR1")
        try Polling.wait(TakeoverLimits.reaction) { try isListening ? ["HAProxy still listens after SIGUSR1"] : [] }
    }

    static func start(_ service: SystemService) throws {
        if try service.hasExited { try service.start() }
        try service.allowRestart()
        if try isListening { return }
        func pending() throws -> [String] { try isListening ? [] : ["HAProxy does not listen; check \(service.unit)"] }
        // A reload keeps the connections that it is still finishing, but has no effect if it exits at that moment.
        if (try? service.control("reload-or-restart")) != nil,
            try Polling.remainder(after: TakeoverLimits.reaction, pending).isEmpty
        {
            return
        }
        try service.controlAlone("restart")
        try Polling.wait(TakeoverLimits.reaction, pending)
    }

    /// Nil if it cannot be read completely.
    func state() -> HAProxyState? {
        guard var state: HAProxyState = (try? send(["show servers state"])).flatMap({ HAProxyState(servers: $0) }),
            let tables: String = try? send(["show table"])
        else { return nil }
        for backend in state.backends(inTables: tables) {
            guard let table: String = try? send(["show table \(backend)"]) else { return nil }
            state.read(table: table, of: backend)
        }
        state.canSetServers = level == "admin"
        return state
    }

    /// Runs commands that print nothing when they succeed.
    func execute(_ commands: [String]) throws {
        for start in stride(from: 0, to: commands.count, by: TakeoverLimits.commandBatch) {
            let reply: String = try send(Array(commands[start...].prefix(TakeoverLimits.commandBatch)))
            if let line: Substring = reply.split(separator: "\n").first {
                throw CommandFailure(.failed, "HAProxy refused a change of its state on \(path): \(line)")
            }
        }
    }

    private func send(_ commands: [String]) throws -> String {
        let socket: Descriptor = try StreamSocket.connectUnix(path: path)
        try socket.writeAll(Array((commands.map { prefix + $0 }.joined(separator: ";") + "\n").utf8))
        shutdown(socket.number, Int32(SHUT_WR))
        var reply: [UInt8] = []
        var waiting: pollfd = pollfd(fd: socket.number, events: Int16(POLLIN), revents: 0)
        let timeout: Int32 = Int32(TakeoverLimits.reaction.milliseconds)
        while reply.count < TakeoverLimits.outputBytes, poll(&waiting, 1, timeout) > 0 {
            let bytes: [UInt8] = try socket.read(upTo: 65_536)
            if bytes.isEmpty { return String(decoding: reply, as: UTF8.self) }
            reply += bytes
        }
        throw CommandFailure(.failed, "HAProxy's reply on \(path) is too slow or too long")
    }
}

extension HAProxyControl {
    /// Nil if HAProxy accepts no connections, or has no socket with the level `admin` or `operator`.
    init?(statsSockets: [String]) {
        guard (try? Self.isListening) == true,
            let processes: [RunningProcess] = try? RunningProcess.all(named: "haproxy")
        else { return nil }
        let masters: [String] = processes.flatMap { $0.arguments.values(after: "-S") }
            .map { String($0.trimmingPrefix("unix@").prefix { $0 != "," }) }.filter { $0.hasPrefix("/") }
        let candidates: [HAProxyControl] =
            statsSockets.map { HAProxyControl(path: $0, prefix: "") }
            + masters.map { HAProxyControl(path: $0, prefix: "@1 ") }
        let usable: HAProxyControl? =
            candidates.first { $0.level == "admin" } ?? candidates.first { $0.level == "operator" }
        guard let usable else { return nil }
        self = usable
    }
}
