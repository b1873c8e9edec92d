internal import CLinux
internal import LinuxIO
internal import Primitives

/// Tests whether a host's kernel drops what is sent from one of its addresses, as it does for a suspended virtual IP.
enum AddressSilence {
    private static let discardPort: UInt16 = 9

    /// Sends a datagram from the address to itself, in the network namespace of a process.
    ///
    /// Only the packet filter's refusal counts as silence, so a test that cannot be made never hides an owner.
    static func isSilent(_ address: IPAddress, inNamespaceOf pid: Int32) -> Bool {
        do throws(SystemError) {
            let home: Descriptor = try Descriptor.open("/proc/thread-self/ns/net", O_RDONLY)
            let host: Descriptor = try Descriptor.open("/proc/\(pid)/ns/net", O_RDONLY)
            guard setns(host.number, CLONE_NEWNET) == 0 else { return false }
            // A thread that stayed would keep the namespace of a powered-off host alive.
            defer { _ = setns(home.number, CLONE_NEWNET) }
            let socket: DatagramSocket = try DatagramSocket(binding: address, port: 0)
            try socket.connect(to: address, port: discardPort)
            return haven_send(socket.descriptor.number, [UInt8(0)], 1, 0) == -Int(EPERM)
        } catch {
            return false
        }
    }
}
