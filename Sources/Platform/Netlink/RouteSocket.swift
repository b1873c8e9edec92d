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
        var message: NetlinkMessage = NetlinkMessage(
            type: UInt16(RTM_GETROUTE),
            flags: UInt16(NLM_F_REQUEST | NLM_F_ACK),
            sequence: socket.nextSequence()
        )
        // `rtmsg`: the family and the destination's prefix length; a query leaves the rest zero.
        message.append([UInt8(AF_INET6), UInt8(address.bits)] + [UInt8](repeating: 0, count: 10))
        message.appendAttribute(Int(RTA_DST.rawValue), address.bytes)
        // Selects the table if the link belongs to a VRF.
        message.appendAttribute(Int(RTA_OIF.rawValue), link.nativeBytes)
        var isLocal: Bool = false
        do throws(SystemError) {
            try socket.exchange(message, subject: "route to \(address)") { answer in
                let routeType: UInt8? = answer.body.dropFirst(7).first
                if answer.type == UInt16(RTM_NEWROUTE) { isLocal = routeType == UInt8(RTN_LOCAL) }
            }
        } catch {
            guard error.code == ENETUNREACH else { throw error }
        }
        return isLocal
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
