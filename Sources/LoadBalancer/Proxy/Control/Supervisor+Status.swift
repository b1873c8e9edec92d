import Balancing
import CLinux
import LinuxIO
import LoadBalancerModel
import ProxyControl
import Statistics

extension Supervisor {
    /// What the proxy is doing now, with as many listeners as were asked for.
    func status(_ query: StatusQuery, holdsLease: Bool) -> ProxyStatus {
        var next = max(0, query.from ?? 0)
        var (reports, servers): ([ListenerStatus], Int) = ([], 0)
        while next < listeners.count, servers < query.servers ?? .max {
            reports.append(report(listeners[next]))
            servers += listeners[next].servers.count
            next += 1
        }
        var status = ProxyStatus(
            generation: generation,
            threads: threads.count,
            residentBytes: residentBytes(),
            connections: isLeaving ? clients : listeners.reduce(0) { $0 + connections(of: $1.id) },
            holdsLease: holdsLease,
            listeners: reports
        )
        if next < listeners.count { status.next = next }
        return status
    }

    private func connections(of listener: Int32) -> Int {
        Int(clamping: threads.total { $0.value(.open, listener: listener) })
    }

    private func report(_ live: LiveListener) -> ListenerStatus {
        var status = ListenerStatus(name: live.planned.listener.name)
        let id = live.id
        status.connections = connections(of: id)
        let fault: TLSFault? = live.encryption.first { $0.context == nil }?.fault
        (status.failure, status.missingFile) = (fault?.description, fault?.missing)
        status.accepted = threads.total { $0.value(.accepted, listener: id) }
        status.requests = threads.total { $0.value(.requests, listener: id) }
        status.handshakeFailures = threads.total { $0.value(.handshakeFailures, listener: id) }
        let unannounced = threads.total { $0.value(.unannounced, listener: id) }
        status.unannounced = unannounced > 0 ? unannounced : nil
        let shed = threads.total { $0.value(.resetForMemory, listener: id) }
        status.resetForMemory = shed > 0 ? shed : nil
        status.resetWithoutLease = threads.total { $0.value(.resetWithoutLease, listener: id) }
        logs.describe(listener: id, in: &status)
        status.answers = answers(ofListener: id)
        for reason in PickReason.allCases {
            let count = threads.total { $0.value(reason, picked: id) }
            if count > 0 { status.picks["\(reason)"] = count }
        }
        status.servers = live.servers.map { report($0, of: id) }
        if status.accepted > 0 || status.requests > 0 {
            status.figures = ListenerFigures(SnapshotBuilder(self).listener(live))
        }
        if live.planned.listener.sticksTogether, let writer = sticks.serverOfAll(status.name) {
            for (index, server) in live.servers.enumerated()
            where server.condition.isUsable && StickServer.number(of: server.configuration.name) == writer {
                status.servers[index].isWriter = true
            }
        }
        if live.isLimited {
            status.waiting = threads.places.waiting(at: id)
            status.queued = threads.total { $0.value(.queued, listener: id) }
        }
        return status
    }

    private func report(_ live: LiveServer, of listener: Int32) -> ServerReport {
        var report = ServerReport(
            name: live.configuration.name,
            status: live.condition.status,
            node: live.node,
            since: live.since,
            lastCheck: live.lastCheck
        )
        report.agentText = live.agentText
        report.memory = live.memory
        let id = live.id
        report.connections = Int(clamping: threads.connections(to: id))
        report.idleConnections = Int(clamping: threads.total { $0.value(.idle, server: id) })
        if let limit = live.limit {
            report.limit = threads.places.loadedLimit(id, of: listener) ?? limit
            report.places = threads.places.used(id)
            report.waiting = threads.places.waiting(for: id)
        }
        report.requests = threads.total { $0.value(.requests, server: id) }
        report.handshakeFailures = threads.total { $0.value(.handshakeFailures, server: id) }
        report.connectFailures = threads.total { $0.value(.connectFailures, server: id) }
        report.badResponses = threads.total { $0.value(.badResponses, server: id) }
        report.answers = answers(ofServer: id)
        return report
    }

    /// What the proxy answered a listener's clients itself, by reason.
    func answers(ofListener id: Int32) -> [String: UInt64] {
        var answers: [String: UInt64] = [:]
        for reason in AnswerReason.allCases {
            let count = threads.total { $0.value(reason, listener: id) }
            if count > 0 { answers["\(reason.name)"] = count }
        }
        return answers
    }

    /// The same of a server; nil for nothing, which is known at one look.
    func answers(ofServer id: Int32) -> [String: UInt64]? {
        guard threads.total({ $0.value(.answers, server: id) }) > 0 else { return nil }
        var answers: [String: UInt64] = [:]
        for reason in AnswerReason.allCases {
            let count = threads.total { $0.value(reason, server: id) }
            if count > 0 { answers["\(reason.name)"] = count }
        }
        return answers
    }
}

/// Resident memory of this process, from /proc/self/statm.
private func residentBytes() -> UInt64 {
    guard let file = try? Descriptor.open("/proc/self/statm", O_RDONLY), let bytes = try? file.read(upTo: 128)
    else { return 0 }
    let fields = String(decoding: bytes, as: UTF8.self).split(separator: " ")
    guard fields.count > 1, let pages = UInt64(fields[1]) else { return 0 }
    return pages * UInt64(sysconf(Int32(_SC_PAGESIZE)))
}
