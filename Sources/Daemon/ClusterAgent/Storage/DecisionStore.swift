import AdminAPI
import AdminIO
import CLinux
import Foundation
import Glibc
import LinuxIO

/// Decisions on the disk, one file each, named by its number.
///
/// None of it matters to the cluster: what cannot be read is passed over, and goes like the rest when its turn comes.
struct DecisionStore {
    /// The most decisions that are kept; the oldest go first.
    static let mostDecisions = 1000
    /// The most bytes that they take together.
    static let mostBytes = 64 << 20

    private struct Kept {
        var number: DecisionNumber
        var bytes: Int
    }

    private let directory: String
    private let limits: (decisions: Int, bytes: Int)
    /// The oldest first.
    private var kept: [Kept] = []

    /// Looks at what is there; a directory that is missing is made.
    init(_ directory: String, limits: (decisions: Int, bytes: Int) = (Self.mostDecisions, Self.mostBytes)) {
        self.directory = directory
        self.limits = limits
        let files = FileManager.default
        // If it cannot be made, every write says so.
        try? files.createDirectory(
            atPath: directory,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
        for name in (try? files.contentsOfDirectory(atPath: directory)) ?? [] {
            let path = "\(directory)/\(name)"
            guard let number = DecisionNumber(name) else {
                // A write that was cut short has left it.
                try? files.removeItem(atPath: path)
                continue
            }
            var facts = stat()
            guard stat(path, &facts) == 0 else { continue }
            kept.append(Kept(number: number, bytes: Int(facts.st_size)))
        }
        kept.sort { $0.number < $1.number }
    }

    private func path(_ number: DecisionNumber) -> String { "\(directory)/\(number)" }

    /// Keeps a decision, and forgets old ones for it.
    mutating func add(_ decision: DecisionFile) throws {
        let content = Array(try decision.text().utf8)
        let number = decision.entry.number
        try DurableFile.replace(path(number), content: content, mode: 0o600)
        kept.removeAll { $0.number == number }
        kept.append(Kept(number: number, bytes: content.count))
        var bytes = kept.reduce(0) { $0 + $1.bytes }
        while kept.count > limits.decisions || bytes > limits.bytes {
            let oldest = kept.removeFirst()
            bytes -= oldest.bytes
            try FileManager.default.removeItem(atPath: path(oldest.number))
        }
    }

    /// What was decided, the newest last.
    func entries() -> [HistoryEntry] {
        kept.compactMap { kept in
            guard let content = FileManager.default.contents(atPath: path(kept.number)) else { return nil }
            return try? DecisionFile.entry(firstLine: content.prefix { $0 != UInt8(ascii: "\n") })
        }
    }

    /// One decision; nil for one that is not there, or cannot be read.
    func decision(_ number: DecisionNumber) -> DecisionFile? {
        guard let content = FileManager.default.contents(atPath: path(number)) else { return nil }
        return try? DecisionFile(text: String(decoding: content, as: UTF8.self))
    }
}
