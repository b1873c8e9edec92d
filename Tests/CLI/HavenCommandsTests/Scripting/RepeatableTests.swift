import AdminAPI
import AdminIO
import ClusterModel
import HavenCommands
import Testing

extension CommandLineHarness {
    /// Creates one object of every kind.
    static let creations = [
        "resource create VIP IPaddr2 ip=192.168.0.30",
        "resource create Web ocf:heartbeat:nginx configfile=/etc/nginx.conf",
        "resource create Job process command=/bin/job",
        "resource create Cache process command=/bin/cache clone",
        "resource create Queue process command=/bin/queue",
        "resource create Disk process command=/bin/disk",
        "resource create DB process command=/bin/db",
        "resource clone Queue",
        "resource create Log process command=/bin/log --group Tools",
        "resource group add Shop Disk DB",
        "constraint location VIP prefers controller1=50 controller2=10",
        "constraint location add pin Job controller2 -infinity",
        "constraint location Shop rule score=5 rack eq 7",
        "constraint location Shop rule score=6 rack eq 8",
        "constraint colocation add Web with VIP",
        "constraint colocation set VIP Shop setoptions score=10",
        "constraint colocation apart Job Web score=5",
        "constraint order Shop then Web",
        "constraint order set VIP Job",
        "stonith create ipmi1 fence_ipmilan ip=10.0.0.1 password=@/bmc pcmk_host_list=controller1",
        "stonith level add 1 controller1 ipmi1",
        "lb pool create api mode=http",
        "lb listener create web bind=192.168.0.30:80 mode=http cookie='S insert dynamic'",
        "lb listener create ruled bind=192.168.0.30:81 mode=http default_backend=api",
        "lb server add web one 192.168.0.10:80 check",
        "lb rule add web 'http-request deny if { src -f /etc/office.lst }'",
        "lb rule add web 'monitor-uri /ping'",
        "lb user add admins alice --password-file /alice",
        "alert create id=mail path=/bin/alert",
        "alert create path=/bin/log",
        "node check create uplink resources=VIP ping=192.168.0.1",
        "resource notify create VI resources=VIP master=/bin/up",
        "alert create id=chat url=@/hook",
        "alert recipient add mail value=oncall@example.com",
    ]

    static func withSecrets() -> CommandLineHarness {
        let harness = CommandLineHarness()
        harness.files = [
            "/bmc": "bmc-secret", "/alice": "alice-secret", "/hook": "https://chat.example.com/hook-secret",
            "/etc/office.lst": "10.0.0.0/8\n",
        ]
        return harness
    }

    /// Made once, because parsing a command line is slow in a debug build.
    private static let created = Result {
        let harness = withSecrets()
        for line in creations { try harness.succeed(line) }
        return harness.configuration
    }

    static func populated() throws -> CommandLineHarness {
        let harness = withSecrets()
        harness.configuration = try created.get()
        return harness
    }

    @discardableResult
    func succeed(_ line: String, sourceLocation: SourceLocation = #_sourceLocation) throws -> String {
        let result = run(line)
        try #require(result.code == 0, "\(line): \(result.errors)", sourceLocation: sourceLocation)
        return result.output
    }
}

/// `--if-not-exists` and `--if-exists`.
@Suite
struct RepeatableTests {
    @Test
    func `A script creates everything once, and its second run changes nothing`() throws {
        let harness = CommandLineHarness.withSecrets()
        for line in CommandLineHarness.creations { try harness.succeed("\(line) --if-not-exists") }
        #expect(harness.configuration == (try CommandLineHarness.populated().configuration))
        let version = harness.version
        for line in CommandLineHarness.creations + ["node add controller2=192.168.0.11"] {
            let result = harness.run("\(line) --if-not-exists")
            #expect(result.code == 0 && result.errors.isEmpty && result.output.contains("already exists"), "\(line)")
        }
        #expect(harness.version == version)
    }

    @Test
    func `An object that differs is kept, with a warning`() throws {
        let harness = try CommandLineHarness.populated()
        let version = harness.version
        let lines = [
            "resource create VIP IPaddr2 ip=192.168.0.31": "192.168.0.31",
            "resource create Job process command=/bin/job clone": "Job-clone",
            "constraint location VIP prefers controller1=60": "60",
            "constraint location add pin Web controller1 5": "Web",
            "constraint colocation add Web with VIP score=7": "7",
            "constraint order Shop then Web kind=Optional": "Optional",
            "stonith create ipmi1 fence_ipmilan ip=10.0.0.2 password=@/bmc pcmk_host_list=controller1": "10.0.0.2",
            "lb server add web one 192.168.0.10:81": ":81",
            "lb rule add web 'monitor-uri /pong'": "/pong",
            "alert create id=mail path=/bin/other": "/bin/other",
            "node add controller2=192.168.0.99": "192.168.0.99",
        ]
        for (line, difference) in lines {
            let result = harness.run("\(line) --if-not-exists")
            #expect(result.code == 0 && result.errors.contains("is kept"), "\(line)")
            #expect(result.errors.contains(difference) && !result.errors.contains("bmc-secret"), "\(line)")
        }
        #expect(harness.version == version)
    }

    @Test
    func `Deleting twice succeeds only with --if-exists`() throws {
        let harness = try CommandLineHarness.populated()
        let lines = [
            "alert recipient delete mail-recipient", "alert delete nothing mail", "lb user remove admins alice",
            "lb user remove admins --all", "lb rule remove web 'http-request deny if { src -f /etc/office.lst }'",
            "lb file remove /etc/office.lst", "lb server remove web one", "lb listener delete ruled",
            "lb pool delete api", "stonith level remove 1", "stonith delete ipmi1", "constraint delete nothing pin",
            "resource group remove Shop Nothing DB", "resource unclone Queue", "constraint colocation remove Web VIP",
            "constraint order remove Web", "resource delete Job",
        ]
        for line in lines {
            let before = harness.configuration
            try harness.succeed("\(line) --if-exists")
            let after = harness.configuration
            #expect(after != before, "\(line)")
            #expect(try harness.succeed("\(line) --if-exists").contains("nothing to do"), "\(line)")
            #expect(harness.run(line).code != 0 && harness.configuration == after, "\(line)")
        }
        #expect(harness.configuration.members(of: "Shop") == ["Disk"])
        #expect(try harness.succeed("node remove controller9 --if-exists").contains("nothing to do"))
    }

    @Test
    func `Other failures stay failures`() throws {
        let harness = try CommandLineHarness.populated()
        #expect(harness.run("lb pool delete api --if-exists").errors.contains("in use"))
        #expect(harness.run("constraint colocation add Nothing with VIP --if-not-exists").code == 1)
        #expect(harness.run("lb server add nothing one 192.168.0.10:80 --if-not-exists").code == 1)
        #expect(harness.run("lb pool create web --if-not-exists").code == 1)
        #expect(harness.run("alert create url=@/hook --if-not-exists").code == 2)
    }

    @Test
    func `A script that is faster on another node does no harm`() throws {
        let harness = CommandLineHarness()
        harness.answer = { request in
            if case .edit(let edit, _) = request, let changed = try? harness.configuration.applying(edit) {
                harness.configuration = changed
            }
            return nil
        }
        #expect(try harness.succeed("resource create VIP IPaddr2 ip=192.168.0.30 --if-not-exists").contains("exists"))
    }

    @Test
    func `A refusal because of the same change, not yet applied, is no failure`() throws {
        let line = "resource create VIP IPaddr2 ip=192.168.0.30 --if-not-exists"
        let (harness, faster) = (CommandLineHarness(), CommandLineHarness())
        try faster.succeed(line)
        harness.answer = { if case .edit = $0 { .failed(AdminFailure(.refused, "it exists")) } else { nil } }
        var session = harness.session
        session.sendWithin = { request, _ throws(AdminClientError) in
            guard request == .barrier else { return try harness.session.send(request) }
            let wasRefused = harness.requests.contains { if case .edit = $0 { true } else { false } }
            if wasRefused { harness.configuration = faster.configuration }
            return .done(version: harness.version, notes: [])
        }
        let code = Haven.run(line.split(separator: " ").map(String.init), session)
        #expect(code == 0 && harness.configuration == faster.configuration)
    }
}
