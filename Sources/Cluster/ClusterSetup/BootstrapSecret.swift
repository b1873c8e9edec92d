import Bytes
import Foundation
import LinuxIO
import Store

/// The secret that all nodes of `haven cluster bootstrap` share.
public struct BootstrapSecret: Sendable, CustomStringConvertible {
    let bytes: [UInt8]

    /// A recorded query allows guesses without a limit, so a password does not suffice.
    private static let shortest: Int = 24
    /// How many different runs of three bytes it must have; a repeated word has few.
    private static let leastVariety: Int = 20
    private static let longestFile: Int = 4096
    private static let remedy: String = "create one with: (umask 077; openssl rand -hex 32 >FILE)"

    /// Never the secret.
    public var description: String { "****" }

    /// Reads a file; white space around the secret, and a byte order mark, do not count.
    public init(file path: String) throws(SetupError) {
        let content: Data?
        do {
            content = try FileHandle(forReadingFrom: URL(fileURLWithPath: path)).read(upToCount: Self.longestFile + 1)
        } catch { throw .failed("cannot read the secret file \(path); \(Self.remedy), and copy it to every node") }
        try self.init(Array(content ?? Data()), source: path)
    }

    init(_ content: [UInt8], source: String) throws(SetupError) {
        guard content.count <= Self.longestFile else {
            throw .failed("the secret file \(source) is longer than \(Self.longestFile) bytes; \(Self.remedy)")
        }
        let blanks: [UInt8] = Array(" \t\r\n".utf8)
        var rest: ArraySlice<UInt8> = ByteOrderMark.removed(from: content).drop(while: blanks.contains)
        while rest.last.map(blanks.contains) == true { rest.removeLast() }
        let bytes: [UInt8] = Array(rest)
        let runs: Set<ArraySlice<UInt8>> = Set(bytes.indices.dropLast(2).map { bytes[$0..<($0 + 3)] })
        guard bytes.count >= Self.shortest, runs.count >= Self.leastVariety else {
            throw .failed(
                "the secret in \(source) is too weak: it needs at least \(Self.shortest) random characters; "
                    + Self.remedy
            )
        }
        self.bytes = bytes
    }

    /// Runs before every start of the agent, so that a node that has voted never shows its volume as unused.
    func remember(at paths: AgentPaths) throws(SetupError) {
        do throws(SystemError) {
            try DurableFile.remove(paths.volume)
            guard Self.stored(at: paths)?.bytes != bytes else { return }
            try DurableFile.replace(paths.bootstrapSecret, content: bytes, mode: 0o600)
        } catch { throw .failed("\(error)") }
    }

    /// The secret of this node's last bootstrap; nil if there was none.
    public static func stored(at paths: AgentPaths) -> BootstrapSecret? {
        try? BootstrapSecret(file: paths.bootstrapSecret)
    }
}
