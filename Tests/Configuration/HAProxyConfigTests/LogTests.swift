import ClusterConfig
import ClusterModel
import ConfigurationSchema
import HAProxyConfig
import ImportReport
import LoadBalancerModel
import Primitives
import Testing

@Suite
struct LogTests {
    @Test
    func `Debian's global targets reach the listeners`() throws {
        let imported = try importSections(
            """
            global
             log /dev/log local0
             log /dev/log local1 notice
             log /run/other.sock len 2048 local2
             chroot /var/lib/haproxy
            listen web
             bind :80
             log global
             log global
             option httplog
             option dontlognull
            listen quiet
             bind :81
             log global
             no log
            frontend front
             bind :82
             log global
             log /dev/stdout format raw local0
             default_backend app
            backend app
             log global
             log stderr local0
             server s unix@/run/app.sock
             server t abns@app
            """
        )
        let options = imported.options(of: "web")
        let other = "/var/lib/haproxy/run/other.sock len 2048 local2"
        #expect(options["log"] == "/dev/log local0; /dev/log local1 notice; \(other)")
        #expect(imported["app"]?.accessLog == nil)
        #expect(imported.options(of: "front")["log"] == "\(options["log"] ?? ""); stdout format raw local0")
        #expect(imported["app"]?.servers[0].path == "/var/lib/haproxy/run/app.sock")
        #expect(imported["app"]?.servers[1].path?.contains("haproxy") == false)
        #expect([options["log-tag"], options["httplog"], options["dontlognull"]] == ["haproxy", "true", "true"])
        #expect(imported["quiet"]?.accessLog == nil)
        #expect(imported.lines(.missing) == [] && Set(imported.lines(.note)) == [4, 5, 19, 22, 23, 24])
    }

    @Test(arguments: [
        ("option tcplog\noption httplog clf", ["httplog": "clf"]),
        ("log-format %ci\noption tcplog", ["tcplog": "true"]),
        ("option httplog\nlog-format %ci\\ %{+Q}r", ["log-format": "%ci %{+Q}r"]),
        ("mode tcp\noption httplog", ["tcplog": "true"]),
        ("option dontlog-normal\nno option dontlog-normal", [:]),
        ("log stdout daemon\nlog-tag lb", ["log": "stdout format local daemon", "log-tag": "lb"]),
        (
            "capture request header Host len 9\nhttp-request capture req.hdr(A) len 5\ncapture cookie s= len 7",
            ["capture": "request header Host len 9; request header A len 5; cookie s= len 7"]
        ),
    ])
    func `Formats, filters and captures`(lines: String, expected: [String: String]) throws {
        let imported = try importListen(lines)
        #expect(imported.options(of: "web").filter { $0.key.contains("log") || $0.key == "capture" } == expected)
        #expect(imported.lines(.missing) == [])
    }

    @Test(arguments: [
        ("log ring@buffer local0", [3]), ("log \"${SYSLOG}:514\" local0", [3]), ("log-format %[var(proc.a)]", [3]),
        ("http-request capture path len 9\ncapture request header A len 9\nlog-format %[capture.req.hdr(0)]", [5]),
    ])
    func `What cannot be logged is listed, and the proxy stays`(lines: String, listed: [Int]) throws {
        let imported = try importListen(lines)
        #expect(imported.names == ["web"] && imported.lines(.missing) == listed)
        #expect(imported["web"]?.accessLog?.format == nil && imported["web"]?.accessLog?.targets == nil)
    }

    @Test(arguments: [
        ("127.0.0.1", "127.0.0.1:514"), ("udp@[::1]:5140", "[::1]:5140"), ("::1:514", "[::1]:514"),
        ("2001:db8::1", "[2001:db8::1]:514"), ("[::1]", "[::1]:514"), ("logs.example.org", "logs.example.org:514"),
        ("unix@/dev/log", "/dev/log"), ("fd@2", "stderr"), ("/var/log/a.log", "file@/var/log/a.log"),
    ])
    func `Spellings of a log address`(address: String, expected: String) throws {
        #expect(try LogTarget(words: [address]).words == [expected])
    }

    @Test(arguments: [
        ("log=/dev/log local9", "facility"), ("log=/dev/log len 10", "80"), ("log=access.log", "file@"),
        ("log=file@a.log", "absolute"), ("log=tcp@192.0.2.1:514", "not supported"),
        ("log=journal format raw", "format"),
        ("log=192.0.2.300", "not a valid address"), ("log-format=%Tx", "unknown format tag"),
        ("log-format=httplog", "has no tag"), ("log-format=%[capture.req.hdr(0)]", "add capture"),
        ("log-format=%[src,map_ip(/a)]", "not supported"), ("log-format=%ci\n%cp", "control character"),
        ("tcplog=true", "mutually exclusive"), ("log-tag=a b", "log-tag"), ("capture=Host", "request header NAME"),
        ("capture=request header A len 8000; response header B len 8000", "8192"),
    ])
    func `Bad log options are refused with the way out`(word: String, message: String) throws {
        var text = ""
        do {
            var cluster = ClusterConfiguration(name: "c", nodes: [])
            cluster.listeners = [
                try ListenerWords.parse(name: "l", words: ["bind=:80", "mode=http", "httplog=true", word])
            ]
            text = cluster.validate().filter { $0.place.section == .listeners }.map(\.description).joined()
        } catch {
            text = "\(error)"
        }
        #expect(text.contains(message))
    }
}
