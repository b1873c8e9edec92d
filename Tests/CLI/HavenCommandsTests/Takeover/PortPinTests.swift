import CLinux
import Foundation
import LinuxIO
import Primitives
import Testing

@testable import HavenCommands

@Suite
struct PortPinTests {
    /// The sockets that accept any of 40 connections.
    private func acceptors(of endpoint: Endpoint, among sockets: [Int32]) throws -> Set<Int32> {
        var result: Set<Int32> = []
        for _ in 0..<40 {
            let client = try StreamSocket.connect(to: endpoint).release()
            defer { close(client) }
            var waiting = sockets.map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
            _ = poll(&waiting, nfds_t(sockets.count), 30_000)
            let ready = try #require(waiting.first { $0.revents != 0 }).fd
            close(try #require(try StreamSocket.accept(from: ready)).socket)
            result.insert(ready)
        }
        return result
    }

    @Test
    func `A later listener gets no connection until the pin is removed`() throws {
        var options = StreamSocket.ListenOptions()
        options.reusePort = true
        let address = try #require(IPAddress("127.0.0.1"))
        let first = try StreamSocket.listen(on: Endpoint(address: address, port: 0), options).release()
        defer { close(first) }
        let endpoint = Endpoint(address: address, port: try #require(SocketAddress.local(of: first)?.endpoint).port)
        try PortPin.attach(to: SharedPort(endpoint: endpoint))
        let second = try StreamSocket.listen(on: endpoint, options).release()
        defer { close(second) }
        #expect(try acceptors(of: endpoint, among: [first, second]) == [first])
        try PortPin.detach(from: SharedPort(endpoint: endpoint))
        #expect(try acceptors(of: endpoint, among: [first, second]) == [first, second])
    }
}
