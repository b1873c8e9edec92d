internal import LinuxIO
internal import Primitives
internal import Processes
internal import Supervision

/// Finds the units that systemd orders after the agent, directly or through other units.
///
/// `Before=havend.service` on such a unit forms a cycle. systemd breaks a cycle by dropping a job, which could be the
/// agent's stop job.
final class SystemdOrdering {
    /// The targets are ordered after the agent as soon as it is enabled.
    private static let roots: Set<String> = [SystemdDropIn.agentUnit, "multi-user.target", "graphical.target"]
    /// How long monitors use an earlier result.
    private static let cacheTime: Duration = .seconds(60)

    private let loop: EventLoop
    private let program: String
    private var cache: (units: Set<String>, until: Instant)?

    init(loop: EventLoop, program: String) { (self.loop, self.program) = (loop, program) }

    /// Discards the last result, because a unit may have been loaded since.
    func invalidate() { cache = nil }

    /// Reports those of a unit's `After=` that come after the agent; nil if systemd does not respond.
    ///
    /// `properties` is the output of `systemctl show` for the unit.
    func findLateUnits(in properties: [Substring], _ completion: @escaping ([String]?) -> Void) {
        let after: Set<String> = Self.units("After=", in: properties)
        if let cache, Clock.monotonic() < cache.until { return completion(after.intersection(cache.units).sorted()) }
        follow(Self.roots, found: Self.roots, deadline: Clock.monotonic() + RunnerLimits.metadataTime) { [self] late in
            cache = late.map { ($0, Clock.monotonic() + Self.cacheTime) }
            completion(late?.intersection(after).sorted())
        }
    }

    private func follow(
        _ units: Set<String>,
        found: Set<String>,
        deadline: Instant,
        _ completion: @escaping (Set<String>?) -> Void
    ) {
        if units.isEmpty { return completion(found) }
        let query: Invocation = SystemdCall.invocation(program, ["show", "--property=Before", "--"] + units.sorted())
        ProgramRun.start(query, on: loop, deadline: deadline) { [self] outcome in
            guard case .ended(let exit, let output, _) = outcome, exit.isSuccess else { return completion(nil) }
            let next: Set<String> = Self.units("Before=", in: output.text.split(separator: "\n"))
            follow(next.subtracting(found), found: found.union(next), deadline: deadline, completion)
        }
    }

    /// systemctl quotes a name that contains a backslash, and doubles the backslash.
    private static func units(_ prefix: String, in lines: [Substring]) -> Set<String> {
        let names: [Substring] = lines.filter { $0.hasPrefix(prefix) }.flatMap {
            $0.dropFirst(prefix.count).split { $0 == " " || $0 == "\"" }
        }
        return Set(names.map { String($0).replacing(#"\\"#, with: #"\"#) })
    }
}
