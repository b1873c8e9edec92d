import CLinux
import LinuxIO

/// The socket of a health check.
///
/// It ends with a reset unless it lingers or the server has closed, because the first FIN holds a source port in
/// TIME_WAIT for a minute.
struct CheckSocket: ~Copyable {
    /// Bounds the work for a server that keeps sending.
    private static let mostReads: Int = 16

    private let descriptor: Descriptor
    private let lingers: Bool

    var number: Int32 { descriptor.number }

    init(_ descriptor: consuming Descriptor, lingers: Bool) {
        self.descriptor = descriptor
        self.lingers = lingers
    }

    deinit { if !Self.discardInput(descriptor.number), !lingers { haven_reset_on_close(descriptor.number) } }

    /// Discards what has arrived, and returns whether the server has closed.
    func hasEnded() -> Bool { Self.discardInput(number) }

    private static func discardInput(_ socket: Int32) -> Bool {
        withUnsafeTemporaryAllocation(byteCount: ProxyLimits.checkReadBytes, alignment: 1) { buffer in
            for _ in 0..<mostReads {
                let count: Int = haven_recv(socket, buffer.baseAddress, buffer.count, 0)
                if count <= 0 { return count != -Int(EAGAIN) }
            }
            return false
        }
    }
}
