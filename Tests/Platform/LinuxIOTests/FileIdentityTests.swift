import CLinux
import LinuxIO
import TestSupport
import Testing

@Suite
struct FileIdentityTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    @Test
    func `A file keeps its identity when it is written, but not its stamp`() throws {
        let path: String = directory.path + "/file"
        let file: Descriptor = try Descriptor.open(path, O_WRONLY | O_CREAT | O_TRUNC, mode: 0o600)
        var (before, after): (stat, stat) = (stat(), stat())
        fstat(file.number, &before)
        try file.writeAll([1])
        fstat(file.number, &after)
        #expect(FileIdentity(path: path) == FileIdentity(before))
        #expect(FileStamp(before) != FileStamp(after))

        // The open descriptor keeps the inode from being reused.
        unlink(path)
        #expect(FileIdentity(path: path) == nil)
        _ = try Descriptor.open(path, O_WRONLY | O_CREAT, mode: 0o600)
        #expect(FileIdentity(path: path) != FileIdentity(after))
        try file.writeAll([2])
    }
}
