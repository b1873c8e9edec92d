public import Primitives

/// Chooses which lines of resource agents are logged, so that a monitor that repeats itself cannot fill the log.
public struct AgentLogFilter: Sendable {
    /// The most lines of one call; they are its last ones.
    public static let linesPerCall: Int = 50
    /// The most monitor lines of each severity class (info, and worse) for one resource in a `window`.
    public static let monitorLines: Int = 20
    /// The time in which a monitor's line is logged only once.
    public static let window: Duration = .seconds(600)

    /// What the monitors of one resource have logged since `start`.
    private struct Window {
        let start: Instant
        var logged: Set<AgentLogLine> = []
        var isExhausted: Bool = false
    }

    /// Expired windows are removed, so there is at most one for each resource that was monitored recently.
    private var windows: [ResourceName: Window] = [:]

    /// A filter that has seen nothing.
    public init() {}

    /// The lines of a call that are to be logged, with a line about any that were left out for lack of space.
    public mutating func admit(
        _ lines: [AgentLogLine],
        of resource: ResourceName,
        action: OCFAction,
        now: Instant
    ) -> [AgentLogLine] {
        guard action == .monitor else {
            // After a start or a stop the same monitor message is a new event.
            if action != .notify { windows[resource] = nil }
            let omitted: Bool = lines.count > Self.linesPerCall
            return (omitted ? [AgentLogLine(.info, "(earlier lines omitted)")] : []) + lines.suffix(Self.linesPerCall)
        }
        if lines.isEmpty { return [] }
        if windows[resource].map({ now - $0.start >= Self.window }) ?? true {
            windows = windows.filter { now - $0.value.start < Self.window }
        }
        var window: Window = windows[resource] ?? Window(start: now)
        var admitted: [AgentLogLine] = []
        for line in lines where !window.logged.contains(line) {
            // Informational lines have a budget of their own, so that they cannot displace errors.
            if window.logged.count(where: { ($0.severity == .info) == (line.severity == .info) }) < Self.monitorLines {
                window.logged.insert(line)
                admitted.append(line)
            } else if !window.isExhausted {
                window.isExhausted = true
                admitted.append(AgentLogLine(.info, "(further monitor lines are omitted for up to 10 minutes)"))
            }
        }
        windows[resource] = window
        return admitted
    }
}
