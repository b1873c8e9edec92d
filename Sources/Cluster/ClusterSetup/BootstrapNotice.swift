import Foundation
import LinuxIO

/// What a running bootstrap waits for, so that other commands on its host can name it.
///
/// The file counts only while it is locked, because a killed bootstrap leaves it behind.
public struct BootstrapNotice: ~Copyable {
    private let file: Descriptor

    /// Nil if the file cannot be written, which does not hinder the bootstrap.
    init?(paths: AgentPaths) {
        try? FileManager.default.createDirectory(
            atPath: paths.run,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o750]
        )
        guard FileManager.default.createFile(atPath: paths.bootstrapNotice, contents: nil),
            let file: Descriptor = try? Descriptor.open(paths.bootstrapNotice, O_WRONLY), FileLock.tryLock(file.number)
        else { return nil }
        self.file = file
    }

    func publish(_ reason: String) {
        let handle: FileHandle = FileHandle(fileDescriptor: file.number)
        try? handle.truncate(atOffset: 0)
        try? handle.write(contentsOf: Data(reason.utf8))
    }

    /// Why this host has no agent yet and what to do, if a bootstrap or a container's entry point is about to start it.
    public static func explanation(paths: AgentPaths = .standard) -> String? {
        if let reason: String = reason(paths) {
            let program: String = ContainerImage.isInside ? "start the container" : "run haven cluster bootstrap"
            return "this host is waiting to join: \(reason); \(program) on every node, and open UDP port "
                + "\(JoinDesk.port)"
        }
        return ContainerImage.isInside ? "the container is starting or stopping; see its log on the host" : nil
    }

    private static func reason(_ paths: AgentPaths) -> String? {
        guard let file: Descriptor = try? Descriptor.open(paths.bootstrapNotice, O_RDONLY),
            !FileLock.trySharedLock(file.number),
            let text: String = try? String(contentsOfFile: paths.bootstrapNotice, encoding: .utf8), !text.isEmpty
        else { return nil }
        return text
    }
}
