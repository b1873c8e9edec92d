import Bytes
import CLinux
import Certificates
import Foundation
import LinuxIO
import LoadBalancerModel
import ProxyControl
import ResourceRunner

/// The contents of certificate files, read again when a file's identity, size or modification time changes.
///
/// Symbolic links are followed, so a renewal that only swaps links is noticed too.
struct TLSFileCache {
    /// The largest file that is read.
    static let fileBytes: Int = 1 << 20

    private struct Key: Hashable {
        var path: String
        var isBinary: Bool
    }

    private typealias Entry = (stamp: FileStamp, file: PlannedFile)

    /// The files of this pass, which all users see in one version.
    private var current: [Key: Entry] = [:]
    private var previous: [Key: Entry] = [:]

    /// Starts the next pass over all files, and forgets those that the last one did not use.
    mutating func beginPass() { (previous, current) = (current, [:]) }

    static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    /// The sorted names in a directory, without hidden ones; nil if the path is no readable directory.
    static func names(in path: String) -> [String]? {
        var facts: stat = stat()
        guard stat(path, &facts) == 0, facts.st_mode & S_IFMT == S_IFDIR else { return nil }
        return (try? FileManager.default.contentsOfDirectory(atPath: path))?.filter { !$0.hasPrefix(".") }.sorted()
    }

    /// The text of a PEM file.
    mutating func file(_ path: String) -> PlannedFile { file(at: Key(path: path, isBinary: false)) }

    /// The bytes of an OCSP response, in hexadecimal digits.
    mutating func response(_ path: String) -> PlannedFile { file(at: Key(path: path, isBinary: true)) }

    private mutating func file(at key: Key) -> PlannedFile {
        if let entry: Entry = current[key] { return entry.file }
        let path: String = key.path
        var facts: stat = stat()
        guard stat(path, &facts) == 0 else {
            let missing: MissingFile = MissingFile(path, isBehindLink: StartChecker.isBehindLink(path))
            let fault: String = "there is no such file" + (missing.isBehindLink ? " behind its link" : "")
            return PlannedFile(path: path, fault: fault, missing: missing)
        }
        // Reading a FIFO would block.
        guard facts.st_mode & S_IFMT == S_IFREG else {
            return PlannedFile(path: path, fault: "it is not a regular file")
        }
        let stamp: FileStamp = FileStamp(facts)
        let known: PlannedFile? = previous[key].flatMap { $0.stamp == stamp && $0.file.fault == nil ? $0.file : nil }
        let file: PlannedFile = known ?? Self.read(key, size: Int64(facts.st_size))
        current[key] = (stamp, file)
        return file
    }

    private static func read(_ key: Key, size: Int64) -> PlannedFile {
        let (path, limit): (String, Int) = (key.path, key.isBinary ? PlannedStaple.mostBytes : fileBytes)
        if size > limit { return PlannedFile(path: path, fault: "it is larger than \(limit) bytes") }
        guard let data: Data = FileManager.default.contents(atPath: path) else {
            return PlannedFile(path: path, fault: "it cannot be read")
        }
        if key.isBinary { return PlannedFile(path: path, content: Hex.encode(data)) }
        if let fault: String = PEMText.formatFault(data) { return PlannedFile(path: path, fault: fault) }
        return PlannedFile(path: path, content: PEMText.decode(Array(data)))
    }
}
