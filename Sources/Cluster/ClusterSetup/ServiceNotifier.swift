internal import CLinux
import LinuxIO

/// Reports the agent's state to systemd (`Type=notify`, see sd_notify(3)); does nothing without systemd.
public struct ServiceNotifier: Sendable {
    private static let variable: String = "NOTIFY_SOCKET"
    /// How long a message waits for space in systemd's queue, which can be full during boot.
    private static let queueTimeoutMilliseconds: Int32 = 30_000

    private let socketPath: String?

    /// Whether systemd started this process and listens to it.
    public var isConnected: Bool { socketPath != nil }

    /// Takes the socket's name out of the environment, so that no child inherits it.
    ///
    /// Call it before any thread starts.
    public static func takeFromEnvironment() -> ServiceNotifier {
        let path: String? = getenv(variable).map { String(cString: $0) }
        unsetenv(variable)
        return ServiceNotifier(socketPath: path)
    }

    /// The agent answers on its socket.
    public func ready() { send("READY=1") }

    /// The agent has begun to leave, so that a start request waits for its end.
    public func stopping() {
        // The caller is the core thread, which must not wait.
        send("STOPPING=1\nSTATUS=Leaving the cluster", waits: false)
    }

    /// Sets the reason that `systemctl status` and `haven cluster start` show.
    public func failed(_ reason: String) {
        send("STATUS=" + reason.split(whereSeparator: \.isNewline).joined(separator: " "))
    }

    private func send(_ message: String, waits: Bool = true) {
        guard let socketPath,
            let socket = try? StreamSocket.connectUnix(path: socketPath, type: SOCK_DGRAM).release()
        else { return }
        defer { close(socket) }
        let bytes: [UInt8] = Array(message.utf8)
        if waits { _ = haven_poll_one(socket, Int16(POLLOUT), Self.queueTimeoutMilliseconds) }
        _ = haven_send(socket, bytes, bytes.count, Int32(MSG_DONTWAIT))
    }
}
