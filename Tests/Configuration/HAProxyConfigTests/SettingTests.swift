import HAProxyConfig
import ImportReport
import LoadBalancerModel
import Primitives
import Testing

@Suite
struct SettingTests {
    @Test
    func `HAProxy's defaults are written out`() throws {
        let imported = importFile("listen web\n bind :80\n mode http\n")
        try imported.expectApplicable()
        #expect(
            imported.options(of: "web") == [
                "bind": "0.0.0.0:80", "mode": "http", "balance": "roundrobin", "forwardfor": "false",
                "redispatch": "false", "http-reuse": "safe", "timeout-connect": "49d", "timeout-client": "49d",
                "timeout-server": "49d", "timeout-http-request": "49d", "timeout-tunnel": "49d", "clitcpka": "false",
                "srvtcpka": "false", "accept-invalid-http-response": "true",
            ]
        )
        #expect(imported.lines(.warning) == [1])
    }

    @Test(arguments: [
        ("timeout server 20s", "timeout-tunnel", "20s"), ("timeout client 20s", "tunnel-side-timeouts", "true"),
        ("timeout client 20s", "timeout-http-request", "20s"),
        ("timeout server 0", "timeout-server", "49d"), ("timeout check 3000", "timeout-check", "3s"),
        ("option forwardfor", "forwarded-proto", "false"), ("option redispatch 2", "redispatch", "2"),
        ("retry-on 503 0rtt-rejected", "retry-on", "503 non-idempotent"),
        ("hash-type consistent", "hash-type", "consistent"),
        ("option tcpka\n clitcpka-idle 90", "clitcpka-idle", "90s"),
        ("option http-server-close", "http-connection", "http-server-close"),
        ("cookie S prefix nocache", "cookie", "S prefix"),
        ("cookie S insert maxidle 60", "cookie", "S insert maxidle 1m"),
        (
            "stick-table type ip size 1k expire 30m peers p\n stick match src\n stick store-request src", "stick-table",
            "size 1024 expire 30m"
        ),
        ("maxconn 2000\n server a 192.0.2.2:80 minconn 1 maxconn 9", "fullconn", "200"),
        ("maxconn 2000\nglobal\n maxconn 900", "maxconn", "900"),
        ("global\n tune.bufsize 384000", "head-size", "384000"),
        ("global\n tune.http.maxhdr 201", "head-fields", "200"),
        ("option httpchk\n http-check send meth GET uri /up hdr Host h", "httpchk", "GET /up HTTP/1.0"),
        (#"option httpchk GET / HTTP/1.1\r\nHost:\ h\r\nConnection:\ close"#, "httpchk-host", "h"),
        ("option httpchk GET http://h/up", "httpchk-host", "h"),
        ("option httpchk\n http-check expect comment x ! string comment", "http-check", "expect ! string comment"),
        (
            "option tcp-check\n tcp-check connect\n tcp-check send a;\\r\\n\n tcp-check expect string +OK", "tcp-check",
            #"send "a;\r\n"; expect string +OK"#
        ),
        ("option httpchk\n option mysql-check user u post-41", "mysql-check", "user u"),
    ])
    func `A line becomes an option`(lines: String, option: String, value: String) throws {
        let imported = try importListen(lines)
        #expect(imported.options(of: "web")[option] == value)
        #expect(imported.lines(.missing) == [])
    }

    @Test(arguments: [
        "retries 500", "balance rdp-cookie", "compression algo br", "stick on ssl_fc_npn", "option spop-check",
        "timeout queue soon", "server a 192.0.2.2:80 source 192.0.2.1", "errorfile 503 /absent", "bind fd@3",
        "http-request set-var(proc.a) src", "server-template s 3 _web._tcp.example.org",
    ])
    func `A line without an equivalent is listed, and its proxy is kept`(line: String) throws {
        let imported = try importListen(line)
        #expect(imported.lines(.missing) == [3])
        #expect(imported.names == ["web"])
    }

    @Test(arguments: [
        ("rate-limit sessions 100", "rate-limit-sessions", "100"), ("maxconn 2000000", "maxconn", "1000000"),
        ("option httpchk Get /a", "httpchk", "GET /a"), ("option httpchk GET / HTTP/1.1", "httpchk-host", "-"),
    ])
    func `Unusual limits and checks are carried over`(line: String, option: String, value: String) throws {
        let imported = try importListen(line)
        #expect(imported.lines(.missing) == [])
        #expect(imported.options(of: "web")[option] == value)
    }

    @Test(arguments: ["bind :443 ssl crt /a.pem", "server a 192.0.2.2:443 ssl verify none"])
    func `An old TLS version is a loss only at the security level that allows it`(line: String) throws {
        #expect(try importListen("\(line) ssl-min-ver TLSv1.1").lines(.missing) == [])
        #expect(try importListen("\(line) ssl-min-ver TLSv1.1 ciphers ALL:@SECLEVEL=0").lines(.missing) == [3])
        #expect(try importListen("\(line) ssl-min-ver TLSv12").lines(.missing).contains(3))
    }

    @Test(arguments: [("", [5]), ("ssl-min-ver TLSv1.2", [])] as [(String, [Int])])
    func `The ciphers of a bind decide about the default TLS version`(own: String, lost: [Int]) throws {
        let bind = "bind :443 ssl crt /a.pem ciphers ALL:@SECLEVEL=0 \(own)"
        let imported = try importListen("\(bind)\nglobal\n ssl-default-bind-options ssl-min-ver TLSv1.0")
        #expect(imported.lines(.missing) == lost)
    }

    @Test(arguments: [
        ("server a 192.0.2.2", "a 192.0.2.2:80"), ("server a Web.example.org:+8000", "a web.example.org:8080"),
        ("server a:1 2001:db8::1:80", "a_1 [2001:db8::1]:80"), ("server a unix@/run/a.sock", "a /run/a.sock"),
        ("default-server check backup inter 1s\n server a 192.0.2.2:80 no-check no-backup", "a 192.0.2.2:80"),
        ("server a 192.0.2.2:80\n default-server check", "a 192.0.2.2:80"),
        ("server a 192.0.2.2:80 minconn 5 maxqueue 3", "a 192.0.2.2:80 maxconn 5 maxqueue 3"),
        ("server a 192.0.2.2:80 resolvers dns init-addr libc,none check", "a 192.0.2.2:80 check"),
        ("server a abns@app", "a abns@app"),
        (
            "server a db.consul:80 resolvers dns\nresolvers dns\n nameserver a 192.0.2.9:8600\n nameserver b ::1:53",
            "a db.consul:80 resolvers 192.0.2.9:8600,[::1]:53 resolve-interval 1s"
        ),
        (
            "server a db.consul:80 resolvers dns\nresolvers dns\n parse-resolv-conf\n timeout resolve 3s",
            "a db.consul:80 resolve-interval 3s"
        ),
        ("server-template s 4-4 192.0.2.2:80 weight 2", "s4 192.0.2.2:80 weight 2"),
        (
            "server a 192.0.2.2:80 ssl ca-file ca.pem\nglobal\n ca-base /etc/ca\n ssl-default-server-options no-tlsv12",
            "a 192.0.2.2:80 ssl verify required verify-ca-only ca-file /etc/ca/ca.pem ssl-min-ver TLSv1.3"
        ),
        ("server a 192.0.2.2:80 ssl ca-file /c sni str(h)", "a 192.0.2.2:80 ssl verify required ca-file /c sni h"),
        ("server a 192.0.2.2:80 ssl\nglobal\n ssl-server-verify none", "a 192.0.2.2:80 ssl verify none"),
        ("server a 192.0.2.2:80 check ssl verify none no-check-ssl", "a 192.0.2.2:80 check port 80 ssl verify none"),
        (
            "server a 192.0.2.2:80 ssl verify none\nglobal\n ssl-default-server-ciphers PROFILE=SYSTEM",
            "a 192.0.2.2:80 ssl verify none"
        ),
        ("option ssl-hello-chk\n server a 192.0.2.2:80 check", "a 192.0.2.2:80 check"),
        (
            "option httpchk\n http-check connect ssl port 9\n server a 192.0.2.2:80 check verify none",
            "a 192.0.2.2:80 check port 9 check-ssl verify none"
        ),
    ])
    func `A server has the meaning that it has in HAProxy`(lines: String, server: String) throws {
        let imported = try importListen(lines)
        #expect(imported.servers(of: "web") == [server])
        #expect(imported.lines(.missing) == [])
    }

    @Test
    func `Each bind keeps its own TLS settings, after those of global`() throws {
        let imported = try importListen(
            """
            bind 192.0.2.1:443 transparent ssl crt a.pem alpn h2,http/1.1
            bind 192.0.2.1:444 ssl crt /b.pem ciphers B verify required ca-file /ca.pem
            global
                crt-base /etc/tls/
                ssl-default-bind-ciphers A
                ssl-default-bind-options no-sslv3 no-tls-tickets
            """
        )
        let web = try #require(imported["web"])
        let settings = web.places.map { web.tls(at: $0) }
        #expect(settings.map { $0?.certificates } == [nil, ["/etc/tls/a.pem"], ["/b.pem"]])
        #expect(settings.map { $0?.ciphers } == [nil, "A", "B"])
        #expect(settings.map { $0?.hasNoTickets } == [nil, true, true])
        #expect(settings.map { $0?.verify } == [nil, nil, .required])
        #expect(settings[1]?.protocols == ["h2", "http/1.1"])
        #expect(imported.findings.isEmpty)
    }

    @Test
    func `What apply would refuse is reported at its line`() {
        let imported = importFile("listen db\n bind :3306\n mode http\n option httpchk DELETE /\n")
        #expect(imported.lines(.fault) == [4])
    }

    @Test(arguments: [
        ("frontend f\n bind :80\n cookie S insert", 3, "ignores it in a frontend"),
        ("listen l\n bind :80\n http-request deny\n mode tcp", 3, "ignores it in TCP mode"),
        ("backend b\n option mysql-check\n server a 192.0.2.2:3306 check port 9200", 2, "never passes"),
        ("backend b\n option httpchk\n server a 192.0.2.2:3306 check port 9200", 1, "while the database is down"),
        ("backend b\n cookie S insert\n server a 192.0.2.2:80 cookie check", 3, "takes check as the value"),
        ("backend b\n option httpchk GET /\n option httpchk", 2, "replaces this check"),
        ("backend glance-api\n server a 192.0.2.2:9191", 1, "swapped"),
        ("backend b\n http-check expect status 200", 2, "without option httpchk"),
    ])
    func `A trap gets a warning`(text: String, line: Int, warning: String) throws {
        let warnings = try importSections(text).findings.filter { $0.kind == .warning && $0.lines == [line] }
        #expect(warnings.contains { $0.description.contains(warning) })
    }
}
