import Glibc
import Prerequisites

/// Compares this node with what Haven needs.
///
/// glibc and OpenSSL are not checked here: the dynamic loader refuses versions that are too old before any of our code
/// runs. The store checks SQLite.
enum SystemCheck {
    /// What is too old, or nil.
    static func problem() -> String? {
        var system: utsname = utsname()
        guard uname(&system) == 0 else { return nil }
        let release: String = withUnsafeBytes(of: system.release) { bytes in
            String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
        }
        return Prerequisite.linux.problem(with: release)
    }
}
