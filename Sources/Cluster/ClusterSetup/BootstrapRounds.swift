import ClusterModel
import LinuxIO
import Primitives
import SealedTransport
import TransportCore

/// The sockets of a bootstrap: asks the other nodes, and meanwhile answers those that ask.
final class BootstrapRounds {
    /// How long a round waits for answers, and so the time between two rounds.
    private static let duration: Duration = .milliseconds(500)
    /// The most datagrams that one wake-up reads from a socket.
    private static let budget: Int = 64

    private let secret: BootstrapSecret
    private let server: DatagramSocket
    /// On another port, because a running agent takes datagrams from port 5480 for heartbeats.
    private let client: DatagramSocket
    private var poller: Poller
    private var responder: BootstrapResponder
    private var buffer: [UInt8] = [UInt8](repeating: 0, count: DatagramSocket.largest)

    /// A member does not serve: the cluster's port is its agent's.
    init(at address: IPAddress, secret: BootstrapSecret, serves: Bool) throws(SystemError) {
        let server: DatagramSocket = try DatagramSocket(binding: address, port: serves ? JoinDesk.port : 0)
        let client: DatagramSocket = try DatagramSocket(binding: address, port: 0)
        let poller: Poller = try Poller()
        try poller.add(server.descriptor.number, .read, token: 0)
        try poller.add(client.descriptor.number, .read, token: 1)
        self.server = server
        self.client = client
        self.poller = poller
        self.secret = secret
        responder = BootstrapResponder(secret.bytes)
    }

    /// Runs one round; only a member ends it early, so that the others get their answers before this node exits.
    func ask(_ core: BootstrapCore) throws(SystemError) -> [NodeName: BootstrapAnswer] {
        var exchanges: [NodeName: BootstrapExchange] = [:]
        for peer in core.peers {
            guard let address: IPAddress = peer.addresses.first,
                let exchange: BootstrapExchange = BootstrapExchange(core.query, secret: secret.bytes)
            else { continue }
            exchanges[peer.name] = exchange
            client.send(exchange.datagram, to: SocketAddress(Endpoint(address: address, port: JoinDesk.port)))
        }
        var answers: [NodeName: BootstrapAnswer] = [:]
        var events: [Poller.Event] = []
        let end: Instant = Clock.monotonic() + Self.duration
        while !core.peers.isEmpty, Clock.monotonic() < end {
            events.removeAll()
            try poller.wait(until: end, now: Clock.monotonic(), into: &events)
            serve(core)
            for _ in 0..<Self.budget {
                guard let received = client.receive(into: &buffer) else { break }
                let datagram: [UInt8] = Array(buffer.prefix(received.count))
                for (name, exchange) in exchanges where answers[name] == nil {
                    answers[name] = exchange.answer(in: datagram)
                    if case .token? = answers[name] { return answers }
                    if answers[name] == .isConfigured(true) { return answers }
                }
            }
        }
        return answers
    }

    private func serve(_ core: BootstrapCore) {
        for _ in 0..<Self.budget {
            guard let received = server.receive(into: &buffer) else { return }
            guard let from: IPAddress = received.from.endpoint?.address,
                let request = responder.open(&buffer, count: received.count, now: Clock.monotonic()),
                request.query != nil || core.peers.contains(where: { $0.addresses.contains(from) }),
                let reply: [UInt8] = request.sealing(request.query.map(core.answer) ?? .otherSecret(isMember: false))
            else { continue }
            server.send(reply, to: received.from)
        }
    }
}
