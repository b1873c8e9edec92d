import ConfigurationSchema
import Primitives
import RuleLanguage

/// What does not fit together about listeners that remember who goes where.
extension Findings {
    mutating func checkStickiness(_ listener: Listener, _ place: ConfigurationPlace) {
        if let counters: CounterTableSettings = listener.rules?.counterTable {
            check(counters, place.at("stick-table"))
        }
        if listener.rules?.balanceHash != nil, listener.balance != .roundRobin {
            add(place.at("balance-hash"), "balance-hash requires balance=roundrobin", remedy: "remove one of them")
        }
        if (listener.stick?.key == .rules) != (listener.rules?.stickRules != nil) {
            add(place.at("stick"), "the stick rules do not fit the stick table", remedy: "set stick again")
        }
        if let length: Int = listener.rules?.stickKeyBytes {
            checkRange(length, RuleLimits.counterKeyBytes, "len", place.at("stick-table"))
            if listener.stick?.key != .rules {
                let text: String = "a stick table of addresses has no len, and no type other than ip"
                add(place.at("stick-table"), text, remedy: "remove them, or store counters")
            }
        }
        guard let stick = listener.stick else { return }
        let table = place.at("stick-table")
        if let size = stick.size { checkRange(size, ConfigurationLimits.stickTableSize, "size", table) }
        if let expire = stick.expire { checkRange(expire, ConfigurationLimits.stickTableExpire, "expire", table) }
        if stick.key == .destination { checkOneServer(listener, place) }
    }

    private mutating func check(_ table: CounterTableSettings, _ place: ConfigurationPlace) {
        let times: ClosedRange<Milliseconds> = 1...Milliseconds.longest
        checkRange(table.size, RuleLimits.counterTableSize, "size", place)
        if let length: Int = table.keyBytes { checkRange(length, RuleLimits.counterKeyBytes, "len", place) }
        if let expire: Milliseconds = table.expire { checkRange(expire, times, "expire", place) }
        for column in table.columns where column.counter.isRate {
            checkRange(column.period ?? 0, times, "the period of \(column.counter.name)", place)
        }
    }

    /// Whoever sends everybody to one server for good reason must not end up with two of them, nor with a dead one.
    private mutating func checkOneServer(_ listener: Listener, _ place: ConfigurationPlace) {
        let field = place.at("stick")
        let addresses = Set(listener.binds.map(\.address))
        if addresses.count > 1, !addresses.allSatisfy(\.isUnspecified) {
            let what = "stick on dst sends all clients to one server, but several addresses may be on different nodes"
            add(field, what, remedy: "bind one address, a virtual IP")
        }
        if listener.rules?.useServer != nil {
            let what: String = "stick on dst sends all clients to one server, but use-server would send some to others"
            add(field, what, remedy: "remove one of them")
        }
        if listener.localBinds != nil {
            let what = "stick on dst sends all clients to one server, but every node has its own Unix socket"
            add(field, what, remedy: "bind only a virtual IP")
        }
        if listener.cookie != nil {
            let what = "stick on dst sends all clients to one server, but cookies would send some to other servers"
            add(field, what, remedy: "remove one of them")
        }
        if let server = listener.servers.first(where: { $0.host != nil }) {
            let what =
                "stick on dst sends all clients to one server, but \(server.placeText) may resolve to a "
                + "different one later"
            add(field, what, remedy: "use IP addresses for the servers")
        }
        for (index, server) in listener.servers.enumerated()
        where server.check == nil && server.agent == nil && server.track == nil {
            var own = place
            own.server = index
            own.label = "\(place.label), server \"\(server.name)\""
            let what = "stick on dst requires check, or all clients would stay with this server after it fails"
            add(own.at("check"), what, remedy: "add check")
        }
    }
}
