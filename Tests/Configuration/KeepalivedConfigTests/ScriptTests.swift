import ClusterModel
import ImportReport
import KeepalivedConfig
import Primitives
import Testing

@Suite
struct ScriptTests {
    private func file(
        _ command: String = "/bin/ok",
        _ options: String = "",
        _ settings: String = "",
        entry: String = ""
    ) -> String {
        "vrrp_script c {\nscript \"\(command)\"\n\(options)\n}\n"
            + instance("\(settings)\ntrack_script {\nc \(entry)\n}")
    }

    @Test
    func `A tracked script becomes a veto with keepalived's defaults`() throws {
        var expected = NodeCheck(name: "c", resources: ["VI"])
        (expected.command, expected.user) = (["/bin/ok", "a b"], "ha")
        (expected.interval, expected.rise, expected.fall) = (1000, 1, 1)
        #expect(try nodes("global_defs {\nscript_user ha\n}\n" + file("/bin/ok 'a b'")).checks == [expected])
        #expect(try nodes(file("</dev/tcp/127.0.0.1/22")).checks.first?.command?.first == "/bin/bash")
        #expect(try nodes(file("/bin/ok", "interval nan\nrise 1e99")).listed(.missing) == ["3 interval", "4 rise"])
    }

    @Test
    func `Weights are on the scale of priorities, and outweigh stickiness`() throws {
        let kubeadm = try nodes(file("/bin/ok", "weight -2", "priority 101"), file("/bin/ok", "weight -2"))
        #expect(kubeadm.checks.map(\.weight) == [-200] && kubeadm.scores == ["n1=10100", "n2=10000"])
        #expect(!kubeadm.report.contains("veto"))
        let tie = try single(file("/bin/ok", "weight 9", entry: "weight 1 reverse"))
        #expect(tie.checks.map(\.weight) == [100] && tie.checks.first?.reverse == true)
        #expect(tie.resources[0].stickiness == Score(1))
    }

    @Test
    func `A weight that moves nothing in keepalived moves nothing, with a warning`() throws {
        let small = try nodes(file("/bin/ok", "weight -2", "priority 102"), file("/bin/ok", "weight -2"))
        #expect(small.report.contains("do not exceed"))
        let sticky = try nodes(file("/bin/ok", "weight -250", "nopreempt\npriority 200"))
        #expect(sticky.resources[0].stickiness == Score(45_001) && sticky.report.contains("with nopreempt"))
        let group = file("/bin/ok", "weight 5") + "vrrp_sync_group G {\ngroup {\nVI\n}\n"
        #expect(try nodes(group + "}").checks == [])
        #expect(try nodes(group + "sync_group_tracking_weight\n}").checks.count == 1)
    }

    @Test(arguments: [
        ("killall -0 haproxy", "", false), ("/usr/bin/systemctl -q is-active haproxy", "", false),
        ("/etc/check_haproxy.sh", "", false), ("/etc/check.sh", "ps ax | grep -q '[h]aproxy'", false),
        ("/etc/check_haproxy.sh", "# not pidof haproxy\r\ncurl -f localhost", true),
        ("/usr/bin/curl -f localhost/haproxy_up", "", true), ("pidof nginx", "", true),
    ])
    func `Tests of the HAProxy process are left out only if Haven replaces it`(
        command: String,
        content: String,
        isKept: Bool
    ) throws {
        for replaces in [true, false] {
            let result = try ImportedVirtualIPs(
                files: [KeepalivedFile(name: "f", text: file(command), node: "n")],
                replacesHAProxy: replaces,
                scripts: { path, _, _ in content.isEmpty ? [] : [KeepalivedFile(name: path, text: content)] }
            )
            #expect(result.checks.count == (isKept || !replaces ? 1 : 0) && result.listed(.missing) == [])
            #expect(result.tracksHAProxy == (replaces && !isKept))
        }
    }

    @Test
    func `Notify scripts keep the name and type of their block`() throws {
        let text =
            instance("notify_master \"/bin/up 1\" ha\nnotify_stop /bin/down ha")
            + "vrrp_sync_group G {\ngroup {\nVI\n}\nnotify /bin/any\n}"
        var (own, group) = (NotifyScript(name: "VI", resources: ["VI"]), NotifyScript(name: "G", resources: ["VI"]))
        (own.master, own.stop, own.user) = (["/bin/up", "1"], ["/bin/down"], "ha")
        (group.command, group.type) = (["/bin/any"], .group)
        #expect(try nodes(text, text).notifyScripts == [own, group])
    }

    @Test
    func `Commands that differ between nodes are reported as lost`() throws {
        let result = try nodes(file("/bin/ok 1", "", "notify /bin/n"), file("/bin/ok 2"))
        #expect(result.checks == [] && result.notifyScripts == [] && result.listed(.missing).count == 2)
    }

    @Test(arguments: [
        ("pgrep nginx || systemctl --no-block stop keepalived", "keepalived-stop"),
        ("if ! pgrep nginx; then\r\n\t/etc/init.d/keepalived  stop\r\n exit 1\r\nfi", "either"),
        ("#!/usr/bin/env bash\n[ $n = 0 ] && sudo /usr/bin/killall -9 keepalived", "keepalived-stop"),
        ("kill `cat /run/keepalived.pid`", "keepalived-stop"), ("service keepalived stop", "keepalived-stop"),
        ("pidof keepalived | xargs kill", "loss"), ("systemctl restart keepalived", "loss"),
        ("#!/usr/bin/python3\nos.system('systemctl stop keepalived')", "loss"),
        ("# killall keepalived\necho stop keepalived\npkill nginx 2>/var/log/keepalived.log", "weight"),
        ("FILE=/run/keepalived.pid\npid=$(cat $FILE)\nkill -9 \"${pid}\"", "loss"),
        ("LOG=/var/log/keepalived\nsystemctl restart nginx >> $LOG", "weight"),
        ("killall -0 keepalived\nsystemctl stop nginx >>/etc/keepalived/log", "weight"),
    ])
    func `A script that stops keepalived becomes a veto, or is a loss`(script: String, expected: String) throws {
        let text = "vrrp_script c {\nscript /etc/c\nweight -20\n}\n" + instance("track_script {\nc\n}")
        let result = try ImportedVirtualIPs(
            files: [KeepalivedFile(name: "f", text: text, node: "n1")],
            scripts: { path, _, _ in [KeepalivedFile(name: path, text: script)] }
        )
        let check = try #require(result.checks.first)
        #expect((result.listed(.missing).isEmpty ? check.failOn?.rawValue ?? "weight" : "loss") == expected)
        #expect((check.weight == nil) == (check.failOn != nil))
    }

    @Test(arguments: ["/usr/local/bin/alive", "/usr/bin/alive 3306", "/bin/bash /opt/alive", "/opt/shell-alive"])
    func `A script that kills keepalived is found under any path`(command: String) throws {
        func imported(_ script: String) throws -> NodeCheck? {
            try ImportedVirtualIPs(
                files: [KeepalivedFile(name: "f", text: file(command, "weight 5"), node: "n1")],
                scripts: { path, _, _ in path.hasSuffix("alive") ? [KeepalivedFile(name: path, text: script)] : [] }
            ).checks.first
        }
        let script = "#!/bin/bash\nss -Hltn | grep -q . && exit 0\nkill \"$(cat /run/keepalived.pid)\"\n"
        let check = try #require(try imported(script))
        #expect(check.failOn == .keepalivedStop && check.weight == nil)
        #expect(try imported("\u{7F}ELF\0\n" + script)?.weight == 500)
    }
}
