internal import CLinux
internal import LinuxIO
internal import LoadBalancerModel
internal import Primitives

/// One end of a control connection that sends and receives whole frames, waiting up to a deadline.
struct ControlChannel: ~Copyable {
    /// The longest time that a stall of this thread can count as silence of the proxy.
    static let slice: Duration = .milliseconds(100)

    /// The peer, and how it is waited for past a deadline.
    var starvation: (process: Int32, tolerance: StarvationTolerance)?
    private let socket: Descriptor
    private var buffer: [UInt8] = []
    /// Room for one read.
    private var chunk = [UInt8](repeating: 0, count: 65_536)
    private var descriptors: [Int32] = []

    init(path: String) throws(ProxyControlError) { socket = try Self.connect(path) }

    deinit { for number in descriptors { _ = haven_close(number) } }

    /// The descriptors that came with a frame; the caller owns them.
    mutating func takeDescriptors(_ count: Int) -> [Int32] {
        defer { descriptors.removeFirst(min(count, descriptors.count)) }
        return Array(descriptors.prefix(count))
    }

    private static func connect(_ path: String) throws(ProxyControlError) -> Descriptor {
        do throws(SystemError) {
            let socket = try StreamSocket.connectUnix(path: path)
            try socket.setNonBlocking()
            return socket
        } catch { throw .system("\(error)") }
    }

    mutating func send(
        _ frame: ControlFrame,
        descriptors: [Int32] = [],
        deadline: Instant
    ) throws(ProxyControlError) {
        let bytes = frame.encoded
        var sent = 0
        while sent < bytes.count {
            let first = sent == 0
            let count = bytes.withUnsafeBytes { raw in
                haven_send_descriptors(
                    socket.number,
                    raw.baseAddress?.advanced(by: sent),
                    raw.count - sent,
                    descriptors,
                    first ? Int32(descriptors.count) : 0
                )
            }
            if count >= 0 {
                sent += count
            } else if count == -Int(EAGAIN) {
                try wait(for: POLLOUT, until: deadline)
            } else if count == -Int(EPIPE) || count == -Int(ECONNRESET) {
                throw .closed
            } else if count != -Int(EINTR) {
                throw .system("\(SystemError(call: "sendmsg", code: Int32(-count)))")
            }
        }
    }

    mutating func receive(deadline: Instant) throws(ProxyControlError) -> ControlFrame {
        while true {
            if let frame = try ControlFrame.take(from: &buffer) { return frame }
            var numbers = [Int32](repeating: -1, count: ControlFrame.descriptors)
            var lent: Int32 = 0
            let count = haven_recv_descriptors(socket.number, &chunk, chunk.count, &numbers, &lent)
            descriptors += numbers[..<Int(lent)]
            if count > 0 {
                buffer.append(contentsOf: chunk[..<count])
            } else if count == 0 || count == -Int(ECONNRESET) {
                throw .closed
            } else if count == -Int(EAGAIN) {
                try wait(for: POLLIN, until: deadline)
            } else if count != -Int(EINTR) {
                throw .system("\(SystemError(call: "recvmsg", code: Int32(-count)))")
            }
        }
    }

    private func wait(for events: Int32, until deadline: Instant) throws(ProxyControlError) {
        // Even when it is too late the socket is looked at: what came while this thread did not run is no silence.
        let left = max(0, (deadline - Clock.monotonic()).milliseconds + 1)
        let result = haven_poll_one(socket.number, Int16(events), Int32(min(left, 60_000)))
        if result < 0, result != -Int(EINTR) { throw .system("\(SystemError(call: "poll", code: Int32(-result)))") }
        if result == 0, left == 0, !outlastsStarvation(for: events) { throw .timeout }
    }

    /// Waits on while the peer is merely late; false if the socket has not become ready.
    private func outlastsStarvation(for events: Int32) -> Bool {
        guard let (process, tolerance) = starvation else { return false }
        let number: Int32 = socket.number
        return tolerance.wait(for: process) { haven_poll_one(number, Int16(events), Int32($0.milliseconds)) > 0 }
    }
}

extension ControlChannel {
    /// Duplicates of the proxy's listening sockets of a place; the caller closes them.
    mutating func borrowSockets(of place: ListeningPlace, deadline: Instant) throws(ProxyControlError) -> [Int32] {
        try send(ControlFrame(.socketsRequest, place), deadline: deadline)
        let frame: ControlFrame = try receive(deadline: deadline)
        guard frame.kind == .sockets else { throw .protocolBreach("a response to a different request") }
        return takeDescriptors(frame.descriptorCount)
    }
}
