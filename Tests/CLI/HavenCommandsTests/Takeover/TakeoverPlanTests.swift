import ClusterModel
import Foundation
import Primitives
import Processes
import TestSupport
import Testing

@testable import HavenCommands

@Suite
struct TakeoverPlanTests {
    private static func journal(_ running: Set<FormerProgram>) -> TakeoverJournal {
        let services = FormerProgram.allCases.map {
            FormerService(program: $0, unit: $0.rawValue, wasRunning: running.contains($0), wasEnabled: false)
        }
        let node = Node(id: NodeID(1), name: "n1", addresses: [])
        return TakeoverJournal(name: "site", nodes: [node], localNode: "n1", services: ["n1": services])
    }

    @Test
    func `The steps follow from the programs that run`() {
        #expect(Self.journal([.pacemaker]).steps == [.setUp, .releasePacemaker, .configure, .adopt, .retire])
        let steps = Self.journal([.keepalived, .haproxy]).steps
        #expect(steps == [.setUp, .configure, .releaseKeepalived, .adopt, .handOverPorts, .retire])
    }

    @Test(arguments: [FormerProgram.pacemaker, .keepalived], 1...6)
    func `An undo resumes a released manager, and only after Haven has stopped`(manager: FormerProgram, count: Int) {
        var journal = Self.journal([manager, .haproxy])
        journal.begun = Set(journal.steps.prefix(count))
        journal.isUndoing = true
        var wanted: [TakeoverStep] =
            journal.begun.contains(.configure) ? [.restoreUnits, .returnPorts, .stopHaven] : []
        if journal.begun.contains(.releasePacemaker) { wanted.append(.resumePacemaker) }
        if journal.begun.contains(.releaseKeepalived) { wanted.append(.startKeepalived) }
        #expect(
            journal.steps.filter { ![.releaseHaven, .startPacemaker, .enable].contains($0) } == wanted + [.removeHaven]
        )
    }

    @Test(arguments: Obstacle.Kind.allCases)
    func `An obstacle is accepted only by its own flag, and a fault by none`(kind: Obstacle.Kind) {
        let (obstacles, all) = ([Obstacle(kind, at: "n1", "text")], Set(Obstacle.Kind.allCases))
        #expect(Obstacle.refusal(obstacles, accepted: all.subtracting([kind])) != nil)
        #expect((Obstacle.refusal(obstacles, accepted: [kind]) != nil) == (kind == .fault))
    }

    @Test
    func `Pacemaker's status gives the instances and every sign of trouble`() throws {
        let status = try PacemakerStatus(
            xml: """
                <pacemaker-result><summary><current_dc name="n1" with_quorum="false"/>
                <cluster_options maintenance-mode="true"/></summary>
                <nodes><node name="n1" online="true"/><node name="n2" online="false" unclean="true"/></nodes>
                <resources><clone id="c"><resource id="db:0" role="Master"><node name="n1"/></resource></clone>
                <resource id="web" role="Stopped" pending="Starting"/></resources>
                <failures><failure op_key="web_start_0" node="n2" exitstatus="error"/></failures></pacemaker-result>
                """
        )
        #expect(status.isInMaintenance && status.online == ["n1"])
        #expect(status.instances.map(\.text).sorted() == ["db promoted on n1", "db running on n1"])
        #expect(status.membership == ["there is no quorum", "node n2 is unclean"])
        #expect(status.operations == ["web_start_0 failed on n2: error", "web is pending: Starting"])
    }

    @Test
    func `A forecast has only the transition summary`() {
        let output = "  * VIP Started n1\n\nTransition Summary:\n  * Promote    db:1   ( n2 )\n\nRevised:\n  * VIP\n"
        #expect(PacemakerForecast.actions(in: output) == ["Promote db:1 ( n2 )"])
        #expect(PacemakerForecast.resource(of: "Promote db:1 ( n2 )") == "db")
    }

    @Test
    func `Configuration files are found in every spelling`() {
        for words in [["-n", "-f", "/k"], ["-f/k"], ["--use-file=/k"], ["-f", "/other", "--use-file", "/k"]] {
            #expect(ProgramArguments(words: words).value(short: "-f", long: "--use-file") == "/k")
        }
        let haproxy = ProgramArguments(words: ["-Ws", "-f", "a", "-p", "pid", "-f", "b", "--", "c"])
        #expect(haproxy.values(after: "-f", includingRest: true) == ["a", "b", "c"])
    }

    @Test
    func `A Corosync that runs without Pacemaker is left alone`() {
        func replaced(_ running: Set<FormerProgram>) -> [FormerProgram] {
            Self.journal(running).replacedServices(on: "n1").map(\.program)
        }
        #expect(replaced([.keepalived, .corosync]) == [.pacemaker, .keepalived, .haproxy])
        #expect(replaced([.pacemaker, .corosync]) == FormerProgram.allCases)
    }

    @Test(arguments: [
        ("10.0.0.2", "a=10.0.0.1"), ("10.1.0.2", "a=10.1.0.1"), ("10.2.0.2", "a=10.0.0.1"), ("127.0.0.1", "a"),
        ("fd00::2", "a"),
    ])
    func `A name on loopback gets the address beside its peer, or else that of VRRP`(peer: String, word: String) throws
    {
        let own = try ["10.1.0.1", "10.0.0.1"].map {
            OwnAddress(address: try #require(IPAddress($0)), prefix: 24, carriesVRRP: $0 == "10.0.0.1")
        }
        let words = OwnAddress.completing(["a", "b"], from: own) { IPAddress($0 == "a" ? "127.0.1.1" : peer) }
        #expect(words == [word, "b"])
    }

    @Test
    func `A reload syncs with HAProxy's directory, paths and variables, and fails with the sync`() throws {
        let directory = try TemporaryDirectory()
        let survey = NodeSurvey(
            haproxyInputs: ["a b.cfg", "conf.d"],
            haproxyDirectory: directory.path,
            haproxyEnvironment: ["OLD": "it's\n$x", "UNIT": "old", "no name": "", "NOTIFY_SOCKET": "/s"]
        )
        // With sh as the program, the argument "lb" names this file.
        try #"printf '%s|' "$@" "$OLD" "$UNIT" "$NOTIFY_SOCKET"; exit 3"#.write(
            toFile: directory.path + "/lb",
            atomically: true,
            encoding: .utf8
        )
        var invocation = Invocation(
            "/bin/sh",
            ["-c", SyncScript(survey, losses: []).text(program: "/bin/sh"), "sh", "reload"]
        )
        invocation.environment = ["UNIT": "new"]
        let result = try ChildProcess.run(invocation, timeout: .seconds(60))
        #expect(result.output.text == "sync|--if-changed|a b.cfg|conf.d|it's\n$x|new||")
        #expect(result.exit == .exited(code: 3))
    }

    @Test
    func `An undo finds HAProxy's files in the script of any release`() throws {
        let survey = NodeSurvey(
            haproxyInputs: ["a b.cfg", "conf.d"],
            haproxyDirectory: "/etc/it's",
            haproxyEnvironment: ["OLD": "a=b\nexec 'x'", "EMPTY": ""]
        )
        let read = try #require(SyncScript(text: SyncScript(survey, losses: []).text(program: "/usr/sbin/haven")))
        #expect(read.paths == survey.haproxyInputs && read.directory == survey.haproxyDirectory)
        #expect(read.environment == survey.haproxyEnvironment)
        let level5 = """
            # HAProxy's unit runs this instead of HAProxy; haven takeover --undo removes it.
            # The variables that HAProxy had, unless the unit sets them.
            [ "${LANG+set}" ] || export LANG='C'
            cd '/' || exit
            exec '/usr/sbin/haven' lb sync '--accept-loss=option.nolinger' '/etc/haproxy/haproxy.cfg'

            """
        #expect(SyncScript(text: level5)?.paths == ["/etc/haproxy/haproxy.cfg"])
        #expect(SyncScript(text: level5.replacing("lb sync", with: "status")) == nil)
    }

    @Test
    func `A process that has exited counts as ended`() throws {
        let shell = try ChildProcess.run(Invocation("/bin/sh", ["-c", "printf $$"]), timeout: .seconds(60))
        #expect(RunningProcess(id: try #require(Int32(shell.output.text))).hasEnded)
        #expect(!RunningProcess(id: getpid()).hasEnded)
    }
}
