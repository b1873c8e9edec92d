import Glibc
import Primitives

/// The addresses of this host's interfaces.
enum HostAddresses {
    static func read() throws(CommandFailure) -> Set<IPAddress> {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0 else {
            throw CommandFailure(.failed, "cannot list this host's addresses (errno \(errno))")
        }
        defer { freeifaddrs(list) }
        guard let first: UnsafeMutablePointer<ifaddrs> = list else { return [] }
        return Set(sequence(first: first) { $0.pointee.ifa_next }.compactMap { $0.pointee.ifa_addr.flatMap(address) })
    }

    private static func address(_ socket: UnsafeMutablePointer<sockaddr>) -> IPAddress? {
        let raw: UnsafeRawPointer = UnsafeRawPointer(socket)
        return switch Int32(socket.pointee.sa_family) {
        case AF_INET: withUnsafeBytes(of: raw.load(as: sockaddr_in.self).sin_addr) { IPAddress(bytes: Array($0)) }
        case AF_INET6: withUnsafeBytes(of: raw.load(as: sockaddr_in6.self).sin6_addr) { IPAddress(bytes: Array($0)) }
        default: nil
        }
    }
}
