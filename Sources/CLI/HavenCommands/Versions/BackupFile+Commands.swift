import AdminIO
import Primitives

extension BackupFile {
    init(parsing text: String, name: String) throws(CommandFailure) {
        do throws(Failure) { self = try BackupFile(decoding: text, name: name) } catch {
            throw CommandFailure(.failed, error.message)
        }
    }

    /// `version 12, saved 2026-11-22 18:04:05 UTC`.
    var origin: String { "version \(version), saved \(TimeText.date(time))" }

    func text() throws(CommandFailure) -> String {
        do throws(Failure) { return try encoded() } catch { throw CommandFailure(.failed, error.message) }
    }
}
