import Primitives

/// Looking for others that answer for an address (RFC 5227).
extension Announcement {
    /// An ARP request or a neighbour solicitation; without a source it changes no host's tables (RFC 5227 §2.1.1).
    static func question(about address: IPAddress, from source: IPAddress? = nil, hardwareAddress: [UInt8]) -> Frame {
        if address.family == .v6 { return solicitation(of: address, from: source, hardwareAddress: hardwareAddress) }
        var bytes = [UInt8](repeating: 0xFF, count: 6) + hardwareAddress + [0x08, 0x06]
        bytes += [0x00, 0x01, 0x08, 0x00, 6, 4, 0x00, 1]
        bytes += [hardwareAddress, source?.bytes ?? [0, 0, 0, 0], [0, 0, 0, 0, 0, 0], address.bytes].joined()
        return Frame(bytes: bytes + [UInt8](repeating: 0, count: max(0, 60 - bytes.count)))
    }

    /// Without a source, it is that of duplicate address detection (RFC 4862 §5.4.2).
    private static func solicitation(of address: IPAddress, from source: IPAddress?, hardwareAddress: [UInt8]) -> Frame
    {
        let sender: [UInt8] = source?.bytes ?? [UInt8](repeating: 0, count: 16)
        let group: [UInt8] = [0xFF, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xFF] + address.bytes.suffix(3)
        var message: [UInt8] = [135, 0, 0, 0, 0, 0, 0, 0] + address.bytes
        if source != nil { message += [1, 1] + hardwareAddress }
        let sum: UInt16 = InternetChecksum.of(message, protocol: 58, from: sender, to: group)
        message.replaceSubrange(2..<4, with: sum.bigEndian.nativeBytes)
        let ethernet: [UInt8] = Array([[0x33, 0x33], Array(group.suffix(4)), hardwareAddress, [0x86, 0xDD]].joined())
        let header: [UInt8] = [0x60, 0, 0, 0, 0, UInt8(message.count), 58, 255]
        return Frame(bytes: Array([ethernet, header, sender, group, message].joined()))
    }

    /// Who claims which address in an ARP reply or a neighbour advertisement; nil for any other frame.
    static func claim(in frame: ArraySlice<UInt8>) -> (address: IPAddress, hardwareAddress: [UInt8])? {
        let frame = Array(frame)
        if frame.count >= 78, frame[12...13].elementsEqual([0x86, 0xDD]), frame[20] == 58, frame[54] == 136 {
            return IPAddress(bytes: Array(frame[62..<78])).map { ($0, Array(frame[6..<12])) }
        }
        guard frame.count >= 42, frame[12...13].elementsEqual([0x08, 0x06]),
            frame[14...21].elementsEqual([0, 1, 8, 0, 6, 4, 0, 2]),
            let address = IPAddress(bytes: Array(frame[28..<32]))
        else { return nil }
        return (address, Array(frame[22..<28]))
    }
}
