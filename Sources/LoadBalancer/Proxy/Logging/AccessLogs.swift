import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl

/// The control thread's part of access logging: the compiled settings of each listener, and the sinks they share.
final class AccessLogs {
    let memory: LogMemory
    /// Until when listeners without a target produce lines, for `haven lb log --follow`.
    var followedUntil: Instant?
    /// By listener number.
    private var logs: [Int32: ListenerLog] = [:]
    private var sinks: [LogDestination: LogSink] = [:]
    /// Why destinations have no sink.
    private var failures: [LogDestination: String] = [:]
    /// What the tables before `serial` still refer to.
    private var retired: [(serial: UInt64, logs: [ListenerLog], sinks: [LogSink])] = []
    private var lastID: UInt32 = 0

    init(threads: Int) throws(SystemError) { memory = try LogMemory(threads: threads) }

    /// The lines that targets did not get since the process started.
    var droppedLines: UInt64 { memory.shared.dropped(of: nil) }

    /// Returns the programs for the table with this serial, by listener number.
    func update(_ current: [LiveListener], removed: [Int32: Listener], serial: UInt64) -> [Int32: LogPointer] {
        let isFollowed: Bool = followedUntil != nil
        let listeners: [(Int32, Listener)] =
            current.filter { $0.planned.listener.accessLog != nil || isFollowed }.map { ($0.id, $0.planned.listener) }
            + removed.map { ($0.key, $0.value) }
        var former: [Int32: ListenerLog] = exchange(&logs, with: [:])
        let hadFailures: Bool = !exchange(&failures, with: [:]).isEmpty
        for (number, listener) in listeners
        where listener.accessLog?.targets != nil || (isFollowed && !listener.isPool) {
            if !hadFailures, former[number]?.matches(listener) == true {
                logs[number] = former.removeValue(forKey: number)
                continue
            }
            lastID &+= 1
            logs[number] = ListenerLog(listener, id: lastID, shared: memory.shared, queue: queue(for:))
        }
        if !former.isEmpty {
            let used: Set<LogDestination> = Set(logs.values.flatMap { $0.settings.targets ?? [] }.map(\.destination))
            let unused: [LogSink] = Set(sinks.keys).subtracting(used).compactMap { sinks.removeValue(forKey: $0) }
            retired.append((serial, Array(former.values), unused))
        }
        return logs.mapValues(\.program)
    }

    private func queue(for destination: LogDestination) -> LogQueue? {
        if let sink: LogSink = sinks[destination] { return sink.queue }
        do throws(SystemError) {
            let sink: LogSink = try LogSink(destination, memory: memory)
            try sink.start()
            sinks[destination] = sink
            return sink.queue
        } catch {
            failures[destination] = "log target \(destination): \(error)"
            return nil
        }
    }

    /// Sends an event to the syslog targets of these listeners, once to each target.
    ///
    /// Other targets and JSON logs are read as one request per line, and the journal has its own line.
    func write(_ line: ServerEvent.Line, for numbers: [Int32]) {
        var served: [LogTarget] = []
        for number in numbers {
            guard let log: ListenerLog = logs[number], log.settings.format != AccessLogSettings.json else { continue }
            let targets: [LogTarget] = (log.settings.targets ?? []).filter { !served.contains($0) }
            if !targets.isEmpty { write(line, to: targets, of: log, number: number) }
            served += targets
        }
    }

    private func write(_ line: ServerEvent.Line, to targets: [LogTarget], of log: ListenerLog, number: Int32) {
        let (level, text): ServerEvent.Line = line
        let origin: MessageHeader.Origin = MessageHeader.Origin(tag: log.settings.tag, listener: log.name)
        let time: Int64 = haven_clock(CLOCK_REALTIME) / 1000
        let calendar: LogCalendar = LogCalendar()
        var allocations: [UnsafeMutableBufferPointer<UInt8>] = []
        defer {
            calendar.destroy()
            for allocation in allocations { allocation.deallocate() }
        }
        func keep(_ text: String) -> ByteView {
            allocations.append(.allocate(capacity: text.utf8.count))
            _ = allocations[allocations.count - 1].initialize(fromContentsOf: text.utf8)
            return ByteView(allocations[allocations.count - 1])
        }
        for target in targets where target.destination.isSyslog && target.accepts(level) {
            let header: MessageHeader = MessageHeader(target, level: level, origin, keep: keep)
            let limit: Int = min(target.length ?? LogLimits.syslogBytes, LogLimits.lineBytes)
            let record: LineRing.Record = LineRing.Record(time: time, listener: number, pool: number, status: 0)
            let isQueued: Bool? = sinks[target.destination]?.enqueue(record, limit: limit) { (base: BytePointer) in
                var out: LineWriter = LineWriter(base: base, capacity: limit - 1)
                header.write(time: time, calendar, to: &out)
                out.append(keep(text))
                base[out.count] = 0x0A
                return out.count + 1
            }
            if isQueued != true { memory.shared.addDropped(listener: number) }
        }
    }

    /// Whether the newest table has a log for this listener number.
    func hasLog(_ number: Int32) -> Bool { logs[number] != nil }

    /// Frees what no loop uses, given the serial of the oldest table in use.
    func tidy(oldest: UInt64) {
        while let first = retired.first, first.serial <= oldest {
            for sink in retired.removeFirst().sinks { sink.close() }
        }
    }

    /// Takes over the descriptor of a log file.
    func adopt(_ offer: LogFileOffer?, descriptors: [Int32]) {
        var unused: ArraySlice<Int32> = descriptors[...]
        if let offer, let sink: LogSink = sinks[.file(path: offer.path)] {
            sink.offer(file: unused.popFirst(), failure: offer.failure)
        }
        for descriptor in unused { _ = haven_close(descriptor) }
    }

    /// Uses a file that this process has opened itself, when it runs without an agent.
    func adopt(_ file: LogFile) {
        adopt(file.offer, descriptors: file.descriptor.map { [Int32(haven_duplicate($0))] } ?? [])
    }

    /// Adds a listener's dropped lines and failing targets to its status.
    func describe(listener number: Int32, in status: inout ListenerStatus) {
        let dropped: UInt64 = memory.shared.dropped(of: number)
        status.droppedLogs = dropped > 0 ? dropped : nil
        let faults: [String] = (logs[number]?.settings.targets ?? []).compactMap { (target: LogTarget) in
            failures[target.destination] ?? sinks[target.destination]?.fault(now: Clock.monotonic())
        }
        status.logFaults = faults.isEmpty ? nil : faults
    }

    /// Lets the writers deliver the last lines; the loops must have ended.
    func stop() {
        let all: [LogSink] = Array(sinks.values) + retired.flatMap(\.sinks)
        (logs, sinks, retired) = ([:], [:], [])
        let deadline: Instant = Clock.monotonic() + LogLimits.lastFlush
        for sink in all { sink.close() }
        for sink in all { sink.waitForEnd(until: deadline) }
    }
}
