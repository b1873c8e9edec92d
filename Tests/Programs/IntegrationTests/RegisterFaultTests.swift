import AdminAPI
import Foundation
import Lab
import LinuxIO
import Processes
import TestSupport
import Testing

@testable import Tour

extension IntegrationTests {
    /// A random plan of real faults, and what must never happen whatever they are.
    @Suite(.serialized, .lab("itregister"))
    struct RegisterFaultTests {
        private static let address = TestCluster.virtualAddress
        /// An address that needs no fence before it moves.
        private static let freeAddress = "10.99.0.31"
        /// The agent, and the guard that would act in its place.
        private static let watchful = "havend -[-]s|haven-guar[d]"
        private static let script = "/etc/haven-lab/\(RegisterProgram.pattern)"

        /// Without this, a judge that sees nothing would be content with everything.
        ///
        /// It comes first: a fence that an earlier fault set off could still be on its way.
        @Test
        func `Where nothing is fenced, a node that hangs makes it run twice, and the judge sees it`() throws {
            let cluster = try TestCluster.current()
            let directory = try cluster.makeSharedDirectory()
            try installScript(cluster)
            try cluster.haven("ctl1", "property", "set", "stonith-enabled=false")
            let command = "/usr/bin/python3 \(Self.script) \(directory.path)/loose \(RegisterProgram.port + 1)"
            try cluster.haven("ctl1", "resource", "create", "Loose", "process", "command=\(command)")
            let status = try cluster.waitUntil("it runs", on: "ctl1") { $0.place(of: "Loose") != nil }
            let place = try #require(status.place(of: "Loose"))
            let other = try #require(["ctl1", "ctl2", "ctl3"].first { $0 != place })
            try cluster.shell(place, "pkill -STOP -f '\(Self.watchful)'")
            defer { _ = try? cluster.run(place, ["pkill", "-CONT", "-f", Self.watchful]) }
            try cluster.waitUntil("it runs elsewhere", on: other) { $0.place(of: "Loose").map { $0 != place } == true }
            try cluster.wait("both have written since") {
                !RegisterHistory(directory.read("loose")).violations([]).isEmpty
            }
            try cluster.shell(place, "pkill -CONT -f '\(Self.watchful)'")
            try cluster.haven(other, "resource", "delete", "Loose")
            try cluster.waitUntil("all are back", on: other) { $0.online.count == 3 && $0.resource("Loose") == nil }
            try cluster.haven(other, "property", "set", "stonith-enabled=true")
        }

        @Test
        func `What must never run twice never does, whatever happens to the hosts`() throws {
            let cluster = try TestCluster.current()
            let settings = FaultSettings(name: "register")
            let directory = try cluster.makeSharedDirectory()
            try configure(cluster, directory)
            let watch = OwnerWatch(cluster.lab, address: Self.address)
            watch.begin()
            defer { watch.end() }
            let clients = try startClients(cluster, directory)
            defer { for client in clients { client.signalGroup(9) } }

            let plan = FaultSchedule(
                seed: settings.seed,
                length: settings.length,
                hosts: cluster.lab.hosts.map(\.name),
                hasWork: true
            )
            let runner = FaultRunner(cluster, plan, work: ("Register", RegisterProgram.pattern))
            try runner.run { for client in clients { client.progress() } }
            try recover(cluster)
            for client in clients { client.signalGroup(9) }
            watch.end()

            let history = RegisterHistory(directory.read("register"))
            let acknowledged = ["c1", "c2"].flatMap { readAcknowledged($0, directory) }
            #expect(history.violations(acknowledged) == [], "\(settings)")
            #expect(!acknowledged.isEmpty && history.instances > 0)
            #expect(Set(runner.counts.keys) == plan.kinds, "\(runner.summary)")
            checkOwners(watch, directory, settings)
            print(
                "\(settings): \(runner.summary); "
                    + "\(history.instances) instances, \(acknowledged.count) writes acknowledged"
            )
        }

        /// Nobody gets two answers when asking who has an address.
        ///
        /// The one that goes with the fenced work is not even configured on two hosts; the other one may be, where an
        /// agent hangs, but then the kernel keeps silent.
        private func checkOwners(_ watch: OwnerWatch, _ directory: TemporaryDirectory, _ settings: FaultSettings) {
            #expect(watch.overlaps.isEmpty, "\(settings)")
            for address in [Self.address, Self.freeAddress] {
                let answers = directory.read("arp-\(address)").split(separator: "\n")
                #expect(answers.count { $0.last != "-" } > 100)
                let doubles = answers.filter { $0.split(separator: " ").last?.contains(",") == true }
                #expect(doubles == [], "\(address): \(settings)")
            }
        }

        /// When all faults are over everything runs again, without an operator.
        ///
        /// The last fault may still cause a fence, so any host can be off for a moment at any step.
        private func recover(_ cluster: TestCluster) throws {
            try cluster.wait("a leader takes the nodes back", within: .seconds(60)) {
                (try? cluster.run("ctl1", ["haven", "node", "unstandby", "--all"]))?.isSuccess == true
            }
            try cluster.wait("everything runs again, and its clients are served", within: .seconds(90)) {
                guard let status = cluster.status("ctl1"), let place = status.place(of: "Register") else {
                    return false
                }
                return status.online.count == 3 && status.place(of: "Free") != nil
                    && status.place(of: "VirtualIP") == place && (try? cluster.owners(of: Self.address)) == [place]
            }
            try cluster.wait("it is disabled") {
                (try? cluster.run("ctl2", ["haven", "resource", "disable", "Register"]))?.isSuccess == true
            }
            try cluster.waitUntil("it is stopped", on: "ctl2") { $0.resource("Register")?.state == .stopped }
        }

        private func installScript(_ cluster: TestCluster) throws {
            for host in cluster.lab.hosts {
                try TestCluster.shell(host, "cat >\(Self.script)", input: RegisterProgram.server)
            }
        }

        private func configure(_ cluster: TestCluster, _ directory: TemporaryDirectory) throws {
            try installScript(cluster)
            try cluster.createOutlets()
            for (name, address) in [("VirtualIP", Self.address), ("Free", Self.freeAddress)] {
                try cluster.haven("ctl1", "resource", "create", name, "IPaddr2", "ip=\(address)", "cidr_netmask=24")
            }
            let command = "/usr/bin/python3 \(Self.script) \(directory.path)/register \(RegisterProgram.port)"
            try cluster.haven("ctl1", "resource", "create", "Register", "process", "command=\(command)")
            try cluster.haven(
                "ctl1",
                "constraint",
                "colocation",
                "add",
                "VirtualIP",
                "with",
                "Register",
                "score=INFINITY"
            )
            try cluster.waitUntil("they run together", on: "ctl1") {
                $0.place(of: "Register") != nil && $0.place(of: "VirtualIP") == $0.place(of: "Register")
            }
        }

        private func startClients(_ cluster: TestCluster, _ directory: TemporaryDirectory) throws -> [ChildProcess] {
            let questions = try [Self.address, Self.freeAddress].map { address in
                var question = try cluster.lab.client.invocation(["haven", "lab", "owners", address])
                question.output = .append(path: "\(directory.path)/arp-\(address)")
                return try ChildProcess(question)
            }
            let writers = try ["c1", "c2"].map { name in
                try cluster.lab.client.start(
                    [
                        "python3", "-c", RegisterProgram.client, Self.address, "\(RegisterProgram.port)", name,
                        "\(directory.path)/\(name)",
                    ]
                )
            }
            return writers + questions
        }

        private func readAcknowledged(
            _ client: String,
            _ directory: TemporaryDirectory
        ) -> [RegisterHistory.Acknowledged] {
            directory.read(client).split(separator: "\n").compactMap { line in
                let words = line.split(separator: " ")
                guard words.count == 2, let epoch = Int(words[1]) else { return nil }
                return RegisterHistory.Acknowledged(client: client, value: String(words[0]), epoch: epoch)
            }
        }
    }
}

extension TestCluster {
    /// Fence devices: the lab's own outlets.
    func createOutlets(for hosts: [String] = ["ctl1", "ctl2", "ctl3"], _ parameter: String = "login_timeout=5") throws {
        try haven(
            "ctl1",
            "stonith",
            "create",
            "outlets",
            "fence_lab_pdu",
            "ip=pdu",
            "password=@/etc/haven-lab/pdu.password",
            parameter,
            "pcmk_host_list=\(hosts.joined(separator: " "))"
        )
    }
}

/// How long and with which seed; HAVEN_FAULT_SECONDS and HAVEN_FAULT_SEED say otherwise.
struct FaultSettings: CustomStringConvertible {
    let name: String
    let seed: UInt64
    let length: Duration

    /// Two runs of it are the share of `make test`: that of the register and that of the configuration.
    static let usualLength = Duration.seconds(60)
    /// Always the same faults, so that what fails can be looked for; others are tried by hand and for longer.
    private static let usualSeed: UInt64 = 1

    init(name: String) {
        let environment = ProcessInfo.processInfo.environment
        self.name = name
        seed = environment["HAVEN_FAULT_SEED"].flatMap { UInt64($0) } ?? Self.usualSeed
        length = environment["HAVEN_FAULT_SECONDS"].flatMap { Int64($0) }.map { .seconds($0) } ?? Self.usualLength
        print("\(self) begins")
    }

    var description: String {
        "faults of the \(name): HAVEN_FAULT_SEED=\(seed) HAVEN_FAULT_SECONDS=\(length.components.seconds)"
    }
}

extension TestCluster {
    /// A directory that the test and all hosts see as the same one.
    func makeSharedDirectory() throws -> TemporaryDirectory {
        try TemporaryDirectory(in: #require(lab.specification.sharedDirectories?.first))
    }
}
