public import LinuxIO
public import Primitives

/// The kernel's timer for the addresses that outlast a pause of the agent, for a thread that does not write the tables.
public struct OvertimeTimer: ~Copyable, Sendable {
    private var filter: FilterSocket
    private let socket: RenewalSocket

    /// Opens the sockets in the calling thread's network namespace.
    public init() throws(SystemError) {
        let filter: FilterSocket = try FilterSocket()
        socket = try RenewalSocket()
        self.filter = filter
    }

    /// Whether the timer has not ended.
    public mutating func isRunning() throws(SystemError) -> Bool {
        try !filter.elements(of: LeaseTables.overtime(.inet)).isEmpty
    }

    /// The addresses that answer by the timer; none if it has ended.
    public mutating func addresses() throws(SystemError) -> Set<IPAddress> {
        guard try isRunning() else { return [] }
        let ipv4: Set<IPAddress> = try filter.addresses(in: LeaseTables.ipv4.extended)
        return try ipv4.union(filter.addresses(in: LeaseTables.ipv6.extended))
    }

    /// Restarts the timer, unless it has ended.
    public func prolong() throws(SystemError) {
        let token: [UInt8] = RenewalPacket.guardToken
        try socket.send(RenewalPacket(token: token, ticket: token, kind: .renewal(.zero)))
    }
}
