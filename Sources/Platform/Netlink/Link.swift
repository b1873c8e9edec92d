internal import CLinux

/// A network interface.
public struct Link: Hashable, Sendable {
    /// The kernel's number of it.
    public var index: UInt32
    /// Its name, such as `eth0`.
    public var name: String
    /// `IFF_…` bits.
    public var flags: UInt32
    /// `ARPHRD_…`: 1 is Ethernet.
    public var hardwareType: UInt16
    /// Its hardware address; six bytes for Ethernet.
    public var hardwareAddress: [UInt8]
    /// The largest packet.
    public var mtu: UInt32
    /// The index of the bond or bridge that it is a port of.
    public var master: UInt32?
    /// The index of the link that a VLAN or macvlan sits on, if that is in the same network namespace.
    public var parent: UInt32?
    /// The lowest index among the links that carry its packets, which all VLANs of one cable or bond share.
    public var port: UInt32

    /// Joins the parts.
    public init(
        index: UInt32,
        name: String,
        flags: UInt32,
        hardwareType: UInt16,
        hardwareAddress: [UInt8],
        mtu: UInt32
    ) {
        (self.index, port) = (index, index)
        self.name = name
        self.flags = flags
        self.hardwareType = hardwareType
        self.hardwareAddress = hardwareAddress
        self.mtu = mtu
    }

    /// Set up by the operator.
    public var isUp: Bool { flags & 0x1 != 0 }
    /// Has a carrier (IFF_LOWER_UP).
    public var hasCarrier: Bool { flags & 0x1_0000 != 0 }
    /// The loopback interface.
    public var isLoopback: Bool { flags & 0x8 != 0 }
    /// Carries Ethernet frames, so that ARP and neighbour announcements make sense.
    public var isEthernet: Bool { hardwareType == 1 && hardwareAddress.count == 6 && !isLoopback }

    /// Asks for all interfaces.
    static func listing(sequence: UInt32) -> NetlinkMessage {
        var message = NetlinkMessage(
            type: UInt16(RTM_GETLINK),
            flags: UInt16(NLM_F_REQUEST | NLM_F_DUMP),
            sequence: sequence
        )
        // An `ifinfomsg` of zeros: any family, any interface.
        message.append([UInt8](repeating: 0, count: 16))
        return message
    }

    /// Reads the body of RTM_NEWLINK or RTM_DELLINK.
    init?(parsing body: ArraySlice<UInt8>) {
        var reader = NativeReader(body)
        guard reader.read(UInt16.self) != nil, let type = reader.read(UInt16.self),
            let index = reader.read(Int32.self), let flags = reader.read(UInt32.self),
            reader.read(UInt32.self) != nil, index > 0
        else { return nil }
        self.init(
            index: UInt32(index),
            name: "",
            flags: flags,
            hardwareType: type,
            hardwareAddress: [],
            mtu: 0
        )
        var hasForeignParent: Bool = false
        while let attribute = reader.nextAttribute() {
            var value: NativeReader = NativeReader(attribute.value)
            switch attribute.type {
            case Int(IFLA_IFNAME): name = String(decoding: attribute.value.prefix { $0 != 0 }, as: UTF8.self)
            case Int(IFLA_ADDRESS): hardwareAddress = Array(attribute.value)
            case Int(IFLA_MTU): mtu = value.read() ?? 0
            case Int(IFLA_MASTER): master = value.read(UInt32.self)
            case Int(IFLA_LINK): parent = value.read(UInt32.self)
            case Int(IFLA_LINK_NETNSID): hasForeignParent = true
            default: break
            }
        }
        if hasForeignParent { parent = nil }
        guard !name.isEmpty else { return nil }
    }
}

extension [Link] {
    /// The most layers of VLANs, bonds and bridges that are followed.
    public static let deepestStack: Int = 8

    /// The links with their `port` set.
    func withPorts() -> [Link] {
        var ports: [UInt32: UInt32] = reduce(into: [:]) { $0[$1.index] = $1.index }
        for _ in 0..<Self.deepestStack {
            let before: [UInt32: UInt32] = ports
            for link in self {
                let port: UInt32 = Swift.min(ports[link.index] ?? .max, link.parent.flatMap { ports[$0] } ?? .max)
                ports[link.index] = port
                if let master: UInt32 = link.master { ports[master] = Swift.min(ports[master] ?? .max, port) }
            }
            if ports == before { break }
        }
        return map { link in
            var link: Link = link
            link.port = ports[link.index] ?? link.index
            return link
        }
    }
}
