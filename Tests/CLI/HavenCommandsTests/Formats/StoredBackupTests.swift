import TestSupport
import Testing

@testable import HavenCommands

@Suite
struct StoredBackupTests {
    @Test
    func `A backup of 2f510368 is read and written again unchanged`() throws {
        let text: String = try Fixture.second.text("backup.txt")
        #expect(try BackupFile(parsing: text, name: "backup.txt").text() + "\n" == text)
    }
}
