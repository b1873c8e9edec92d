import CLinux
import ClusterModel
import LinuxIO
import Primitives
import Processes
import StandbyChecks
import TestSupport
import Testing

@testable import ResourceRunner

@Suite
struct StartCheckerTests {
    private let settings = RunnerSettings(node: "n1", nodeNumber: NodeID(1))

    private func survey(_ kind: ResourceKind, after earlier: [Resource] = []) -> ResourceSurvey {
        var job = StartJob(Resource(name: "checked", kind: kind))
        job.earlier = Provisions(of: earlier)
        return ResourceSurvey(job, settings: settings, validates: true)
    }

    private func fileSystem(at directory: String) -> Resource {
        var agent = OCFSpecification(provider: "heartbeat", type: "Filesystem")
        agent.parameters["directory"] = directory
        return Resource(name: "disk", kind: .ocf(agent))
    }

    @Test
    func `A process needs its program, its user and its directory`() {
        #expect(survey(.process(.init(command: ["/bin/sleep"], directory: "/", user: "root"))).verdict == .init())
        #expect(
            survey(.process(.init(command: ["/usr/bin/no-such-program"]))).verdict.missing
                == "there is no program /usr/bin/no-such-program"
        )
        #expect(
            survey(.process(.init(command: ["/bin/sleep"], user: "no-such-user"))).verdict.missing
                == "there is no user no-such-user"
        )
        let kind = ResourceKind.process(.init(command: ["/bin/sleep"], directory: "/srv/no-such/directory"))
        #expect(survey(kind, after: [fileSystem(at: "/srv/no-such")]).verdict == .init())
        #expect(
            survey(kind, after: [fileSystem(at: "/srv/other")]).verdict.missing
                == "there is no directory /srv/no-such/directory"
        )
    }

    @Test(.enabled(if: geteuid() == 0))
    func `An OCF agent is asked to validate the node`() throws {
        var agent = OCFSpecification(provider: "heartbeat", type: "Dummy")
        let scratch = try TemporaryDirectory()
        defer { withExtendedLifetime(scratch) {} }
        agent.parameters["state"] = "\(scratch.path)/checked.state"
        #expect(survey(.ocf(agent)).observation.validations == ["its agent's validate-all": .passed])
        agent.parameters["state"] = "/no-such-directory/checked.state"
        #expect("\(survey(.ocf(agent)).observation.validations)".contains("/no-such-directory"))
        #expect(survey(.ocf(agent)).request.validates)
        agent.type = "NoSuchAgent"
        #expect(survey(.ocf(agent)).verdict.missing?.hasPrefix("there is no resource agent") == true)
    }

    @Test(.enabled(if: geteuid() == 0))
    func `A check changes nothing, and sees no network, process or link of the cluster`() throws {
        let scratch = try TemporaryDirectory()
        try scratch.write("kept", "before")
        try #require(symlink("/etc", "\(scratch.path)/link") == 0)
        let script = """
            cd \(scratch.path); cat kept; echo after >kept; mkdir made; cat kept; ls; echo $$
            grep -c -e eth -e ens -e enp /proc/net/dev; touch /dev/haven-check 2>/dev/null || echo read-only
            """
        let result = try CheckSandbox(clusterPaths: ["\(scratch.path)/link"])
            .run(Invocation("/bin/sh", ["-c", script]), timeout: .seconds(60))
        #expect(result.output.text == "beforeafter\nkept\nmade\n1\n0\nread-only\n", "\(result.errors.text)")
        #expect(scratch.read("kept") == "before" && listDirectory(scratch.path).sorted() == ["kept", "link"])
    }

    @Test(.enabled(if: geteuid() == 0))
    func `A file that is too large for a copy fails no check`() throws {
        let scratch = try TemporaryDirectory()
        try scratch.write("log", String(repeating: "x", count: 65 << 20))
        let sandbox = CheckSandbox(clusterPaths: [])
        #expect(throws: SystemError.self) {
            try sandbox.run(Invocation("/bin/sh", ["-c", ">>\(scratch.path)/log"]), timeout: .seconds(60))
        }
        let logs = try sandbox.run(Invocation("/bin/sh", ["-c", "find /var/log -type f"]), timeout: .seconds(60))
        #expect(logs.isSuccess && logs.output.text == "")
    }

    @Test(.enabled(if: geteuid() == 0))
    func `A configuration file that nothing names or includes is not needed`() throws {
        let scratch = try TemporaryDirectory(in: "/opt")
        defer { withExtendedLifetime(scratch) {} }
        for (name, text) in ["main.conf": "include site.conf", "site.conf": "", "old.conf": ""] {
            try scratch.write(name, text)
        }
        var survey = FileSurvey(StartJob(fileSystem(at: "/srv")), service: nil)
        survey.follow(ConfigurationReferences(in: Array(scratch.path.utf8)))
        let inputs = ["main", "site", "old"].map { survey.files["\(scratch.path)/\($0).conf"]?.isInput }
        #expect(inputs == [true, true, false])
    }

    @Test(
        .enabled(if: geteuid() == 0),
        arguments: [("/opt", false, true), ("/run", false, false), ("/run", true, true)]
    )
    func `The directory of a file that the service makes is observed`(
        root: String,
        inRuntime: Bool,
        counts: Bool
    ) throws {
        let scratch = try TemporaryDirectory(in: root)
        defer { withExtendedLifetime(scratch) {} }
        var survey = FileSurvey(StartJob(fileSystem(at: "/srv")), service: nil)
        survey.follow(ConfigurationReferences(in: Array("log \(scratch.path)/new.log 192.0.2.1:514".utf8)))
        survey.addParents(inRuntime: inRuntime)
        #expect(Array(survey.files.keys) == (counts ? [scratch.path] : []))
        #expect(survey.addresses.map(\.description) == ["192.0.2.1"])
    }

    @Test
    func `A disk that the cluster may move is never shown, and never kept mounted`() {
        func mounts(propagation: String) -> LocalMounts {
            let table = """
                1 0 8:1 / / rw \(propagation) - ext4 /dev/sda1 rw
                2 1 8:2 / /opt rw - ext4 /dev/sda2 rw
                3 1 8:16 / /srv/data rw - ext4 /dev/sdb rw
                4 3 0:9 / /srv/data/tmp rw - tmpfs tmpfs rw
                5 1 0:10 / /home rw - nfs4 files:/home rw
                6 1 8:1 /bound /var/lib/app rw - ext4 /dev/sda1 rw
                """
            let fstab = "/dev/sda2 /opt ext4 defaults\n/dev/sdb /srv/data ext4 nofail\nfiles:/home /home nfs4 rw"
            return LocalMounts(MountTable(mountInfo: table), fstab: fstab, clusterPaths: ["/var/lib/app"])
        }
        #expect(mounts(propagation: "shared:1").local.map(\.path) == ["/", "/opt"])
        #expect(mounts(propagation: "shared:1").sharedMount(of: "/srv/data/tmp/x") == "/srv/data")
        #expect(mounts(propagation: "shared:1").endangeredDisk == nil)
        #expect(mounts(propagation: "master:1").endangeredDisk == "/srv/data")
    }
}
