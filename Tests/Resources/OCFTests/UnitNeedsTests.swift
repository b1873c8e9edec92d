import OCF
import Testing

@Suite
struct UnitNeedsTests {
    @Test
    func `A unit needs its programs and its user, unless it brings them along`() {
        let output = """
            ExecStart={ path=/opt/my app ; argv[]=/opt/my app -x ; ignore_errors=no ; pid=0 }
            ExecStart={ path=/bin/optional ; argv[]=/bin/optional ; ignore_errors=yes ; pid=0 }
            ExecStart={ path=sleep ; argv[]=sleep 1 ; ignore_errors=no ; pid=0 }
            User=app
            RootDirectory=
            LoadState=loaded

            """
        let needs = UnitNeeds(parsing: output)
        #expect(needs.programs == ["/opt/my app"] && needs.user == "app" && needs.loadState == "loaded")
        #expect(needs.arguments.count == 2 && needs.mainProcess == nil)
        let required = UnitNeeds(parsing: output + "Requires=system.slice db.service -.mount\nBindsTo=srv.mount")
        #expect(
            !UnitNeeds(parsing: "RuntimeDirectory=").isPrepared && UnitNeeds(parsing: "RuntimeDirectory=a").isPrepared
        )
        #expect(required.requiredUnits == ["db.service", "srv.mount"])
        #expect(UnitNeeds(parsing: output + "MainPID=7").mainProcess == 7)
        #expect(UnitNeeds(parsing: output + "DynamicUser=yes").user == nil)
        #expect(UnitNeeds(parsing: output + "RootImage=/image").programs.isEmpty)
    }

    @Test(
        arguments: [
            (
                "nginx: [emerg] unknown directive\nnginx: configuration test failed\n",
                "nginx: [emerg] unknown directive"
            ),
            ("ERROR: old\nERROR:\u{1B}\tnew\nbye\n", "ERROR: new"), ("listening\n", nil),
            ("FATAL: pg://app:hunter2@db/x?token=abc refused", "FATAL: pg://app:****@db/x?token=**** refused"),
            ("error: bad password: hunter2 DB_PASS=x", "error: bad password: ****"),
            ("error: DB_PASS=x mysql -phunter2 --token abc", "error: DB_PASS=**** mysql -p**** --token ****"),
            ("error " + String(repeating: "x", count: 200), "error " + String(repeating: "x", count: 141) + "..."),
        ] as [(String, String?)]
    )
    func `A unit's log is quoted by its last telling line`(log: String, quote: String?) {
        #expect(UnitLog.lastError(in: log) == quote)
    }
}
