internal import CLinux
public import LinuxIO
public import Primitives

/// One rtnetlink socket that is kept open: lists links and addresses, adds and removes addresses.
///
/// The kernel works on a request while it is sent, so that its answer is there when the call returns: about a tenth of
/// a millisecond each, short enough for an event loop. Waiting is bounded all the same.
public struct RouteSocket: ~Copyable, Sendable {
    private var socket: NetlinkSocket

    /// What a change found.
    public enum Change: Hashable, Sendable {
        /// It was made.
        case made
        /// It was so already.
        case alreadySo
    }

    /// What the kernel would do with a packet.
    public enum Route: Hashable, Sendable {
        /// Deliver it to this host.
        case local
        /// Send it on; the gateway is nil for a destination on the link.
        case unicast(gateway: IPAddress?)
        /// Drop it, for lack of a route or by the reverse-path filter.
        case unreachable
    }

    /// The errors by which a route query says that the packet is dropped.
    private static let dropErrors: [Int32] = [ENETUNREACH, EHOSTUNREACH, EINVAL, EACCES, EXDEV]
    /// The size of `rtmsg`, and the offset of its route type.
    private static let routeHeader: (size: Int, type: Int) = (12, 7)

    /// Opens the socket in the calling thread's network namespace.
    public init() throws(SystemError) {
        socket = try NetlinkSocket(NETLINK_ROUTE)
    }

    /// All interfaces.
    public mutating func links() throws(SystemError) -> [Link] {
        try list(Link.listing(sequence: socket.nextSequence()), type: UInt16(RTM_NEWLINK)) { Link(parsing: $0) }
            .withPorts()
    }

    /// All addresses.
    public mutating func addresses() throws(SystemError) -> [InterfaceAddress] {
        try list(InterfaceAddress.listing(sequence: socket.nextSequence()), type: UInt16(RTM_NEWADDR)) {
            InterfaceAddress(parsing: $0)
        }
    }

    /// The resolved entries of the ARP and NDP tables.
    public mutating func neighbours() throws(SystemError) -> [Neighbour] { try neighbours(family: AF_UNSPEC) }

    /// The entries of all bridges' forwarding databases.
    public mutating func bridgeEntries() throws(SystemError) -> [Neighbour] { try neighbours(family: AF_BRIDGE) }

    private mutating func neighbours(family: Int32) throws(SystemError) -> [Neighbour] {
        try list(Neighbour.listing(family: family, sequence: socket.nextSequence()), type: UInt16(RTM_NEWNEIGH)) {
            Neighbour(parsing: $0)
        }
    }

    /// Adds an address; one that is there already is a success.
    @discardableResult
    public mutating func add(
        _ address: InterfaceAddress,
        _ settings: AddressSettings = AddressSettings()
    ) throws(SystemError) -> Change {
        let message: NetlinkMessage = address.adding(settings, sequence: socket.nextSequence())
        return try change(message, subject: "add \(address)", alreadySo: EEXIST)
    }

    /// Restarts the lifetime of an address; Linux adds one that is not there.
    public mutating func renew(_ address: InterfaceAddress, _ settings: AddressSettings) throws(SystemError) {
        let message: NetlinkMessage = address.adding(settings, replaces: true, sequence: socket.nextSequence())
        _ = try change(message, subject: "renew \(address)", alreadySo: EEXIST)
    }

    /// Removes an address; one that is not there is a success.
    @discardableResult
    public mutating func remove(_ address: InterfaceAddress) throws(SystemError) -> Change {
        let message: NetlinkMessage = address.removing(sequence: socket.nextSequence())
        return try change(message, subject: "remove \(address)", alreadySo: EADDRNOTAVAIL)
    }

    /// Whether the kernel delivers packets for an IPv6 address of a link to this host.
    public mutating func isLocal(ipv6 address: IPAddress, on link: UInt32) throws(SystemError) -> Bool {
        // The link selects the table if it belongs to a VRF.
        try route(to: address, from: nil, [RTA_OIF.rawValue: link]) == .local
    }

    /// The route of a packet that this host sends, or that arrives on a link.
    public mutating func route(
        to destination: IPAddress,
        from source: IPAddress,
        arrivingOn link: UInt32? = nil
    ) throws(SystemError) -> Route {
        try route(to: destination, from: source, link.map { [RTA_IIF.rawValue: $0] } ?? [:])
    }

    private mutating func route(
        to destination: IPAddress,
        from source: IPAddress?,
        _ links: [UInt32: UInt32]
    ) throws(SystemError) -> Route {
        var message: NetlinkMessage = NetlinkMessage(
            type: UInt16(RTM_GETROUTE),
            flags: UInt16(NLM_F_REQUEST | NLM_F_ACK),
            sequence: socket.nextSequence()
        )
        // `rtmsg`: the family and both prefix lengths; a query leaves the rest zero.
        let family: Int32 = destination.family == .v4 ? AF_INET : AF_INET6
        message.append([UInt8(family), UInt8(destination.bits), UInt8(source?.bits ?? 0)])
        message.append([UInt8](repeating: 0, count: Self.routeHeader.size - 3))
        message.appendAttribute(Int(RTA_DST.rawValue), destination.bytes)
        if let source { message.appendAttribute(Int(RTA_SRC.rawValue), source.bytes) }
        for (type, link) in links { message.appendAttribute(Int(type), link.nativeBytes) }
        var result: Route = .unreachable
        do throws(SystemError) {
            try socket.exchange(message, subject: "route to \(destination)") { answer in
                if answer.type == UInt16(RTM_NEWROUTE) { result = Self.route(parsing: answer.body) }
            }
        } catch {
            guard Self.dropErrors.contains(error.code) else { throw error }
        }
        return result
    }

    private static func route(parsing body: ArraySlice<UInt8>) -> Route {
        let type: UInt8? = body.dropFirst(routeHeader.type).first
        guard type == UInt8(RTN_UNICAST) else { return type == UInt8(RTN_LOCAL) ? .local : .unreachable }
        var reader: NativeReader = NativeReader(body.dropFirst(routeHeader.size))
        while let (type, value) = reader.nextAttribute() {
            if type == Int(RTA_GATEWAY.rawValue) { return .unicast(gateway: IPAddress(bytes: Array(value))) }
        }
        return .unicast(gateway: nil)
    }

    private mutating func change(
        _ message: NetlinkMessage,
        subject: String,
        alreadySo: Int32
    ) throws(SystemError) -> Change {
        do throws(SystemError) {
            try socket.exchange(message, subject: subject) { _ in }
            return .made
        } catch {
            if error.code == alreadySo { return .alreadySo }
            throw error
        }
    }

    private mutating func list<Item>(
        _ message: NetlinkMessage,
        type: UInt16,
        parse: (ArraySlice<UInt8>) -> Item?
    ) throws(SystemError) -> [Item] {
        var items: [Item] = []
        try socket.exchange(message, subject: "list") { answer in
            if answer.type == type, let item = parse(answer.body) { items.append(item) }
        }
        return items
    }
}
