import LoadBalancerModel
import RuntimeAPI
import Statistics
import Testing

@Suite
struct DrainDisplayTests {
    private let servers: [TrackedServer] = ["a", "b", "c"].map { TrackedServer(listener: "web", server: $0) }

    /// The server `a` drains, `b` is ready, and `c` has been in maintenance for so many seconds.
    private func snapshot(since: Int64 = 0) -> ProxyStatistics {
        var snapshot = ProxyStatistics.example
        for (index, state) in [ServerAdminState.drain, .ready, .maint].enumerated() {
            snapshot.listeners[0].servers[index].details?.configuredState = state
            snapshot.listeners[0].servers[index][.currentSessions] = Int64(index)
            snapshot.listeners[0].servers[index][.lastChange] = since
        }
        return snapshot
    }

    @Test
    func `Only a draining server counts the other nodes, and never shows 0 if one is silent`() {
        func sessions(_ elsewhere: [TrackedServer: Int64]?) -> [Int64?] {
            DrainDisplay().adjusted(snapshot(), elsewhere: elsewhere).listeners[0].servers.map { $0[.currentSessions] }
        }
        #expect(sessions([servers[0]: 5, servers[1]: 5, servers[2]: 5]) == [5, 1, 2])
        #expect(sessions([:]) == [0, 1, 2] && sessions(nil) == [1, 1, 2])
        #expect(DrainDisplay().hasDrains(in: snapshot()) && !DrainDisplay().hasDrains(in: .example))
    }

    @Test
    func `A drain is mentioned until this node's script disables the server, or the time is over`() {
        var display = DrainDisplay()
        func status(_ snapshot: ProxyStatistics) -> String? {
            display.follow(snapshot)
            return display.adjusted(snapshot, elsewhere: [:]).listeners[0].servers[2][text: .status]
        }
        #expect(status(snapshot()) == "MAINT")
        display.note(.drain, of: servers[2])
        #expect(status(snapshot(since: 300)) == "MAINT (after DRAIN)")
        #expect(status(snapshot(since: 301)) == "MAINT")
        display.note(.drain, of: servers[2])
        display.note(.maint, of: servers[2])
        #expect(status(snapshot()) == "MAINT")
        display.note(.drain, of: servers[2])
        display.follow(.example)
        #expect(status(snapshot()) == "MAINT")
    }
}
