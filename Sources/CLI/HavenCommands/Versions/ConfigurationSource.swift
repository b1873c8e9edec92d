import AdminAPI
import AdminIO
import ArgumentParser
import ClusterModel
import Primitives
import ReplicatedState

/// An argument that names a whole configuration.
enum ConfigurationSource: ExpressibleByArgument, Hashable {
    case current
    case version(ConfigurationVersion)
    /// A backup or a cluster file.
    case file(String)

    init(argument: String) {
        // `live` is pcs's name.
        self =
            ["current", "live"].contains(argument)
            ? .current : ConfigurationVersion(argument).map(Self.version) ?? .file(argument)
    }

    var defaultValueDescription: String { "current" }

    /// Reads the configuration.
    ///
    /// A backup needs no cluster; a cluster file stands for what `haven apply` would make of it.
    func load(_ client: VersionClient) throws(CommandFailure) -> LoadedConfiguration {
        switch self {
        case .current:
            let (configuration, version): (ClusterConfiguration, ConfigurationVersion) = try client.masked(nil)
            return LoadedConfiguration(configuration, label: "version \(version) (current)", version: version)
        case .version(let version):
            return LoadedConfiguration(try client.masked(version).0, label: "version \(version)", version: version)
        case .file(let path): return try Self.load(path, client.session)
        }
    }

    private static func load(_ path: String, _ session: Session) throws(CommandFailure) -> LoadedConfiguration {
        guard path == "-" || path.contains("/") || path.contains(".") || session.host.isFile(path) else {
            throw CommandFailure(.usage, "\"\(path)\" is no subcommand, version or file; see haven help config")
        }
        let text: String = try session.readFile(path)
        if BackupFile.isBackup(text) {
            let backup: BackupFile = try BackupFile(parsing: text, name: path)
            var loaded: LoadedConfiguration = LoadedConfiguration(
                backup.configuration,
                label: "\(path) (\(backup.origin))"
            )
            loaded.impliesStopGuard =
                backup.configuration.properties.refusesUnsafeStop == nil
                && backup.refusesUnsafeStop ?? backup.mayBeOfLevel5
            loaded.certificates = (backup.certificates ?? []).map { CertificateView($0, usedBy: []) }
            return loaded
        }
        // Standard input can be read only once.
        var cached: Session = session
        cached.readFile = { name throws(CommandFailure) in name == path ? text : try session.readFile(name) }
        return LoadedConfiguration(try Proposal(file: path, cached).merged, label: path)
    }
}

/// A configuration with its origin.
///
/// One from a file may hold real secrets.
struct LoadedConfiguration {
    let configuration: ClusterConfiguration
    let label: String
    /// Nil unless it is a kept version.
    let version: ConfigurationVersion?
    /// Nil unless it is a backup.
    var certificates: [CertificateView]?
    /// Whether it is a backup to which `refuse-unsafe-stop` applied without being set.
    var impliesStopGuard: Bool = false

    init(_ configuration: ClusterConfiguration, label: String, version: ConfigurationVersion? = nil) {
        self.configuration = configuration
        self.label = label
        self.version = version
    }

    /// The configuration without secrets, and with an implied property set if the other one sets it.
    func comparable(with other: LoadedConfiguration) -> ClusterConfiguration {
        var result: ClusterConfiguration = configuration.maskingSecrets()
        if impliesStopGuard, other.configuration.properties.refusesUnsafeStop != nil {
            result.properties.refusesUnsafeStop = true
        }
        return result
    }
}
