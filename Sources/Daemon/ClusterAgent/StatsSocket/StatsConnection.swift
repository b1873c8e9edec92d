import CLinux
import LinuxIO
import Primitives
import RuntimeAPI
import Supervision

/// Accepts connections to the stats socket, up to a limit.
final class StatsConnections {
    private let runner: StatsCommandRunner
    private let loop: EventLoop
    private var count: Int = 0

    init(runner: StatsCommandRunner, loop: EventLoop) {
        self.runner = runner
        self.loop = loop
    }

    /// Takes all waiting connections; false if some are left for lack of descriptors or memory.
    func accept(from listener: Int32) -> Bool {
        do throws(SystemError) {
            while let socket: Int32 = try StreamSocket.accept(from: listener)?.socket { admit(socket) }
            return true
        } catch { return false }
    }

    private func admit(_ socket: Int32) {
        var (process, user, group): (pid_t, uid_t, gid_t) = (0, 0, 0)
        guard count < StatsSocketLimits.connections, haven_peer_credentials(socket, &process, &user, &group) >= 0 else {
            let text: [UInt8] = Array("Too many connections; try again.\n\n".utf8)
            _ = haven_send(socket, text, text.count, 0)
            _ = haven_close(socket)
            return
        }
        count += 1
        StatsConnection(socket: socket, uid: user, runner: runner, loop: loop) { [self] in count -= 1 }.start()
    }
}

/// One client of the stats socket.
///
/// It runs one command at a time, and reads on only when the reply has been sent.
private final class StatsConnection {
    private let socket: Descriptor
    private let uid: UInt32
    private let runner: StatsCommandRunner
    private let loop: EventLoop
    private let didClose: () -> Void
    private var session: RuntimeSession = RuntimeSession()
    private var output: ArraySlice<UInt8> = []
    private var isRunningCommand: Bool = false
    private var idleTimeout: Duration = StatsSocketLimits.idleTimeout
    private var watch: EventLoop.Token?
    private var timer: EventLoop.Token?

    init(socket: Int32, uid: UInt32, runner: StatsCommandRunner, loop: EventLoop, didClose: @escaping () -> Void) {
        self.socket = Descriptor(owning: socket)
        (self.uid, self.runner, self.loop, self.didClose) = (uid, runner, loop, didClose)
    }

    /// The loop keeps the connection until `close`.
    func start() {
        watch = try? loop.watch(socket.number, [.read, .write, .edge]) { [self] _ in advance() }
        if watch == nil { close() }
    }

    private func advance() {
        guard !isRunningCommand else { return }
        loop.remove(timer)
        while flush() {
            switch session.next() {
            case .close: return close()
            case .run(let command): return run(command)
            case .read: guard read() else { return awaitClient() }
            }
        }
        awaitClient()
    }

    private func awaitClient() { timer = loop.schedule(at: Clock.monotonic() + idleTimeout) { [self] in close() } }

    private func run(_ command: RuntimeCommand) {
        if case .setTimeout(let seconds) = command { idleTimeout = .seconds(seconds) }
        isRunningCommand = true
        runner.run(command, uid: uid) { [self] part in
            output += part
            _ = flush()
        } done: { [self] reply in
            output += session.reply(reply)
            // Other connections get their turn between two commands.
            loop.schedule(at: Clock.monotonic()) { [self] in
                isRunningCommand = false
                advance()
            }
        }
    }

    /// Returns false if there is nothing to read yet.
    private func read() -> Bool {
        var chunk: [UInt8] = [UInt8](repeating: 0, count: 4096)
        let count: Int = haven_read(socket.number, &chunk, chunk.count)
        if count == -Int(EAGAIN) { return false }
        if count != -Int(EINTR) { session.receive(chunk.prefix(max(0, count))) }
        return true
    }

    /// Returns false if output is left.
    private func flush() -> Bool {
        while !output.isEmpty {
            let sent: Int = output.withUnsafeBytes { haven_send(socket.number, $0.baseAddress, $0.count, 0) }
            if sent == -Int(EAGAIN) { return false }
            // socat gives up half a second after its input has ended. The rest of its line must still be run.
            if sent != -Int(EINTR) { output = sent > 0 ? output.dropFirst(sent) : [] }
        }
        output = []
        return true
    }

    private func close() {
        loop.remove(watch)
        loop.remove(timer)
        didClose()
    }
}
