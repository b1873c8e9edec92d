/// The input and output of `crm_simulate --run` for the end of maintenance mode.
enum PacemakerForecast {
    /// cibadmin prints one element on each line.
    static func withoutMaintenance(_ cib: String) -> String {
        cib.split(separator: "\n").filter { !($0.contains("<nvpair ") && $0.contains(" name=\"maintenance-mode\"")) }
            .joined(separator: "\n")
    }

    /// The lines of the transition summary, such as `Move VIP ( ctl1 -> ctl2 )`.
    static func actions(in output: String) -> [String] {
        output.split(separator: "\n").drop { !$0.hasPrefix("Transition Summary") }.dropFirst()
            .map { $0.split(whereSeparator: \.isWhitespace) }.prefix { $0.first == "*" }
            .map { $0.dropFirst().joined(separator: " ") }
    }

    /// The resource of such a line.
    static func resource(of action: String) -> String {
        String(action.drop { $0 != " " }.dropFirst().prefix { $0 != " " && $0 != ":" })
    }
}
