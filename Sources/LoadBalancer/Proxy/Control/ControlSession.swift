import CLinux
import LinuxIO
import ProxyControl

/// One agent on the control socket.
final class ControlSession {
    let socket: Descriptor
    private var input: [UInt8] = []
    private var descriptors: [Int32] = []
    private var output: [UInt8] = []
    /// What the agent remembers of this proxy's status.
    var statusMemory = ToldStatus()
    /// Whether the agent closed its end; what it said before still counts.
    private(set) var isEnded = false

    init(socket: Int32) { self.socket = Descriptor(owning: socket) }

    deinit { for number in descriptors { _ = haven_close(number) } }

    /// Reads a piece of what there is; whole frames come out, and nil when there is nothing more now.
    ///
    /// What came is to be handled before the next call: frames may bring descriptors, and there may be thousands.
    ///
    /// - Throws: When what came is no frame.
    func receive() throws(ProxyControlError) -> [ControlFrame]? {
        var chunk = [UInt8](repeating: 0, count: 65_536)
        var numbers = [Int32](repeating: -1, count: ControlFrame.descriptors)
        while true {
            var count: Int32 = 0
            let result = haven_recv_descriptors(socket.number, &chunk, chunk.count, &numbers, &count)
            if result == -Int(EAGAIN) { return nil }
            if result == -Int(EINTR) { continue }
            guard result > 0 else {
                isEnded = true
                return nil
            }
            descriptors += numbers[..<Int(count)]
            guard descriptors.count <= 4 * ControlFrame.descriptors else { throw .tooLarge(descriptors.count) }
            input += chunk[..<result]
            var frames: [ControlFrame] = []
            while let frame = try ControlFrame.take(from: &input) { frames.append(frame) }
            return frames
        }
    }

    /// The descriptors that came with a frame; the caller owns them.
    func takeDescriptors(_ count: Int) -> [Int32] {
        let taken = Array(descriptors.prefix(count))
        descriptors.removeFirst(taken.count)
        return taken
    }

    /// Sends a frame, as much as goes now.
    func send(_ frame: ControlFrame) throws(ProxyControlError) {
        guard output.count < 2 * ControlFrame.payloadBytes else { throw .tooLarge(output.count) }
        output += frame.encoded
        try flush()
    }

    /// Answers with descriptors, which the other side gets copies of; nothing else may wait to be sent.
    func send(_ frame: ControlFrame, lending descriptors: [Int32]) throws(ProxyControlError) {
        guard output.isEmpty else { throw .protocolBreach("a request arrived before the previous one was answered") }
        let bytes = frame.encoded
        let sent = haven_send_descriptors(socket.number, bytes, bytes.count, descriptors, Int32(descriptors.count))
        guard sent > 0 else { throw .closed }
        output += bytes[sent...]
        try flush()
    }

    /// Goes on sending.
    func flush() throws(ProxyControlError) {
        while !output.isEmpty {
            let sent = haven_send(socket.number, output, output.count, 0)
            if sent == -Int(EAGAIN) { return }
            if sent == -Int(EINTR) { continue }
            guard sent > 0 else { throw .closed }
            output.removeFirst(sent)
        }
    }
}
