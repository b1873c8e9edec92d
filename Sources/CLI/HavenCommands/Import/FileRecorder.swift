/// Keeps what an import reads from a host, so that it can be repeated later or on another node.
final class FileRecorder {
    private static let executableMagic: [UInt8] = Array("\u{7F}ELF".utf8)

    private(set) var files: [String: [UInt8]] = [:]
    private(set) var directories: [String: [String]] = [:]
    private let source: HostAccess

    init(_ source: HostAccess) { self.source = source }

    /// The host to import from.
    var host: HostAccess {
        var result: HostAccess = source
        result.read = { [self] path throws(CommandFailure) in
            let bytes: [UInt8] = try source.read(path)
            // A check's program is read in case it is a script.
            if !bytes.starts(with: Self.executableMagic) { files[path] = bytes }
            return bytes
        }
        result.entries = { [self] path in
            directories[path] = source.entries(path)
            return directories[path]
        }
        return result
    }
}

extension HostAccess {
    /// A host that has only what a `FileRecorder` has kept.
    init(files: [String: [UInt8]], directories: [String: [String]]) {
        self.init(
            read: { path throws(CommandFailure) in
                guard let bytes: [UInt8] = files[path] else { throw CommandFailure(.failed, "\(path): cannot be read") }
                return bytes
            },
            isFile: { files[$0] != nil },
            entries: { directories[$0] },
            environment: [:],
            resolve: { _ in nil }
        )
    }
}
