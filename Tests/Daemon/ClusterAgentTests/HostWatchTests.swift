import ClusterModel
import ClusterSetup
import Foundation
import LinuxIO
import Primitives
import ReplicatedState
import ResourceRunner
import TestSupport
import Testing

@testable import ClusterAgent

@Suite
struct HostWatchTests {
    private func endpoint(_ address: String, port: UInt16 = 80) throws -> Endpoint {
        Endpoint(address: try #require(IPAddress(address)), port: port)
    }

    @Test(arguments: [
        ("10.0.0.1", "10.0.0.1", true, true), ("10.0.0.1", "10.0.0.2", true, false),
        ("0.0.0.0", "10.0.0.2", true, true),
        ("10.0.0.1", "0.0.0.0", true, false), ("10.0.0.1", "0.0.0.0", false, true), ("0.0.0.0", "::1", true, false),
    ])
    func `Only a program that gets a listener's clients is a rival`(
        own: String,
        other: String,
        isBound: Bool,
        isRival: Bool
    ) throws {
        var sockets: [(local: Endpoint, owner: PortOwners.Owner)] = [
            (try endpoint(other), .other("haproxy")), (try endpoint(own, port: 22), .other("sshd")),
        ]
        if isBound { sockets.append((try endpoint(own), .haven)) }
        #expect(PortOwners.rivals(at: try endpoint(own), among: sockets) == (isRival ? ["haproxy"] : []))
    }

    @Test
    func `The agent's own socket is found`() throws {
        let socket = try StreamSocket.listen(on: try endpoint("127.0.0.1", port: 0), .init())
        let bound = SocketAddress.local(of: socket.number)?.endpoint
        var owners = PortOwners()
        let found = try owners.read(ports: [bound?.port ?? 0]).first { $0.local.address == bound?.address }
        #expect(found?.owner == .haven)
        _ = consume socket
    }

    @Test
    func `A takeover is interrupted once its process is gone`() throws {
        let directory = try TemporaryDirectory()
        let paths = AgentPaths(state: directory.path + "/haven", run: directory.path + "/run")
        mkdir(paths.state + "-takeover", 0o700)
        let (marks, watch) = (TakeoverMarks(paths), try HostWatch(paths: paths))
        try marks.begin(isUndo: false, process: getpid())
        #expect(marks.interruptedCommand == nil)
        try marks.begin(isUndo: true, process: .max)
        watch.refresh([], node: "a")
        #expect(eventually { watch.findings.map(\.remedy) == ["resume it with haven takeover --undo on a"] })
        try marks.finish()
        #expect(marks.interruptedCommand == nil)
    }

    @Test(arguments: [true, false])
    func `Discarded changes are a finding until they are restored or deleted`(restores: Bool) throws {
        let directory = try TemporaryDirectory()
        let paths = AgentPaths(state: directory.path, run: directory.path)
        func edited(_ timeout: Milliseconds, from old: ClusterState, at time: Int64) throws -> ClusterState {
            var state = old
            let wanted = try old.configuration.applying(.setProperty(.stonithTimeout(timeout)))
            _ = state.apply(Command(change: .configure(expected: old.version, wanted), proposedAt: time))
            return state
        }
        let first = ClusterState(configuration: LoneLeader.configuration, level: ProtocolLevel.newest)
        let shared = try edited(70_000, from: first, at: 1)
        var winner = try edited(71_000, from: shared, at: 2)
        try DiscardedChanges.save(shared, of: 1, paths)
        try DiscardedChanges.save(try edited(72_000, from: shared, at: 3), of: 2, paths)
        var discarded = DiscardedChanges(paths)
        let path = paths.histories + "/2/discarded.backup"
        #expect(discarded.review(against: winner, node: "a").map(\.subject) == [path])
        if restores { winner = try edited(72_000, from: winner, at: 4) } else { try DurableFile.remove(path) }
        #expect(discarded.review(against: winner, node: "a").isEmpty)
    }

    @Test
    func `A closed port is a finding unless a resource has just been disabled`() throws {
        let place = try #require(Endpoint("192.0.2.1:80"))
        var (state, ports) = (ClusterState(configuration: LoneLeader.configuration), PortFindings())
        state.configuration.resources = [
            Resource(name: "VIP", kind: .virtualIP(.init(address: place.address, prefixLength: 24))),
            Resource(name: "web", kind: .process(.init(command: ["/web"]))),
        ]
        ports.faults[place] = .closed
        #expect(
            ports.findings(in: state, on: NodeID(1), now: .zero).map(\.message) == [
                "port 80 of VIP does not serve its clients"
            ]
        )
        (state.configuration.resources[1].enabled, state.version) = (false, state.version + 1)
        #expect(ports.findings(in: state, on: NodeID(1), now: .zero) == [])
    }
}
