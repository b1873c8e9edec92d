import CLinux
import LinuxIO
import Primitives
import Testing

/// A syslog daemon's socket.
final class LogReceiver {
    private let socket: Descriptor
    /// As `log` names it.
    let address: String

    /// Listens on a Unix socket, or without a path on a UDP port.
    init(path: String? = nil) throws {
        let wanted = try #require(
            path == nil
                ? Endpoint("127.0.0.1:1").map { SocketAddress($0.address, port: 0) }
                : SocketAddress(unixPath: path ?? "")
        )
        if let path { unlink(path) }
        let number = Int32(
            try SystemError.check("socket") { haven_socket(wanted.family, Int32(SOCK_DGRAM.rawValue), 0) }
        )
        socket = Descriptor(owning: number)
        try SystemError.check("bind") { wanted.withRaw { haven_bind(number, $0, $1) } }
        address = path ?? "127.0.0.1:\(SocketAddress.local(of: number)?.endpoint?.port ?? 0)"
    }

    /// The next message, without its final newline.
    func next() throws -> String {
        try #require(haven_wait_readable(socket.number, 30_000) > 0, "no log line arrived")
        var bytes = [UInt8](repeating: 0, count: 65_536)
        let count = haven_recv(socket.number, &bytes, bytes.count, 0)
        try #require(count > 0 && bytes[count - 1] == 0x0A)
        return String(decoding: bytes[..<(count - 1)], as: UTF8.self)
    }
}
