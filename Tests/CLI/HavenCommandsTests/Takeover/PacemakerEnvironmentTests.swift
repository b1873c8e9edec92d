import TestSupport
import Testing

@testable import HavenCommands

@Suite
struct PacemakerEnvironmentTests {
    @Test
    func `The site's variables are appended once, and Pacemaker's own are left out`() throws {
        let scratch = try TemporaryDirectory()
        try scratch.write("environment", "OWN=1")
        let environment = PacemakerEnvironment(
            configured: ["PCMK_debug": "yes", "no_proxy": "a b"],
            running: ["PATH": "/usr/sbin:/usr/bin", "NOTIFY_SOCKET": "/run/x", "REGION": "north"]
        )
        for _ in 0..<2 { try environment.carryOver(to: "\(scratch.path)/environment") }
        #expect(scratch.read("environment") == "OWN=1\n# From Pacemaker\nREGION=\"north\"\nno_proxy=\"a b\"\n")
    }
}
