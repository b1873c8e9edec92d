import Foundation

/// The files that release aee1648 wrote; see Tests/Fixtures/README.md.
package enum Fixture {
    package static let directory: String = Checkout.root + "/Tests/Fixtures/aee1648"

    package static func text(_ name: String) throws -> String {
        try String(contentsOfFile: "\(directory)/\(name)", encoding: .utf8)
    }

    package static func lines(_ name: String) throws -> [String] {
        try text(name).split(separator: "\n").map(String.init)
    }

    /// Unpacks the files of a node, `var/lib/haven` and `run/haven`, below a directory.
    package static func unpack(into target: String, _ arguments: [String] = []) throws {
        try FileManager.default.createDirectory(atPath: target, withIntermediateDirectories: true)
        let words = ["tar", "--no-same-owner", "-C", target, "-xzf", directory + "/node.tar.gz"] + arguments
        let tar = try Process.run(URL(filePath: "/usr/bin/env"), arguments: words)
        tar.waitUntilExit()
        guard tar.terminationStatus == 0 else { throw CocoaError(.fileReadCorruptFile) }
    }

    /// Writes the fixture of a new release, if `RECORD_FIXTURES` names its directory; never replaces a file.
    package static func record(_ name: String, _ lines: () throws -> [String]) throws {
        guard let target = ProcessInfo.processInfo.environment["RECORD_FIXTURES"] else { return }
        let url = URL(filePath: "\(target)/\(name)")
        try FileManager.default.createDirectory(at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(try lines().map { $0 + "\n" }.joined().utf8).write(to: url, options: .withoutOverwriting)
    }
}
