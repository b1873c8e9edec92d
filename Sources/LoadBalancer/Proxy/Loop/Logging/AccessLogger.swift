import HTTP1
import Rules
import Synchronization

/// A loop's means to write access log lines and queue them for their targets.
struct AccessLogger {
    private let thread: Int
    private let line: BytePointer = .allocate(capacity: LogLimits.lineBytes)
    /// The value of the expression that was evaluated last.
    private let value: BytePointer = .allocate(capacity: LogLimits.valueBytes)
    private let calendar: LogCalendar = LogCalendar()
    private let facts: Unmanaged<ClientFacts> = .passRetained(ClientFacts())
    let sampler: UnsafeMutablePointer<LogSampler> = .allocate(capacity: 1)

    init(thread: Int) {
        self.thread = thread
        sampler.initialize(to: LogSampler(host: facts.takeUnretainedValue()))
    }

    func destroy() {
        line.deallocate()
        value.deallocate()
        calendar.destroy()
        sampler.deinitialize(count: 1).deallocate()
        facts.release()
    }

    // MARK: Expressions

    /// Makes a client the subject of the expressions that follow.
    func focus(on client: SlotPointer, _ routes: Routes, now: Int64) {
        facts.takeUnretainedValue().subject = ClientFacts.Subject(client: client, routes: routes, server: -1, now: now)
    }

    /// The value of an expression for the sampler's message; valid until the next call.
    func sample(_ index: Int, _ program: LogPointer) -> ByteView {
        guard let samples: LogSamples = program.pointee.samples?.takeUnretainedValue() else { return .empty }
        var writer: HeadWriter = HeadWriter(base: value, capacity: LogLimits.valueBytes)
        sampler.pointee.write(index, of: samples, limit: LogLimits.valueBytes, into: &writer)
        return ByteView(start: value, count: writer.count)
    }

    /// The `unique-id` of the request that the engine filtered last; valid until the next call.
    func uniqueID(_ engine: UnsafeMutablePointer<RuleEngine>) -> ByteView {
        var writer: HeadWriter = HeadWriter(base: value, capacity: LogLimits.valueBytes)
        engine.pointee.writeUniqueID(into: &writer)
        return ByteView(start: value, count: writer.count)
    }

    // MARK: Lines

    /// Writes and queues an entry; `failure` is the message for a connection that never became usable.
    func log(
        _ entry: UnsafePointer<LogEntry>,
        failure: StaticString?,
        _ program: LogPointer,
        _ routes: Routes,
        now: Int64
    ) {
        let text: ByteView = format(entry, failure: failure, program, routes, now: now)
        let record: LineRing.Record = LineRing.Record(
            time: entry.pointee.time,
            listener: entry.pointee.client.pointee.listener,
            pool: entry.pointee.pool,
            status: Int32(truncatingIfNeeded: entry.pointee.status)
        )
        program.pointee.shared.recent[thread].overwrite(record, text)
        let isRaised: Bool = program.pointee.separatesErrors && entry.pointee.isError
        for output in program.pointee.outputs {
            guard let header: MessageHeader = isRaised ? output.error : output.info else { continue }
            let limit: Int = min(output.length, header.longest &+ text.count &+ 1)
            let isQueued: Bool = output.queue.rings[thread].enqueue(record, limit: limit) { (target: BytePointer) in
                var out: LineWriter = LineWriter(base: target, capacity: limit &- 1)
                header.write(time: record.time, calendar, to: &out)
                out.append(text)
                target[out.count] = 0x0A
                return out.count &+ 1
            }
            if isQueued {
                output.queue.notify()
            } else {
                program.pointee.shared.addDropped(listener: record.listener)
                output.queue.signals.pointee.lastOverflow.store(now, ordering: .relaxed)
            }
        }
    }

    @inline(__always)
    private func format(
        _ entry: UnsafePointer<LogEntry>,
        failure: StaticString?,
        _ program: LogPointer,
        _ routes: Routes,
        now: Int64
    ) -> ByteView {
        let out: LineWriter = LineWriter(base: line, capacity: LogLimits.lineBytes)
        if program.pointee.isJSON {
            var json: JSONLine = JSONLine(out: out, entry: entry, program: program, calendar: calendar)
            json.write()
            return json.out.bytes
        }
        var text: TextLine = TextLine(out: out, entry: entry, program: program, calendar: calendar)
        if let failure {
            text.write(failure: failure)
            return text.out.bytes
        }
        if program.pointee.samples != nil {
            focus(on: entry.pointee.client, routes, now: now)
            sampler.pointee.begin()
        }
        text.write { sample($0, program) }
        return text.out.bytes
    }
}
