import FoundationEssentials
import Processes
import TestSupport
import Testing

@testable import Lab

@Suite(.serialized, .enabled(if: LabFixture.isPossible, LabFixture.condition))
struct HostDiskTests {
    private let files = FileManager.default

    private func withDirectory(_ body: (String) throws -> Void) throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory)/haven lab"
        try files.createDirectory(atPath: path, withIntermediateDirectories: false)
        try body(path)
    }

    private func haven(_ words: String...) throws -> String {
        let result = try LabFixture.run(LabFixture.haven, ["lab", words[0], "--lab=tfiles"] + words.dropFirst())
        return result.output.text + result.errors.text
    }

    @Test
    func `A host leaves no file on the computer or on its neighbour`() throws {
        let name = "haven-\(UUID())"
        let own = ["/tmp", "/var/tmp", "/var/cache", "/root", "/usr/local"].map { "\($0)/\(name)" }
        let programs = String(LabFixture.haven.dropLast("/haven".count))
        let readOnly = ["", "/usr/lib", programs].map { "\($0)/\(name)" }
        defer { for path in own + readOnly { try? files.removeItem(atPath: path) } }
        try LabFixture.withLab("twrites") { lab in
            let host = try lab.host("ctl1")
            for path in own { try LabFixture.shell(host, "echo kept >\(path)") }
            for path in readOnly + [name] { #expect(try !host.run(["touch", path]).isSuccess, "\(path)") }
            try lab.power(.cycle, "ctl1")
            for path in own {
                #expect(try LabFixture.shell(host, "cat \(path)") == "kept\n")
                #expect(try !lab.host("ctl2").run(["test", "-e", path]).isSuccess, "\(path)")
            }
            #expect(try LabFixture.shell(host, "stat -c %a /tmp /etc") == "1777\n755\n")
            #expect((own + readOnly).filter(files.fileExists) == [])
        }
    }

    @Test
    func `A host boots while other namespaces are deleted, and keeps none alive`() throws {
        let script = """
            mkdir -p /run/netns
            mount -t tmpfs tmpfs /run/netns
            seq -f "netns attach other%g $$" 400 | ip -batch -
            while :; do for n in $(seq 400); do ip netns del other$n; ip netns attach other$n $$; done; done &
            trap 'kill $!; wait; "$0" lab down --lab=tchurn' EXIT
            "$0" lab up --lab=tchurn --hosts=ctl1
            "$0" lab power --lab=tchurn cycle ctl1
            "$0" lab exec --lab=tchurn ctl1 -- sh -c '! grep nsfs /proc/self/mountinfo'
            """
        let result = try LabFixture.run("unshare", ["--mount", "--net", "sh", "-ec", script, LabFixture.haven])
        #expect(result.isSuccess, "\(result.output.text)\(result.errors.text)")
    }

    @Test
    func `A command sees the computer's current files, and writes only to a shared directory`() throws {
        try withDirectory { other in
            try withDirectory { shared in
                _ = try haven("up", "--hosts=ctl1", "--share", shared)
                defer { try? Lab.down("tfiles") }
                #expect(try haven("exec", "ctl1", "--", "cat", "\(other)/file").contains("No such file"))
                for text in ["first", "second"] {
                    try Data(text.utf8).write(to: URL(filePath: "\(other)/file"), options: .atomic)
                    #expect(try haven("exec", "ctl1", "--", "cat", "\(other)/file") == text)
                }
                #expect(try haven("exec", "ctl1", "--", "touch", "\(other)/new", "\(shared)/new") == "")
                #expect([other, shared].map { files.fileExists(atPath: "\($0)/new") } == [false, true])
            }
        }
    }

    @Test(arguments: ["/", "/etc", "/var", "/var/lib/dpkg", "/run", "/missing", "/bin/sh"])
    func `Directories that a host needs for itself cannot be shared`(path: String) throws {
        var specification = try LabSpecification(executable: LabFixture.haven)
        #expect(throws: LabError.self) { try specification.share(path) }
    }

    @Test
    func `The unit and the fence agents are found under any prefix`() throws {
        try withDirectory { (prefix) throws in
            let (unit, agents) = ("\(prefix)/lib/systemd/system/havend.service", "\(prefix)/lib/haven/fence-agents")
            for path in [unit, "\(agents)/fence_lab_pdu"] {
                #expect(try LabFixture.run("install", ["-D", "/dev/null", path]).isSuccess)
            }
            #expect(try LabSpecification.systemdUnit(above: "\(prefix)/bin/haven") == unit)
            #expect(LabSpecification.fenceAgentsDirectory(above: "\(prefix)/bin/haven") == agents)
        }
    }

    @Test
    func `The mount table has the uppermost mount of each path`() {
        let table = MountTable(
            mountInfo: """
                21 1 8:1 / /tmp rw,nosuid shared:1 - ext4 /dev/sda1 rw
                22 21 0:9 / /tmp/a\\040b ro - tmpfs none rw
                23 21 0:8 / /tmp rw - overlay haven-lab rw
                """
        )
        // Paths on a lab host.
        #expect(table.entries.map { "\($0.path) \($0.source)" } == ["/tmp/a b none", "/tmp haven-lab"])
        #expect(MountTable.outermost(["/var/a/b", "/var/a", "/var", "/varied"], below: "/var") == ["/var/a"])
    }

    @Test
    func `The mount table has the controllers of a cgroup v1 hierarchy`() {
        let table: MountTable = MountTable(mountInfo: "30 25 0:26 / /sys/fs/cgroup/cpu rw - cgroup none rw,cpu,cpuacct")
        #expect(table.entries.map(\.superOptions) == [["rw", "cpu", "cpuacct"]])
    }
}
