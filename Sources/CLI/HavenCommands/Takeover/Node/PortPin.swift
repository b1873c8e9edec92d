import CLinux
import Foundation
import LinuxIO
import Primitives
import Processes

/// Sends all new connections of a port to its oldest listening socket.
///
/// The kernel normally spreads connections over all sockets of an `SO_REUSEPORT` group, so a load balancer would get
/// clients before it has checked its servers or knows the single writer. With a pin it gets none until the former one
/// closes its sockets, and then all of them. See `SO_ATTACH_REUSEPORT_CBPF` in socket(7).
enum PortPin {
    /// `struct sock_filter` for "return 0", the index of the group's first socket.
    private struct Instruction {
        let code: UInt16 = 0x06
        let jumps: (UInt8, UInt8) = (0, 0)
        let constant: UInt32 = 0
    }

    /// `struct sock_fprog`.
    private struct Program {
        let count: UInt16 = 1
        let instructions: UnsafePointer<Instruction>
    }

    /// From Linux 5.14, this passes the accept queue of a closed socket to the rest of its group.
    private static let migration: String = "/proc/sys/net/ipv4/tcp_migrate_req"
    /// Exists while a takeover has turned that on.
    private static let migrationMark: String = "/run/haven-takeover.migrate"

    static func set(_ ports: [SharedPort]) throws {
        if readFile(migration, limit: 1) == Array("0".utf8) {
            try DurableFile.replace(migrationMark, content: [], mode: 0o600)
            try Descriptor.open(migration, O_WRONLY).writeAll(Array("1".utf8))
        }
        for port in ports { try attach(to: port) }
    }

    static func clear(_ ports: [SharedPort]) throws {
        // This fails only where there is no pin.
        for port in ports { try? detach(from: port) }
        guard access(migrationMark, F_OK) == 0 else { return }
        try Descriptor.open(migration, O_WRONLY).writeAll(Array("0".utf8))
        unlink(migrationMark)
    }

    /// The program belongs to the group, and outlives the socket through which it is attached.
    static func attach(to port: SharedPort) throws {
        let socket: Descriptor = try join(port)
        let number: Int32 = socket.number
        let code: Int32 = withUnsafePointer(to: Instruction()) { instruction in
            var program: Program = Program(instructions: instruction)
            let size: socklen_t = socklen_t(MemoryLayout<Program>.size)
            return setsockopt(number, SOL_SOCKET, SO_ATTACH_REUSEPORT_CBPF, &program, size) == 0 ? 0 : errno
        }
        _ = consume socket
        if code != 0 { throw SystemError(call: "setsockopt", subject: "\(port.endpoint)", code: code) }
    }

    static func detach(from port: SharedPort) throws {
        let socket: Descriptor = try join(port)
        _ = haven_setsockopt_int(socket.number, SOL_SOCKET, SO_DETACH_REUSEPORT_BPF, 0)
        _ = consume socket
    }

    private static func join(_ port: SharedPort) throws -> Descriptor {
        var options: StreamSocket.ListenOptions = StreamSocket.ListenOptions()
        (options.freeBind, options.reusePort, options.interface) = (true, true, port.interface)
        do {
            return try StreamSocket.listen(on: port.endpoint, options)
        } catch {
            let remedy: String = "HAProxy must be started as root, and without noreuseport"
            throw CommandFailure(.failed, "cannot share \(port.endpoint): \(error); \(remedy)")
        }
    }
}
