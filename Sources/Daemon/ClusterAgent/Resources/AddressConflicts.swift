import ClusterModel
import ConfigurationSchema
import Primitives
import ResourceRunner

/// The virtual IPs for which another host answers.
///
/// A conflict ends when its holder stops reporting it.
struct AddressConflicts {
    private var reports: [IPAddress: (conflict: AddressConflict, expiry: Instant)] = [:]

    /// How long a report counts: one repetition may be lost.
    static let lifetime: Duration = AddressConflict.interval * 2.5

    /// Records a report; returns whether the conflict is new.
    mutating func note(_ conflict: AddressConflict, now: Instant) -> Bool {
        reports = reports.filter { $0.value.expiry > now }
        guard reports.count < ConfigurationLimits.resources || reports[conflict.address] != nil else { return false }
        return reports.updateValue((conflict, now + Self.lifetime), forKey: conflict.address)?.conflict != conflict
    }

    /// The warnings for `haven status`.
    func warnings(configured: Set<IPAddress>, now: Instant) -> [String] {
        reports.filter { $0.value.expiry > now && configured.contains($0.key) }.sorted { $0.key < $1.key }
            .map { Self.warning($0.value.conflict) }
    }

    /// The sentence for one conflict.
    static func warning(_ conflict: AddressConflict) -> String {
        "\(conflict): remove the address from that host, or choose another virtual IP"
    }
}
