import Foundation

/// A new directory that is removed with this object: keep the object, not only its path.
package final class TemporaryDirectory: Sendable, CustomStringConvertible {
    package let path: String

    /// Ignores `TMPDIR`: Unix sockets need short paths, and servers that drop privileges must reach the directory.
    package init(in parent: String = "/tmp", mode: UInt32 = 0o755) throws {
        let path = "\(parent)/haven-test-\(UUID().uuidString.lowercased())"
        guard mkdir(path, mode) == 0, chmod(path, mode) == 0 else { throw Self.failure(at: path) }
        self.path = path
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    package var description: String { path }

    /// Writes in place, so that the file may be a FIFO; the mode applies to a new file.
    package func write(_ name: String, _ text: String, mode: UInt32 = 0o644) throws {
        let file = "\(path)/\(name)"
        let number = open(file, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, mode)
        guard number >= 0 else { throw Self.failure(at: file) }
        defer { close(number) }
        try FileHandle(fileDescriptor: number, closeOnDealloc: false).write(contentsOf: Data(text.utf8))
    }

    /// The text of a file; empty if there is none.
    package func read(_ name: String) -> String {
        String(decoding: FileManager.default.contents(atPath: "\(path)/\(name)") ?? Data(), as: UTF8.self)
    }

    private static func failure(at path: String) -> any Error {
        NSError(domain: NSPOSIXErrorDomain, code: Int(errno), userInfo: [NSFilePathErrorKey: path])
    }
}
