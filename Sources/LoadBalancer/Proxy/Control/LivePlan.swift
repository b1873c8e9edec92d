import Balancing
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import RuleLanguage
import Rules

/// A listener of the current plan with its number.
///
/// Each change passes over all listeners, and almost all are as before: they are referred to, not copied.
final class LiveListener {
    let id: Int32
    let planned: PlannedListener
    let isActiveBackup: Bool
    /// Where it listens.
    let places: [ListeningPlace]
    var servers: [LiveServer] { didSet { image = nil } }
    /// Since when the number is its own.
    let created: Instant
    /// One entry for each distinct TLS setting of its binds.
    var encryption: [ListenerEncryption] = []
    /// Who goes where without a cookie; nil where nobody is remembered.
    var stick: UnsafeMutablePointer<StickTable>? { didSet { image = nil } }
    /// What the loops are told of it; nil since something changed.
    var image: ListenerImage?
    /// TCP keepalive towards clients and towards servers.
    let clientProbes: KeepAliveOptions
    let serverProbes: KeepAliveOptions
    /// Its compiled rules; nil if it has none.
    var rules: CompiledRules?
    /// Its stick table with counters; nil if it has none.
    private(set) var counters: CounterTable?
    /// Set when the plan is applied, because it depends on other listeners.
    var routing: Routing?
    var history: AvailabilityHistory = AvailabilityHistory()
    private var writer: ActiveServerWatch = ActiveServerWatch()

    /// Takes over what outlasts a change of the plan.
    func succeed(_ known: LiveListener) {
        history = known.history
        if isActiveBackup { writer = known.writer }
    }

    /// Keeps the sessions of a pool with one server and backups together when the cluster changes that server.
    func followActiveServer() {
        guard isActiveBackup else { return }
        var members: [ActiveServerWatch.Member] = servers.map {
            let candidate: ActiveServers.Candidate = .init($0.condition, isBackup: $0.configuration.isBackup)
            return .init($0.configuration.name, candidate, isAwaited: $0.isAwaited || $0.isTakenOut)
        }
        for index in writer.update(&members) { servers[index].sessions &+= 1 }
        for (index, member) in members.enumerated() where member.isAwaited != servers[index].isAwaited {
            servers[index].isAwaited = member.isAwaited
        }
    }

    /// Records whether a server takes new clients, and returns whether the last one has just gone.
    ///
    /// As in HAProxy, a pool without servers is not down.
    func noteAvailability() -> Bool {
        let isUp: Bool = servers.isEmpty || servers.contains { $0.condition.isEligible }
        let (isKnown, isChange): (Bool, Bool) = (history.changed != nil, isUp == history.isDown)
        if !isKnown || isChange { history.observe(isDown: !isUp, now: Clock.monotonic()) }
        return isKnown && isChange && !isUp
    }

    /// Keeps the servers of standby nodes in rotation while no other is eligible; returns whether that changed.
    func updateLastResorts() -> Bool {
        guard !planned.nodes.isEmpty else { return false }
        let hasOther: Bool = servers.contains { $0.node != .standby && $0.condition.isEligible }
        var hasChanged: Bool = false
        for index in servers.indices where servers[index].node == .standby {
            // The active server keeps its role until the agent has let its queries finish and withdraws it.
            let isWriter: Bool = isActiveBackup && writer.active == servers[index].configuration.name
            let isNeeded: Bool = (!hasOther || isWriter) && servers[index].conditionWithoutStandby.isEligible
            guard isNeeded != servers[index].isLastResort else { continue }
            servers[index].isLastResort = isNeeded
            hasChanged = true
            // A single writer must not keep sessions beside its replacement. The agent switches those that it knows.
            if hasOther, !planned.listener.hasSingleWriter,
                planned.listener.cutsOnWithdrawal(servers[index].configuration)
            {
                servers[index].sessions &+= 1
            }
        }
        return hasChanged
    }

    /// Compiles its rules, unless they are those of `known`: large files take a while.
    ///
    /// An unchanged table keeps its counts.
    func compileRules(known: LiveListener?, cache: PatternCache) {
        if let settings: CounterTableSettings = planned.listener.rules?.counterTable {
            counters = known?.counters?.settings == settings ? known?.counters : CounterTable(settings)
        }
        if let before: PlannedListener = known?.planned, before.listener.rules == planned.listener.rules,
            before.listener.mode == planned.listener.mode, before.ruleFiles == planned.ruleFiles,
            before.userLists == planned.userLists
        {
            rules = known?.rules
            return
        }
        let (files, users): ([RuleFile], [UserList]) = (planned.ruleFiles ?? [], planned.userLists ?? [])
        rules = planned.listener.compiledRules(files: files, userLists: users, cache: cache)
    }

    init(id: Int32, planned: PlannedListener, servers: [LiveServer], created: Instant, host: KeepAliveOptions.Timing) {
        self.id = id
        self.planned = planned
        isActiveBackup = planned.listener.isActiveBackup
        places = planned.listener.places
        self.servers = servers
        self.created = created
        clientProbes = KeepAliveOptions(planned.listener.clientKeepAlive, host: host)
        serverProbes = KeepAliveOptions(planned.listener.serverKeepAlive, host: host)
    }

    /// One of its binds as the loops see it.
    func bindEntry(at place: ListeningPlace, id bind: Int64) -> BindEntry {
        var entry: BindEntry = BindEntry(id: bind, listener: id, isVirtual: false)
        if case .network(let endpoint) = place {
            entry.isVirtual = planned.virtualBinds.contains(endpoint)
            entry.isAway = planned.awayBinds?.contains(endpoint) == true
        }
        if let encryption: ListenerEncryption = encryption(at: place) {
            entry.isEncrypted = true
            entry.tls = encryption.context?.pointer
        }
        entry.acceptsProxy = planned.listener.acceptsProxy(at: place)
        entry.assumesHTTP2 = planned.listener.mode == .http && planned.listener.httpProtocol(at: place) == .h2
        entry.refusesHTTP2 = planned.listener.httpProtocol(at: place) == .h1
        return entry
    }
}

/// Numbers for listeners or servers: stable as long as the thing is in the plan, and not given to another one before
/// its last connection ended.
struct NumberBook<Key: Hashable> {
    private let limit: Int32
    private var numbers: [Key: Int32] = [:]
    private var free: [Int32] = []
    private var next: Int32 = 0
    /// Numbers without a key whose connections may live on.
    private(set) var retired: Set<Int32> = []

    init(limit: Int) { self.limit = Int32(limit) }

    /// One more than the highest number ever given.
    var span: Int { Int(next) }

    /// The key's number, a new one if it has none; nil when all are in use.
    mutating func number(for key: Key) -> Int32? {
        if let number = numbers[key] { return number }
        guard let number = free.popLast() ?? (next < limit ? next : nil) else { return nil }
        if number == next { next += 1 }
        numbers[key] = number
        return number
    }

    /// Takes a key's number from it.
    mutating func retire(_ key: Key) {
        if let number = numbers.removeValue(forKey: key) { retired.insert(number) }
    }

    /// Takes the numbers from all keys but these.
    mutating func keepOnly(_ keys: Set<Key>) {
        for key in numbers.keys where !keys.contains(key) { retire(key) }
    }

    /// Lets a retired number be used again.
    mutating func release(_ number: Int32) {
        if retired.remove(number) != nil { free.append(number) }
    }
}
