internal import CLinux
public import LinuxIO
internal import Netlink
public import Primitives
public import Recovery
internal import Supervision
import Synchronization
internal import Timing

/// Keeps the kernel's lease of this node's virtual IPs (`AddressLease`) up with the node's own.
///
/// A thread of its own renews the lease and repairs the tables, on standby nodes too. A repair may have to wait for an
/// operator's change of firewall rules, and then holds up nothing else.
public final class AddressKeeper: Sendable {
    private let kernel: KernelSide
    private let worker: Worker<Nudge>
    private let overtime: Mutex<OvertimeTimer>
    /// The addresses that an earlier agent has left answering, which stay held.
    public let inherited: [IPAddress: AddressRule]
    /// All virtual IPs of that agent, by the tables that it has left.
    public let formerAddresses: Set<IPAddress>

    /// What the renewing thread is told; all else it looks up.
    private enum Nudge { case look }

    /// The shortest time between two renewals in which nothing but the end has moved.
    static let shortestInterval = Duration.milliseconds(25)
    /// The pause after a renewal that the kernel refused.
    static let retryInterval = Duration.milliseconds(50)
    /// The longest time between two checks that the tables are intact.
    static let checkInterval: Duration = .milliseconds(100)

    /// Opens the kernel's side, with only `inherited` held, in the calling thread's network namespace.
    ///
    /// - Parameters:
    ///   - realtimePriority: That of the renewing thread, where the machine allows it; nil asks for none.
    ///   - remark: Called on some thread with what an operator should see in the log.
    /// - Throws: where the kernel has no nf_tables or this process no right to use it.
    public init(
        realtimePriority: Int32?,
        remark: @escaping @Sendable (String) -> Void = { _ in }
    ) throws(SystemError) {
        let kernel: KernelSide
        do throws(SystemError) {
            let lease: AddressLease = try AddressLease(overtime: CoreTimes.addressRenewal)
            formerAddresses = lease.inherited
            let exempt: LeaseExemptions = lease.exempt
            inherited = exempt.all.reduce(into: [:]) { $0[$1] = exempt.untimed.contains($1) ? .fence : .silence }
            kernel = KernelSide(lease, remark: remark)
        } catch {
            // Tables of an earlier agent would never be renewed, and would keep every virtual IP silent here.
            try? AddressLease.removeTables()
            throw error
        }
        self.kernel = kernel
        overtime = Mutex(try OvertimeTimer())
        // One nudge stands for all that follow it until it is seen.
        worker = try Worker(name: "address-lease", limit: 1, isVital: true) { loop in
            if let realtimePriority { try? Scheduling.becomeRealtime(priority: realtimePriority) }
            let renewal = Renewal(loop: loop, kernel: kernel)
            renewal.look()
            return { _ in renewal.look() }
        }
    }

    /// Replaces the table.
    ///
    /// It waits for the kernel if an address loses the fence rule, because the node is about to acknowledge that.
    public func apply(_ table: AddressTable) throws(SystemError) {
        let (matters, mustWait): (Bool, Bool) = kernel.change { wish in
            let former: AddressTable = exchange(&wish.table, with: table) ?? AddressTable()
            if table.states == former.states, table.rules == former.rules { return (!wish.held.isEmpty, false) }
            wish.held = table.answering
            wish.version += 1
            return (true, former.rules.contains { $1 == .fence && table.rules[$0] != .fence && former.mayAnswer($0) })
        }
        if matters { _ = worker.post(.look) }
        if mustWait { try kernel.write() }
    }

    /// Bounds the overtime while the kernel takes no tables, in which an address may have fallen silent.
    public var latestOvertimeEnd: Instant {
        kernel.change { $0.writtenAt } + CoreTimes.longestLease + CoreTimes.toleratedPause
    }

    /// What keeps the kernel from taking renewals; nil when nothing does.
    public var trouble: String? { kernel.change { $0.trouble } }

    /// Removes the kernel's tables: this node is no part of a cluster any more.
    public func end() throws(SystemError) { try kernel.end() }

    /// Returns once the kernel has the table, in which the address answers.
    ///
    /// - Throws: ETIME if the lease is over, or nearly so.
    func confirm(_ address: IPAddress) throws(SystemError) {
        guard try kernel.write(), holds(address) else {
            throw SystemError(call: "hold", subject: "\(address) longer than the lease", code: ETIME)
        }
    }

    /// Whether this node may answer for the address now.
    func holds(_ address: IPAddress) -> Bool {
        let now = Clock.monotonic()
        guard let table = kernel.change({ $0.table }), table.answers(for: address, at: now) else { return false }
        return table.rule(of: address) != .silence || now < table.timerEnd ?? .zero || !hasOvertimeEnded
    }

    /// Whether the kernel's timer for the rule `silence` has ended; one that cannot be read counts as ended.
    public var hasOvertimeEnded: Bool { overtime.withLock { (try? $0.isRunning()) != true } }
}

extension AddressTable {
    /// The kernel may still have an earlier table, in which a silent address answered.
    fileprivate func mayAnswer(_ address: IPAddress) -> Bool { states[address] ?? .absent != .absent }

    fileprivate var exemptions: LeaseExemptions {
        LeaseExemptions(
            extended: Set(rules.filter { $1 == .silence }.keys),
            untimed: Set(rules.filter { $1 == .fence }.keys)
        )
    }
}

/// What the kernel is to be told, and how it is told.
private final class KernelSide: Sendable {
    struct Wish {
        /// Nil until the core has started; the kernel then holds what an earlier agent has left answering.
        var table: AddressTable?
        var held: Set<IPAddress>
        var end: Instant? { table?.timerEnd }
        var version: UInt64 = 1
        var trouble: String?
        var writtenAt: Instant = Clock.monotonic()
        var hasEnded = false
    }

    private struct Kernel: ~Copyable {
        var lease: AddressLease
        var version: UInt64 = 0
        var end: Instant?
        var rebuilds = 0
    }

    private let wish: Mutex<Wish>
    private let kernel: Mutex<Kernel>
    private let remark: @Sendable (String) -> Void

    init(_ lease: consuming AddressLease, remark: @escaping @Sendable (String) -> Void) {
        wish = Mutex(Wish(held: lease.exempt.all))
        kernel = Mutex(Kernel(lease: lease))
        self.remark = remark
    }

    @discardableResult
    func change<Result: Sendable>(_ body: (inout Wish) -> Result) -> Result {
        wish.withLock { wish in body(&wish) }
    }

    /// Tells the kernel the newest wish.
    ///
    /// - Returns: Whether what is to be held is held.
    @discardableResult
    func write() throws(SystemError) -> Bool {
        try kernel.withLock { (kernel) throws(SystemError) -> Bool in
            // Read under the kernel's lock: a later write never tells an older wish.
            let wish = change { $0 }
            guard !wish.hasEnded else { return false }
            if let table: AddressTable = wish.table { kernel.lease.exempt = table.exemptions }
            do throws(SystemError) {
                let isHeld = try kernel.lease.write(
                    virtual: wish.table?.managed ?? kernel.lease.inherited,
                    held: wish.held,
                    until: wish.end
                )
                kernel.version = wish.version
                // One that came too late though there is time left is tried again.
                let isLate: Bool = !wish.held.isEmpty && wish.end.map { kernel.lease.needsRenewal(until: $0) } == true
                kernel.end = isLate ? nil : wish.end
                change { $0.writtenAt = Clock.monotonic() }
                tell(nil)
                if kernel.lease.rebuilds > kernel.rebuilds {
                    kernel.rebuilds = kernel.lease.rebuilds
                    remark("another program changed or removed the nftables tables \"haven\"; they were restored")
                }
                return isHeld
            } catch {
                tell(error.description)
                throw error
            }
        }
    }

    /// Whether the kernel knows less than it should.
    var isBehind: Bool {
        kernel.withLock { kernel in
            let wish = change { $0 }
            return kernel.version != wish.version || (!wish.held.isEmpty && kernel.end != wish.end)
        }
    }

    func end() throws(SystemError) {
        try kernel.withLock { (kernel) throws(SystemError) in
            change { $0.hasEnded = true }
            try kernel.lease.remove()
        }
    }

    private func tell(_ trouble: String?) {
        let isNew: Bool = change { exchange(&$0.trouble, with: trouble) != trouble }
        if isNew, let trouble { remark("the kernel is not renewing the lease of virtual IPs: \(trouble)") }
    }
}

/// The renewing thread's part.
private final class Renewal {
    private let loop: EventLoop
    private let kernel: KernelSide
    private var next = Instant(nanoseconds: 0)
    private var nextCheck: Instant = Instant(nanoseconds: 0)
    private var timer: EventLoop.Token?
    private var seen: UInt64 = 0

    init(loop: EventLoop, kernel: KernelSide) {
        self.loop = loop
        self.kernel = kernel
    }

    func look() {
        guard !kernel.change({ $0.hasEnded }) else { return }
        let now = Clock.monotonic()
        guard now >= nextCheck || kernel.isBehind else { return lookAgain(at: nextCheck) }
        let version = kernel.change { $0.version }
        guard now >= next || version != seen else { return lookAgain(at: next) }
        seen = version
        nextCheck = now + AddressKeeper.checkInterval
        do throws(SystemError) {
            try kernel.write()
            next = now + AddressKeeper.shortestInterval
        } catch { next = Clock.monotonic() + AddressKeeper.retryInterval }
        lookAgain(at: kernel.isBehind ? next : nextCheck)
    }

    private func lookAgain(at moment: Instant) {
        loop.remove(timer)
        timer = loop.schedule(at: moment) { [weak self] in self?.look() }
    }
}
