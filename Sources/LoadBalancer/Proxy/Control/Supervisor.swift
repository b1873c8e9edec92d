import Balancing
import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Rules

/// What the control thread knows and decides: the plan, health, numbers, and which table the loops shall use.
///
/// Everything here is ordinary code of one thread; the loops see only the tables that it publishes.
final class Supervisor {
    let threads: LoopThreads
    var listeners: [LiveListener] = []
    /// Where each server stands in `listeners`, by its number.
    private(set) var places: [Int32: Place] = [:]
    /// Servers whose errors in clients' traffic count.
    private(set) var observed: [Int32] = []
    let errors: ErrorCounts
    let sticks = StickBook()
    private(set) var services: ServiceHost
    let logs: AccessLogs
    var authorities = TLSContext.Authorities()
    private(set) var generation: UInt64 = 0
    /// How many plans were taken.
    private(set) var plans: UInt64 = 0
    /// The rules of the plan; nil if it has none.
    private(set) var book: RuleBook?
    private let patterns: PatternCache = PatternCache()
    private var retiredListeners: [Int32: Listener] = [:]
    private var listenerBook = NumberBook<String>(limit: ProxyLimits.listenerIDs)
    private var serverBook = NumberBook<ServerKey>(limit: ProxyLimits.serverIDs)
    private var binds: [ListeningPlace: OpenBind] = [:]
    /// Whether another process has got the listening sockets, and this one finishes what it has.
    private(set) var isLeaving = false
    private var nextBind: Int64 = 1
    /// The keepalive sysctls when the last plan arrived.
    private var hostKeepAlive: KeepAliveOptions.Timing = KeepAliveOptions.Timing()
    /// Servers whose shares grow.
    var growing: [Int32] = []
    /// When shares grew last.
    var lastGrowth = Instant.zero
    private var serial: UInt64 = 0
    /// Limits that count once every loop has taken over the table of that serial.
    var newLimits: (serial: UInt64, rules: [Int32: [ServerPlaces.Rule]])?
    /// Listeners whose limits are in force.
    var limited: Set<Int32> = []
    /// Listeners whose servers may be checked in another way since `takeCheckTargets`.
    var unchecked: Set<Int32> = []
    /// Listeners that a drain affects.
    var drainingListeners: [Int32: ListenerDrain] = [:]
    private var tables: [(serial: UInt64, table: UnsafeMutablePointer<RouteTable>)] = []
    private var closing: [(serial: UInt64, sockets: [Int32])] = []

    /// Where a server stands.
    struct Place {
        var listener: Int
        var server: Int
    }

    /// The server in this place.
    subscript(place: Place) -> LiveServer {
        get { listeners[place.listener].servers[place.server] }
        set { listeners[place.listener].servers[place.server] = newValue }
    }

    private struct ServerKey: Hashable {
        var listener: Int32
        var name: String

        /// The dashboard and metrics service, which belongs to no listener.
        static let service: ServerKey = ServerKey(listener: -1, name: "")
    }

    private struct OpenBind {
        var id: Int64
        var sockets: [Int32]
        /// What the sockets pass on to accepted connections; nil for whatever they came with.
        var probes: KeepAliveOptions?
    }

    /// Starts the loops; `alarm` is rung when a server has had too many errors.
    init(threads: Int, lease: LeaseWord?, alarm: Int32) throws(SystemError) {
        errors = ErrorCounts(alarm: alarm)
        services = try ServiceHost(alarm: alarm)
        logs = try AccessLogs(threads: threads)
        self.threads = try LoopThreads(count: threads, lease: lease)
    }

    /// Ends the loops and closes everything.
    func stop() {
        threads.stop()
        services.stop()
        logs.stop()
        for (_, table) in tables { RouteTable.destroy(table) }
        tables = []
        let open = closing.flatMap(\.sockets) + binds.values.flatMap(\.sockets)
        for number in open { _ = haven_close(number) }
        binds = [:]
        closing = []
    }

    // MARK: Sockets

    /// Places that there are sockets for.
    var held: [ListeningPlace] { binds.keys.sorted { $0.description < $1.description } }

    /// Takes over listening sockets, one per thread; refuses a wrong number or a second set.
    func adopt(_ sockets: [Int32], for place: ListeningPlace) -> Bool {
        guard sockets.count == threads.count, binds[place] == nil, !isLeaving else { return false }
        for number in sockets {
            // Accepted sockets inherit it; a Unix socket has no such thing, and nothing to hold back.
            _ = haven_setsockopt_int(number, Int32(IPPROTO_TCP), TCP_NODELAY, 1)
            // The previous process may have been holding new connections.
            SynFilter.detach(from: number)
        }
        binds[place] = OpenBind(id: nextBind, sockets: sockets)
        nextBind += 1
        return true
    }

    /// The listening sockets of a place, still its own; none where it has none.
    func sockets(of place: ListeningPlace) -> [Int32] { binds[place]?.sockets ?? [] }

    /// Takes no new clients any more, once the loops follow the next table.
    func leave() {
        guard !isLeaving else { return }
        isLeaving = true
        unchecked.formUnion(listeners.map(\.id))
        closeUnused([])
        publish()
    }

    /// Ends what a process that leaves has at other servers than the one that all clients go to by now.
    ///
    /// It hears of health only now and then, and may have missed the moment in which its server was out. Behind a
    /// wildcard bind any node can have clients, so there every process follows the choice of another node.
    func followSuccessor() {
        var isChanged = false
        for live in listeners where live.planned.listener.sticksTogether {
            let name: Set<String> = [live.planned.listener.name]
            guard
                isLeaving
                    || listeners.contains(where: {
                        $0.planned.listener.hasWildcardBind && $0.planned.reaches(anyOf: name)
                    })
            else { continue }
            guard let one = sticks.serverOfAll(live.planned.listener.name) else { continue }
            for (index, server) in live.servers.enumerated()
            where StickServer.number(of: server.configuration.name) != one
                && threads.connections(to: server.id) > 0
            {
                live.servers[index].sessions &+= 1
                isChanged = true
            }
        }
        if isChanged { publish() }
    }

    /// Client connections now, those of listeners that are no longer in the plan among them.
    var clients: Int {
        let count = (0..<Int32(listenerBook.span)).reduce(UInt64(0)) { sum, id in
            sum &+ threads.total { $0.value(.open, listener: id) }
        }
        return Int(clamping: count)
    }

    // MARK: Plans

    /// Makes a plan the current one; what it names and what goes on existing keeps its health and its counters.
    ///
    /// - Parameters:
    ///   - plan: The plan.
    ///   - fresh: Those of its listeners that may not be in the present one.
    /// - Returns: Why not; nil when it runs.
    func apply(_ plan: ProxyPlan, fresh: [PlannedListener]) -> String? {
        if let fault = plan.fault(in: fresh) { return fault }
        hostKeepAlive = KeepAliveOptions.Timing.ofHost() ?? hostKeepAlive
        let known = Dictionary(uniqueKeysWithValues: listeners.map { ($0.id, $0) })
        var next: [LiveListener] = []
        next.reserveCapacity(plan.listeners.count)
        var changed: Set<Int32> = []
        for (place, planned) in plan.listeners.enumerated() {
            giveWay(at: place)
            let id = listenerBook.number(for: planned.listener.name)
            let before = id.flatMap { known[$0] }
            if let before, before.planned == planned {
                next.append(before)
                continue
            }
            guard let id, let live = adopt(planned, id, known: before) else {
                takeBackNumbers()
                return "too many connections still use removed listeners or servers"
            }
            next.append(live)
            changed.insert(id)
        }
        if generation == 0 { for live in next { goOnCounting(live) } }
        // Only now that the plan is accepted: what the loops use may be replaced by it.
        for live in next where changed.contains(live.id) {
            live.stick = sticks.table(for: live.planned, serial: serial + 1)
        }
        sticks.keepOnly(plan.listeners, serial: serial + 1)
        let gone = Set(known.keys).subtracting(next.map(\.id))
        for live in listeners where gone.contains(live.id) { retiredListeners[live.id] = live.planned.listener }
        for live in next where changed.contains(live.id) { retiredListeners[live.id] = nil }
        unchecked.formUnion(changed.union(gone))
        retireNumbers(of: listeners.filter { changed.contains($0.id) || gone.contains($0.id) }, next, changed)
        listeners = next
        book = RuleBook(next, removed: retiredListeners, former: book)
        let shared: Set<String> = Set(next.lazy.filter(\.planned.listener.sticksTogether).map(\.planned.listener.name))
        for live in next { live.routing = Routing(live, book: book, shared: shared) }
        if services.link == nil, next.contains(where: \.planned.listener.hasService),
            let number: Int32 = serverBook.number(for: .service)
        {
            services.start(server: number)
        }
        generation = plan.generation
        plans += 1
        closeUnused(Set(listeners.flatMap(\.places)))
        notePlaces()
        settle(isLogged: false)
        publish()
        return nil
    }

    /// Lets the loops run now and then while thousands of listeners are gone through: they may share this processor.
    func giveWay(at place: Int) { if place % 256 == 255 { Pause.giveWay() } }

    /// Numbers of what has left the plan are free once nobody uses it any more.
    ///
    /// - Parameters:
    ///   - former: Listeners as they were that are gone or changed.
    ///   - next: All that there are now.
    ///   - changed: Which of these are new or changed.
    private func retireNumbers(of former: [LiveListener], _ next: [LiveListener], _ changed: Set<Int32>) {
        var kept: [Int32: Set<String>] = [:]
        for live in next where changed.contains(live.id) { kept[live.id] = Set(live.servers.map(\.configuration.name)) }
        for live in former {
            if kept[live.id] == nil { listenerBook.retire(live.planned.listener.name) }
            for server in live.servers where kept[live.id]?.contains(server.configuration.name) != true {
                serverBook.retire(ServerKey(listener: live.id, name: server.configuration.name))
                // No rule will name it any more, and the places that its last requests leave are nobody's.
                threads.places.refuseAnybody(server.id)
            }
        }
    }

    /// Takes the numbers back that a plan got which is not to be.
    private func takeBackNumbers() {
        listenerBook.keepOnly(Set(listeners.map(\.planned.listener.name)))
        var keys = Set<ServerKey>(minimumCapacity: places.count)
        for live in listeners {
            for server in live.servers { keys.insert(ServerKey(listener: live.id, name: server.configuration.name)) }
        }
        serverBook.keepOnly(keys.union([.service]))
    }

    private func notePlaces() {
        places.removeAll(keepingCapacity: true)
        observed = []
        for (listener, live) in listeners.enumerated() {
            for server in live.servers.indices {
                let id = live.servers[server].id
                places[id] = Place(listener: listener, server: server)
                if live.servers[server].configuration.observe != nil { observed.append(id) }
            }
        }
    }

    private func adopt(_ planned: PlannedListener, _ id: Int32, known: LiveListener?) -> LiveListener? {
        var servers: [LiveServer] = []
        for server in planned.listener.servers {
            guard let number = serverBook.number(for: ServerKey(listener: id, name: server.name)) else { return nil }
            let node: NodeCondition = planned.silent?[server.name] ?? planned.node(of: server.name)
            let before = known?.servers.first { $0.id == number }
            if before == nil { errors.clear(number) }
            var live = LiveServer(before, server, node, id: number, memory: planned.memories?[server.name])
            live.followSilence(in: planned)
            if let start = known?.planned.starts?[server.name], planned.starts?[server.name] ?? 0 > start {
                live.noteStart()
            }
            if isLeaving, let memory = planned.memories?[server.name], memory.isAbout(server) { live.recall(memory) }
            encrypt(&live, of: planned, before: before, known?.planned)
            live.way = before.map { $0.way &+ (live.isReached(as: $0) ? 0 : 1) } ?? 0
            if let before, planned.listener.endsSessionsOfReplacedServers, before.configuration.place != server.place {
                // Those at its former address would not be with all others.
                live.sessions = before.sessions &+ 1
            }
            servers.append(live)
        }
        let live = LiveListener(
            id: id,
            planned: planned,
            servers: servers,
            created: known?.created ?? Clock.monotonic(),
            host: hostKeepAlive
        )
        if let known { live.succeed(known) }
        live.encrypt(after: known)
        live.compileRules(known: known, cache: patterns)
        return live
    }

    private func closeUnused(_ wanted: Set<ListeningPlace>) {
        for (place, bind) in binds where !wanted.contains(place) {
            binds[place] = nil
            // The loops must have let go of them first; the next table tells them.
            closing.append((serial + 1, bind.sockets))
        }
    }

    /// Binds of the plan that nobody gave sockets for.
    var missingBinds: [ListeningPlace] {
        isLeaving ? [] : listeners.flatMap(\.places).filter { binds[$0] == nil }
    }

    // MARK: Publishing

    /// Builds a table of all that is known now and hands it to the loops.
    func publish() {
        serial += 1
        var builder = TableBuilder(
            listenerCount: listenerBook.span,
            serverCount: serverBook.span,
            alarm: errors.alarm,
            isLeaving: isLeaving,
            book: book
        )
        for (id, configuration) in retiredListeners { builder.addRemoved(id, configuration) }
        for live in listeners where live.image == nil { live.image = ListenerImage(live, errors: errors) }
        for (place, live) in listeners.enumerated() {
            giveWay(at: place)
            if let image = live.image, let routing = live.routing {
                builder.add(image, of: live.id, routing: routing, drain: drainingListeners[live.id])
            }
            for endpoint in isLeaving ? live.planned.awayBinds ?? [] : [] { builder.add(away: endpoint, of: live.id) }
            for place in live.places where live.planned.isHeld != true {
                guard let bind = binds[place] else { continue }
                if bind.probes != live.clientProbes {
                    for socket in bind.sockets { live.clientProbes.replace(on: socket) }
                    binds[place]?.probes = live.clientProbes
                }
                builder.add(live.bindEntry(at: place, id: bind.id), sockets: bind.sockets)
            }
        }
        builder.add(logs: logs.update(listeners, removed: retiredListeners, serial: serial))
        let table = builder.build(serial: serial)
        table.pointee.services = services.link
        tables.append((serial, table))
        threads.publish(table)
        announceLimits(builder.limits)
    }

    /// The newest table's serial.
    var publishedSerial: UInt64 { serial }

    /// The serial of the oldest table that a loop uses: it and all before it are taken over by every loop.
    var appliedSerial: UInt64 { threads.oldestInUse }

    /// Frees what no loop uses any more, given a recent `appliedSerial`.
    func tidy(oldest: UInt64) {
        while tables.count > 1, tables[0].serial < oldest {
            RouteTable.destroy(tables.removeFirst().table)
        }
        for entry in closing where entry.serial <= oldest {
            for number in entry.sockets { _ = haven_close(number) }
        }
        closing.removeAll { $0.serial <= oldest }
        sticks.tidy(oldest: oldest)
        logs.tidy(oldest: oldest)
        guard oldest >= serial else { return }
        // Only a new table lets go of a released listener's log targets.
        var releasesLog: Bool = false
        defer { if releasesLog { publish() } }
        for id in listenerBook.retired
        where threads.total({ $0.value(.open, listener: id) &+ $0.value(.routedStreams, listener: id) }) == 0 {
            for counters in threads.counters { counters.clear(listener: id) }
            retiredListeners[id] = nil
            logs.memory.shared.clear(listener: id)
            if logs.hasLog(id) { releasesLog = true }
            listenerBook.release(id)
        }
        for id in serverBook.retired
        where threads.total({ $0.value(.open, server: id) &+ $0.value(.idle, server: id) }) == 0
            && threads.places.used(id) == 0
        {
            for counters in threads.counters { counters.clear(server: id) }
            serverBook.release(id)
        }
    }

    /// Whether `tidy` has something to wait for.
    var isUntidy: Bool {
        tables.count > 1 || !closing.isEmpty || !listenerBook.retired.isEmpty || !serverBook.retired.isEmpty
    }
}
