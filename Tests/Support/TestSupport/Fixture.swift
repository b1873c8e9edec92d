import Foundation

/// The files that a release wrote; see Tests/Fixtures/README.md.
package enum Fixture: String, CaseIterable, Sendable {
    case first = "aee1648"
    case second = "2f510368"
    case third = "fa9ad1b4"
    case fourth = "f804b3f4"
    case fifth = "ae9454c6"

    package var directory: String { "\(Checkout.root)/Tests/Fixtures/\(rawValue)" }

    /// The newest protocol level of the release.
    package var protocolLevel: UInt8 {
        switch self {
        case .first: 2
        case .second: 3
        case .third: 4
        case .fourth: 5
        case .fifth: 6
        }
    }

    package func text(_ name: String) throws -> String {
        try String(contentsOfFile: "\(directory)/\(name)", encoding: .utf8)
    }

    package func lines(_ name: String) throws -> [String] {
        try text(name).split(separator: "\n").map(String.init)
    }

    /// Unpacks the files of a node, `var/lib/haven` and `run/haven`, below a directory.
    package func unpack(into target: String, _ arguments: [String] = []) throws {
        try FileManager.default.createDirectory(atPath: target, withIntermediateDirectories: true)
        let words = ["tar", "--no-same-owner", "-C", target, "-xzf", directory + "/node.tar.gz"] + arguments
        let tar = try Process.run(URL(filePath: "/usr/bin/env"), arguments: words)
        tar.waitUntilExit()
        guard tar.terminationStatus == 0 else { throw CocoaError(.fileReadCorruptFile) }
    }

    /// Writes a missing file, if `RECORD_FIXTURES` is the commit of this release; never replaces a file.
    package func record(_ name: String, _ lines: () throws -> [String]) throws {
        let url = URL(filePath: "\(directory)/\(name)")
        guard ProcessInfo.processInfo.environment["RECORD_FIXTURES"] == rawValue,
            !FileManager.default.fileExists(atPath: url.path)
        else { return }
        try FileManager.default.createDirectory(at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(try lines().map { $0 + "\n" }.joined().utf8).write(to: url, options: .withoutOverwriting)
    }
}
