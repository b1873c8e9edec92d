import BuildVersion
import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Statistics

/// Gathers snapshots on the control thread, and keeps their counters from going backwards across a handover.
///
/// During a handover a scrape can reach either process. The old one therefore reports the same snapshot from the moment
/// it stops accepting, and the new one reports nothing until the agent has given it the old one's counters.
final class StatisticsCoordinator {
    /// The longest wait for the previous process's counters, which do not come if the agent ends meanwhile.
    private static let handoverTimeout: Duration = .seconds(3)

    private let started: Instant = Clock.monotonic()
    private let fixed: ProcessStatistics
    /// The control sessions that wait for a snapshot.
    private var askers: Set<UInt64> = []
    private var earlier: EarlierStatistics?
    private var lastSnapshot: ProxyStatistics?
    var draining: DrainingSessions = DrainingSessions()
    /// Until when snapshots are withheld; nil if they are not.
    private(set) var deadline: Instant?

    /// Must be created before the process drops its privileges, which hides its executable.
    init(threads: Int) {
        fixed = Self.describeProcess(threads: threads)
    }

    /// The first plan has come; it has counts if this process takes over from another.
    func noteFirstPlan(_ plan: ProxyPlan) {
        if plan.listeners.contains(where: { $0.counted != nil }) { deadline = Clock.monotonic() + Self.handoverTimeout }
    }

    /// Another process has the listening sockets now.
    func freeze(_ supervisor: Supervisor) {
        lastSnapshot = lastSnapshot ?? gather(supervisor)
        draining = DrainingSessions()
    }

    func continueCounting(from statistics: ProxyStatistics) {
        earlier = EarlierStatistics(statistics, received: Clock.monotonic())
        deadline = nil
    }

    func request(from session: UInt64) { askers.insert(session) }

    /// Answers all that wait; `send` delivers a snapshot to a control session.
    func serve(_ supervisor: Supervisor, now: Instant, send: (UInt64, ProxyStatistics) -> Void) {
        if let deadline, now < deadline { return }
        deadline = nil
        supervisor.services.mailbox.supplyStatistics {
            var statistics: ProxyStatistics = lastSnapshot ?? gather(supervisor)
            statistics.tables = supervisor.tableUsage + supervisor.sticks.usage
            return supervisor.snapshot(with: statistics)
        }
        guard !askers.isEmpty else { return }
        let snapshot: ProxyStatistics = gather(supervisor)
        for session in askers { send(session, snapshot) }
        askers = []
    }

    private func gather(_ supervisor: Supervisor) -> ProxyStatistics {
        let builder: SnapshotBuilder = SnapshotBuilder(supervisor)
        var snapshot: ProxyStatistics = ProxyStatistics(process: builder.process(fixed, started: started))
        earlier?.add(to: &snapshot.process)
        for (index, live) in supervisor.listeners.enumerated() {
            supervisor.giveWay(at: index)
            var listener: ListenerStatistics = builder.listener(live)
            earlier?.add(to: &listener, live)
            snapshot.listeners.append(listener)
        }
        draining.add(to: &snapshot)
        return snapshot
    }

    private static func describeProcess(threads: Int) -> ProcessStatistics {
        var process: ProcessStatistics = ProcessStatistics()
        process.version = String(BuildVersion.text().prefix { $0 != " " })
        process.node = HostName.text
        // A package dates its files with its release.
        var (file, day): (stat, tm) = (stat(), tm())
        _ = stat("/proc/self/exe", &file)
        _ = gmtime_r(&file.st_mtim.tv_sec, &day)
        process.releaseDate = [day.tm_year + 1900, day.tm_mon + 1, day.tm_mday].map { $0.zeroPadded(to: 2) }
            .joined(separator: "/")
        let descriptors: Int = max(0, Int(haven_raise_descriptor_limit()))
        process[.threads] = Int64(threads)
        process[.processID] = Int64(getpid())
        process[.startTimeSeconds] = Clock.wallMilliseconds() / 1000
        process[.descriptorLimit] = Int64(descriptors)
        // A client with its server takes two sockets, and a pipe two descriptors.
        process[.connectionLimit] = Int64(min(descriptors, threads * ProxyLimits.slotsPerThread) / 2)
        process[.pipeLimit] = Int64(descriptors / 2)
        return process
    }
}

/// What the previous process counted.
private struct EarlierStatistics {
    private let process: ProcessStatistics
    private let listeners: [String: ListenerStatistics]
    /// A listener or server created after this is another one, even if it has the same name.
    private let received: Instant

    init(_ statistics: ProxyStatistics, received: Instant) {
        process = statistics.process
        listeners = Dictionary(statistics.listeners.map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first })
        self.received = received
    }

    func add(to current: inout ProcessStatistics) { current.continueCounting(from: process) }

    func add(to current: inout ListenerStatistics, _ live: LiveListener) {
        guard live.created <= received, let former: ListenerStatistics = listeners[current.name] else { return }
        let age: Int64 = (Clock.monotonic() - received).milliseconds / 1000
        if let row: StatisticsRow = former.frontend { current.frontend?.continueCounting(from: row, age: age) }
        if let row: StatisticsRow = former.backend {
            current.backend?.continueCounting(from: row, age: age)
            if let changed: Instant = live.history.changed, changed <= received, let since: Int64 = row[.lastChange] {
                current.backend?[.lastChange] = since &+ age
            }
        }
        if let latency: LatencyHistogram = former.latency { current.latency?.continueCounting(from: latency) }
        for index in current.servers.indices where live.servers[index].created <= received {
            let name: String = current.servers[index].name
            // Servers rarely change their positions.
            let isInPlace: Bool = index < former.servers.count && former.servers[index].name == name
            guard let row = isInPlace ? former.servers[index] : former.servers.first(where: { $0.name == name })
            else { continue }
            current.servers[index].continueCounting(from: row, age: age)
        }
    }
}
