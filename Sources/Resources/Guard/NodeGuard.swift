internal import CLinux
internal import ClusterModel
public import LinuxIO
internal import Netlink
internal import Primitives
internal import Processes
public import ProgramLog
internal import ReplicatedState
internal import Timing

/// Ends what a lease covered when the agent cannot: takes virtual IPs off the node and kills leased processes.
///
/// It believes nothing but the lease word and the list, asks nobody, and needs neither of them to change in order to
/// act. It outlives the agent, and ends when there is nothing left to be guarded.
public struct NodeGuard: ~Copyable {
    private let word: LeaseWord
    private let listPath: String
    private let session: String
    private let say: (LogPriority, String) -> Void
    private var route: RouteSocket
    /// Nil where the kernel has no nf_tables.
    private var filter: SilencedAddresses?
    private var overtime: OvertimeTimer?
    private let lastResort: LastResort
    private var cache = GuardList.Cache()
    private var list: GuardList?
    private var watchdog: Watchdog?
    /// What was told last about the watchdog.
    private var told: WatchdogState?
    private var hasResorted = false
    /// Whether the node has had a lease since this guard began: one that waits for others after a start is left alone.
    private var hasHadLease = false
    /// Since when the node has had no lease; nil while it has one.
    private var leaselessSince: Instant?
    private var isDone = false

    /// How often the list is looked at while the node holds a lease.
    static let interval = Duration.milliseconds(100)
    /// How often it is looked while something is left that should be gone.
    static let shortInterval = Duration.milliseconds(10)
    /// How much later than its end a lease counts as over here: an agent that runs does all of this itself.
    static let delay = Duration.milliseconds(20)
    /// An agent whose loop has not gone round for so long hangs.
    static let longestPass = Duration.seconds(3)
    /// How much later than its end something that is still there makes the guard take the last resort.
    static let lastResortDelay = Duration.milliseconds(60)
    /// How long processes that need no lease may run on without one, if the agent cannot stop them itself: as long as an agent
    /// has them run on.
    public static let patience = Duration.seconds(15)

    /// Opens what it needs, in the calling thread's network namespace.
    ///
    /// - Parameters:
    ///   - lease: The file of the lease word.
    ///   - list: The file of the list.
    ///   - session: The start of the agent that it serves.
    ///   - lastResort: What an operator may have chosen for the case that all else fails.
    ///   - say: Takes a sentence for the log.
    /// - Throws: what is not there.
    public init(
        lease: String,
        list: String,
        session: String,
        lastResort: LastResort,
        say: @escaping (LogPriority, String) -> Void
    ) throws(SystemError) {
        let word = try LeaseWord.open(path: lease)
        let route = try RouteSocket()
        self.word = word
        self.route = route
        filter = try? SilencedAddresses()
        overtime = try? OvertimeTimer()
        listPath = list
        self.lastResort = lastResort
        self.session = session
        self.say = say
        // What another guard has written about its watchdog is not true of this one.
        _ = unlink(Self.statePath(list))
    }

    /// Guards until there is nothing to be guarded any more.
    public mutating func run() {
        while !isDone { Pause.until(pass(now: Clock.monotonic())) }
    }

    /// Looks once, does what is due, and says when to look again.
    mutating func pass(now: Instant) -> Instant {
        switch GuardList.read(listPath, &cache) {
        case .nothing: isDone = true
        // The last one that could be read still says what is to be guarded.
        case .unreadable: break
        case .list(let read):
            list = read
        }
        guard !isDone, let list else {
            // The node has left, or an operator is in charge.
            if let armed = watchdog.take() { armed.disarm() }
            return now + Self.interval
        }
        if list.session != session, isSucceeded(now: now) {
            isDone = true
            return now
        }
        prolongOvertime(now: now)
        if let end = leaseEnd(after: now) {
            leaselessSince = nil
            hasResorted = false
            hasHadLease = true
            attendWatchdog(list)
            return min(end, now + Self.interval)
        }
        let since = leaselessSince ?? now
        if leaselessSince == nil {
            leaselessSince = since
            say(.warning, "the lease has expired")
        }
        let killAt: Instant = max(since, word.killDeadline)
        let left = endLease(list, since: since, killAt: killAt, now: now)
        // Nobody will ever write another list. With a watchdog that starves the machine ends anyway.
        if !left, watchdog == nil, now > policyDeadline(since), !list.agent.isRunning { isDone = true }
        let next: Instant = now + (left ? Self.shortInterval : Self.interval)
        return killAt > now ? min(next, killAt) : next
    }

    /// Covers a pause of the agent; when the whole host hangs, the timer ends and another node takes the addresses.
    private func prolongOvertime(now: Instant) {
        let renewal: Duration = CoreTimes.addressRenewal
        // An earlier renewal would shorten the timer of a long lease.
        guard now + renewal * 2 >= word.claimsEnd, now + renewal <= word.overtimeEnd else { return }
        // A lost renewal can only end the timer early.
        try? overtime?.prolong()
    }

    /// When `no-quorum-policy` applies; a long `fence-grace` postpones it.
    private func policyDeadline(_ leaselessSince: Instant) -> Instant {
        max(leaselessSince + Self.patience, word.retention ?? .zero, word.killDeadline)
    }

    /// Whether another start of the agent has a guard of its own that can do all that this one does.
    ///
    /// A watchdog is never put to rest for that: others count on it. While there is no lease it starves here, for whoever closes
    /// it feeds it once more; the next guard can take it when there is one.
    private mutating func isSucceeded(now: Instant) -> Bool {
        guard watchdog != nil else { return true }
        guard leaseEnd(after: now) != nil else { return false }
        watchdog = nil
        return true
    }

    /// When the lease is over; nil when it is.
    private func leaseEnd(after now: Instant) -> Instant? {
        guard let end = word.end, end + Self.delay > now else { return nil }
        return end + Self.delay
    }

    /// Whether anything was there that should not be.
    private mutating func endLease(_ list: GuardList, since: Instant, killAt: Instant, now: Instant) -> Bool {
        var found = removeAddresses(list.addresses, now: now)
        let survives = now >= killAt && kill(list.leased)
        found = survives || found
        if survives, now > killAt + Self.lastResortDelay {
            takeLastResort(list, because: "processes are still running after the lease expired")
        }
        if list.endsWithoutQuorum, hasHadLease, now > policyDeadline(since) {
            takeLastResort(list, because: "the node has had no lease for too long")
        }
        if now > policyDeadline(since), now - word.lastPass > Self.longestPass || !list.agent.isRunning {
            found = kill(list.others) || found
        }
        return found
    }

    private mutating func removeAddresses(_ addresses: Set<IPAddress>, now: Instant) -> Bool {
        guard !addresses.isEmpty, word.claimsEnd + Self.delay <= now else { return false }
        do throws(SystemError) {
            let held = try route.addresses().filter { addresses.contains($0.address) }
            let retained: Set<IPAddress> = held.isEmpty ? [] : retainedAddresses(now: now)
            // A routing daemon would keep announcing a silenced address on `lo`.
            let answering: Set<IPAddress> =
                held.contains(where: \.isOnLoopback) ? (try? overtime?.addresses()) ?? [] : []
            for address in held where !(address.isOnLoopback ? answering : retained).contains(address.address) {
                // The agent may have a lease again since the list was made.
                guard leaseEnd(after: Clock.monotonic()) == nil, word.claimsEnd <= now else { return true }
                if try route.remove(address) == .made { say(.warning, "removed \(address) from this node") }
            }
            return !held.isEmpty
        } catch {
            say(.error, "cannot remove addresses: \(error)")
            return true
        }
    }

    /// The addresses that may stay on their interfaces for now: the agent retains them and the kernel silences them.
    private mutating func retainedAddresses(now: Instant) -> Set<IPAddress> {
        guard let retention = word.retention, retention + Self.delay > now else { return [] }
        return (try? filter?.read()) ?? []
    }

    private func kill(_ resources: Set<ResourceName>) -> Bool {
        if resources.isEmpty { return false }
        let members: [Int32]
        do throws(SystemError) {
            let cgroups: ResourceCgroups = ResourceCgroups(record: Self.cgroupRecord(ofList: listPath))
            let table: ResourceProcesses = try ResourceProcesses(of: resources, cgroups: cgroups)
            members = resources.flatMap { table.members(of: $0) }.filter {
                !AgentActions.includes($0, of: list?.agent) && !ProcessTable.isExiting($0)
            }
        } catch {
            say(.error, "cannot list processes: \(error)")
            return true
        }
        for pid in members {
            guard leaseEnd(after: Clock.monotonic()) == nil else { return true }
            if haven_kill(pid, SIGKILL) == 0 { say(.warning, "killed process \(pid)") }
        }
        return !members.isEmpty
    }

    /// Arms and feeds the watchdog; called only while the lease holds.
    private mutating func attendWatchdog(_ list: GuardList) {
        guard list.selfFence == .watchdog else {
            if let armed = watchdog.take() { armed.disarm() }
            return tell(nil)
        }
        do throws(SystemError) {
            if watchdog == nil {
                watchdog = try Watchdog(
                    path: lastResort.device,
                    seconds: list.watchdogSeconds,
                    control: lastResort.control
                )
            }
            try watchdog?.feed()
            if watchdog?.seconds != list.watchdogSeconds { try watchdog?.set(seconds: list.watchdogSeconds) }
            let time = Milliseconds(Int64(list.watchdogSeconds) * 1000)
            tell(.armed(ArmedWatchdog(time: time, version: list.version)))
        } catch { tell(.missing("\(error)")) }
    }

    /// Writes down for the agent how the watchdog is.
    private mutating func tell(_ state: WatchdogState?) {
        guard state != told else { return }
        switch state {
        case .armed:
            if case .armed? = told { break }
            say(.info, "the watchdog is armed")
        case .missing(let reason): say(.error, "watchdog: \(reason)")
        case nil: break
        }
        told = state
        guard let file = try? Descriptor.open(Self.statePath(listPath), O_WRONLY | O_CREAT | O_TRUNC, mode: 0o600)
        else {
            return
        }
        try? file.writeAll(Array((state?.text ?? "").utf8))
    }

    /// The file in which the agent records its `ResourceCgroups`; it is apart from the list, which older guards read.
    public static func cgroupRecord(ofList path: String) -> String { path + ".cgroups" }

    private static func statePath(_ list: String) -> String { list + ".watchdog" }

    /// How the watchdog is, as the guard of that list has written it down; nil without any.
    public static func watchdogState(ofList path: String) -> WatchdogState? {
        guard let bytes = readFile(statePath(path), limit: 4096), !bytes.isEmpty else { return nil }
        return WatchdogState(String(decoding: bytes, as: UTF8.self))
    }

    private mutating func takeLastResort(_ list: GuardList, because reason: String) {
        guard !hasResorted else { return }
        hasResorted = true
        switch list.selfFence {
        case .reboot:
            say(.critical, "\(reason): rebooting the node")
            lastResort.reboot()
        case .command:
            say(.critical, "\(reason): running /etc/haven/self-fence")
            lastResort.command()
        case .watchdog: say(.critical, "\(reason): no longer feeding the watchdog")
        case .nothing, nil: say(.critical, reason)
        }
    }
}
