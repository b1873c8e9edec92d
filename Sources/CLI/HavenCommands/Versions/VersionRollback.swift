import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import Primitives

/// `config rollback`: proposes a kept version as the next one.
struct VersionRollback: ParsableArguments {
    @Argument(help: "A version from haven config log.")
    var version: ConfigurationVersion

    @Flag(help: "Also roll back standby, maintenance, disabled resources and drained servers.")
    var withState: Bool = false

    @OptionGroup var options: ReplacementOptions

    func run(_ session: Session) throws(CommandFailure) {
        let client: VersionClient = VersionClient(session)
        let (current, currentVersion): (ClusterConfiguration, ConfigurationVersion) = try client.base()
        try client.requireLeader()
        let source: String = "version \(version)"
        let fitted: MembershipFit = try MembershipFit(try read(client), to: current, source: source)
        let wanted: ClusterConfiguration =
            withState ? fitted.configuration : OperatorState.keeping(of: current, in: fitted.configuration)
        for note in fitted.notes { session.printError(note) }
        if try options.carryOut(wanted, basedOn: (current, currentVersion), source: source, session) {
            session.print("rolled back to \(source); to undo this: haven config rollback \(currentVersion)\(flag)")
        }
        for difference in ConfigurationDifference.between(wanted, fitted.configuration) {
            session.printError("note: not rolled back without --with-state: \(difference.text)")
        }
    }

    private var flag: String { withState ? " --with-state" : "" }

    /// The version with its secrets.
    ///
    /// Users other than root get masked ones, which stand for the current values.
    private func read(_ client: VersionClient) throws(CommandFailure) -> ClusterConfiguration {
        if let revealed: ClusterConfiguration = try client.revealedIfPermitted(version) { return revealed }
        let masked: ClusterConfiguration = try client.masked(version).0
        let (current, currentVersion): (ClusterConfiguration, ConfigurationVersion) = try client.base()
        let needed: [String] =
            try client.changedSecrets(version, currentVersion)
            + SecretInventory(masked).missing(in: SecretInventory(current)).map(\.description)
        guard needed.isEmpty else {
            let list: String = needed.joined(separator: ", ")
            throw CommandFailure(.failed, "version \(version) has other secrets (\(list)); run the rollback as root")
        }
        return masked
    }
}
