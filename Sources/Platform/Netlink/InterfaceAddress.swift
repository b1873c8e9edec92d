internal import CLinux
public import Primitives

/// An address on an interface.
public struct InterfaceAddress: Hashable, Sendable, CustomStringConvertible {
    /// The address.
    public var address: IPAddress
    /// Its prefix length: 0 to 32 or 128.
    public var prefix: UInt8
    /// The index of its interface.
    public var link: UInt32
    /// The `IFA_F_…` bits that the kernel listed; they take no part in comparisons.
    private var flags: UInt8 = 0
    /// Whether the kernel listed it with global scope; it takes no part in comparisons.
    public private(set) var isGlobal: Bool = true

    /// Joins the parts.
    public init(_ address: IPAddress, prefix: UInt8, link: UInt32) {
        self.address = address
        self.prefix = prefix
        self.link = link
    }

    /// The text form.
    public var description: String { "\(address)/\(prefix)" }

    /// Whether it is on `lo`, which has index 1 in every network namespace (`LOOPBACK_IFINDEX`).
    public var isOnLoopback: Bool { link == 1 }

    /// An IPv4 address that was added after another one of its subnet, and so is no source address.
    public var isSecondary: Bool { address.family == .v4 && flags & UInt8(IFA_F_SECONDARY) != 0 }
    /// An IPv6 privacy address (RFC 8981).
    public var isTemporary: Bool { address.family == .v6 && flags & UInt8(IFA_F_TEMPORARY) != 0 }
    /// Duplicate address detection has not passed yet.
    public var isTentative: Bool { flags & UInt8(IFA_F_TENTATIVE) != 0 }
    /// Duplicate address detection found another owner.
    public var isDuplicate: Bool { flags & UInt8(IFA_F_DADFAILED) != 0 }

    /// Compares address, prefix length and interface.
    public static func == (left: Self, right: Self) -> Bool {
        left.address == right.address && left.prefix == right.prefix && left.link == right.link
    }

    /// Hashes what `==` compares.
    public func hash(into hasher: inout Hasher) {
        hasher.combine(address)
        hasher.combine(prefix)
        hasher.combine(link)
    }

    private var family: UInt8 { UInt8(address.family == .v4 ? AF_INET : AF_INET6) }

    /// Asks for all addresses of both families.
    static func listing(sequence: UInt32) -> NetlinkMessage {
        var message = NetlinkMessage(
            type: UInt16(RTM_GETADDR),
            flags: UInt16(NLM_F_REQUEST | NLM_F_DUMP),
            sequence: sequence
        )
        message.appendAddressHeader(family: 0, prefix: 0, flags: 0, scope: 0, link: 0)
        return message
    }

    /// Adds the address; EEXIST when it is there.
    func adding(
        _ settings: AddressSettings = AddressSettings(),
        replaces: Bool = false,
        sequence: UInt32
    ) -> NetlinkMessage {
        var message = NetlinkMessage(
            type: UInt16(RTM_NEWADDR),
            flags: UInt16(NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE | (replaces ? NLM_F_REPLACE : NLM_F_EXCL)),
            sequence: sequence
        )
        let withoutDetection = address.family == .v6 && !settings.detectsDuplicates ? UInt8(IFA_F_NODAD) : 0
        message.appendAddressHeader(family: family, prefix: prefix, flags: withoutDetection, scope: scope, link: link)
        message.appendAttribute(Int(IFA_LOCAL), address.bytes)
        message.appendAttribute(Int(IFA_ADDRESS), address.bytes)
        if let broadcast = broadcast(settings.broadcast) { message.appendAttribute(Int(IFA_BROADCAST), broadcast) }
        if address.family == .v4, let label = settings.label {
            message.appendAttribute(Int(IFA_LABEL), Array(label.utf8) + [0])
        }
        let preferred: UInt32? = address.family == .v6 ? settings.preferredLifetime : nil
        if preferred != nil || settings.lifetime != nil {
            let valid: UInt32 = settings.lifetime ?? .max
            // `ifa_cacheinfo`: the two lifetimes, and two timestamps that the kernel sets.
            let fields: [UInt32] = [min(preferred ?? valid, valid), valid, 0, 0]
            message.appendAttribute(Int(IFA_CACHEINFO), fields.flatMap(\.nativeBytes))
        }
        if !settings.hasPrefixRoute {
            // This attribute replaces the flags of the header.
            message.appendAttribute(
                Int(IFA_FLAGS),
                (UInt32(withoutDetection) | UInt32(IFA_F_NOPREFIXROUTE)).nativeBytes
            )
        }
        return message
    }

    /// Removes the address; EADDRNOTAVAIL when it is not there.
    func removing(sequence: UInt32) -> NetlinkMessage {
        var message = NetlinkMessage(
            type: UInt16(RTM_DELADDR),
            flags: UInt16(NLM_F_REQUEST | NLM_F_ACK),
            sequence: sequence
        )
        message.appendAddressHeader(family: family, prefix: prefix, flags: 0, scope: 0, link: link)
        message.appendAttribute(Int(IFA_LOCAL), address.bytes)
        message.appendAttribute(Int(IFA_ADDRESS), address.bytes)
        return message
    }

    /// Reads the body of RTM_NEWADDR or RTM_DELADDR.
    init?(parsing body: ArraySlice<UInt8>) {
        var reader = NativeReader(body)
        guard let family = reader.read(UInt8.self), let prefix = reader.read(UInt8.self),
            let flags = reader.read(UInt8.self), let scope = reader.read(UInt8.self),
            let link = reader.read(UInt32.self),
            [UInt8(AF_INET), UInt8(AF_INET6)].contains(family)
        else { return nil }
        var local: ArraySlice<UInt8>?
        var peer: ArraySlice<UInt8>?
        while let attribute = reader.nextAttribute() {
            switch attribute.type {
            case Int(IFA_LOCAL): local = attribute.value
            case Int(IFA_ADDRESS): peer = attribute.value
            default: break
            }
        }
        // On point-to-point links IFA_ADDRESS is the other end; IPv6 mostly sends no IFA_LOCAL.
        guard let bytes = local ?? peer, let address = IPAddress(bytes: Array(bytes)),
            (address.family == .v4) == (family == UInt8(AF_INET)), Int(prefix) <= address.bits
        else { return nil }
        self.init(address, prefix: prefix, link: link)
        self.flags = flags
        isGlobal = scope == 0
    }

    /// RT_SCOPE_LINK for link-local IPv4, else universe; the kernel finds the scope of IPv6 itself.
    private var scope: UInt8 {
        address.family == .v4 && address.bytes.starts(with: [169, 254]) ? UInt8(RT_SCOPE_LINK.rawValue) : 0
    }

    /// The broadcast address of an IPv4 subnet; none is derived for point-to-point prefixes.
    private func broadcast(_ choice: BroadcastAddress) -> [UInt8]? {
        guard address.family == .v4 else { return nil }
        if case .address(let given) = choice { return given.bytes }
        guard prefix < 31 else { return nil }
        let hostBits: UInt32 = UInt32.max >> UInt32(prefix)
        let own: UInt32 = address.bytes.reduce(0) { $0 << 8 | UInt32($1) }
        let word: UInt32 = choice == .lowest ? own & ~hostBits : own | hostBits
        return (0..<4).map { UInt8(truncatingIfNeeded: word >> UInt32(24 - 8 * $0)) }
    }
}

extension NetlinkMessage {
    /// An `ifaddrmsg`.
    fileprivate mutating func appendAddressHeader(
        family: UInt8,
        prefix: UInt8,
        flags: UInt8,
        scope: UInt8,
        link: UInt32
    ) {
        append(family)
        append(prefix)
        append(flags)
        append(scope)
        append(link)
    }
}
