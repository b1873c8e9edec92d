import AdminIO
import ClusterModel
import TestSupport
import Testing

@testable import HavenCommands

@Suite
struct StoredBackupTests {
    @Test(arguments: Fixture.allCases.dropFirst())
    func `A backup of a release is read and written again unchanged`(release: Fixture) throws {
        let text: String = try release.text("backup.txt")
        #expect(try BackupFile(parsing: text, name: "backup.txt").text() + "\n" == text)
    }

    @Test
    func `Devices of a backup that share a BMC are restored as disabled`() {
        var devices = zip(["a", "b", "c"], [1, 2, 2]).map { node, host in
            var device = FenceDevice(name: "bmc-\(node)", agent: "fence_ipmilan", targets: [node: ""])
            device.parameters = ["ip": "192.0.2.\(host)"]
            return device
        }
        #expect(BackupRestoration.disableSharedPlugs(in: &devices).count == 1)
        #expect(devices.map(\.disabled) == [nil, .byOperator, .byOperator])
    }
}
