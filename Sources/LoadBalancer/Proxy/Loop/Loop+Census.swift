import CLinux
import ProxyControl
import Synchronization

/// A count of the work in flight that the control thread asks of one loop during a drain.
struct Census: Sendable {
    /// What to count.
    struct Request: Sendable {
        var serial: UInt64
        var servers: Set<Int32>
        /// Servers whose sessions are cut once they have been quiet for so many milliseconds.
        var cuts: [Int32: Int64]
        /// The draining addresses, with port 0.
        var addresses: [ClientAddress]
        /// Changes with `addresses`, and is never 0; see `Slot.drainMark`.
        var mark: Int16
        var closesIdle: Bool
    }

    /// The request that the loop has not taken yet.
    var request: Request?
    /// The serial of the request that the counts answer.
    var answered: UInt64 = 0
    var servers: [Int32: InFlight] = [:]
    var clients: InFlight = InFlight()
}

/// Counting what is in flight. A loop scans its slots only on request, so the request path keeps no such counts.
extension Loop {
    /// Answers the control thread's request, if there is one.
    mutating func takeCensus() {
        wasWoken = false
        guard let request = mailbox.pointee.census.withLock({ $0.request.take() }) else { return }
        // A table published before the request may have come after this pass took its table.
        takeTable()
        var servers: [Int32: InFlight] = [:]
        var clients: InFlight = InFlight()
        for index in 0..<slab.high {
            let slot: SlotPointer = slab.slot(at: index)
            guard slot.pointee.kind == .client else { continue }
            if slot.pointee.notes.isOpen, request.servers.contains(slot.pointee.server), let load = inFlight(slot) {
                if let least = request.cuts[slot.pointee.server], load.sessions == 0, load.quiet ?? -1 >= least {
                    cut(slot, .serverLeft)
                    continue
                }
                servers[slot.pointee.server, default: InFlight()].add(load)
            }
            guard usesDrainingAddress(slot, request) else { continue }
            if let load = inFlight(slot) {
                clients.add(load)
                if !slot.pointee.flags.contains(.responseStarted) { slot.pointee.flags.remove(.keepAlive) }
            } else if request.closesIdle, slot.pointee.phase == .head {
                closeClient(slot)
            }
        }
        mailbox.pointee.census.withLock { [servers, clients] census in
            (census.answered, census.servers, census.clients) = (request.serial, servers, clients)
        }
        var one: UInt64 = 1
        if let table { _ = haven_write(table.pointee.alarm, &one, 8) }
    }

    private func usesDrainingAddress(_ client: SlotPointer, _ request: Census.Request) -> Bool {
        if request.addresses.isEmpty { return false }
        if abs(client.pointee.drainMark) != request.mark {
            let own: ClientAddress? = ClientAddress(ownEndOf: client.pointee.fd)?.host
            client.pointee.drainMark = own.map(request.addresses.contains) == true ? request.mark : -request.mark
        }
        return client.pointee.drainMark > 0
    }

    /// The work of one client; nil for an idle HTTP connection.
    private func inFlight(_ client: SlotPointer) -> InFlight? {
        let age: Int64 = now - client.pointee.notes.begun
        switch client.pointee.phase {
        case .tunnel: return session(client, age: age)
        case _ where !client.pointee.flags.contains(.http): return InFlight(sessionQuiet: age, isBusy: true)
        case .head where !client.pointee.flags.contains(.headStarted) && client.pointee.input.isEmpty:
            let idle: Int64 = age - Int64(max(0, client.pointee.notes.answered))
            let isFresh: Bool = !client.pointee.flags.contains(.reused)
            let isExpected: Bool = idle < (isFresh ? DrainLimits.freshConnection : DrainLimits.activeKeepAlive)
            return isExpected || hasUndeliveredBytes(client) ? InFlight(requestAge: idle) : nil
        case .lingering: return hasUndeliveredBytes(client) ? InFlight(requestAge: age) : nil
        default: return InFlight(requestAge: age)
        }
    }

    /// The proxy does not know a session's protocol, so it judges by which side sent last, and when.
    private func session(_ client: SlotPointer, age: Int64) -> InFlight {
        let moment: UInt32 = UInt32(truncatingIfNeeded: now)
        let server: SlotPointer = client.pointee.peer ?? client
        let quiet: Int64 = min(age, Int64(min(moment &- client.pointee.served, moment &- server.pointee.served)))
        let awaitsAnswer: Bool = client.pointee.sentLast && quiet < DrainLimits.answerWait
        let isOpening: Bool = age < DrainLimits.freshConnection && quiet < DrainLimits.activeSession
        return InFlight(sessionQuiet: quiet, isBusy: awaitsAnswer || isOpening)
    }

    /// Whether the kernel holds bytes that the client has not acknowledged.
    private func hasUndeliveredBytes(_ client: SlotPointer) -> Bool {
        // `struct tcp_info` as 32-bit words. The C library's version ends before `tcpi_notsent_bytes`.
        let (unacknowledged, notSent): (Int, Int) = (6, 36)
        var info: InlineArray<37, UInt32> = InlineArray(repeating: 0)
        let result: Int32 = withUnsafeMutableBytes(of: &info) { raw in
            var length: socklen_t = socklen_t(raw.count)
            return getsockopt(client.pointee.fd, Int32(IPPROTO_TCP), TCP_INFO, raw.baseAddress, &length)
        }
        return result == 0 && (info[unacknowledged] > 0 || info[notSent] > 0)
    }
}

extension ClientAddress {
    /// The address without the port; an IPv4 address also where an IPv6 socket shows it as mapped.
    var host: ClientAddress {
        var host: ClientAddress = self
        host.port = 0
        let low: UInt64 = UInt64(bigEndian: bytes.1)
        if isV6, bytes.0 == 0, low >> 32 == 0xFFFF { (host.bytes, host.isV6) = (((low << 32).bigEndian, 0), false) }
        return host
    }
}
