import AdminAPI
import AdminIO
import ClusterModel
import FoundationEssentials
import LinuxIO
import Primitives
import ReplicatedState

/// Reads kept versions from the local agent, which is first given time to catch up with the leader.
final class VersionClient {
    private static let retryInterval: Duration = .milliseconds(50)
    /// How long this node may lag behind the leader, and a new cluster may take to reach its protocol level.
    private static let timeout: Duration = .seconds(10)

    let session: Session
    private var leadersCopy: (ClusterConfiguration, ConfigurationVersion)?
    private var hasWarned: Bool = false

    init(_ session: Session) { self.session = session }

    /// The leader's configuration, read once so that all parts of a command agree.
    func base() throws(CommandFailure) -> (ClusterConfiguration, ConfigurationVersion) {
        if let leadersCopy { return leadersCopy }
        let copy: (ClusterConfiguration, ConfigurationVersion) = try session.configuration()
        leadersCopy = copy
        return copy
    }

    func log(limit: Int) throws(CommandFailure) -> (views: [VersionView], isRecording: Bool) {
        guard case .log(let views, let isRecording) = try ask(.log(limit: limit)) else { throw Session.unexpected }
        return (views, isRecording)
    }

    /// A version, or the current one, with its secrets masked.
    func masked(_ wanted: ConfigurationVersion?) throws(CommandFailure) -> (ClusterConfiguration, ConfigurationVersion)
    {
        let response: AdminResponse = try response(to: .configuration(wanted))
        // An agent of the first release knows the current configuration only.
        if wanted == nil, case .failed(let failure) = response, failure.kind == .malformed { return try base() }
        guard case .configuration(let configuration, let version, let hasLeader) = try Self.answer(in: response) else {
            throw Session.unexpected
        }
        if wanted == nil, !hasLeader { warnOfNoLeader(version) }
        return (configuration, version)
    }

    /// The current version with its secrets; fails unless the caller is root.
    func revealed() throws(CommandFailure) -> (ClusterConfiguration, ConfigurationVersion) {
        let answer: VersionAnswer = try ask(.revealed(nil))
        if case .revealed(_, let version, hasLeader: false) = answer { warnOfNoLeader(version) }
        return try decode(answer)
    }

    /// The stored certificates with their keys; fails unless the caller is root.
    func revealedCertificates() throws(CommandFailure) -> [StoredCertificate] {
        let response: AdminResponse = try response(to: .revealedCertificates)
        // An agent that does not know the query stores none.
        if case .failed(let failure) = response, failure.kind == .malformed { return [] }
        guard case .revealed(let json, _, _) = try Self.answer(in: response),
            let all: [StoredCertificate] = try? JSONDecoder().decode([StoredCertificate].self, from: Data(json.utf8))
        else { throw Session.unexpected }
        return all
    }

    /// A version with its secrets; nil unless the caller is root.
    func revealedIfPermitted(_ version: ConfigurationVersion) throws(CommandFailure) -> ClusterConfiguration? {
        let response: AdminResponse = try response(to: .revealed(version))
        if case .failed(let failure) = response, failure.kind == .denied { return nil }
        return try decode(try Self.answer(in: response)).0
    }

    func changedSecrets(_ from: ConfigurationVersion, _ to: ConfigurationVersion) throws(CommandFailure) -> [String] {
        guard case .changedSecrets(let locations) = try ask(.changedSecrets(from, to)) else { throw Session.unexpected }
        return locations
    }

    /// Fails without a leader, because `base` may then be an old snapshot, and a plan made from it would mislead.
    func requireLeader() throws(CommandFailure) {
        guard case .configuration(_, _, hasLeader: false) = try ask(.configuration(nil)) else { return }
        let remedy: String = "haven quorum status shows which nodes are missing"
        throw CommandFailure(.unreachable, "there is no leader, so nothing can be changed; \(remedy)")
    }

    /// Gives a cluster that was just set up time to raise its protocol level, without which it refuses newer features.
    func awaitProtocolLevel() throws(CommandFailure) {
        let deadline: Instant = Clock.monotonic() + Self.timeout
        while try !log(limit: 1).isRecording, Clock.monotonic() < deadline {
            Pause.until(Clock.monotonic() + Self.retryInterval)
        }
    }

    private func decode(_ answer: VersionAnswer) throws(CommandFailure) -> (ClusterConfiguration, ConfigurationVersion)
    {
        guard case .revealed(let json, let version, _) = answer,
            let configuration = try? JSONDecoder().decode(ClusterConfiguration.self, from: Data(json.utf8))
        else { throw Session.unexpected }
        return (configuration, version)
    }

    private func warnOfNoLeader(_ version: ConfigurationVersion) {
        if !hasWarned {
            session.printError("warning: there is no leader, so other nodes may have a newer version than \(version)")
        }
        hasWarned = true
    }

    private func ask(_ subject: VersionQuery.Subject) throws(CommandFailure) -> VersionAnswer {
        try Self.answer(in: try response(to: subject))
    }

    private func response(to subject: VersionQuery.Subject) throws(CommandFailure) -> AdminResponse {
        let query: VersionQuery = VersionQuery(subject, atLeast: try base().1)
        let deadline: Instant = Clock.monotonic() + Self.timeout
        while true {
            let response: AdminResponse
            do throws(AdminClientError) { response = try session.send(.versions(query)) } catch {
                throw CommandFailure(error)
            }
            guard case .versions(.behind(let own)) = response else { return response }
            guard Clock.monotonic() < deadline else {
                let text: String = "this node has version \(own), but the leader has \(query.atLeast)"
                throw CommandFailure(.failed, "\(text); try again, or use another node")
            }
            Pause.until(Clock.monotonic() + Self.retryInterval)
        }
    }

    private static func answer(in response: AdminResponse) throws(CommandFailure) -> VersionAnswer {
        switch response {
        case .versions(let answer): return answer
        case .failed(let failure) where failure.kind == .malformed:
            throw CommandFailure(.failed, "the agent on this node is too old for this command; upgrade and restart it")
        case .failed(let failure): throw CommandFailure(failure)
        default: throw Session.unexpected
        }
    }
}
