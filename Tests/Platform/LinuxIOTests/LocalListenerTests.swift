import CLinux
import LinuxIO
import TestSupport
import Testing

struct LocalListenerTests {
    @Test
    func `Rights are given only to a socket, never through a link or to another file`() throws {
        let directory = try TemporaryDirectory()
        let (file, link) = ("\(directory)/file", "\(directory)/link")
        _ = try Descriptor.open(file, O_WRONLY | O_CREAT | O_EXCL, mode: 0o600)
        try #require(symlink(file, link) == 0)
        for path in [link, file] {
            #expect(throws: SystemError.self) { try LocalListener.set(.init(mode: 0o660), of: path) }
        }
        var facts = stat()
        stat(file, &facts)
        #expect(facts.st_mode & 0o777 == 0o600)
    }
}
