internal import AdminAPI
internal import Lab
internal import LinuxIO
internal import Primitives
internal import Processes

/// The step about short disturbances, which may move the virtual IP but must cost no node.
extension Itinerary {
    private static let blipLength: Duration = .seconds(3)
    /// How long the step watches for a late fence after the node has rejoined.
    private static let watchAfterBlip: Duration = .seconds(6)
    /// A power cycle removes this file.
    private static let bootMarker: String = "/run/haven-tour-boot"

    mutating func blip() throws -> StepResult {
        let before: StatusView = try activeIsLeader()
        let active: String = try activeHost()
        let fault: Instant = Clock.monotonic()
        let first: [Target: Double] = try cutOff(active, role: "the active node", watching: Self.cloneProcessFiles)
        let holder: String = try activeHost()
        guard let idle: String = stage.hosts.first(where: { $0 != active && $0 != holder }) else {
            throw TourError("the lab has fewer than three hosts")
        }
        let second: [Target: Double] = try cutOff(idle, role: "an idle node", watching: Self.processFiles)
        var result: StepResult = try conclude(.blip, fault, before, stage.status(), victims: [active, idle])
        result.figures = first.merging(second, uniquingKeysWith: +)
        return result
    }

    /// Pulls a host's cables briefly, and counts the fences and the restarts of the processes with these PID files.
    private func cutOff(_ victim: String, role: String, watching files: [String]) throws -> [Target: Double] {
        for host in stage.hosts { try stage.run(["touch", Self.bootMarker], on: host) }
        let processes: Set<String> = try processIDs(on: stage.hosts, in: files)
        stage.tell("disconnecting the links of \(victim), \(role), for \(Self.blipLength.components.seconds) s")
        let end: Instant = Clock.monotonic() + Self.blipLength
        try stage.lab.setLink(of: victim, up: false)
        try pause(until: end)
        try stage.lab.setLink(of: victim, up: true)
        try recover()
        try pause(until: Clock.monotonic() + Self.watchAfterBlip)
        try recover()
        let fenced: [String] = try stage.hosts.filter {
            try !stage.lab.host($0).run(["test", "-e", Self.bootMarker]).isSuccess
        }
        let restarted: [String] = try processIDs(on: stage.hosts, in: files).subtracting(processes).sorted()
        for (label, names) in [("fenced", fenced), ("restarted", restarted)] {
            stage.tell("\(label): \(names.isEmpty ? "none" : names.joined(separator: ", "))")
        }
        return [.fences: Double(fenced.count), .restarts: Double(restarted.count)]
    }
}
