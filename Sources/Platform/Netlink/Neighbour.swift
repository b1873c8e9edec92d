internal import CLinux
public import Primitives

/// An entry of a neighbour table, or of a bridge's forwarding database.
public struct Neighbour: Hashable, Sendable {
    /// The index of the interface or bridge port.
    public let link: UInt32
    /// Nil in a forwarding database.
    public private(set) var address: IPAddress?
    /// Six bytes, and never a group address.
    public private(set) var hardwareAddress: [UInt8] = []
    /// Clock ticks since the host was last known to be reachable.
    public private(set) var age: UInt32 = .max

    static func listing(family: Int32, sequence: UInt32) -> NetlinkMessage {
        var message: NetlinkMessage = NetlinkMessage(
            type: UInt16(RTM_GETNEIGH),
            flags: UInt16(NLM_F_REQUEST | NLM_F_DUMP),
            sequence: sequence
        )
        // `ndmsg`, with only the family set.
        message.append([UInt8(family)] + [UInt8](repeating: 0, count: 11))
        return message
    }

    /// Reads the body of RTM_NEWNEIGH.
    init?(parsing body: ArraySlice<UInt8>) {
        var reader: NativeReader = NativeReader(body)
        guard reader.take(4) != nil, let index: UInt32 = reader.read(), reader.take(4) != nil else { return nil }
        link = index
        while let attribute = reader.nextAttribute() {
            var value: NativeReader = NativeReader(attribute.value)
            switch attribute.type {
            case Int(NDA_DST): address = IPAddress(bytes: Array(attribute.value))
            case Int(NDA_LLADDR): hardwareAddress = Array(attribute.value)
            case Int(NDA_CACHEINFO): age = value.read() ?? .max
            default: break
            }
        }
        guard hardwareAddress.count == 6, hardwareAddress[0] & 1 == 0 else { return nil }
    }
}
