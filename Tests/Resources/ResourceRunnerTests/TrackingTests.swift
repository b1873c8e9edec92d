import CLinux
import ClusterModel
import Primitives
import Processes
import Recovery
import TestSupport
import Testing

@testable import ResourceRunner

extension ProcessTable {
    /// The processes that are found without cgroups; -1 stands for a table that cannot be read.
    static func members(of resource: String, group: Int32?) -> [Int32] {
        (try? ResourceProcesses(of: [resource], cgroups: ResourceCgroups()))?.members(of: resource, group: group)
            .sorted() ?? [-1]
    }
}

private let hasCgroups: Bool = Cgroup.own.map { access($0.path, W_OK) == 0 } == true

/// Daemons that leave their process group and clear their environment, under an agent whose stop does nothing.
@Suite(.enabled(if: hasCgroups, "needs a writable cgroup v2"), .timeLimit(.minutes(1)))
final class TrackingTests: Sendable {
    private let scratch: TemporaryDirectory
    private let home: Cgroup
    private let name: ResourceName

    init() throws {
        scratch = try TemporaryDirectory()
        name = scratch.resource("tracked")
        home = try #require(Cgroup.own).child(name)
        try home.create()
        try Directories.make("\(scratch.path)/ocf/resource.d/test", mode: 0o755)
        let agent = "#!/bin/sh\n[ $1 != start ] || eval \"$OCF_RESKEY_start\"\n"
        try scratch.write("ocf/resource.d/test/Careless", agent, mode: 0o755)
        try scratch.write("daemon", "#!/bin/sh\necho $$ >\(scratch.path)/pid\nexec ${1:-sleep} 100\n", mode: 0o755)
    }

    deinit { home.remove() }

    /// The runner of an agent in a cgroup of that name; nil for one without cgroups.
    private func stand(in cgroup: String? = "first") throws -> Stand {
        var cgroups = ResourceCgroups(record: "\(scratch.path)/cgroups")
        if let cgroup {
            try home.child(cgroup).create()
            try cgroups.establish(in: home.child(cgroup), record: "\(scratch.path)/cgroups")
        }
        return try Stand(scratch, ocfRoot: "\(scratch.path)/ocf", cgroups: cgroups)
    }

    private func careless(_ start: String) -> Resource {
        ocf(name, "test", "Careless", ["start": "cd \(scratch.path); \(start)"])
    }

    private func start(_ resource: Resource, on stand: Stand) async throws -> ProcessIdentity {
        #expect(try await stand.run(.start, resource) == .succeeded)
        #expect(try await eventually { scratch.read("pid").hasSuffix("\n") })
        return try #require(Int32(scratch.read("pid").dropLast()).flatMap(ProcessIdentity.init(runningAs:)))
    }

    @Test(arguments: [OperationKind.stop, .kill], [false, true])
    func `A daemon without the mark is ended, also by a later agent in another cgroup`(
        kind: OperationKind,
        isSupervised: Bool
    ) async throws {
        let command = "setsid -f env -i \(scratch.path)/daemon"
        let resource = isSupervised ? process(name, ["/bin/sh", "-c", command + "; sleep 100"]) : careless(command)
        let daemon = try await start(resource, on: try stand())
        #expect(try await stand(in: "second").run(kind, resource) == .succeeded)
        #expect(!daemon.isRunning)
        #expect(access("\(home.path)/first/haven-resources", F_OK) != 0)
    }

    @Test(arguments: ["setsid -f ./daemon", "setsid -f sh -c 'setsid env -i ./daemon; :'"])
    func `What was started outside a cgroup is found by its mark or its parent`(command: String) async throws {
        let daemon = try await start(careless(command), on: try stand(in: nil))
        #expect(try await stand().run(.stop, careless(command)) == .succeeded)
        #expect(!daemon.isRunning)
    }

    @Test
    func `A leftover that ignores SIGTERM fails the stop`() async throws {
        let (stand, resource) = (try stand(), careless("trap '' TERM; setsid -f env -i ./daemon"))
        let daemon = try await start(resource, on: stand)
        let outcome = try await stand.run(.stop, resource, within: .seconds(2))
        #expect(outcome == .failed("stop failed: the agent left processes running: \(daemon.pid)"))
        #expect(try await stand.run(.kill, resource) == .succeeded)
        #expect(!daemon.isRunning)
    }

    @Test
    func `A daemon that serves the whole node outlives a stop`() async throws {
        let (stand, resource) = (try stand(), careless("ln -s /bin/sleep epmd; setsid -f ./daemon ./epmd"))
        let daemon = try await start(resource, on: stand)
        #expect(try await eventually { ProcessFacts(of: daemon.pid)?.name == "epmd" })
        #expect(try await stand.run(.stop, resource) == .succeeded)
        #expect(daemon.isRunning)
        #expect(try await stand.run(.kill, resource) == .succeeded)
    }

    @Test
    func `An agent gets Pacemaker's umask and the site's current variables`() async throws {
        let stand = try stand()
        try scratch.write("environment", "SITE=north\nOCF_RESOURCE_TYPE=forged\n")
        #expect(try await stand.run(.start, careless("echo $(umask) $SITE $OCF_RESOURCE_TYPE >seen")) == .succeeded)
        #expect(scratch.read("seen") == "0026 north Careless\n")
    }
}
