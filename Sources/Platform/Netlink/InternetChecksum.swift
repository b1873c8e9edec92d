/// The checksum of IPv4, ICMP and TCP (RFC 1071).
enum InternetChecksum {
    /// Sums a message of fewer than 256 bytes and its pseudo-header, whose sum is the same for IPv4 and IPv6.
    static func of(_ message: [UInt8], protocol number: UInt8, from source: [UInt8], to destination: [UInt8]) -> UInt16
    {
        let all: [UInt8] = source + destination + [0, UInt8(message.count), 0, number] + message
        return of(all)
    }

    /// Sums bytes without a pseudo-header.
    static func of(_ all: [UInt8]) -> UInt16 {
        var sum: UInt32 = 0
        for index in stride(from: 0, to: all.count, by: 2) {
            let low: UInt8 = index + 1 < all.count ? all[index + 1] : 0
            sum += UInt32(all[index]) << 8 | UInt32(low)
        }
        while sum > 0xFFFF { sum = sum & 0xFFFF + sum >> 16 }
        return ~UInt16(sum)
    }
}
