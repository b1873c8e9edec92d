import Primitives
import ProbeEvidence

extension Probe {
    /// The identifier and sequence number of echo requests.
    static let echoTag: [UInt8] = Array("Havn".utf8)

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
            return Self.join([host, own, Announcement.icmpv6(message, from: source, to: address.bytes, hops: 1)])
        }
        // So does the identification, because an ICMP error need not quote the payload.
        var header: [UInt8] = [0x45, 0, 0, UInt8(20 + message.count), host[4], host[5], 0x40, 0, 1, 1, 0, 0]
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
        let packet: [UInt8] = Announcement.icmpv6(Array(parts.joined()), from: source, to: destination, hops: 255)
        return Self.join([receiver, own, packet])
    }

    private static func join(_ parts: [[UInt8]]) -> Announcement.Frame { Announcement.padded(Array(parts.joined())) }
}
