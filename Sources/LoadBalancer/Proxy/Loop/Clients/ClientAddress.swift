import Balancing
import CLinux
import ProxyProtocol

/// An IP address and port in a form that needs no allocation.
struct ClientAddress: Equatable {
    /// The address in network byte order; IPv4 uses the first four bytes.
    var bytes: (UInt64, UInt64) = (0, 0)
    var port: UInt16 = 0
    var isV6: Bool = false

    init() {}

    init(_ address: inout sockaddr_storage) {
        if Int32(address.ss_family) == AF_UNIX { return }
        isV6 = Int32(address.ss_family) == AF_INET6
        let (count, start): (Int, Int) = isV6 ? (16, 8) : (4, 4)
        withUnsafeBytes(of: &address) { raw in
            port = UInt16(bigEndian: raw.loadUnaligned(fromByteOffset: 2, as: UInt16.self))
            withUnsafeMutableBytes(of: &bytes) { target in
                target.copyMemory(from: UnsafeRawBufferPointer(rebasing: raw[start..<(start + count)]))
            }
        }
    }

    /// The local address of a socket; nil if it has none.
    init?(ownEndOf socket: Int32) {
        var own: sockaddr_storage = sockaddr_storage()
        var length: socklen_t = socklen_t(MemoryLayout<sockaddr_storage>.size)
        guard haven_getsockname(socket, &own, &length) >= 0 else { return nil }
        self.init(&own)
    }

    static func == (one: Self, other: Self) -> Bool {
        one.bytes == other.bytes && one.port == other.port && one.isV6 == other.isV6
    }

    /// False for a client of a Unix socket.
    var isKnown: Bool { port != 0 || bytes != (0, 0) }

    /// The address without the port, with an IPv4-mapped address converted to IPv4.
    var host: ClientAddress {
        var host: ClientAddress = self
        host.port = 0
        let low: UInt64 = UInt64(bigEndian: bytes.1)
        if isV6, bytes.0 == 0, low >> 32 == 0xFFFF { (host.bytes, host.isV6) = (((low << 32).bigEndian, 0), false) }
        return host
    }

    var stickKey: StickKey {
        let high: UInt64 = UInt64(bigEndian: bytes.0)
        return isV6 ? StickKey(high: high, low: UInt64(bigEndian: bytes.1)) : StickKey(v4: UInt32(high >> 32))
    }
}

extension ProxyEnd {
    init(_ end: ClientAddress) {
        self.init(port: end.port)
        withUnsafeBytes(of: end.bytes) { raw in
            for index in 0..<16 { address[index] = raw[index] }
        }
    }

    fileprivate mutating func mapToV6() {
        let v4: InlineArray<16, UInt8> = address
        address = InlineArray { $0 < 10 ? 0 : $0 < 12 ? 0xFF : v4[$0 - 12] }
    }

    func socketAddress(isV6: Bool) -> sockaddr_storage {
        var storage: sockaddr_storage = sockaddr_storage()
        storage.ss_family = sa_family_t(isV6 ? AF_INET6 : AF_INET)
        let (count, start): (Int, Int) = isV6 ? (16, 8) : (4, 4)
        withUnsafeMutableBytes(of: &storage) { raw in
            raw.storeBytes(of: port.bigEndian, toByteOffset: 2, as: UInt16.self)
            for index in 0..<count { raw[start + index] = address[index] }
        }
        return storage
    }
}

extension UnsafeMutablePointer<Slot> {
    /// Stores the source address in every form, because the settings that need it may change during the connection.
    @inline(__always)
    func setSource(_ address: inout sockaddr_storage) {
        pointee.clientAddress = ClientAddress(&address)
        pointee.sourceHash = AddressText.hash(&address)
        if has(.http) { AddressText.write(&address, into: self) }
    }

    /// The client's address, and where it connected to: by its PROXY header if it sent one, else by the socket.
    func connectionEnds() -> ProxyHeader {
        var header: ProxyHeader = pointee.announcement
        if header.family == .own {
            guard let own = ClientAddress(ownEndOf: pointee.fd), own.isKnown else { return header }
            (header.family, header.destination) = (own.isV6 ? .v6 : .v4, ProxyEnd(own))
        }
        header.source = ProxyEnd(pointee.clientAddress)
        // `set-src` may have changed the family, of which a header has only one.
        if header.family == .v6, !pointee.clientAddress.isV6 { header.source.mapToV6() }
        if header.family == .v4, pointee.clientAddress.isV6 {
            header.family = .v6
            header.destination.mapToV6()
        }
        return header
    }
}
