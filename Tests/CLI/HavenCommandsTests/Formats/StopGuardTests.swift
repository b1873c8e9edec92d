import AdminAPI
import AdminIO
import ClusterModel
import Testing

@testable import HavenCommands

/// `refuse-unsafe-stop` in exports and backups.
@Suite
struct StopGuardTests {
    private let cluster = CommandLineHarness()

    init() { cluster.configuration.properties.heartbeatFallback = true }

    /// Lets the cluster refuse by default, as after an upgrade from protocol level 5, or not.
    private func setDefault(_ refuses: Bool) {
        cluster.answer = { [cluster] request in
            switch request {
            case .status:
                var status = exampleStatus()
                status.level = ProtocolLevel.newest
                status.refusesUnsafeStop = cluster.configuration.properties.refusesUnsafeStop ?? refuses
                return .status(status)
            case .versions(let query) where query.subject == .configuration(7):
                return .failed(AdminFailure(.refused, "version 7 is not kept"))
            case .versions(let query) where query.subject == .configuration(1):
                return .versions(.configuration(cluster.configuration, version: 1, hasLeader: true))
            default: return nil
            }
        }
    }

    @Test
    func `An export has the value that applies, and is no change to its own cluster`() {
        setDefault(true)
        cluster.files["f"] = cluster.run("config export").output
        #expect(cluster.run("plan --detailed-exitcode -f f").code == 0)
        setDefault(false)
        #expect(!cluster.run("config export").output.contains("refuse-unsafe-stop"))
        #expect(cluster.run("apply -f f").code == 0 && cluster.configuration.properties.refusesUnsafeStop == true)
    }

    @Test(
        arguments: [
            (nil, 7, false, true), (nil, 7, true, nil), (nil, 1, false, nil), (true, 7, false, true),
            (true, 7, true, nil),
            (false, 7, false, nil), (false, 7, true, false),
        ] as [(Bool?, UInt64, Bool, Bool?)]
    )
    func `A restore refuses as the backup's cluster did`(saved: Bool?, version: UInt64, usual: Bool, set: Bool?) throws
    {
        setDefault(usual)
        let backup = BackupFile(cluster.configuration, version: version, time: 0, refusesUnsafeStop: saved)
        cluster.files["b.backup"] = try backup.text()
        #expect(cluster.run("config restore --yes b.backup").code == 0)
        #expect(cluster.configuration.properties.refusesUnsafeStop == set)
    }
}
