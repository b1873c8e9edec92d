import Primitives
import ProbeEvidence

extension ProbeAnswer {
    /// Parses an Ethernet frame; nil for any other packet.
    init?(frame: [UInt8]) {
        func field(_ offset: Int, _ count: Int) -> [UInt8] { Array(frame.dropFirst(offset).prefix(count)) }
        guard frame.count >= 42 else { return nil }
        let sender: HardwareAddress = field(6, 6)
        let isICMPv4: Bool = field(12, 3) == [0x08, 0x00, 0x45] && frame[23] == 1
        let isICMPv6: Bool = field(12, 2) == [0x86, 0xDD] && frame[20] == 58 && frame.count >= 68
        if isICMPv4, frame[34] == 11, field(66, 4) == Probe.echoTag, let address = IPAddress(bytes: field(58, 4)) {
            self.init(kind: .timeExceeded, address: address, host: frame.count >= 76 ? field(70, 6) : field(46, 2))
            return
        }
        let found: (kind: Kind, address: [UInt8], host: HardwareAddress)
        if field(12, 9) == [0x08, 0x06, 0, 1, 8, 0, 6, 4, 0] {
            let isGratuitous: Bool = field(28, 4) == field(38, 4)
            guard isGratuitous || frame[21] == 2 else { return nil }
            found = (isGratuitous ? .announcement : .reply(sender: sender), field(28, 4), field(22, 6))
        } else if isICMPv4, frame[34] == 0, field(38, 4) == Probe.echoTag {
            found = (.echo, field(26, 4), field(42, 6))
        } else if isICMPv6, frame[54] == 129, field(58, 4) == Probe.echoTag {
            found = (.echo, field(22, 16), field(62, 6))
        } else if isICMPv6, frame[54] == 136, frame.count >= 78 {
            let kind: Kind = frame[0] & 1 == 1 ? .announcement : .reply(sender: sender)
            found = (kind, field(62, 16), field(78, 2) == [2, 1] ? field(80, 6) : sender)
        } else {
            return nil
        }
        guard found.host.count == 6, let address: IPAddress = IPAddress(bytes: found.address) else { return nil }
        self.init(kind: found.kind, address: address, host: found.host == Probe.broadcast ? sender : found.host)
    }
}
