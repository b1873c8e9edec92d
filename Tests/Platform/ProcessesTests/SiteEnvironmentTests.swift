import CLinux
import Processes
import TestSupport
import Testing

@Suite
struct SiteEnvironmentTests {
    private let scratch: TemporaryDirectory
    private var path: String { "\(scratch.path)/environment" }

    init() throws { scratch = try TemporaryDirectory() }

    private func read(_ text: String) throws -> SiteEnvironment {
        try scratch.write("environment", text)
        return SiteEnvironment(path: path)
    }

    @Test(arguments: [
        ("\u{FEFF}A=1\r\n", "1"), ("# it's\n;x\n\n A = b c  \n", "b c"), ("A=1\nexport A=$B", "$B"), ("A=\n", ""),
        (#"A="x \"y\" \n""#, #"x "y" \n"#), ("A='x\\\ny'", "x\\\ny"), ("A=x\\\ny", "xy"), ("A=it's", "it's"),
    ])
    func `A value is read, and written so that it reads the same`(text: String, value: String) throws {
        let site = try read(text)
        #expect(site.variables == ["A": value] && site.problems == [])
        #expect(try read(SiteEnvironment.text(of: site.variables)) == site)
    }

    @Test
    func `An invalid line is named without its content, and the others count`() throws {
        let site = try read("A='1\n2'\nhunter2\nB=\"hunter2\nC=3")
        #expect(site.variables == ["A": "1\n2", "C": "3"])
        #expect(
            site.problems == ["\(path):3 is ignored: write NAME=VALUE", "\(path):4 is ignored: add the closing quote"]
        )
    }

    @Test
    func `A missing file is empty, and a FIFO is not opened`() throws {
        #expect(SiteEnvironment(path: path).problems == [])
        try #require(mkfifo(path, 0o600) == 0)
        #expect(SiteEnvironment(path: path).problems.count == 1)
    }
}
