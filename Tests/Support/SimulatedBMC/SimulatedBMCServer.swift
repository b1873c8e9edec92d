public import LinuxIO
public import Primitives
internal import Supervision
internal import Synchronization

/// A simulated controller at a UDP port, on a thread of its own.
public final class SimulatedBMCServer: Sendable {
    private let port: Port
    private let worker: Worker<Void>

    /// What the thread and its owner share.
    private final class Port: Sendable {
        let socket: DatagramSocket
        private let elsewhere: DatagramSocket
        let controller: Mutex<SimulatedBMC>

        init(_ controller: SimulatedBMC, at address: IPAddress) throws(SystemError) {
            socket = try DatagramSocket(binding: address, port: 0)
            elsewhere = try DatagramSocket(binding: address, port: 0)
            self.controller = Mutex(controller)
        }

        func answer(_ buffer: inout [UInt8]) {
            while let (count, peer) = socket.receive(into: &buffer) {
                let request = Array(buffer.prefix(count))
                let (answers, isThere) = controller.withLock {
                    ($0.receive(request, now: Clock.monotonic()), !$0.faults.contains(.speaksFromElsewhere))
                }
                for answer in answers {
                    if isThere { socket.send(answer, to: peer) } else { elsewhere.send(answer, to: peer) }
                }
            }
        }
    }

    /// Listens at a port that nobody else uses.
    public init(_ controller: SimulatedBMC, at address: IPAddress) throws(SystemError) {
        let port = try Port(controller, at: address)
        self.port = port
        worker = try Worker(name: "bmc", limit: 1) { loop in
            var buffer = [UInt8](repeating: 0, count: DatagramSocket.largest)
            // Without its watch the server is silent, which whoever asks it notices.
            _ = try? loop.watch(port.socket.descriptor.number, .read) { _ in port.answer(&buffer) }
            return { _ in loop.stop() }
        }
    }

    deinit { _ = worker.post(()) }

    /// Where it listens; nil if the kernel does not say.
    public var endpoint: Endpoint? {
        SocketAddress.local(of: port.socket.descriptor.number)?.endpoint.map { Endpoint(address: $0, port: $1) }
    }

    /// Looks at the controller, or changes it.
    public func withController<Result: Sendable>(_ body: (inout SimulatedBMC) -> Result) -> Result {
        port.controller.withLock { body(&$0) }
    }
}
