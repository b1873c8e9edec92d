import ClusterModel
import Primitives

/// The changes of the configuration that operators were promised; each sets a node attribute of its own.
struct ChangeLedger: Sendable {
    private struct Entry: Sendable {
        let attribute: String
        /// The hosts whose status has shown it.
        var holders: Set<Int>
        /// Whether the guarantees let the cluster discard it, and whether it must then save it.
        var mayBeDiscarded: Bool = false
        var mustBeSaved: Bool = true
    }

    private var entries: [Entry] = []
    private var count: Int = 0
    /// The hosts without which a majority has started or a pair has written, and which have not been back since.
    private var leftBehind: Set<Int> = []

    mutating func nextAttribute() -> String {
        count += 1
        return "change-\(count)"
    }

    /// Records a change that a host has acknowledged; `splits` is whether the set-up lets both sides of a split change.
    ///
    /// `isStale` is whether the host was declared off, so that another side has continued without it.
    mutating func acknowledge(_ attribute: String, on index: Int, splits: Bool, isStale: Bool) {
        let rivals: [Int] = entries.indices.filter { !entries[$0].holders.contains(index) }
        var entry: Entry = Entry(
            attribute: attribute,
            holders: [index],
            mayBeDiscarded: isStale || leftBehind.contains(index)
        )
        if splits || isStale, !rivals.isEmpty {
            for rival in rivals { entries[rival].mayBeDiscarded = true }
            entry.mayBeDiscarded = true
        }
        entries.append(entry)
    }

    /// Notes which changes the status of a host shows.
    mutating func see(on index: Int, _ configuration: @autoclosure () -> ClusterConfiguration) {
        for place in entries.indices where !entries[place].holders.contains(index) {
            if configuration().has(entries[place].attribute) { entries[place].holders.insert(index) }
        }
    }

    /// The site continues with these hosts, and so without the changes that none of them has.
    mutating func forfeit(unlessOn hosts: [Int]) {
        for place in entries.indices where entries[place].holders.isDisjoint(with: hosts) {
            entries[place].mayBeDiscarded = true
        }
    }

    /// A majority with fence devices may start without the changes of the rest, even those that they accept later.
    mutating func noteMajority(_ hosts: [Int], of members: [Int]) {
        forfeit(unlessOn: hosts)
        leftBehind = Set(members).subtracting(hosts)
    }

    /// A primary on one side of an unfenced pair outranks the changes of a stopped peer, even those that it accepts later.
    mutating func notePrimary(among hosts: [Int], without stopped: [Int]) {
        forfeit(unlessOn: hosts)
        leftBehind.formUnion(stopped)
    }

    /// The nodes of an unfenced pair hear each other again.
    mutating func noteReunion() { leftBehind = [] }

    /// The disk of a host is lost or reverted.
    mutating func erase(_ index: Int) {
        for place in entries.indices where entries[place].holders.remove(index) != nil {
            if entries[place].holders.isEmpty { entries[place].mayBeDiscarded = true }
            entries[place].mustBeSaved = false
        }
    }

    /// The first change that is neither in force nor properly discarded, as a violation.
    func violation(inForce: ClusterConfiguration, saved: [ClusterConfiguration]) -> String? {
        for entry in entries where !inForce.has(entry.attribute) {
            guard entry.mayBeDiscarded else { return "G3: the acknowledged \(entry.attribute) is lost" }
            if entry.mustBeSaved, !saved.contains(where: { $0.has(entry.attribute) }) {
                return "G3: \(entry.attribute) was discarded without a report"
            }
        }
        return nil
    }
}

extension ClusterConfiguration {
    fileprivate func has(_ attribute: String) -> Bool { nodes.contains { $0.attributes?[attribute] != nil } }
}
