public import Primitives

/// The frames that tell a network who answers for an address now.
public enum Announcement {
    /// A whole Ethernet frame.
    public struct Frame: Hashable, Sendable {
        /// Header and content, padded to the shortest frame.
        public let bytes: [UInt8]

        /// The protocol number of the Ethernet header.
        var etherType: UInt16 { UInt16(bytes[12]) << 8 | UInt16(bytes[13]) }
        /// The first six bytes.
        var destination: ArraySlice<UInt8> { bytes[..<6] }
    }

    /// The shortest Ethernet frame without its checksum.
    private static let shortest = 60
    private static let broadcast = [UInt8](repeating: 0xFF, count: 6)

    /// The frames that announce an address: for IPv4 an ARP request and an ARP reply, because some switches and hosts
    /// learn from one form only; for IPv6 an unsolicited neighbour advertisement.
    public static func frames(for address: IPAddress, hardwareAddress: [UInt8]) -> [Frame] {
        switch address.family {
        case .v4:
            [
                arp(operation: 1, address: address, hardwareAddress: hardwareAddress),
                arp(operation: 2, address: address, hardwareAddress: hardwareAddress),
            ]
        case .v6: [neighbourAdvertisement(address: address, hardwareAddress: hardwareAddress)]
        }
    }

    /// A gratuitous ARP packet (RFC 826, RFC 5227 §3), broadcast: sender and target protocol address are the same.
    static func arp(operation: UInt8, address: IPAddress, hardwareAddress: [UInt8]) -> Frame {
        var bytes = broadcast + hardwareAddress + [0x08, 0x06]
        bytes += [0x00, 0x01, 0x08, 0x00, 6, 4, 0x00, operation]
        bytes += hardwareAddress + address.bytes
        // RFC 5227 leaves the target hardware address of a request empty; replies carry the broadcast address.
        bytes += (operation == 1 ? [UInt8](repeating: 0, count: 6) : broadcast) + address.bytes
        return padded(bytes)
    }

    /// An unsolicited neighbour advertisement (RFC 4861 §4.4, §7.2.6) to all nodes, with the override flag.
    static func neighbourAdvertisement(address: IPAddress, hardwareAddress: [UInt8]) -> Frame {
        let allNodes: [UInt8] = [0xFF, 0x02] + [UInt8](repeating: 0, count: 13) + [0x01]
        var message: [UInt8] = [136, 0, 0, 0, 0x20, 0, 0, 0]
        message += address.bytes
        message += [2, 1] + hardwareAddress
        // Receivers drop it unless the hop limit is 255.
        let packet: [UInt8] = icmpv6(message, from: address, to: allNodes, hops: 255)
        return padded([0x33, 0x33, 0, 0, 0, 1] + hardwareAddress + packet)
    }

    /// The EtherType and the IPv6 packet of an ICMPv6 message.
    static func icmpv6(_ body: [UInt8], from source: IPAddress, to destination: [UInt8], hops: UInt8) -> [UInt8] {
        var message: [UInt8] = body
        let sum: UInt16 = InternetChecksum.of(message, protocol: 58, from: source.bytes, to: destination)
        message.replaceSubrange(2..<4, with: sum.bigEndian.nativeBytes)
        let header: [UInt8] = [0x86, 0xDD, 0x60, 0, 0, 0, 0, UInt8(message.count), 58, hops]
        return Array([header, source.bytes, destination, message].joined())
    }

    static func padded(_ bytes: [UInt8]) -> Frame {
        Frame(bytes: bytes + [UInt8](repeating: 0, count: max(0, shortest - bytes.count)))
    }
}
