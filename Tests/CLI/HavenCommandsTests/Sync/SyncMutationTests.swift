import Foundation
import Primitives
import Processes
import Testing

/// Compares the verdicts of a sync and of `haproxy -c` on files with one random mistake.
///
/// `HAVEN_MUTATIONS=N` tries more files, and `HAVEN_HAPROXY=PATH` another version.
@Suite(.enabled(if: Invocation.find("haproxy") != nil, "needs haproxy"))
struct SyncMutationTests {
    private static let common = """
        global
         log /dev/log local0 info
         maxconn 400
         stats socket /run/admin.sock mode 660 level admin
         ssl-default-bind-options ssl-min-ver TLSv1.2 no-tls-tickets
        defaults
         log global
         option redispatch
         retries 3
         timeout connect 5s
         timeout client 1m
         timeout server 1m

        """
    private static let files = [
        #"""
        userlist ops
         user eve insecure-password x
        frontend api
         mode http
         bind 10.0.0.30:80 accept-proxy
         option forwardfor except 127.0.0.0/8
         acl internal src 10.0.0.0/24
         acl admin path_beg -i /admin
         http-request deny deny_status 404 if admin !internal
         http-request auth realm ops unless { http_auth(ops) }
         http-request set-header X-Host %[req.hdr(host),lower]
         http-request set-nice 5
         redirect scheme https code 301 if !{ ssl_fc }
         use_backend horizon if admin
         default_backend keystone
        backend keystone
         mode http
         option httpchk
         http-check send meth GET uri /v3
         http-check expect status 200
         server a 10.0.0.1:5000 check inter 2s rise 2 fall 5
        backend horizon
         mode http
         balance source
         cookie SERVERID insert indirect nocache
         server a 10.0.0.1:8080 cookie a weight 10 track keystone/a
        """#,
        #"""
        resolvers dns
         nameserver one 10.0.0.53:53
         hold valid 10s
        listen galera
         bind 10.0.0.30:3306
         option tcplog
         option mysql-check user haproxy post-41
         stick-table type ip size 1k
         stick on dst
         default-server check port 9200 on-marked-down shutdown-sessions
         server a 10.0.0.1:3306
         server b 10.0.0.2:3306 backup resolvers dns init-addr none
        listen redis
         bind *:6379
         tcp-request connection reject if { src 10.9.0.0/16 }
         option tcp-check
         tcp-check send PING\r\n
         tcp-check expect string +PONG
         server a 10.0.0.1:6379 check ssl verify none
        listen stats
         bind 10.0.0.30:1984
         mode http
         stats uri /
         stats refresh 10s
        """#,
    ]

    @Test(arguments: files.indices)
    func `No flag accepts a file that HAProxy refuses`(index: Int) throws {
        let environment = ProcessInfo.processInfo.environment
        let haproxy = try #require(environment["HAVEN_HAPROXY"] ?? Invocation.find("haproxy"))
        var random = SeededGenerator(seed: UInt64(index))
        var verdicts: Set<Bool> = []
        let site = SyncedSite()
        for round in 0...(environment["HAVEN_MUTATIONS"].flatMap(Int.init) ?? 250) {
            var lines = (Self.common + Self.files[index]).split(separator: "\n").map(String.init)
            let row = Int.random(in: lines.indices, using: &random)
            let original = lines[row]
            if round > 0 { lines[row] = Self.mutate(original, &random) }
            let text = lines.joined(separator: "\n") + "\n"
            // Without a network, no name resolves.
            var check = Invocation("/usr/bin/unshare", ["--net", "--map-root-user", haproxy, "-c", "-f", "/dev/stdin"])
            // Haven also reads the files of HAProxy 2.0, the last version with this spelling.
            check.input = .bytes(Array(text.replacing("\nredispatch\n", with: "\noption redispatch\n").utf8))
            let isValid = try ChildProcess.run(check, timeout: .seconds(60)).isSuccess
            verdicts.insert(isValid)
            site.deploy(text, to: [1])
            let result = site.sync(1, "--check --accept-losses --force h.cfg")
            // Haven may refuse more, but must not call it a mistake that HAProxy would find.
            let agrees =
                isValid ? result.code == 0 || round > 0 && !result.errors.contains("HAProxy has no") : result.code == 1
            #expect(agrees, "valid: \(isValid): \(original) -> \(lines[row].debugDescription)")
        }
        #expect(verdicts == [true, false])
    }

    private static func mutate(_ line: String, _ random: inout SeededGenerator) -> String {
        var words = line.split(separator: " ").map(Array.init)
        let word = Int.random(in: words.indices, using: &random)
        let letter = Int.random(in: words[word].indices, using: &random)
        switch Int.random(in: 0..<9, using: &random) {
        case 0: return ""
        case 1: return line + "\n" + line
        case 2: words.remove(at: word)
        case 3: words.removeSubrange(word...)
        case 4: words[word] = Array("None")
        case 5: words[word].remove(at: letter)
        case 6: words[word].swapAt(letter, max(0, letter - 1))
        case 7: words[word].insert(words[word][letter], at: letter)
        default: words[word].insert(" \",;".randomElement(using: &random) ?? " ", at: letter)
        }
        return words.map { String($0) }.joined(separator: " ")
    }
}
