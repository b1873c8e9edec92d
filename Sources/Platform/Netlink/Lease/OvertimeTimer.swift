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
    public mutating func isRunning() throws(SystemError) -> Bool { try !keys(of: LeaseTables.overtime(.inet)).isEmpty }

    /// The addresses that answer by the timer; none if it has ended.
    public mutating func addresses() throws(SystemError) -> Set<IPAddress> {
        guard try isRunning() else { return [] }
        let all: [[UInt8]] = try keys(of: LeaseTables.ipv4.extended) + keys(of: LeaseTables.ipv6.extended)
        return Set(all.compactMap { IPAddress(bytes: $0) })
    }

    /// Restarts the timer, unless it has ended.
    public func prolong() throws(SystemError) {
        let token: [UInt8] = RenewalPacket.guardToken
        try socket.send(RenewalPacket(token: token, ticket: token, kind: .renewal(.zero)))
    }

    private mutating func keys(of set: LeaseTables.Set) throws(SystemError) -> [[UInt8]] {
        try filter.read(.elements(set)).flatMap(FilterElement.list).map(\.key)
    }
}
