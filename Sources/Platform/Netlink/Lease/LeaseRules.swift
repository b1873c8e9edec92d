internal import Primitives

/// The chains and rules of one table, in the order in which they are created.
///
/// In `nft` syntax, for IPv4 in the table `inet haven`; IPv6 and the table `arp haven` are alike:
///
///     chain arriving { type filter hook prerouting priority -310
///         ip daddr @virtual4 ip daddr != @held4 jump unheld_arriving
///         ip daddr @held4 ip daddr != @extended4 ip daddr != @untimed4 jump leased
///         ip daddr @extended4 jump in_overtime; ip daddr @untimed4 jump verify }
///     chain unheld_arriving { fib daddr type local drop; fib daddr . iif type local drop }
///     chain receiving { type filter hook input priority -310; ip daddr @virtual4 ip daddr != @held4 drop }
///     chains leaving (postrouting), unheld_leaving and sending (output): the same for saddr, at priority 310
///     chain leased { jump verify; 0 != @lease drop }; chain in_overtime: the same for @overtime
///     chain verify { IDENTITY != @rule_identity meta mark set IDENTITY jump unknown }
///     chain unknown { 0 != @rule_identity add @rule_identity { meta mark } add @rule_identity { 0 }; drop }
///     chain renewals { type filter hook prerouting priority -1000
///         iif lo ip protocol 253 ip saddr TOKEN jump renew
///         iif lo ip protocol 253 ip saddr 127.0.0.0 0 @overtime update @overtime { 0 timeout OVERTIME } drop }
///     chain renew { jump verify
///         ip id 0 add @tickets { ip daddr timeout 20ms } drop; one such rule for each lifetime
///         ip daddr != @tickets drop
///         ip id 440 update @lease { 0 timeout 440ms } update @overtime { 0 timeout max(440ms, OVERTIME) } drop;
///             one such rule for each duration
///         drop }
///
/// Arriving packets are checked before connection tracking and address translation, leaving ones after it: an
/// established connection has no way around, nor has one that is forwarded into a container. `type local` lets a node
/// that only forwards for an address of another node do so. ARP from the network is not filtered, so that every node
/// learns of a new owner.
///
/// In Linux 6.1 and earlier, `type local` misses the addresses of a VRF. So held addresses are filtered without it,
/// and the others also by their interface and at the local hooks.
struct LeaseRules {
    /// A chain; only base chains have a hook.
    struct Chain {
        let name: String
        let hook: (number: UInt32, priority: Int32)?
        var rules: [FilterExpressions] = []
    }

    private(set) var chains: [Chain] = []
    private let family: FilterBatch.Family

    /// The durations that a renewal can have, ascending: a rule's timeout is a constant.
    ///
    /// They lie closest below the leases of the three profiles: 112 ms, 480 ms and 2.4 s.
    static let durations: [Duration] = [
        20, 40, 50, 60, 70, 80, 120, 160, 200, 240, 280, 320, 360, 400, 440, 640, 960, 1280, 1600, 1920, 2080, 2240,
    ].map { .milliseconds($0) }

    /// - Parameters:
    ///   - family: The table's family.
    ///   - token: What renewal packets for this table carry.
    ///   - overtime: How long the extended addresses answer at least after a renewal, also one by the guard.
    init(_ family: FilterBatch.Family, token: [UInt8], overtime: Duration = .zero) {
        self.family = family
        addCopyCheck()
        for (name, timer) in [("leased", LeaseTables.lease(family)), ("in_overtime", LeaseTables.overtime(family))] {
            chain(name)
            rule { $0.jump(to: "verify") }
            rule { rule in
                rule.loadZero()
                rule.lookUp(timer, inverted: true)
                rule.drop()
            }
        }
        addRenewal(overtime: overtime)
        addRenewalHook(token, overtime: overtime)
        if family == .arp { addARPFilter() } else { addIPFilter() }
    }

    var ruleCount: Int { chains.reduce(0) { $0 + $1.rules.count } }

    /// Drops every packet if these rules were loaded from a saved ruleset.
    ///
    /// The first packet records the rule's identity in `rule_identity`, and a zero that closes the set. A saved ruleset
    /// restores both elements, but its rule has another identity.
    private mutating func addCopyCheck() {
        let original: LeaseTables.Set = LeaseTables.original(family)
        chain("unknown")
        rule { rule in
            rule.loadZero()
            rule.lookUp(original, inverted: true)
            rule.loadMark()
            rule.insert(into: original)
            rule.loadZero()
            rule.insert(into: original)
        }
        rule { $0.drop() }
        chain("verify")
        rule { rule in
            rule.loadRuleIdentity()
            rule.lookUp(original, inverted: true)
            rule.storeMark()
            rule.jump(to: "unknown")
        }
    }

    private mutating func addRenewal(overtime: Duration) {
        let layout: RenewalPacket.Layout = RenewalPacket.Layout(family)
        let tickets: LeaseTables.Set = LeaseTables.tickets(family)
        let timers: [(LeaseTables.Set, Duration)] = [
            (LeaseTables.overtime(family), overtime), (LeaseTables.lease(family), .zero),
        ]
        chain("renew")
        rule { $0.jump(to: "verify") }
        for lifetime in TicketLifetime.allCases {
            renewalRule { rule in
                rule.loadNetwork(offset: layout.duration, length: 2)
                rule.isEqual(RenewalPacket.Kind.ticketRequest(lifetime).field)
                rule.loadNetwork(offset: layout.ticket, length: 4)
                rule.insert(into: tickets, timeout: lifetime.duration)
                rule.drop()
            }
        }
        renewalRule { rule in
            rule.loadNetwork(offset: layout.ticket, length: 4)
            rule.lookUp(tickets, inverted: true)
            rule.drop()
        }
        for duration in Self.durations {
            renewalRule { rule in
                rule.loadNetwork(offset: layout.duration, length: 2)
                rule.isEqual(RenewalPacket.Kind.renewal(duration).field)
                rule.loadZero()
                // An element is listed with the timeout that it was created with, and newer kernels refuse to load
                // one that expires later than that. So it is created with the longest, which is corrected at once.
                for (timer, least) in timers {
                    rule.insert(into: timer, timeout: Self.durations.last.map { max($0, least) })
                    rule.insert(into: timer, timeout: max(duration, least), refreshes: true)
                }
                rule.drop()
            }
        }
        rule { $0.drop() }
    }

    /// Appends a rule that reads a renewal packet; `nft` types its fields only after a test of the protocol.
    private mutating func renewalRule(_ fill: (inout FilterExpressions) -> Void) {
        let isIP: Bool = family == .inet
        rule { rule in
            if isIP { rule.isProtocol(.v4) }
            fill(&rule)
        }
    }

    /// Takes renewal packets before defragmentation (-400), connection tracking, routing and the usual filter chains.
    private mutating func addRenewalHook(_ token: [UInt8], overtime: Duration) {
        let timer: LeaseTables.Set = LeaseTables.overtime(family)
        // NF_INET_PRE_ROUTING and NF_ARP_IN are both 0.
        chain("renewals", hook: (0, -1000))
        packetRule(token) { $0.jump(to: "renew") }
        // The guard needs no ticket, because it only prolongs a timer that still runs.
        packetRule(RenewalPacket.guardToken) { rule in
            rule.loadZero()
            rule.lookUp(timer)
            rule.insert(into: timer, timeout: max(overtime, Self.durations[0]), refreshes: true)
            rule.drop()
        }
        packetRule(RenewalPacket.guardToken) { $0.drop() }
    }

    /// Appends a rule for the renewal packets that carry a token.
    private mutating func packetRule(_ token: [UInt8], _ fill: (inout FilterExpressions) -> Void) {
        let family: FilterBatch.Family = family
        rule { rule in
            rule.isFromLoopback()
            if family == .inet {
                rule.isProtocol(.v4)
                rule.loadNetwork(offset: 9, length: 1)
                rule.isEqual([RenewalPacket.ipProtocol])
            }
            rule.loadNetwork(offset: RenewalPacket.Layout(family).token, length: 4)
            rule.isEqual(token)
            fill(&rule)
        }
    }

    private mutating func addARPFilter() {
        chain("leaving", hook: (1, 310))
        filter(LeaseTables.arp) { $0.loadNetwork(offset: 14, length: 4) }
    }

    private mutating func addIPFilter() {
        for isLeaving in [false, true] {
            let (name, priority): (String, Int32) = isLeaving ? ("leaving", 310) : ("arriving", -310)
            let families: [LeaseTables.AddressSets] = [LeaseTables.ipv4, LeaseTables.ipv6]
            chain("unheld_\(name)")
            for onInterface in [false, true] {
                rule { rule in
                    rule.isLocal(source: isLeaving, onInterface: onInterface)
                    rule.drop()
                }
            }
            chain(isLeaving ? "sending" : "receiving", hook: (isLeaving ? 3 : 1, priority))
            for sets in families { filterUnheld(sets) { $0.loadAddress(sets.family, source: isLeaving) } }
            chain(name, hook: (isLeaving ? 4 : 0, priority))
            for sets in families {
                filter(sets, unheld: "unheld_\(name)") { $0.loadAddress(sets.family, source: isLeaving) }
            }
        }
        // The kernel advertises an address of its own from that address. `nft` 1.0.6 cannot load a lookup of
        // the target field.
        filter(LeaseTables.ipv6) { rule in
            rule.isProtocol(.v6)
            rule.isNeighbourAdvertisement()
            rule.loadNetwork(offset: 8, length: 16)
        }
    }

    /// Drops packets of a virtual address that is not held, and those of a held one whose timer has run out.
    private mutating func filter(
        _ sets: LeaseTables.AddressSets,
        unheld chain: String? = nil,
        loadAddress: (inout FilterExpressions) -> Void
    ) {
        filterUnheld(sets, by: chain, loadAddress: loadAddress)
        rule { rule in
            loadAddress(&rule)
            rule.lookUp(sets.held)
            for exempt in [sets.extended, sets.untimed] { rule.lookUp(exempt, inverted: true) }
            rule.jump(to: "leased")
        }
        for (exempt, check) in [(sets.extended, "in_overtime"), (sets.untimed, "verify")] {
            rule { rule in
                loadAddress(&rule)
                rule.lookUp(exempt)
                rule.jump(to: check)
            }
        }
    }

    /// Drops packets of a virtual address that is not held, or has a chain decide on them.
    private mutating func filterUnheld(
        _ sets: LeaseTables.AddressSets,
        by chain: String? = nil,
        loadAddress: (inout FilterExpressions) -> Void
    ) {
        rule { rule in
            loadAddress(&rule)
            rule.lookUp(sets.virtual)
            rule.lookUp(sets.held, inverted: true)
            if let chain { rule.jump(to: chain) } else { rule.drop() }
        }
    }

    private mutating func chain(_ name: String, hook: (number: UInt32, priority: Int32)? = nil) {
        chains.append(Chain(name: name, hook: hook))
    }

    /// Appends a rule to the latest chain.
    private mutating func rule(_ fill: (inout FilterExpressions) -> Void) {
        var expressions: FilterExpressions = FilterExpressions()
        fill(&expressions)
        chains[chains.count - 1].rules.append(expressions)
    }
}
