import CLinux
import Processes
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
}
