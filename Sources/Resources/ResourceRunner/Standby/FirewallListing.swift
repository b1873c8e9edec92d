internal import LinuxIO
internal import Primitives
internal import Processes
internal import StandbyChecks
internal import Synchronization

/// Lists this node's firewall rules.
enum FirewallListing {
    /// A large ruleset takes seconds, and the checks of all virtual IPs follow each other.
    private static let lifetime: Duration = .seconds(3)
    private static let timeout: Duration = .seconds(10)
    private static let longestListing: Int = 4 << 20
    private static let latest: Mutex<(rules: FirewallRules, end: Instant, usedBy: Set<IPAddress>)?> = Mutex(nil)

    /// Blocks; a tool that is not installed or fails contributes nothing.
    ///
    /// A repeated check of one address always gets a new listing, because the operator may have changed a rule.
    static func current(for address: IPAddress) -> FirewallRules {
        let known: FirewallRules? = latest.withLock { latest in
            latest?.usedBy.insert(address).inserted == true && Clock.monotonic() < latest?.end ?? .zero
                ? latest?.rules : nil
        }
        if let known { return known }
        let rules: FirewallRules = FirewallRules(
            output("iptables-save", []) + output("nft", ["-n", "list", "ruleset"])
        )
        latest.withLock { $0 = (rules, Clock.monotonic() + lifetime, [address]) }
        return rules
    }

    private static func output(_ name: String, _ arguments: [String]) -> String {
        guard let program: String = Invocation.find(name) else { return "" }
        var invocation: Invocation = Invocation(program, arguments)
        (invocation.output, invocation.leftovers) = (.capture(limit: longestListing), .kill)
        (invocation.environment, invocation.directory) = (["PATH": Invocation.searchPath], "/")
        return (try? ChildProcess.run(invocation, timeout: timeout))?.output.text ?? ""
    }
}
