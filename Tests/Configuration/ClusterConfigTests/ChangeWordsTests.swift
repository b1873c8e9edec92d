import ClusterConfig
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import Testing

/// Words that change what is there.
@Suite
struct ChangeWordsTests {
    private func listener(_ words: String...) throws -> Listener {
        var listener = try ListenerWords.parse(name: "l", words: ["bind=10.0.0.1:80", "mode=http"] + words)
        listener.servers = [try server("10.0.0.2:80")]
        return listener
    }

    private func server(_ words: String) throws -> Server {
        try ServerWords.parse(name: "s", words: words.split(separator: " ").map(String.init))
    }

    private func changed(_ before: String, _ words: String, unset: [String] = []) throws -> Server {
        let change = try ServerChange(words: words.split(separator: " ").map(String.init), unset: unset)
        return try change.applied(to: try server(before))
    }

    @Test(arguments: [
        (["stick=on src"], ["stick-table=size 50 expire 1h"], [], ["stick=on src", "stick-table=size 50 expire 1h"]),
        (["stick-table=size 50", "stick=on src"], ["stick=on dst"], [], ["stick=on dst", "stick-table=size 50"]),
        (["stick=on src", "stick-table=size 50"], [], ["stick"], []),
        (["httpchk=GET /", "expect-status=204"], ["httpchk=HEAD /x"], [], ["httpchk=HEAD /x", "expect-status=204"]),
        (["httpchk=GET /", "expect-status=204"], ["redis-check="], ["httpchk"], ["redis-check="]),
        (["forwardfor=false"], ["mode=tcp"], [], ["mode=tcp"]),
    ])
    func `A changed listener is as if it had been made so`(
        before: [String],
        words: [String],
        unset: [String],
        after: [String]
    ) throws {
        func made(_ words: [String]) throws -> Listener {
            let mode = words.contains("mode=tcp") ? [] : ["mode=http"]
            var listener = try ListenerWords.parse(name: "l", words: ["bind=10.0.0.1:80"] + mode + words)
            listener.servers = [try server("10.0.0.2:80")]
            return listener
        }
        #expect(try ListenerWords.change(try made(before), words: words, unset: unset) == made(after))
    }

    @Test
    func `What is wrong with a listener's change is told at once`() throws {
        let before = try listener()
        #expect {
            try ListenerWords.change(before, words: ["retries=x", "what", "maxconn=5"], unset: ["maxconn", "chrt"])
        } throws: { error in
            (error as? WordProblems)?.problems.map(\.key) == ["what", "maxconn", "chrt", "retries"]
        }
        #expect(throws: WordProblems.self) { try ListenerWords.change(before, words: [], unset: ["bind"]) }
    }

    @Test(arguments: [
        ("10.0.0.2:80 check inter 1s", "10.0.0.3:81", [], "10.0.0.3:81 check inter 1s"),
        ("10.0.0.2:80 check inter 1s", "/run/a.sock", [], "/run/a.sock check inter 1s"),
        ("10.0.0.2:80 check inter 1s rise 3", "inter 5s fall 9", [], "10.0.0.2:80 check inter 5s rise 3 fall 9"),
        ("10.0.0.2:80 check inter 1s rise 3 cookie c", "", ["check"], "10.0.0.2:80 cookie c"),
        ("10.0.0.2:80 ssl verify none", "", ["ssl"], "10.0.0.2:80"),
        ("10.0.0.2:80 send-proxy", "send-proxy-v2", [], "10.0.0.2:80 send-proxy-v2"),
        (
            "10.0.0.2:80 check observe layer4 on-error fastinter", "on-error mark-down", [],
            "10.0.0.2:80 check observe layer4 on-error mark-down"
        ),
        ("10.0.0.2:80 weight 5 backup", "weight=7", ["backup"], "10.0.0.2:80 weight 7"),
        ("10.0.0.2:80 disabled", "maxconn 5", [], "10.0.0.2:80 maxconn 5 disabled"),
        ("10.0.0.2:80 disabled", "enabled", [], "10.0.0.2:80"),
    ])
    func `A changed server is as if it had been added so`(
        before: String,
        words: String,
        unset: [String],
        after: String
    ) throws {
        #expect(try changed(before, words, unset: unset) == server(after))
    }

    @Test
    func `A drain goes on until the state is named`() throws {
        var before = try server("10.0.0.2:80")
        (before.state, before.drain) = (.drain, ServerDrain(within: 60_000))
        #expect(try ServerChange(words: ["maxconn", "5"]).applied(to: before).drain == before.drain)
        let ready = try ServerChange(words: ["maxconn", "5", "state=ready"]).applied(to: before)
        #expect(ready.drain == nil && ready.state == .ready)
        #expect(try ServerChange(words: ["state=maint", "weight=3"]).isPlain)
        #expect(try !ServerChange(words: ["state=maint"], unset: ["backup"]).isPlain)
    }

    @Test(arguments: [
        (["inter", "x"], ["inter"]), (["wieght", "5"], ["wieght", "5"]), (["state=off"], ["state"]),
        (["check", "inter"], ["inter"]), (["weight=300"], ["weight"]),
    ])
    func `Wrong words are told before there is a server`(words: [String], keys: [String]) {
        #expect {
            try ServerChange(words: words)
        } throws: { error in
            (error as? WordProblems)?.problems.map(\.key) == keys
        }
    }

    @Test
    func `Details of what a server does not have are refused`() {
        #expect(throws: WordProblems.self) { try changed("10.0.0.2:80", "inter 1s") }
        #expect(throws: WordProblems.self) { try changed("10.0.0.2:80", "check", unset: ["check"]) }
    }
}
