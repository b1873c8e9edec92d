import Primitives

/// The six bytes of an Ethernet address.
public typealias HardwareAddress = [UInt8]

/// One packet that asks for an address.
struct Probe: Hashable {
    enum Kind: Hashable {
        /// An ICMP echo request.
        case echo
        /// An ARP request or neighbour solicitation from this node's address, which port security passes.
        case request
        /// The same, but ARP is sent from 0.0.0.0 (RFC 5227), which `rp_filter` passes and proxy ARP ignores.
        case anonymousRequest

        var alternative: Kind { self == .request ? .anonymousRequest : .request }
    }

    static let broadcast: HardwareAddress = [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF]
    /// No host has this address (RFC 7042 §2.1.2), so only a cache answers a request that is sent to it.
    static let decoy: HardwareAddress = [0x00, 0x00, 0x5E, 0x00, 0x53, 0xA7]
    /// The identifier and sequence number of echo requests.
    static let echoTag: [UInt8] = Array("Havn".utf8)
    /// A later answer still counts, but the probe is a miss until then.
    static let timeout: Duration = .milliseconds(40)
    /// A later reply belongs to another program's request.
    static let lifetime: Duration = .seconds(1)
    /// After this many unanswered requests, an address stays silent without further ones.
    static let attempts: Int = 3

    let kind: Kind
    let address: IPAddress
    let host: HardwareAddress

    /// The Ethernet frame; nil for an echo request without a source.
    func frame(from source: IPAddress?, _ own: HardwareAddress) -> Announcement.Frame? {
        if kind == .echo { return source.map { echo(from: $0, own) } }
        // A solicitation without a source would fail the duplicate address detection of a starting holder.
        if address.family == .v6 { return solicitation(from: source ?? IPAddress.linkLocal(of: own), own) }
        let sender: IPAddress = kind == .request ? source ?? .unspecified : .unspecified
        let header: [UInt8] = [0x08, 0x06, 0, 1, 8, 0, 6, 4, 0, 1]
        return Self.join([host, own, header, own, sender.bytes, [0, 0, 0, 0, 0, 0], address.bytes])
    }

    /// A hop limit of 1 keeps a host without the address from forwarding the request.
    private func echo(from source: IPAddress, _ own: HardwareAddress) -> Announcement.Frame {
        // The payload names the host, whose reply may leave through another interface.
        var message: [UInt8] = [address.family == .v4 ? 8 : 128, 0, 0, 0]
        message += Self.echoTag + host
        if address.family == .v6 {
            return Self.join([host, own, Self.icmpv6(message, from: source.bytes, to: address.bytes, hops: 1)])
        }
        var header: [UInt8] = [0x45, 0, 0, UInt8(20 + message.count), 0, 0, 0x40, 0, 1, 1, 0, 0]
        header += source.bytes + address.bytes
        header.replaceSubrange(10..<12, with: InternetChecksum.of(header).bigEndian.nativeBytes)
        message.replaceSubrange(2..<4, with: InternetChecksum.of(message).bigEndian.nativeBytes)
        return Self.join([host, own, [0x08, 0x00], header, message])
    }

    private func solicitation(from source: IPAddress, _ own: HardwareAddress) -> Announcement.Frame {
        let parts: [[UInt8]] = [[135, 0, 0, 0, 0, 0, 0, 0], address.bytes, [1, 1], own]
        var (receiver, destination): (HardwareAddress, [UInt8]) = (host, address.bytes)
        if host == Self.broadcast {
            destination.replaceSubrange(0..<13, with: [0xFF, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xFF])
            receiver = [0x33, 0x33] + destination.suffix(4)
        }
        let packet: [UInt8] = Self.icmpv6(Array(parts.joined()), from: source.bytes, to: destination, hops: 255)
        return Self.join([receiver, own, packet])
    }

    /// The EtherType and the packet.
    private static func icmpv6(_ body: [UInt8], from source: [UInt8], to destination: [UInt8], hops: UInt8) -> [UInt8] {
        var message: [UInt8] = body
        let sum: UInt16 = InternetChecksum.of(message, protocol: 58, from: source, to: destination)
        message.replaceSubrange(2..<4, with: sum.bigEndian.nativeBytes)
        let header: [UInt8] = [0x86, 0xDD, 0x60, 0, 0, 0, 0, UInt8(message.count), 58, hops]
        return Array([header, source, destination, message].joined())
    }

    private static func join(_ parts: [[UInt8]]) -> Announcement.Frame { Announcement.padded(Array(parts.joined())) }
}

extension IPAddress {
    /// The IPv6 link-local address that Linux derives by default (RFC 4291, appendix A).
    static func linkLocal(of host: HardwareAddress) -> IPAddress {
        let identifier: [UInt8] = [host[0] ^ 2, host[1], host[2], 0xFF, 0xFE, host[3], host[4], host[5]]
        return IPAddress(bytes: [0xFE, 0x80, 0, 0, 0, 0, 0, 0] + identifier) ?? .unspecified
    }
}
