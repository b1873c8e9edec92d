import CLinux
import Processes
import TestSupport
import Testing

@Suite(.enabled(if: geteuid() == 0, "needs root"))
struct ProcessTableTests {
    @Test(arguments: ["root", "nobody"])
    func `Only a process of root belongs to root`(user: String) throws {
        var invocation = Invocation("/bin/sleep", ["100"])
        invocation.identity = try UserIdentity(named: user)
        let child = try ChildProcess(invocation)
        #expect(try ProcessTable.belongsToRoot(child.pid) == (user == "root"))
        #expect(!ProcessTable.isExiting(child.pid))
        _ = try child.stop(.kill)
        #expect(ProcessTable.isExiting(child.pid))
    }

    @Test(arguments: [
        ("pacemakerd", true), ("pacemakerd -f -V", true), ("pacemakerd -s", true),
        // Resource agents ask this in every action.
        ("pacemakerd -$", false), ("pacemakerd --features", false), ("pacemakerd --shutdown", false),
        ("keepalived --dont-fork -S 0 -c /run/checkers.pid", true), ("keepalived -v", false),
        ("keepalived -t -f new.conf", false), ("keepalived --config-test=/tmp/log", false),
        ("haproxy -Ws -f haproxy.cfg -S /run/master.sock", true), ("haproxy -f new.cfg -c -q", false),
        ("haproxy -vv", false), ("havend -c -v", true),
    ])
    func `A query or a configuration check is not a running daemon`(command: String, isDaemon: Bool) throws {
        let (words, directory) = (command.split(separator: " ").map(String.init), try TemporaryDirectory())
        try directory.write(words[0], "#!/bin/sh\necho yes >\(directory)/started\nkill -STOP $$\n", mode: 0o755)
        let child = try ChildProcess(Invocation("\(directory)/\(words[0])", Array(words.dropFirst())))
        defer { _ = try? child.stop(.kill) }
        try waitUntil("the script has started") { !directory.read("started").isEmpty }
        #expect(try ProcessTable.running([words[0]])[words[0], default: []].contains(child.pid) == isDaemon)
    }
}
