public import AdminAPI
public import ClusterModel
import FoundationEssentials
import Primitives
public import ReplicatedState

/// Answers a `VersionQuery` from a node's state.
///
/// It rebuilds earlier configurations, so the agent must not call it on its core thread.
public struct VersionReader {
    private typealias Kept = (entry: KeptVersions.Entry, configuration: ClusterConfiguration)

    private struct NotKept: Error {
        let version: ConfigurationVersion
    }

    private let state: ClusterState
    private let hasLeader: Bool
    private let summary: (_ old: ClusterConfiguration, _ new: ClusterConfiguration) -> String
    private let userName: (KeptVersions.Author) -> String

    /// Creates a reader; `summary` describes a change in one line without secrets.
    public init(
        state: ClusterState,
        hasLeader: Bool,
        summary: @escaping (_ old: ClusterConfiguration, _ new: ClusterConfiguration) -> String,
        userName: @escaping (KeptVersions.Author) -> String
    ) {
        self.state = state
        self.hasLeader = hasLeader
        self.summary = summary
        self.userName = userName
    }

    /// The response for the Unix user who asks.
    public func answer(_ query: VersionQuery, uid: UInt32) -> AdminResponse {
        if query.subject.revealsSecrets, uid != 0 {
            return .failed(AdminFailure(.denied, "only root may read the cluster's secrets"))
        }
        guard state.version >= query.atLeast else { return .versions(.behind(state.version)) }
        do {
            return .versions(try answer(query.subject))
        } catch let missing as NotKept {
            return .failed(failure(for: missing.version))
        } catch {
            return .failed(AdminFailure(.failed, "cannot encode the configuration"))
        }
    }

    private var kept: KeptVersions { state.keptVersions ?? KeptVersions(startingAt: state.version) }
    private var isRecording: Bool { state.protocolLevel >= KeptVersions.protocolLevel }

    private func answer(_ subject: VersionQuery.Subject) throws -> VersionAnswer {
        switch subject {
        case .log(let limit): return .log(log(limit: limit), isRecording: isRecording)
        case .configuration(let wanted):
            let version: ConfigurationVersion = wanted ?? state.version
            return .configuration(try configuration(version), version: version, hasLeader: hasLeader)
        case .revealed(let wanted):
            let version: ConfigurationVersion = wanted ?? state.version
            return try revealing(configuration(version), version: version)
        case .revealedCertificates: return try revealing(state.certificates ?? [], version: state.version)
        case .changedSecrets(let first, let second):
            let before: SecretInventory = SecretInventory(try configuration(first))
            return .changedSecrets(before.changes(to: SecretInventory(try configuration(second))).map(\.description))
        }
    }

    private func revealing(_ value: some Encodable, version: ConfigurationVersion) throws -> VersionAnswer {
        let encoder: JSONEncoder = JSONEncoder()
        encoder.userInfo[Secret.reveal] = true
        let json: String = String(decoding: try encoder.encode(value), as: UTF8.self)
        return .revealed(json: json, version: version, hasLeader: hasLeader)
    }

    private func configuration(_ version: ConfigurationVersion) throws -> ClusterConfiguration {
        guard kept.entries.contains(where: { $0.version == version }),
            let found: Kept = kept.configurations(from: state.configuration).first(where: {
                $0.entry.version == version
            })
        else { throw NotKept(version: version) }
        var configuration: ClusterConfiguration = found.configuration
        // The first release stored some passwords as plain parameters, which a response would not mask.
        configuration.fenceDevices = configuration.fenceDevices.map(\.secretsApart)
        return configuration
    }

    private func log(limit: Int) -> [VersionView] {
        var views: [VersionView] = []
        var later: ClusterConfiguration?
        for (entry, configuration) in kept.configurations(from: state.configuration) {
            if let later {
                views[views.count - 1].previous = entry.version
                views[views.count - 1].summary = summary(configuration, later)
            }
            guard views.count < limit else { break }
            var view: VersionView = VersionView(version: entry.version)
            (view.time, view.user, view.node) = (entry.time, entry.author.map(userName), entry.author?.node)
            views.append(view)
            later = configuration
        }
        return views
    }

    private func failure(for version: ConfigurationVersion) -> AdminFailure {
        let remedy: String = "haven config log lists the kept versions"
        if version > state.version {
            return AdminFailure(.refused, "there is no version \(version): the current one is \(state.version)")
        }
        guard isRecording else {
            let text: String = "version \(version) is not kept: versions are kept once every node is upgraded"
            return AdminFailure(.refused, text)
        }
        let versions: [ConfigurationVersion] = kept.entries.map(\.version)
        let next: ConfigurationVersion = versions.first { $0 > version } ?? state.version
        let nearest: String =
            versions.last { $0 < version }.map { "the nearest are \($0) and \(next)" } ?? "the oldest is \(next)"
        return AdminFailure(.refused, "version \(version) is no longer kept: \(nearest)", remedy: remedy)
    }
}
