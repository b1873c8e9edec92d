/// How the unit of a former program is tied to the rest of its node.
struct UnitSurvey: Codable {
    /// Corosync's own clients, which stop with it.
    static let corosyncHelpers: [String] = ["corosync-qdevice.service", "corosync-notifyd.service"]
    private static let stockPrefixes: [String] = ["corosync", "pacemaker", "dbus", "systemd-", "sbd", "rsyslog"]

    let commands: UnitCommands
    /// The units that it starts: `Requires=`, `Wants=` and `BindsTo=`.
    var needed: [String] = []
    /// The active units that systemd stops with it.
    var dependents: [String] = []
    /// Those of them that cannot be active without it: `BindsTo=`.
    var bound: [String] = []

    /// What the takeover changes for other units and for the site's commands.
    ///
    /// The stand-ins of keepalived and HAProxy stay active and keep their dependencies in both directions.
    func effects(on service: FormerService) -> (losses: [String], warnings: [String]) {
        let unit: String = service.unit
        let isManager: Bool = service.program == .pacemaker || service.program == .corosync
        let remedy: String =
            isManager
            ? "add it with systemctl edit havend" : "if it is needed, run it from a notify script or its own unit"
        var losses: [String] = commands.losses(keepsCommands: service.wasRunning && !isManager).map {
            "\(unit) will no longer run \($0); \(remedy)"
        }
        guard isManager else {
            let others: [String] = dependents.filter { name in
                !FormerProgram.allCases.contains { name.hasPrefix($0.rawValue) }
            }
            return (
                losses,
                others.map { "\($0) still stops with \(unit); remove that dependency before you remove the package" }
            )
        }
        func own(_ units: [String]) -> [String] { units.filter { !Self.stockPrefixes.contains(where: $0.hasPrefix) } }
        losses += own(needed).filter { $0.hasSuffix(".service") }.map {
            "\(unit) will no longer start \($0) at boot; enable that, or add Wants= and After= with systemctl edit havend"
        }
        losses += own(bound).map { "\($0) is bound to \(unit), and stops with it; bind it to havend.service instead" }
        let warnings: [String] = own(dependents).filter { !bound.contains($0) }.map {
            "\($0) depends on \(unit); it keeps running, but does not stop or restart with havend.service"
        }
        return (losses, warnings)
    }
}
