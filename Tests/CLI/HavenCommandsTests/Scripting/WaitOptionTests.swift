import AdminAPI
import Testing

@testable import HavenCommands

/// The spellings of `--wait`, and its effect on a command.
///
/// `SettlementWatchTests` has the decisions.
@Suite
struct WaitOptionTests {
    @Test(arguments: [
        ("resource enable --wait Web", "resource enable Web --wait=1h"),
        ("--wait=30 resource enable Web", "resource enable Web --wait=30"),
        ("resource enable Web --wait 2m", "resource enable Web --wait=2m"),
        ("stonith level add --wait 1 ctl1 ipmi", "stonith level add 1 ctl1 ipmi --wait=1h"),
        ("resource restart Web --wait 90", "resource restart Web --wait=90"),
        ("cluster start --wait --rsh ssh --wait -f x", "cluster start --wait=1h --rsh ssh --wait -f x"),
        ("history -f --output-format json", "history -f --json"),
    ])
    func `Spellings are rewritten`(line: String, expected: String) throws {
        let arguments = try ScriptArguments(line.split(separator: " ").map(String.init))
        #expect(arguments.words.joined(separator: " ") == expected && arguments.file == nil)
    }

    @Test
    func `A wrong time or an old leader changes nothing`() {
        let harness = CommandLineHarness()
        #expect(harness.run("node standby controller1 --wait=soon").code == 2)
        harness.answer = { $0 == .settlement ? .failed(AdminFailure(.refused, "too old")) : nil }
        #expect(harness.run("node standby controller1 --wait").errors.contains("nothing was changed"))
        #expect(harness.version == 1)
    }

    @Test(arguments: ["resource disable Shop", "resource ban Shop", "node standby controller1", "resource delete Job"])
    func `A later member that does not stop fails the command, unless it is unmanaged`(line: String) {
        let harness = CommandLineHarness()
        for name in ["App", "Job"] { harness.run("resource create \(name) process command=/bin/\(name) --group Shop") }
        let isBlocked = line.contains("delete")
        harness.answer = { request in
            guard request == .settlement else { return nil }
            var view = SettlementView(version: harness.version, isLeading: true)
            var job = SettlementView.Unit(name: "Job", resource: "Job", activity: isBlocked ? .blocked : .running)
            (job.node, job.isWanted) = ("controller1", false)
            if isBlocked { view.units = [job] } else { view.unmanaged = [job] }
            return .settlement(view)
        }
        let result = harness.run("\(line) --wait=200ms")
        #expect(result.code == (isBlocked ? 1 : 0))
        #expect(result.errors.contains(isBlocked ? "Job is blocked" : "Job still runs on controller1"))
    }

    @Test
    func `The command returns only once the resource runs, or names what is pending`() {
        let harness = CommandLineHarness()
        var readings = 0
        harness.answer = { request in
            guard request == .settlement, harness.version > 1 else { return nil }
            readings += 1
            var view = SettlementView(version: harness.version, isLeading: true)
            let isDone = readings > 3 && harness.version == 2
            view.units = [
                .init(name: "Job", resource: "Job", activity: isDone ? .running : .changing, reason: "is slow")
            ]
            return .settlement(view)
        }
        #expect(harness.run("resource create Job process command=/bin/job --wait").code == 0)
        #expect(readings > 4)
        let result = harness.run("resource disable Job --wait=200ms")
        #expect(result.code == 1 && result.errors.contains("Job is slow") && result.errors.contains("within 200ms"))
    }
}
