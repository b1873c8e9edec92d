import Prerequisites
import TestSupport
import Testing

@Suite
struct PrerequisiteTests {
    @Test(arguments: [
        "5.9", "5.14.0-427.13.1.el9_4.x86_64", "5.10.0-33-amd64", "5.100.1", "6.1.0-28-cloud-amd64", "6", "10.0",
        "6.8-rc1", "custom", "", "99999999999999999999.1",
    ])
    func `The oldest kernel and later ones are accepted, and so is one without a number`(release: String) {
        #expect(Prerequisite.linux.problem(with: release) == nil)
    }

    @Test(arguments: ["5.8.18", "5.4.0-150-generic", "5", "4.18.0-553.el8_10.x86_64"])
    func `An older kernel is named with both versions`(release: String) {
        #expect(
            Prerequisite.linux.problem(with: release)
                == "Linux kernel \(release) is too old: Haven needs 5.9 or newer; upgrade it on this node"
        )
    }
}
