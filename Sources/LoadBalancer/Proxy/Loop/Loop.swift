import CLinux
import LinuxIO
import Synchronization

/// One event loop: it dispatches events and drives connections and streams through their phases.
///
/// Each of its parts owns its state, and none refers back to the loop. The extensions are the steps of the state
/// machine; `Loop+Phases.swift` has the path of a request.
///
/// The loop lives behind one pointer and is mutated in place, so a request meets no exclusivity check, reference count
/// or allocation. Methods that only read are `mutating` too unless they are inlined, because the compiler might
/// otherwise copy the whole struct.
struct Loop {
    let thread: Int
    let threads: Int
    let counters: Counters
    /// Milliseconds of the monotonic clock at the start of this iteration.
    private(set) var now: Int64
    private(set) var routes: Routes

    let poller: SlotPoller
    var runQueue: RunQueue = RunQueue()
    var wheel: TimerWheel

    var slab: Slab
    var transport: Transport
    let acceptor: Acceptor
    var lease: LeaseWatch
    let http2: ContextPointer = HTTP2Context.create()

    var streams: StreamSlab
    var heads: HeadCodec = HeadCodec()
    let rules: RuleRunner = RuleRunner()
    let log: ExchangeLog
    let logger: AccessLogger

    var picker: ServerPicker
    let queues: WaitQueues
    let idle: IdleConnections = IdleConnections()
    let trusts: ReuseTrusts = ReuseTrusts()
    let shortSessions: ShortSessions = ShortSessions()
    let health: PassiveHealth

    /// Set before the thread starts.
    var memory: MemoryLimit = MemoryLimit(bytes: .max)
    /// See `InFlight.longestFinished`; each census takes it.
    var longestFinishedInDrain: Int64?

    private let mailbox: UnsafeMutablePointer<Mailbox>
    private let wakeUp: Int32
    /// Stands in until the control thread publishes a table.
    private let emptyTable: UnsafeMutablePointer<RouteTable>
    /// Whether the loop was woken in this iteration, perhaps for a census.
    private var wasWoken: Bool = false

    init(
        thread: Int,
        threads: Int,
        slots: Int,
        mailbox: UnsafeMutablePointer<Mailbox>,
        counters: Counters,
        ring: ExchangeRing,
        everyCounters: UnsafeMutablePointer<Counters>,
        loads: UnsafeMutablePointer<Acceptor.Load>,
        places: ServerPlaces,
        wakeUp: Int32,
        lease: LeaseWord?
    ) throws(SystemError) {
        guard let slab = Slab(capacity: slots), let streams = StreamSlab(capacity: slots) else {
            throw SystemError(call: "mmap", subject: "slab", code: ENOMEM)
        }
        self.slab = slab
        self.streams = streams
        self.thread = thread
        self.threads = threads
        self.mailbox = mailbox
        self.counters = counters
        self.wakeUp = wakeUp
        self.lease = LeaseWatch(lease)
        poller = try SlotPoller(wakeUp: wakeUp)
        now = Self.readClock()
        wheel = TimerWheel(now: now)
        transport = Transport(poller: poller, counters: counters.traffic)
        acceptor = Acceptor(loads: loads, counters: counters)
        log = ExchangeLog(counters: counters, ring: ring)
        logger = AccessLogger(thread: thread)
        queues = WaitQueues(places: places, thread: thread)
        health = PassiveHealth(counters: counters)
        let allCounters: UnsafeBufferPointer<Counters> = UnsafeBufferPointer(start: everyCounters, count: threads)
        picker = ServerPicker(thread: thread, seed: now, counters: allCounters, queues: queues, log: log, health)
        emptyTable = TableBuilder(listenerCount: 0, serverCount: 0, alarm: -1, isLeaving: false).build(serial: 0)
        routes = Routes(emptyTable)
    }

    mutating func run() {
        while !mailbox.pointee.stop.load(ordering: .relaxed) {
            let count: Int = awaitEvents()
            takeTable()
            if lease.hasJustEnded() { cutClientsOfVirtualIPs() }
            for index in 0..<count { dispatch(index) }
            // What is queued meanwhile waits for the next iteration, so that new events are not starved.
            for _ in 0..<runQueue.count {
                if let slot = runQueue.popFirst() { serve(slot) }
            }
            while let slot = wheel.next(now: now) { expire(slot) }
            if wasWoken { answerCensus() }
            if http2.pointee.hasWork { flushMultiplexers() }
            slab.recycle()
            counters.traffic.publish(.runQueue, runQueue.count)
        }
        destroy()
    }

    /// Milliseconds of the monotonic clock.
    private static func readClock() -> Int64 { haven_clock(CLOCK_BOOTTIME) / 1_000_000 }

    /// Waits for the events of the next iteration, sets its time, and returns their number.
    @inline(__always)
    private mutating func awaitEvents() -> Int {
        let end: Int64 = Self.readClock()
        counters.traffic.noteIteration(from: now, to: end)
        let count: Int = poller.wait(timeout: waitLimit(at: end))
        now = Self.readClock()
        return count
    }

    /// How long to wait for events, in milliseconds; -1 for no limit.
    private mutating func waitLimit(at clock: Int64) -> Int32 {
        if !runQueue.isEmpty { return 0 }
        var limit: Int64 = -1
        if let next = wheel.nextLook() { limit = max(0, next - clock) }
        if let check = lease.timeToNextCheck() { limit = limit < 0 ? check : min(limit, check) }
        return Int32(min(limit, 60_000))
    }

    private mutating func destroy() {
        closeAll()
        slab.recycle()
        slab.destroy()
        streams.destroy()
        HTTP2Context.destroy(http2)
        rules.destroy()
        logger.destroy()
        wheel.destroy()
        transport.destroy()
        heads.destroy()
        picker.destroy()
        idle.destroy()
        trusts.destroy()
        shortSessions.destroy()
        health.destroy()
        poller.destroy()
        RouteTable.destroy(emptyTable)
        mailbox.pointee.applied.store(.max, ordering: .releasing)
    }

    // MARK: Events

    @inline(__always)
    private mutating func dispatch(_ index: Int) {
        guard let slot = poller.deliver(index) else { return wake() }
        slot.pointee.served = UInt32(truncatingIfNeeded: now)
        serve(slot)
    }

    /// Continues with a slot after an event or its turn in the run queue.
    private mutating func serve(_ slot: SlotPointer) {
        switch slot.pointee.kind {
        case .free: break
        case .listener: acceptClients(slot)
        case .client: serveClient(slot)
        case .server: serveServer(slot)
        }
        if memory.isExceeded(by: transport.usedBytes) { shedMemory() }
    }

    /// A slot's deadline has passed.
    private mutating func expire(_ slot: SlotPointer) {
        switch slot.pointee.kind {
        case .free: break
        case .listener: if slot.has(.paused) { acceptClients(slot) }
        case .client: expireClient(slot)
        case .server: expireServer(slot)
        }
    }

    // MARK: Other threads

    private mutating func wake() {
        var count: UInt64 = 0
        _ = haven_read(wakeUp, &count, 8)
        queues.resumeGranted(&runQueue)
        wasWoken = true
        mailbox.pointee.beaten.store(mailbox.pointee.beat.load(ordering: .acquiring), ordering: .releasing)
        // The read above may have consumed the wake-up for a table published during this iteration.
        takeTable()
    }

    /// Moves on to the newest table, if there is one.
    private mutating func takeTable() {
        let address: UInt = mailbox.pointee.table.load(ordering: .acquiring)
        guard let table = UnsafePointer<RouteTable>(bitPattern: address), Routes(table) != routes else { return }
        let former: Routes = routes
        routes = Routes(table)
        trusts.update(routes, since: former)
        updateListeners()
        updateConnections(since: former)
        mailbox.pointee.applied.store(routes.serial, ordering: .releasing)
    }

    private mutating func answerCensus() {
        wasWoken = false
        guard let request = mailbox.pointee.census.withLock({ $0.request.take() }) else { return }
        // A table published before the request may have come after this iteration took its table.
        takeTable()
        let result: Census = takeCensus(request)
        mailbox.pointee.census.withLock { census in
            (census.answered, census.servers, census.clients) = (request.serial, result.servers, result.clients)
        }
        var one: UInt64 = 1
        _ = haven_write(routes.alarm, &one, 8)
    }
}
