package import Primitives

/// Decides from probes whether this node is cut off from one network of virtual IPs.
///
/// Nodes probe the addresses that others hold. Silence does not show which end is at fault, so both then probe
/// *references*: their peers and other neighbours. See docs/internals/scheduler.md.
package struct ReachabilityCore {
    package enum Holder: Hashable, Sendable {
        /// This node answers for the address.
        case this
        case peer(NodeID)
        /// No answer is expected at present.
        case absent
    }

    package enum Verdict: Hashable, Sendable {
        /// Neither the address nor a reference has answered lately.
        case uncertain
        /// This node cannot take the address over.
        case cutOff
        /// This node holds the address, and the network does not reach it.
        case unreachable
        /// This node reaches the network but not the address, and that has moved nothing.
        case undecided
    }

    package struct Input {
        package var holders: [IPAddress: Holder] = [:]
        /// The peers' own addresses in this network.
        package var peers: [NodeID: IPAddress] = [:]
        /// Hosts outside this node that it has talked to, the most recent first.
        package var neighbours: [IPAddress] = []
        /// The addresses that have answered since the last round.
        package var answers: Set<IPAddress> = []
        /// The addresses whose probes had to wait for the packet budget.
        package var undecided: Set<IPAddress> = []
        /// The peers' recent reports.
        package var reports: [IPAddress: [NodeID: ProbeReport]] = [:]

        package init() {}
    }

    package struct Output: Sendable {
        package var probes: [IPAddress] = []
        package var reports: [ProbeReport] = []
        package var verdicts: [IPAddress: Verdict] = [:]

        package init() {}
    }

    private struct Record {
        var holder: Holder = .absent
        /// The nodes on which the address has ever answered a probe.
        var provenHolders: Set<Holder> = []
        var probedInRound: Int = 0
        var isAnswered: Bool = false
        /// Whether the holder reports that it answers; an assigned address may still wait for its start.
        var isHeld: Bool = false
        var misses: Int = 0
        /// Rounds in a row in which the address failed although the network worked.
        var strikes: Int = 0
        /// Set if the address alone failed here, until it answers somewhere, or it would circle among the nodes.
        var isFiltered: Bool = false
    }

    /// The time for a probe's answer, from the end of one round to the start of the next.
    package static let interval: Duration = .milliseconds(450)
    /// The most probes of virtual IPs in a round, and of references.
    private static let probesPerRound: Int = 3
    /// The rounds after which a failure counts.
    private static let fall: Int = 3
    /// A node without the address waits longer, because it may first need references from the holder.
    private static let idleFall: Int = 7
    private static let undecidedAfter: Int = 12

    private var records: [IPAddress: Record] = [:]
    private var round: Int = 0
    private var references: [IPAddress] = []
    private var silentRounds: Int = 0

    /// Whether references are being probed.
    package private(set) var isTroubled: Bool = false

    package init() {}

    /// Forgets the failures, but not that probes can pass.
    package mutating func reset() {
        records = records.mapValues { Record(provenHolders: $0.provenHolders) }
        (references, silentRounds, isTroubled) = ([], 0, false)
    }

    /// Takes the answers to the last round's probes, and begins the next round.
    package mutating func advance(_ input: Input) -> Output {
        let reached: [IPAddress] = references.filter(input.answers.contains)
        let isDecided: Bool = references.isEmpty || !input.undecided.isSuperset(of: references)
        if isDecided { silentRounds = isTroubled && reached.isEmpty ? silentRounds + 1 : 0 }
        records = records.filter { input.holders[$0.key] != nil }
        // With many addresses, the failures of the others would outlast a repair by several rounds.
        if records.contains(where: { $1.misses > 0 && $1.holder == input.holders[$0] && input.answers.contains($0) }) {
            for address in records.keys { records[address]?.strikes = 0 }
        }
        var output: Output = Output()
        let hosts: [IPAddress] = Array(input.neighbours.prefix(ProbeReport.mostHosts))
        isTroubled = false
        for (address, holder) in input.holders {
            var record: Record = records[address] ?? Record()
            defer { records[address] = record }
            let reports: [NodeID: ProbeReport] = input.reports[address] ?? [:]
            let isDoubted: Bool = reports.values.contains { $0.result == .unanswered || $0.result == .unreachable }
            if exchange(&record.holder, with: holder) != holder {
                (record.strikes, record.probedInRound, record.isAnswered) = (0, 0, false)
            }
            let result: ProbeReport.Result?
            if holder == .this {
                output.verdicts[address] = judgeOwn(&record, reports, input)
                result = isDoubted ? .holding : nil
            } else {
                record.isHeld = reports.values.contains { $0.result == .holding }
                if !record.isHeld { record.strikes = 0 }
                if !input.undecided.contains(address) {
                    count(&record, isAnswered: input.answers.contains(address), reachesNetwork: !reached.isEmpty, input)
                }
                output.verdicts[address] = judgeOther(record)
                result = Self.result(of: record, isDoubted: isDoubted || record.isHeld)
            }
            if let result { output.reports.append(ProbeReport(address: address, result: result, hosts: hosts)) }
            if result == .holding || record.misses > 0 { isTroubled = true }
        }
        round += 1
        references = isTroubled ? nextReferences(reached: reached, input) : []
        output.probes = nextAddresses() + references
        return output
    }

    private func count(_ record: inout Record, isAnswered: Bool, reachesNetwork: Bool, _ input: Input) {
        guard case .peer(let node) = record.holder else {
            if reachesNetwork { record.misses = 0 }
            return
        }
        guard record.probedInRound == round, round > 0 else { return }
        record.isAnswered = isAnswered
        if isAnswered { record.provenHolders.insert(record.holder) }
        // A holder outside this subnet may be reached by routing.
        let isExpected: Bool =
            record.provenHolders.contains(record.holder) || record.provenHolders.contains(.this)
            || !record.provenHolders.isEmpty && input.peers[node] != nil
        if isAnswered || !isExpected {
            (record.misses, record.strikes, record.isFiltered) = (0, 0, false)
        } else {
            record.misses += 1
            record.strikes = reachesNetwork && record.isHeld ? record.strikes + 1 : 0
        }
    }

    private func judgeOther(_ record: Record) -> Verdict? {
        if record.isFiltered { return .cutOff }
        guard record.misses > 0, silentRounds > 0 else {
            return record.strikes >= Self.undecidedAfter ? .undecided : nil
        }
        return record.misses >= Self.idleFall && silentRounds >= Self.fall ? .cutOff : .uncertain
    }

    private static func result(of record: Record, isDoubted: Bool) -> ProbeReport.Result? {
        if record.isAnswered { return isDoubted ? .answered : nil }
        guard record.holder != .absent, record.misses > 0 else { return nil }
        // The first miss is no strike, because no reference was probed with it.
        return record.strikes >= fall - 1 ? .unreachable : .unanswered
    }

    /// A holder yields only to a peer that reaches the network, and never while another peer reaches the address.
    private func judgeOwn(_ record: inout Record, _ reports: [NodeID: ProbeReport], _ input: Input) -> Verdict? {
        let accusers: [NodeID] = reports.filter { $0.value.result == .unreachable }.map(\.key)
        guard !accusers.isEmpty, !reports.values.contains(where: { $0.result == .answered }) else {
            (record.misses, record.strikes, record.isFiltered) = (0, 0, false)
            return nil
        }
        let isConfirmed: Bool =
            accusers.count > 1 || accusers.compactMap { input.peers[$0] }.contains(where: input.answers.contains)
        record.strikes = isConfirmed ? record.strikes + 1 : 0
        let isDeaf: Bool = silentRounds >= Self.fall
        guard isDeaf || record.strikes > Self.fall else { return nil }
        // The verdict must outlast the move, or a location preference would bring the address back.
        record.provenHolders.insert(.this)
        (record.misses, record.isFiltered) = (Self.idleFall, !isDeaf)
        return .unreachable
    }

    /// Takes the addresses in turn, but first those that are about to be reported as unreachable.
    private mutating func nextAddresses() -> [IPAddress] {
        func rank(_ record: Record) -> Int {
            let isUrgent: Bool = record.isHeld && record.misses > 0 && record.strikes < Self.fall - 1
            // While no reference answers, they would stay urgent, and the others would never be probed.
            return isUrgent && silentRounds == 0 ? record.probedInRound - round - 1 : record.probedInRound
        }
        let due: [IPAddress] = records.filter { $1.holder != .this && $1.holder != .absent }
            .sorted { (rank($0.value), $0.key) < (rank($1.value), $1.key) }.prefix(Self.probesPerRound).map(\.key)
        for address in due { records[address]?.probedInRound = round }
        return due
    }

    /// Keeps one reference that answers, a peer if possible, and tries the others in turn.
    private func nextReferences(reached: [IPAddress], _ input: Input) -> [IPAddress] {
        let peers: [IPAddress] = input.peers.values.sorted()
        let kept: [IPAddress] = Array((reached.filter(peers.contains) + reached).prefix(1))
        let shared: [IPAddress] = input.holders.keys.compactMap { input.reports[$0] }.flatMap(\.values)
            .flatMap(\.hosts).sorted()
        var seen: Set<IPAddress> = Set(kept).union(input.holders.keys)
        let others: [IPAddress] = (peers + input.neighbours.prefix(ProbeReport.mostHosts) + shared).filter {
            seen.insert($0).inserted
        }
        let count: Int = min(Self.probesPerRound - kept.count, others.count)
        let first: Int = (kept.isEmpty ? silentRounds : round) * count
        return kept + (0..<count).map { others[(first + $0) % others.count] }
    }
}
