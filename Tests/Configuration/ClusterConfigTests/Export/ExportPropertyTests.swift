import ClusterConfig
import ClusterModel
import FoundationEssentials
import LoadBalancerModel
import Primitives
import Testing

/// Export and read back, for random configurations.
///
/// `HAVEN_EXPORT_RUNS` sets their number.
@Suite
struct ExportPropertyTests {
    private static let runs = ProcessInfo.processInfo.environment["HAVEN_EXPORT_RUNS"].flatMap { UInt64($0) } ?? 36
    private static let configurations = (0..<runs).map { RandomConfiguration(seed: $0).configuration }

    /// The configuration that the agent holds after `haven apply`; the command sees the secrets masked.
    private func applying(
        _ text: String,
        to stored: ClusterConfiguration,
        isBackup: Bool = false
    ) throws -> ClusterConfiguration {
        let visible = try JSONDecoder().decode(ClusterConfiguration.self, from: JSONEncoder().encode(stored))
        let document = try ClusterDocument(yaml: text, allowsSecretValues: isBackup)
        let wanted = try document.completing(document.resolved { _, _, _ in .masked }, with: visible)
        #expect(document.warnings(applying: wanted, to: visible) == [])
        return try stored.applying(.replaceAll(wanted))
    }

    /// Compares the stored forms, because `ConfigurationDifference` could overlook the same field as the exporter.
    private func expectSame(_ found: ClusterConfiguration, _ wanted: ClusterConfiguration, _ seed: Int) throws {
        if found == wanted { return }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
        encoder.userInfo[Secret.reveal] = true
        let lines = try [found, wanted].map {
            String(decoding: try encoder.encode($0), as: UTF8.self).split(separator: "\n")
        }
        Issue.record("seed \(seed): \(Array(lines[0].difference(from: lines[1])))")
    }

    private func forEach(_ body: (Int, ClusterConfiguration) throws -> Void) {
        for (seed, configuration) in Self.configurations.enumerated() {
            do { try body(seed, configuration) } catch { Issue.record("seed \(seed): \(error)") }
        }
    }

    @Test(arguments: [ExportScope.definition, .state])
    func `Applying an export changes nothing, and it holds no secret`(scope: ExportScope) {
        forEach { seed, configuration in
            let text = ClusterYAML.export(configuration, scope)
            #expect(text.firstRange(of: "s3cret") == nil, "seed \(seed)")
            let applied = try applying(text, to: configuration)
            try expectSame(applied, configuration, seed)
            #expect(ConfigurationDifference.between(configuration, applied) == [], "seed \(seed)")
        }
    }

    @Test
    func `A backup gives a new cluster the same configuration`() {
        forEach { seed, configuration in
            let text = ClusterYAML.export(configuration, .backup)
            var wanted = configuration
            // When a drain began and why a device is disabled are facts of the old cluster.
            for (index, listener) in wanted.listeners.enumerated() {
                for server in listener.servers.indices { wanted.listeners[index].servers[server].drain?.begun = 0 }
            }
            for index in wanted.fenceDevices.indices where wanted.fenceDevices[index].disabled != nil {
                wanted.fenceDevices[index].disabled = .byOperator
            }
            try expectSame(try applying(text, to: RandomConfiguration.fresh, isBackup: true), wanted, seed)
        }
    }

    @Test
    func `The generator varies every stored field`() {
        var census = FieldCensus()
        for configuration in Self.configurations { census.record(configuration) }
        let notInFiles = [
            "ClusterConfiguration.name", "ClusterConfiguration.sync", "Node.watchdogFailed",
            "OrderConstraint.alternatives", "Resource.copy",
        ]
        #expect(census.constantFields == notInFiles, "add new fields to RandomConfiguration and to the cluster file")
    }
}
