import CLinux
import LinuxIO
import Primitives

/// A socket filter that makes a listening socket ignore new connection attempts to some addresses.
///
/// The client repeats its SYN after a second and then reaches the address's new holder. Handshakes under way complete.
public enum SynFilter {
    /// `struct sock_filter`.
    private struct Instruction {
        var code: UInt16
        var ifTrue: UInt8 = 0
        var ifFalse: UInt8 = 0
        var operand: UInt32
    }

    /// `struct sock_fprog`.
    private struct Program {
        var count: UInt16
        var instructions: UnsafePointer<Instruction>?
    }

    private static let loadWord: UInt16 = 0x20
    private static let loadByte: UInt16 = 0x30
    private static let and: UInt16 = 0x54
    private static let jumpIfEqual: UInt16 = 0x15
    private static let keep: Instruction = Instruction(code: 0x06, operand: .max)
    private static let drop: Instruction = Instruction(code: 0x06, operand: 0)
    /// `SKF_NET_OFF`: offsets count from the TCP header, unless this is added for the IP header.
    private static let ipHeader: UInt32 = UInt32(bitPattern: -0x10_0000)

    /// Replaces the socket's filter.
    static func attach(to socket: Int32, holding addresses: Set<IPAddress>) throws(SystemError) {
        let (flagsOffset, syn, ack): (UInt32, UInt32, UInt32) = (13, 0x02, 0x10)
        var code: [Instruction] = [
            Instruction(code: loadByte, operand: flagsOffset), Instruction(code: and, operand: syn | ack),
            Instruction(code: jumpIfEqual, ifTrue: 1, operand: syn), keep,
        ]
        code += addresses.flatMap(dropping) + [keep]
        try SystemError.check("setsockopt", "SO_ATTACH_FILTER") {
            code.withUnsafeBufferPointer { buffer in
                var program: Program = Program(count: UInt16(clamping: buffer.count), instructions: buffer.baseAddress)
                let size: socklen_t = socklen_t(MemoryLayout<Program>.size)
                let result: Int32 = setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &program, size)
                return result < 0 ? -Int(__errno_location().pointee) : 0
            }
        }
    }

    /// Removes the socket's filter, if it has one.
    public static func detach(from socket: Int32) { _ = haven_setsockopt_int(socket, SOL_SOCKET, SO_DETACH_FILTER, 0) }

    /// Drops a packet for this destination, and continues behind itself for any other.
    private static func dropping(_ address: IPAddress) -> [Instruction] {
        let bytes: [UInt8] = address.bytes
        let (version, destination): (UInt32, UInt32) = bytes.count == 4 ? (0x40, 16) : (0x60, 24)
        var code: [Instruction] = [
            Instruction(code: loadByte, operand: ipHeader), Instruction(code: and, operand: 0xF0),
            Instruction(code: jumpIfEqual, operand: version),
        ]
        for start in stride(from: 0, to: bytes.count, by: 4) {
            let word: UInt32 = bytes[start..<start + 4].reduce(0) { $0 << 8 | UInt32($1) }
            code.append(Instruction(code: loadWord, operand: ipHeader + destination + UInt32(start)))
            code.append(Instruction(code: jumpIfEqual, operand: word))
        }
        for index in code.indices where code[index].code == jumpIfEqual {
            code[index].ifFalse = UInt8(code.count - index)
        }
        return code + [drop]
    }
}
