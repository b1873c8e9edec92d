import ClusterModel
import Testing

@Suite
struct AttachmentCommandTests {
    private let harness = CommandLineHarness()

    init() throws {
        for name in ["A", "B"] { try harness.succeed("resource create \(name) process command=/bin/true --group G") }
        try harness.succeed("node check create c resource=G tcp=127.0.0.1:80 weight=500")
    }

    @Test
    func `An update replaces the kind of check, and removes empty options`() throws {
        try harness.succeed("node check update c 'command=/bin/ok -q' weight= fall=3")
        #expect(try harness.succeed("node check") == "c: resources=G command='/bin/ok -q' fall=3")
        try harness.succeed("node check delete c")
        try harness.succeed("node check delete c --if-exists")
        #expect(harness.configuration.checks == nil)
    }

    @Test
    func `A group's weight counts once, and its check follows the members`() throws {
        #expect(["A", "B"].map { harness.configuration.nodeChecks(of: $0).count } == [1, 0])
        #expect(harness.configuration.level == 4)
        try harness.succeed("resource group remove G A B")
        #expect(harness.configuration.checks?.first?.resources == ["A", "B"])
        for name in ["A", "B"] { try harness.succeed("resource delete \(name)") }
        #expect(harness.configuration.checks == nil)
    }

    @Test(arguments: [
        ("node check create c resources=A ping=::1", "already exists"),
        ("node check create d ping=::1", "no resources"),
        ("node check update c resources=X", "no resource \"X\""), ("node check update c tcp=", "exactly one"),
        ("node check update c tcp=db:80", "not resolved"), ("node check update c 'command=a | b'", "sh -c"),
        ("node check update c http=file:///a", "http://"), ("node check update c 'http=http://a/\"'", "percent-encode"),
        ("node check update c interval=0", "not within"), ("resource notify create n resources=A", "no command"),
    ])
    func `Mistakes are refused with their cause`(line: String, cause: String) {
        let result = harness.run(line)
        #expect(result.code != 0 && result.errors.contains(cause), "\(result.errors)")
    }
}
