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
}
