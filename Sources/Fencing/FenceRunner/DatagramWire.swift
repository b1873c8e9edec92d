internal import Cryptography
internal import FenceProtocol
internal import LinuxIO
internal import Primitives
internal import RMCPPlus
internal import Supervision

/// A UDP socket for one session, which hears nobody but the controller.
final class DatagramWire: Wire {
    private let socket: DatagramSocket
    private let loop: EventLoop
    private let report: (PowerInput) -> Void
    private var watch: EventLoop.Token?

    /// More than any answer; what is longer is cut, and fails its checks.
    private static let longestAnswer = 1024

    init(to address: Endpoint, on loop: EventLoop, report: @escaping (PowerInput) -> Void) throws(SystemError) {
        self.loop = loop
        self.report = report
        let any = address.address.family == .v4 ? IPAddress.unspecified : IPAddress("::") ?? .unspecified
        socket = try DatagramSocket(binding: any, port: 0, receiveBuffer: 1 << 16)
        try socket.connect(to: address.address, port: address.port)
        watch = try loop.watch(socket.descriptor.number, .read) { _ in self.listen() }
    }

    func send(_ bytes: [UInt8]) throws(SystemError) {
        let number = socket.descriptor.number
        // What the network said of an earlier datagram would keep the kernel from sending this one.
        let earlier = StreamSocket.error(of: number)
        if !socket.send(bytes) { throw SystemError(call: "send", code: StreamSocket.error(of: number)) }
        if earlier != 0 { throw SystemError(call: "send", code: earlier) }
    }

    func close() {
        loop.remove(watch)
        watch = nil
    }

    private func listen() {
        let code = StreamSocket.error(of: socket.descriptor.number)
        if code != 0 { report(.disconnected(SystemError(call: "recv", code: code).reason)) }
        var buffer = [UInt8](repeating: 0, count: Self.longestAnswer)
        while watch != nil, let (count, _) = socket.receive(into: &buffer) {
            report(.received(Array(buffer.prefix(count))))
        }
    }
}

extension SessionCryptography {
    /// libcrypto and the kernel's random numbers.
    static let system = SessionCryptography(
        code: { try? HMACCode.code($0 == .sha1 ? .sha1 : .sha256, of: $1, key: $2) },
        encrypt: { try? AESCBC.encrypt($0, key: $1, vector: $2) },
        decrypt: { try? AESCBC.decrypt($0, key: $1, vector: $2) },
        areEqual: { ConstantTime.equal($0, $1) },
        wipe: { SecretBytes.wipe(&$0) },
        randomBytes: { count in
            var random = SystemRandomNumberGenerator()
            return (0..<count).map { _ in UInt8.random(in: 0...255, using: &random) }
        }
    )
}
