import Balancing
import CLinux
import Foundation
import LinuxIO
import LoadBalancerModel
import Logging
import Primitives
import Processes
import ProxyControl
import ReplicatedState
import Synchronization
import TestSupport
import Testing

@testable import ClusterAgent

/// A supervisor whose program can be replaced, and one TCP listener with some servers.
final class HandoverRig {
    /// Both ends of a connection through the proxy.
    final class Pair {
        let client: Int32
        let server: Int32
        /// Which server it is, from 0 on.
        let index: Int

        init(client: Int32, server: Int32, index: Int) {
            (self.client, self.server, self.index) = (client, server, index)
        }

        deinit { for number in [client, server] { _ = haven_close(number) } }

        /// Whether a byte comes through, each way.
        var isWhole: Bool {
            [(client, server), (server, client)].allSatisfy { from, to in
                var byte: UInt8 = 7
                guard haven_send(from, &byte, 1, 0) == 1, haven_poll_one(to, Int16(POLLIN), 5000) > 0 else {
                    return false
                }
                return haven_recv(to, &byte, 1, 0) == 1
            }
        }

        func end() { for number in [client, server] { shutdown(number, Int32(SHUT_RDWR)) } }
    }

    private let scratch: TemporaryDirectory
    let directory: String
    let endpoint: Endpoint
    let planned: PlannedListener
    private let servers: [Int32]
    private let lease: LeaseWord
    private static let serial = Atomic<UInt16>(0)
    private(set) var supervisor: ProxySupervisor?

    var program: String { directory + "/haven-proxy" }
    var controlPath: String { directory + "/proxy.sock" }

    init(servers count: Int = 1, _ change: (inout Listener) -> Void = { _ in }) throws {
        scratch = try TemporaryDirectory()
        directory = scratch.path
        lease = try LeaseWord.create(path: directory + "/lease")
        lease.end = Clock.monotonic() + .seconds(3600)
        let address = try #require(IPAddress(bytes: [127, 98, UInt8(getpid() / 250 % 250), UInt8(getpid() % 250)]))
        // Others of this process may be there at the same time.
        let port = 10_000 + 10 * (Self.serial.add(1, ordering: .relaxed).newValue % 1000)
        endpoint = Endpoint(address: address, port: port)
        let places = (1...UInt16(count)).map { Endpoint(address: address, port: port + $0) }
        servers = try places.map { try StreamSocket.listen(on: $0, StreamSocket.ListenOptions()).release() }
        var listener = Listener(name: "raw", binds: [endpoint], mode: .tcp)
        listener.servers = places.enumerated().map { Server(name: "s\($0 + 1)", endpoint: $1) }
        change(&listener)
        planned = PlannedListener(listener)
        try install()
    }

    /// Starts an agent's watch.
    func start(hardStop: Duration? = nil) throws {
        var log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        log.logLevel = .critical
        let sticks = StickDesk()
        sticks.follow([planned])
        let supervisor = try ProxySupervisor(
            program: program,
            controlPath: controlPath,
            leasePath: directory + "/lease",
            sticks: sticks,
            log: log
        )
        self.supervisor = supervisor
        update { $0.hardStop = hardStop ?? $0.hardStop }
    }

    func update(_ change: (inout ProxyProcessSettings) -> Void) {
        var view = ProxyView(listeners: [planned])
        change(&view.process)
        supervisor?.update(view)
    }

    /// Puts another file in the program's place: the built proxy, or a script.
    func install(_ text: String? = nil) throws {
        let fresh = directory + "/fresh"
        if let text {
            try Data(text.utf8).write(to: URL(fileURLWithPath: fresh))
        } else {
            try FileManager.default.copyItem(atPath: try #require(BuiltProxy.program), toPath: fresh)
        }
        chmod(fresh, 0o755)
        #expect(rename(fresh, program) == 0)
    }

    deinit {
        let peer = try? ProxyPeer(path: controlPath)
        supervisor?.shutDown()
        if let peer, !peer.waitForEnd(deadline: Clock.monotonic() + .seconds(8)) { peer.signal(SIGKILL) }
        for number in servers { _ = haven_close(number) }
    }

    var process: Int32? { try? ProxyPeer(path: controlPath).process }
    var warnings: [String] { supervisor?.warnings ?? [] }

    /// A connection through the proxy; nil while nobody listens.
    func connect(within limit: Duration = .seconds(2)) -> Pair? {
        guard let client = try? StreamSocket.connect(to: endpoint) else { return nil }
        let end = Clock.monotonic() + limit
        while Clock.monotonic() < end {
            for (index, server) in servers.enumerated() where haven_poll_one(server, Int16(POLLIN), 1) > 0 {
                guard let taken = try? StreamSocket.accept(from: server) else { return nil }
                return Pair(client: client.release(), server: taken.socket, index: index)
            }
        }
        return nil
    }
}

extension ProxySupervisor {
    var warnings: [String] { findings().map(\.message) + drainNotices }
}
