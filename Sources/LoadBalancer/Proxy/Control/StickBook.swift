import Balancing
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl

/// The stick tables of all listeners, as the control thread keeps them.
final class StickBook {
    private struct Entry {
        var table: UnsafeMutablePointer<StickTable>
        var settings: Stickiness
    }

    private var entries: [String: Entry] = [:]
    /// Tables that loops may use until they have moved on to the route table of that serial.
    private var retired: [(serial: UInt64, table: UnsafeMutablePointer<StickTable>)] = []
    /// What the agent said before it said what to listen on, so that the first client is known already.
    private var early: [StickBatch] = []

    deinit { for table in retired.map(\.table) + entries.values.map(\.table) { Self.free(table) } }

    private static func free(_ table: UnsafeMutablePointer<StickTable>) {
        table.pointee.destroy()
        table.deinitialize(count: 1)
        table.deallocate()
    }

    private static var now: Int64 { Clock.monotonic().nanoseconds / 1_000_000 }

    /// Finds or makes the table of a listener of the new plan.
    ///
    /// - Parameters:
    ///   - planned: The listener.
    ///   - serial: The next route table's.
    /// - Returns: The table; nil where the listener wants none, or there is no memory.
    func table(for planned: PlannedListener, serial: UInt64) -> UnsafeMutablePointer<StickTable>? {
        let name = planned.listener.name
        guard let settings = planned.listener.stick else { return nil }
        if entries[name]?.settings != settings { replace(name, settings, serial) }
        let table = entries[name]?.table
        table?.pointee.hold(under: planned.stickEpoch ?? 0)
        return table
    }

    private func replace(_ name: String, _ settings: Stickiness, _ serial: UInt64) {
        let size = settings.size ?? Stickiness.usualSize
        let seed = UInt64.random(in: 0 ... .max)
        guard let fresh = StickTable(size: size, expire: settings.lifetime?.count, seed: seed) else {
            return Journal.write("listener \(name): out of memory for its stick table")
        }
        let table = UnsafeMutablePointer<StickTable>.allocate(capacity: 1)
        table.initialize(to: fresh)
        if let former = entries[name] {
            // Of another kind it would remember other keys.
            if former.settings.key == settings.key { copy(former.table, to: table) }
            retired.append((serial, former.table))
        }
        for batch in early where batch.listener == name { table.pointee.merge(batch.records, now: Self.now) }
        early.removeAll { $0.listener == name }
        entries[name] = Entry(table: table, settings: settings)
    }

    private func copy(_ former: UnsafeMutablePointer<StickTable>, to table: UnsafeMutablePointer<StickTable>) {
        former.pointee.tellAll()
        while true {
            let records = former.pointee.takeChanges(ProxyLimits.stickEntriesAtOnce, now: Self.now)
            if records.isEmpty { break }
            table.pointee.merge(records, now: Self.now)
        }
        table.pointee.tellAll()
    }

    /// Forgets the tables of listeners that are no longer in the plan, or have none there.
    func keepOnly(_ listeners: [PlannedListener], serial: UInt64) {
        let names = Set(listeners.filter { $0.listener.stick != nil }.map(\.listener.name))
        for (name, entry) in entries where !names.contains(name) {
            entries[name] = nil
            retired.append((serial, entry.table))
        }
        early = []
    }

    /// The server that all clients of a listener go to; nil while there is none.
    func serverOfAll(_ listener: String) -> UInt64? {
        let server = entries[listener]?.table.pointee.find(.everybody, now: Self.now).server
        return server == StickServer.none ? nil : server
    }

    /// How full the tables are.
    var usage: [TableUsage] {
        entries.sorted { $0.key < $1.key }.map { name, entry in
            TableUsage(
                name: name,
                type: "ip",
                size: entry.settings.size ?? Stickiness.usualSize,
                used: entry.table.pointee.count
            )
        }
    }

    /// Frees what no loop uses any more.
    func tidy(oldest: UInt64) {
        for entry in retired where entry.serial <= oldest { Self.free(entry.table) }
        retired.removeAll { $0.serial <= oldest }
    }

    /// Takes in what other nodes and earlier processes know, and says what is new here.
    func exchange(_ update: StickUpdate) -> StickNews {
        for batch in update.batches.compactMap({ try? StickBatch(text: $0) }) {
            if let table = entries[batch.listener]?.table {
                merge(batch.records, into: table)
            } else if early.count < ProxyLimits.earlyStickBatches {
                early.append(batch)
            }
        }
        if update.wantsAll { for entry in entries.values { entry.table.pointee.tellAll() } }
        return StickNews(batches: entries.compactMap { news(of: $0, $1.table) })
    }

    private func merge(_ records: [StickRecord], into table: UnsafeMutablePointer<StickTable>) {
        var rest = records[...]
        while !rest.isEmpty {
            table.pointee.merge(Array(rest.prefix(ProxyLimits.stickEntriesAtOnce)), now: Self.now)
            rest = rest.dropFirst(ProxyLimits.stickEntriesAtOnce)
        }
    }

    private func news(of name: String, _ table: UnsafeMutablePointer<StickTable>) -> String? {
        var records: [StickRecord] = []
        while records.count + ProxyLimits.stickEntriesAtOnce <= StickBatch.most {
            let more = table.pointee.takeChanges(ProxyLimits.stickEntriesAtOnce, now: Self.now)
            if more.isEmpty { break }
            records += more
        }
        return records.isEmpty ? nil : StickBatch(listener: name, upTo: 0, records: records).text
    }
}
