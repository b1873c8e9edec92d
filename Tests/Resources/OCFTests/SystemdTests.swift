import OCF
import Testing

@Suite
struct SystemdTests {
    @Test(
        arguments: [
            ("Result=success\nLoadState=loaded\nActiveState=active", .active),
            ("ActiveState=reloading", .active), ("ActiveState=activating\nLoadState=loaded", .changing),
            ("ActiveState=deactivating", .changing), ("LoadState=loaded\nActiveState=inactive\n", .inactive),
            // A start that waits in the queue.
            ("ActiveState=inactive\nJob=1374\n", .changing), ("ActiveState=inactive\nJob=0\n", .inactive),
            ("LoadState=not-found\nActiveState=inactive", .missing),
            ("Result=exit-code\nActiveState=failed\nLoadState=loaded", .failed("exit-code")),
            ("", nil), ("ActiveState", nil), ("ActiveState=dancing", nil),
        ] as [(String, SystemdUnitState.Condition?)]
    )
    func `What systemctl shows tells how a unit stands`(text: String, condition: SystemdUnitState.Condition?) {
        #expect(SystemdUnitState(parsing: Array(text.utf8))?.condition == condition)
    }
}
